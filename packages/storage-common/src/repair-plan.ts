import type { HardState, LogIndex, Term } from '@raft/core';

/** The state that remains in a group after its log is truncated at the first corrupt entry. */
export interface Remains {
  /**
   * - `complete`: the log starts at entry 1, so the state can be rebuilt without a snapshot;
   * - `partial`: the log is usable, but only together with a snapshot;
   * - `lost`: nothing usable is left of it.
   */
  readonly log: 'complete' | 'partial' | 'lost';
  readonly snapshot: 'none' | 'intact' | 'corrupt';
}

export type RepairAction = 'keep' | 'restartAfterSnapshot' | 'dropSnapshot' | 'keepCorruptSnapshot' | 'restartEmpty';

/** Decides which of a group's log and snapshot survive a repair. */
export function chooseRepair({ log, snapshot }: Remains): RepairAction {
  if (log === 'lost') return snapshot === 'intact' ? 'restartAfterSnapshot' : 'restartEmpty';
  if (snapshot !== 'corrupt') return 'keep';
  // A compacted log is worth keeping even without its snapshot: the node fetches another snapshot from the leader.
  return log === 'complete' ? 'dropSnapshot' : 'keepCorruptSnapshot';
}

/**
 * Returns the hard state for a group that may have lost writes. A lost write may have been a vote, so the node advances
 * to a term in which it cannot have voted. `highestTerm` is the highest term in any record, including those that the
 * repair removes.
 */
export function hardStateAfterLoss(known: HardState, highestTerm: Term, lastIndex: LogIndex): HardState {
  return {
    term: Math.max(known.term, highestTerm) + 1,
    votedFor: undefined,
    commitIndex: Math.min(known.commitIndex, lastIndex),
  };
}

/** The last step of every repair that may lose acknowledged writes. */
export const newStoreIdStep: string =
  'assign a new storage id, so that the cluster can detect that this node may have lost data';
