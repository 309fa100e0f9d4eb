import type { LiveReport } from './report.js';

/** Messages of one kind that a node has lately sent to another. They may not have arrived. */
export interface Flow {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly at: number;
}

/** Milliseconds that a flow is shown after its last message: as long as a mark takes to cross. */
const shownMs = 1000;

/** Adds the flows whose counts have risen between two reports, and drops those that have ended. */
export function follow(flows: readonly Flow[], before: LiveReport | undefined, report: LiveReport, at: number): Flow[] {
  const next = new Map(flows.filter((flow) => flow.at > at - shownMs).map((flow) => [flow.key, flow]));
  for (const { id: from, status } of report.nodes) {
    const earlier = before?.nodes.find(({ id }) => id === from)?.status;
    // The first counts may be old, if another viewer was there before.
    if (earlier === undefined) continue;
    for (const { to, kind, count } of status?.sent ?? []) {
      const key = JSON.stringify([from, to, kind]);
      const known = earlier.sent?.find((one) => one.to === to && one.kind === kind)?.count ?? 0;
      if (count > known) next.set(key, { key, from, to, kind, at });
    }
  }
  return [...next.values()];
}
