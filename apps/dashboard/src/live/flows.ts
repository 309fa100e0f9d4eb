import type { LiveReport } from './report.js';

/** Messages of one type that a node recently sent to a peer, whether or not they arrived. */
export interface Flow {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly at: number;
}

/** How long a flow stays visible after its last message. This matches the duration of the marker's animation. */
const shownMs = 1000;

/** Adds the flows whose message counts increased between two reports, and removes expired flows. */
export function follow(flows: readonly Flow[], before: LiveReport | undefined, report: LiveReport, at: number): Flow[] {
  const next = new Map(flows.filter((flow) => flow.at > at - shownMs).map((flow) => [flow.key, flow]));
  for (const { id: from, status } of report.nodes) {
    const earlier = before?.nodes.find(({ id }) => id === from)?.status;
    // The first report is only a baseline, because its counts may have accumulated for an earlier viewer.
    if (earlier === undefined) continue;
    for (const { to, kind, count } of status?.sent ?? []) {
      const key = JSON.stringify([from, to, kind]);
      const known = earlier.sent?.find((one) => one.to === to && one.kind === kind)?.count ?? 0;
      if (count > known) next.set(key, { key, from, to, kind, at });
    }
  }
  return [...next.values()];
}
