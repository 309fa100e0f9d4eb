import type { RecoverOptions, RecoverPlan, StoreIdentity } from '@raft/core';
import { planRecovery } from '@raft/storage-common/internal';
import type { PlannedChange } from './apply-change.js';
import type { Findings } from './examine.js';

/** Plans the recovery of every group in the database, and translates the plan into records. */
export function planDatabaseRecovery(
  findings: Findings,
  before: StoreIdentity,
  options: RecoverOptions,
): { readonly plan: Omit<RecoverPlan, 'applied'>; readonly change: PlannedChange } {
  const found = [...findings.groups.values()];
  const states = found.map(({ id, record: { hardState, last, snapshot } }) => ({
    groupId: id,
    hardState,
    last,
    snapshotIndex: snapshot?.meta.index ?? 0,
  }));
  const { plan, changes } = planRecovery(before, states, options);
  const groups = found.map(({ id, record }) => {
    const { entry, hardState } = changes.get(id)!;
    const last = { index: entry.index, term: entry.term };
    return { id, record: { ...record, last, hardState }, append: { entry, previousTerm: record.last.term } };
  });
  const store = { ...findings.store!, clusterId: options.clusterId, mayLackGroups: undefined };
  return { plan, change: { store, groups, salvage: false } };
}
