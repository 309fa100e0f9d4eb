import { randomUUID } from 'node:crypto';
import { encodeRecoveryEntry, EntryType, InvalidArgumentError, StorageError } from '@raft/core';
import type { Configuration, GroupId, RecoverOptions, RecoverPlan, StoreIdentity } from '@raft/core';
import type { PlannedChange } from './apply-change.js';
import type { Findings } from './examine.js';
import type { GroupFindings } from './examine-group.js';
import type { GroupChange } from './rewrite.js';

export interface PlannedRecovery {
  readonly plan: Omit<RecoverPlan, 'applied'>;
  readonly change: PlannedChange;
}

/** Makes every group the beginning of a new cluster. The plan reports the last entry of `groupId`. */
export function planRecovery(
  findings: Findings,
  before: StoreIdentity,
  groupId: GroupId,
  { clusterId, configuration }: RecoverOptions,
): PlannedRecovery {
  if (clusterId === '' || clusterId === before.clusterId) {
    throw new InvalidArgumentError(
      `the cluster needs a new id, not ${before.clusterId}: under that its old nodes could come back`,
    );
  }
  if (!configuration.voters.includes(before.nodeId)) {
    throw new InvalidArgumentError(`node ${before.nodeId}, whose data these are, must be among the voters`);
  }
  const randomUuid = randomUUID();
  const groups = [...findings.groups.values()].map((group) => appendConfiguration(group, configuration, randomUuid));
  const { voters, learners } = configuration;
  const members = `the voters are ${voters.join(', ')}${learners.length > 0 ? `, learners ${learners.join(', ')}` : ''}`;
  const steps = groups.map(
    ({ id, append }) => `append entry ${append.entry.index} of term ${append.entry.term} to group ${id}: ${members}`,
  );
  steps.push(
    `call the cluster ${clusterId} instead of ${before.clusterId}: its old nodes are strangers from now on, and are to be wiped before they are added`,
  );
  const { record } = findings.groups.get(groupId)!;
  const { index, term } = groups.find(({ id }) => id === groupId)!.append.entry;
  const { commitIndex } = record.hardState;
  const entry = { index, term };
  const plan = { steps, before, after: { ...before, clusterId }, commitIndex, lastIndex: record.last.index, entry };
  const store = { ...findings.store!, clusterId, mayLackGroups: undefined };
  return { plan, change: { store, groups, salvage: false } };
}

function appendConfiguration(
  { id, record }: GroupFindings,
  configuration: Configuration,
  randomUuid: string,
): GroupChange & { append: NonNullable<GroupChange['append']> } {
  const { hardState, last, snapshot } = record;
  // The next start would drop the log in favor of the snapshot, and the new entry with it.
  if (snapshot !== undefined && snapshot.meta.index > last.index) {
    const message = `group ${id} has a snapshot that is not fully installed: start the node once with its current cluster id, then recover`;
    throw new StorageError('RAFT_STORAGE_CORRUPT', message);
  }
  // The entry needs a term of its own, so that no node of the old cluster has another entry with this index and term.
  const term = Math.max(hardState.term, last.term) + 1;
  const index = last.index + 1;
  const data = encodeRecoveryEntry(configuration, { index, wallNow: Date.now(), randomUuid });
  const entry = { index, term, type: EntryType.configuration, data };
  const changed = {
    ...record,
    last: { index: entry.index, term },
    hardState: { term, votedFor: undefined, commitIndex: hardState.commitIndex },
  };
  return { id, record: changed, append: { entry, previousTerm: last.term } };
}
