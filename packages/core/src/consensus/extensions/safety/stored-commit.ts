import type { RaftState } from '../../state.js';

// Raft does not need to store the commit index. But members that were restarted from outdated disks can elect a leader
// that lacks committed entries, and a node protects its copy of them only if it knows that they are committed
// (`assertCommitted` in `replication.ts`).
//
// Every write carries the commit index, so the stored one lags only after the last write. The node then writes it alone,
// once it has been idle for a while or when it stops. Nothing waits for that write, so it does not count toward the
// disk's health: a disk that pauses meanwhile is no reason to step down.

const IDLE_MS = 1000;

/** When to write the commit index alone, or Infinity if that is not needed. */
export function commitWriteAt(state: RaftState): number {
  if (state.log.commitIndex <= state.writtenCommit) return Number.POSITIVE_INFINITY;
  const { voters, outgoing } = state.configuration;
  // No other node can be elected, so a single node is spared the second fsync.
  const isOnlyVoter = voters.length === 1 && outgoing.length === 0 && voters[0] === state.id;
  // In these cases, the disk lacks committed entries or they do not count as committed there (see `takeWrite`).
  const isUnwritable = state.disk.retryAt !== undefined || state.isSwitchingCluster;
  return isOnlyVoter || isUnwritable ? Number.POSITIVE_INFINITY : state.wroteAt + IDLE_MS;
}
