import { heapUsage } from '@raft/core/internal';
import type { Instruments } from '@raft/core/internal';
import { appOf, withoutApp } from './app.js';
import type { LiveNode, LiveReport } from './report.js';
import { ClusterWatch, pick } from './watch.js';

const listedCalls = 5;

/** Reports a cluster as one member sees it: its own status, and the statuses that it fetches from the others. */
export function memberSource(instruments: Instruments): { report(showNames: boolean): LiveReport; release(): void } {
  const { host } = instruments;
  let watch: ClusterWatch | undefined;
  return {
    report(showNames) {
      const own = { ...host.node.status(), writeP99Ms: instruments.writeP99Ms(), sent: instruments.sent() };
      const { [own.id]: _own, ...others } = own.membership.addresses;
      watch ??= new ClusterWatch(host.connector());
      const nodes = [{ id: own.id, status: pick(own), isSilent: false }, ...watch.poll(others)];
      const otherClusters = own.autopilot?.otherClusters ?? 0;
      const labels = new Map(own.autopilot?.members.map(({ id, label }) => [id, label]));
      const used = instruments.callCosts().filter(({ runs }) => runs > 0);
      const costliest = used.toSorted((a, b) => b.totalMs - a.totalMs).slice(0, listedCalls);
      return {
        clusterId: own.clusterId,
        self: own.id,
        nodes: nodes.map((node) => ({ ...withoutApp(node), label: labels.get(node.id) })).toSorted(byName),
        ...(otherClusters > 0 && { otherClusters }),
        waitingFor: own.autopilot?.waitingFor,
        app: appOf(Object.keys(own.membership.addresses), nodes),
        ...(costliest.length > 0 && { costliest }),
        ...(used.some(({ name }) => name === '$rows') && { storesRows: true }),
        heap: heapUsage(),
        store: instruments.machineOverview?.(showNames),
      };
    },
    release: () => watch?.close(),
  };
}

function byName(a: LiveNode, b: LiveNode): number {
  return `${a.label ?? ''} ${a.id}`.localeCompare(`${b.label ?? ''} ${b.id}`, 'en', { numeric: true });
}
