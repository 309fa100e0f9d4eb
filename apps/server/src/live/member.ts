import type { Connector, NodeStatus } from '@raft/core';
import type { LiveStatus } from './report.js';
import type { LiveSource } from './stream.js';
import { ClusterWatch, pick } from './watch.js';

/** What a member knows of its cluster: its own status, and what the others answer. */
export function memberSource(
  status: () => NodeStatus & Pick<LiveStatus, 'writeP99Ms' | 'sent'>,
  connector: Connector | undefined,
): LiveSource {
  const watch = new ClusterWatch(connector);
  return {
    look() {
      const own = status();
      const { [own.id]: _own, ...others } = own.membership.addresses;
      const nodes = [
        { id: own.id, status: pick({ ...own, writeMs: own.writeMs ?? 0 }), isSilent: false },
        ...watch.look(others),
      ];
      return { clusterId: own.clusterId, self: own.id, nodes: nodes.toSorted(byId) };
    },
    rest: () => watch.close(),
  };
}

function byId(a: { readonly id: string }, b: { readonly id: string }): number {
  return a.id.localeCompare(b.id, 'en', { numeric: true });
}
