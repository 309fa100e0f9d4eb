import type { NodeId } from '../../../types.js';
import type { Leader, RaftState } from '../../state.js';
import { isReachable, wakeGroup } from './quiescence.js';

// A leader whose state machine hangs keeps sending heartbeats, but cannot complete a proposal or a read. Like a leader
// with a stalled disk, it should be replaced. There is one difference: every node applies the same commands, so an
// expensive batch stalls all of them together, which looks just like a hang. A stalled leader therefore steps down only
// if another voter takes over, and a stalled follower still campaigns as a last resort (`priority.ts`).

/** The number of election timeouts between transfer attempts. Proposals are blocked during each attempt. */
const HANDOVER_PAUSE = 4;

/** Records when the host started waiting for the current batch or restore. `since` is Infinity if it is not waiting. */
export function recordApplyWait(state: RaftState, since: number, isRebuilding: boolean): void {
  const { apply, now, options } = state;
  const { max } = options.electionTimeoutMs;
  apply.isRebuilding = isRebuilding;
  // Followers start a batch slightly later than their leader. They report that they are slow after half the time, so
  // the leader already knows when it stalls on the same batch. The report outlasts the gap between two slow batches.
  if (now - since >= max / 2) apply.slowUntil = now + max;
  const isStalled = now >= since + max;
  if (isStalled === apply.isStalled) return;
  apply.isStalled = isStalled;
  apply.handoverAt = now;
  apply.handovers = 0;
  if (isStalled && state.isLeader()) wakeGroup(state);
}

export const isApplySlow = ({ apply, now }: RaftState): boolean => now < apply.slowUntil || apply.isRebuilding;

/**
 * The voter that a stalled leader should try to hand over to now, if any. `healthy` is the best voter that reports
 * being able to lead. Priority 0 means either that a voter is slow too or that it is configured that way, so without a
 * healthy voter the leader waits a while and then tries them round-robin. A stalled voter ignores TimeoutNow.
 */
export function handoverTarget(state: Leader, healthy: NodeId | undefined): NodeId | undefined {
  const { apply, now, options } = state;
  const pauseMs = HANDOVER_PAUSE * options.electionTimeoutMs.max;
  if (now < apply.handoverAt + (healthy === undefined ? pauseMs : 0)) return undefined;
  const reachable = state.configuration.voters.filter((id) => {
    const progress = state.leader.progress.get(id);
    return progress !== undefined && !progress.hasOtherStorage && isReachable(state, id, progress);
  });
  const target = healthy ?? reachable[apply.handovers++ % reachable.length];
  if (target !== undefined) apply.handoverAt = now + pauseMs;
  return target;
}
