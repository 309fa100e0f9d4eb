import type { LiveNode, LiveReport } from './live/report.js';
import type { StatusReport } from './status.js';

// What a monitor without tokens removes from its responses to other machines: the names of tables, locks, jobs and
// owners, and error messages, which can quote any of them. The process that serves the request does this, because
// with `shared`, the node may run in a worker of an earlier release.

export const hiddenError = 'details are shown only on localhost or with a token';

export function hideInStatus({ tables: _tables, ...status }: StatusReport): StatusReport {
  const { members, autoCheckError, stateMachineVersion: version } = status;
  return {
    ...status,
    ...(members && { members: members.map(({ label: _label, ...member }) => member) }),
    ...(autoCheckError !== undefined && { autoCheckError: hiddenError }),
    ...(version?.error !== undefined && { stateMachineVersion: { ...version, error: hiddenError } }),
    hidesNames: true,
  };
}

export function hideInMetrics(text: string): string {
  return text.replaceAll(/^raft_(?:table_rows|kv_job_problem)\{[^\n]*\n/gm, '');
}

export function hideInReport(report: LiveReport): LiveReport {
  const { app, nodes, store } = report;
  return {
    ...report,
    nodes: nodes.map((node) => hideInNode(node)),
    app: app && { ...app, tables: [] },
    store: store && hideInStore(store as NamedStore),
    hidesNames: true,
  };
}

function hideInNode({ label: _label, ...node }: LiveNode): LiveNode {
  if (node.status?.autoCheckError === undefined) return node;
  return { ...node, status: { ...node.status, autoCheckError: hiddenError } };
}

/** The private parts of `StoreOverview` in `@raft/kv`, on which this package does not depend. */
interface NamedStore {
  readonly locks: readonly { readonly holders: readonly object[] }[];
  readonly jobs: readonly { readonly runs: readonly object[] }[];
}

function hideInStore(store: NamedStore): object {
  const unnamed = { name: undefined, pattern: undefined, timezone: undefined, lastError: undefined };
  const withoutOwner = (owned: object): object => ({ ...owned, owner: '' });
  return {
    ...store,
    showsNames: false,
    locks: store.locks.map((lock) => ({ ...lock, ...unnamed, holders: lock.holders.map(withoutOwner) })),
    jobs: store.jobs.map((job) => ({ ...job, ...unnamed, runs: job.runs.map(withoutOwner) })),
  };
}
