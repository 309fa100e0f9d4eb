import { isVoter } from '../../configuration.js';
import { quorumOf } from '../../followers.js';
import type { Progress } from '../../progress.js';
import type { Leader } from '../../state.js';

// Heartbeats are small and have their own connection, so a leader can pass Check Quorum although its entries reach no
// quorum, as with a wrong MTU. It then serves reads and commits nothing, which the operator must be told.
//
// A large entry on a slow link also goes unacknowledged for long. The leader therefore allows for the bytes in flight,
// unless the follower's rejections show that they get lost.
//
// The leader only reports the stall. It does not transfer leadership, because it cannot tell whether entries from
// another voter would reach a quorum.

/** The number of election timeouts without progress after which replication counts as stalled. */
const STALL_TIMEOUTS = 10;
/** The slowest link that is allowed for: 32 kbit/s. */
const MIN_BYTES_PER_MS = 4;

/** Called at each heartbeat. The next commit ends the stall. */
export function detectStalledReplication(state: Leader): void {
  const { configuration, leader, log, now, options } = state;
  const timeoutMs = STALL_TIMEOUTS * options.electionTimeoutMs.max;
  const waitedMs = now - leader.uncommittedSince;
  if (leader.isReplicationStalled || log.commitIndex === log.lastIndex || waitedMs < timeoutMs) return;
  const overdueAt = ({ advancedAt, losesEntries, matchIndex, unacknowledgedBytes }: Progress): number => {
    if (matchIndex === log.lastIndex) return Number.POSITIVE_INFINITY;
    const transferMs = losesEntries ? 0 : unacknowledgedBytes / MIN_BYTES_PER_MS;
    return Math.max(advancedAt, leader.uncommittedSince) + timeoutMs + transferMs;
  };
  if (now < quorumOf(state, Number.POSITIVE_INFINITY, overdueAt)) return;
  leader.isReplicationStalled = true;
  const voters = [...leader.progress]
    .filter(([id, progress]) => isVoter(configuration, id) && now >= overdueAt(progress))
    .map(([id]) => id);
  state.rareEffects.replicationStall = { waitedMs, voters };
}
