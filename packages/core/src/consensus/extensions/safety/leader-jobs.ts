import { campaignImmediately, canCampaign, stepDown } from '../../election.js';
import { leaseRemainingMs, requireLease, shortestLeaseMs } from '../../lease.js';
import type { Leader, RaftState } from '../../state.js';
import { wakeGroup } from '../availability/quiescence.js';
import type { JobActivity } from '../helpers/state.js';

// The host can run jobs that must not run on two nodes at once. They rely on the leader lease, so a leader with jobs
// keeps its lease alive: it does not quiesce, and it gets a new lease if it has revoked one. While a job is running, the
// leader also does nothing that would let a successor in early: it sends no TimeoutNow (`transfer.ts`), and if it is
// deposed, it honors its own lease like any other voter (`promise.ts`).

export function recordJobs(state: RaftState, activity: JobActivity): void {
  state.jobs = activity;
  if (!state.isLeader() || activity === 'none') return;
  requireLease(state);
  if (state.leader.isLeaseRevoked && !isHandingOver(state)) renewTerm(state);
}

/**
 * Keeps heartbeats frequent enough that one can be lost without the lease lapsing or a follower campaigning, whatever
 * each member's settings are.
 */
export function keepLease(state: Leader): void {
  wakeGroup(state);
  state.leader.leaseRenewalMs = shortestLeaseMs(state) / 3;
  state.leader.heartbeatAt = Math.min(state.leader.heartbeatAt, state.now + state.leader.leaseRenewalMs);
}

export const isHandingOver = (state: Leader): boolean => state.transfer !== undefined || state.leader.mustStepDown;

/** Milliseconds for which no other node can start a job; not positive if this node must not run one. */
export function jobLeaseMs(state: RaftState, now: number, wallNow: number): number {
  return state.isLeader() && !isHandingOver(state) ? leaseRemainingMs(state, now, wallNow) : 0;
}

/**
 * After a failed transfer, a delayed TimeoutNow can start an election at any time in this term, so jobs could never run
 * again. The leader therefore transfers leadership to itself: the next term invalidates that message.
 */
function renewTerm(state: Leader): void {
  if (!canCampaign(state) || state.apply.isStalled) return;
  const reason = 'a failed transfer revoked the lease that leader-only jobs need';
  stepDown(state, reason);
  campaignImmediately(state, reason);
}
