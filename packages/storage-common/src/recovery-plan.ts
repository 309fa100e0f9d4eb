import { randomUUID } from 'node:crypto';
import { EntryType, InvalidArgumentError, StorageError } from '@raft/core';
import { encodeRecoveryEntry } from '@raft/core/internal';
import type { Entry, GroupId, HardState, RecoverOptions, RecoverPlan, StorageProblem, StoreIdentity } from '@raft/core';
import type { StoredState } from './consistency.js';

export interface GroupToRecover extends Omit<StoredState, 'base'> {
  readonly groupId: GroupId;
}

/** What a backend writes to a group, together with the new cluster id. */
export interface GroupRecovery {
  /** The configuration entry to append. */
  readonly entry: Entry;
  readonly hardState: HardState;
}

export interface PlannedRecovery {
  /** Log indexes in the plan refer to the group `before.groupId`. */
  readonly plan: Omit<RecoverPlan, 'applied'>;
  readonly changes: ReadonlyMap<GroupId, GroupRecovery>;
}

/**
 * Plans how the groups of a store become the start of a new cluster (see `StorageInspector.recover`). Changes nothing.
 * Throws {@link InvalidArgumentError} for invalid options, and {@link StorageError} `RAFT_STORAGE_CORRUPT` if the node
 * stopped while it installed a snapshot.
 */
export function planRecovery(
  before: StoreIdentity,
  groups: readonly GroupToRecover[],
  { clusterId, configuration }: Pick<RecoverOptions, 'clusterId' | 'configuration'>,
): PlannedRecovery {
  const { voters, learners } = configuration;
  if (clusterId === '' || clusterId === before.clusterId) {
    throw new InvalidArgumentError(
      `cannot recover: choose a cluster id other than ${before.clusterId}, so that the old nodes cannot rejoin`,
    );
  }
  if (!voters.includes(before.nodeId)) {
    throw new InvalidArgumentError(
      `cannot recover: the voters must include node ${before.nodeId}, because this data belongs to that node`,
    );
  }
  const members = `the voters are ${voters.join(', ')}${learners.length > 0 ? `, learners ${learners.join(', ')}` : ''}`;
  const randomUuid = randomUUID();
  const changes = new Map<GroupId, GroupRecovery>();
  const steps: string[] = [];
  for (const { groupId, hardState, last, snapshotIndex } of groups) {
    // Otherwise the next startup would discard the log, including the new entry, in favor of the snapshot.
    if (snapshotIndex > last.index) {
      const message = `group ${groupId} has a snapshot that is not fully installed: start the node once with its current cluster id, then recover`;
      throw new StorageError('RAFT_STORAGE_CORRUPT', message);
    }
    // The entry gets a new term, so that no node of the old cluster has a different entry with this index and term.
    const term = Math.max(hardState.term, last.term) + 1;
    const index = last.index + 1;
    const data = encodeRecoveryEntry(configuration, { index, wallNow: Date.now(), randomUuid });
    changes.set(groupId, {
      entry: { index, term, type: EntryType.configuration, data },
      hardState: { term, votedFor: undefined, commitIndex: hardState.commitIndex },
    });
    steps.push(`append entry ${index} of term ${term} to group ${groupId}: ${members}`);
  }
  steps.push(
    `change the cluster id from ${before.clusterId} to ${clusterId}: the old nodes are rejected until they are wiped and added again`,
  );
  const { entry, hardState } = changes.get(before.groupId)!;
  const plan = {
    steps,
    before,
    after: { ...before, clusterId },
    commitIndex: hardState.commitIndex,
    lastIndex: entry.index - 1,
    entry: { index: entry.index, term: entry.term },
  };
  return { plan, changes };
}

/** A new cluster has no other replica to fetch lost data from, so recovery refuses corrupt data. */
export function repairFirstError(what: string, kind: StorageProblem['kind'], cause?: unknown): StorageError {
  const otherwise =
    "; if the log no longer has the entries that the snapshot covers, recover from another node's directory";
  const message = `${what}. Repair it first${kind === 'snapshot' ? otherwise : ''}`;
  return new StorageError('RAFT_STORAGE_CORRUPT', message, cause === undefined ? undefined : { cause });
}
