import type { TimeoutNow } from '../messages.js';
import type { NodeId } from '../types.js';
import type { ChangeRejection } from './effects.js';
import { stepDown, campaignImmediately } from './election.js';
import { handoverTarget } from './extensions/availability/apply-health.js';
import { preferredLeader } from './extensions/availability/priority.js';
import { isReachable } from './extensions/availability/quiescence.js';
import { isSoleVoter } from './extensions/shortcuts/sole-voter.js';
import type { Progress } from './progress.js';
import { quorumValue } from './quorum.js';
import type { Leader, RaftState, Transfer } from './state.js';

// Leadership transfer (thesis, section 3.10): the leader stops accepting proposals, brings the target's log up to date,
// and sends TimeoutNow. The target then starts an election immediately.

export function transferLeadership(state: RaftState, target: NodeId | undefined): ChangeRejection | undefined {
  if (!state.isLeader()) return { why: 'notLeader' };
  if (state.transfer?.isRequested === true || state.leader.mustStepDown) return { why: 'transferring' };
  const chosen = target ?? anySuccessor(state);
  const message =
    chosen === undefined ? 'no other voter is reachable; retry when one is available' : validateTarget(state, chosen);
  if (chosen === undefined || message !== undefined) return { why: 'invalid', message: message ?? '' };
  const mustStepDown = state.transfer?.mustStepDown ?? false;
  begin(state, chosen, { isRequested: true, mustStepDown, acceptsAnyVoter: target === undefined });
  return undefined;
}

function validateTarget(state: Leader, target: NodeId): string | undefined {
  if (target === state.id) return `node ${target} is already the leader`;
  if (!state.configuration.voters.includes(target)) return `cannot transfer leadership to node ${target}: not a voter`;
  return state.leader.progress.get(target)?.hasOtherStorage === true
    ? `cannot transfer leadership to node ${target}: it has lost its storage; wait until it is readmitted as a voter`
    : undefined;
}

function begin(
  state: RaftState,
  target: NodeId,
  how: { readonly isRequested: boolean; readonly mustStepDown: boolean; readonly acceptsAnyVoter?: boolean },
): void {
  const deadline = state.now + state.electionTimeoutsMs.max;
  state.transfer = {
    target,
    acceptsAnyVoter: false,
    ...how,
    term: state.currentTerm,
    deadline,
    sentRound: 0,
    sentTo: undefined,
  };
}

/** The reachable voter with the most entries. */
function bestSuccessor(state: Leader, leastPriority = 1): NodeId | undefined {
  let best: { readonly id: NodeId; readonly progress: Progress } | undefined;
  for (const id of state.configuration.voters) {
    const progress = availableFollower(state, id);
    if (progress === undefined || progress.priority < leastPriority) continue;
    if (best === undefined || progress.matchIndex > best.progress.matchIndex) best = { id, progress };
  }
  return best?.id;
}

/** A voter of priority 0 may be unable to lead, so it is the last choice. */
const anySuccessor = (state: Leader): NodeId | undefined => bestSuccessor(state) ?? bestSuccessor(state, 0);

// Automatic transfers

/** Returns false if there is no successor. With `mustStepDown`, the leader steps down even if the transfer fails. */
export function transferAway(state: Leader, { mustStepDown }: { readonly mustStepDown: boolean }): boolean {
  if (state.transfer !== undefined) {
    state.transfer.mustStepDown ||= mustStepDown;
    return true;
  }
  const target = mustStepDown ? anySuccessor(state) : bestSuccessor(state);
  if (target !== undefined) begin(state, target, { isRequested: false, mustStepDown, acceptsAnyVoter: mustStepDown });
  return target !== undefined;
}

/** Transfers leadership only to a voter that is nearly up to date, so that proposals are blocked only briefly. */
export function transferIfReady(state: RaftState): void {
  if (!state.isLeader() || state.transfer !== undefined) return;
  const target = bestSuccessor(state);
  if (target !== undefined && state.leader.progress.get(target)?.state === 'replicate')
    begin(state, target, { isRequested: false, mustStepDown: false });
}

export function transferByPriority(state: Leader): void {
  const target = preferredLeader(state);
  if (target !== undefined) begin(state, target, { isRequested: false, mustStepDown: false });
}

/** A leader whose state machine is stalled keeps leading if the transfer fails: the others may be just as slow. */
export function transferIfStalled(state: Leader): void {
  if (!state.apply.isStalled || state.transfer !== undefined) return;
  const target = handoverTarget(state, bestSuccessor(state));
  if (target !== undefined) begin(state, target, { isRequested: false, mustStepDown: false });
}

/** A node that has lost its snapshot leads only until another voter has its log (`extensions/availability/blocked-candidate.ts`). */
export function transferForSnapshot(state: Leader): void {
  if (state.transfer !== undefined || state.blockedCandidate === undefined) return;
  begin(state, state.blockedCandidate, { isRequested: false, mustStepDown: true, acceptsAnyVoter: true });
}

/** Hands over if this leader's disk lags. Called at each commit, when only the fastest voters have the committed entry. */
export function transferIfOutpaced(state: Leader): void {
  const { disk, leader, log, now } = state;
  if (!disk.lag.isOutpaced || state.transfer !== undefined || now < leader.outpacedRetryAt) return;
  const target = bestSuccessor(state);
  if (target === undefined || log.durableIndex >= log.commitIndex) return;
  if ((leader.progress.get(target)?.matchIndex ?? 0) < log.commitIndex) return;
  leader.outpacedRetryAt = disk.lag.handedOver(now);
  state.rareEffects.outpaced = { target, ...disk.lag.latest };
  begin(state, target, { isRequested: false, mustStepDown: false });
}

/** When the leader must step down because its disk is unresponsive. It gets more time if all disks are slow. */
export function diskTimeoutAt(state: Leader): number {
  const { disk, electionTimeoutsMs, options, transfer } = state;
  if (transfer?.mustStepDown === true || disk.pendingSince === Number.POSITIVE_INFINITY)
    return Number.POSITIVE_INFINITY;
  // No other node can take over, so stepping down would only fail the writes that are waiting.
  if (state.configuration.voters.length === 1 && isSoleVoter(state)) return Number.POSITIVE_INFINITY;
  const { max } = options.electionTimeoutMs;
  const isAlone = electionTimeoutsMs.max > max && bestSuccessor(state) === undefined;
  return disk.pendingSince + (isAlone ? electionTimeoutsMs.max : max);
}

export function stepDownForDisk(state: Leader): void {
  if (transferAway(state, { mustStepDown: true })) return;
  stepDown(state, 'a disk write did not complete within an election timeout', 'disk');
}

// Running a transfer

/** Sends TimeoutNow once the target has the whole log, and resends it in each heartbeat round in case it is lost. */
export function continueTransfer(state: Leader): void {
  const { transfer } = state;
  if (transfer === undefined || transfer.sentRound >= state.leader.round) return;
  if (state.jobs === 'running') {
    // The host bounds this wait. It does not count against the time that the target has to take over.
    transfer.deadline = state.now + state.electionTimeoutsMs.max;
    return;
  }
  const to = readyVoter(state, transfer);
  if (to === undefined) return;
  transfer.sentRound = state.leader.round;
  transfer.sentTo = to;
  sendTimeoutNow(state, to);
}

/**
 * The voter that can take over now. If any voter will do, the target has half an election timeout to catch up, and then
 * one with the whole log is asked instead, even with priority 0. That voter may be unable to campaign, so the target
 * is still asked once it has caught up.
 */
function readyVoter(state: Leader, { acceptsAnyVoter, deadline, target }: Transfer): NodeId | undefined {
  const { electionTimeoutsMs, leader, log, now, options } = state;
  const isReady = (id: NodeId | undefined): boolean =>
    id !== undefined && leader.progress.get(id)?.matchIndex === log.lastIndex;
  if (isReady(target)) return target;
  const waitedMs = now - (deadline - electionTimeoutsMs.max);
  if (!acceptsAnyVoter || waitedMs < options.electionTimeoutMs.min / 2) return undefined;
  return [bestSuccessor(state), bestSuccessor(state, 0)].find(isReady);
}

function sendTimeoutNow(state: Leader, to: NodeId): void {
  // Revoke the lease, because voters will vote for the target even though this leader is alive.
  state.leader.isLeaseRevoked = true;
  const progress = state.leader.progress.get(to);
  const inOrder = progress !== undefined && progress.lastSentIndex > progress.matchIndex;
  state.messagesNow.push({
    type: 'timeoutNow',
    from: state.id,
    to,
    term: state.currentTerm,
    ...(inOrder && { inOrder }),
  });
}

export function receiveTimeoutNow(state: RaftState, message: TimeoutNow): void {
  if (!state.isFollower() || message.term !== state.currentTerm || message.from !== state.leaderId) return;
  campaignImmediately(state, 'received TimeoutNow from the leader');
}

/**
 * Once the leader's own removal is committed, sends the commit index, tells a successor to campaign, and steps down.
 */
export function stepDownAfterRemoval(state: Leader): void {
  if (state.jobs === 'running') return;
  const target = immediateSuccessor(state);
  if (target !== undefined) sendTimeoutNow(state, target);
  const lastMessages = state.messagesNow;
  stepDown(state, 'this node is not a voter in the committed configuration', 'removed');
  state.messagesNow = lastMessages;
}

/** Whether the followers can elect a successor without this leader's vote. */
export const hasQuorumWithoutSelf = (state: Leader): boolean =>
  quorumValue(state.configuration, (id) => Number(availableFollower(state, id) !== undefined)) > 0;

/** Tells a successor to campaign, because this leader is about to stop. */
export function nameSuccessor(state: Leader): void {
  if (!hasQuorumWithoutSelf(state)) return;
  const target = immediateSuccessor(state);
  if (target !== undefined) sendTimeoutNow(state, target);
}

/**
 * The successor of a leader that cannot wait until a follower has acknowledged the whole log. Under load, none has.
 * TimeoutNow arrives behind the entries in flight instead, so a follower wins if a quorum was sent no more entries than
 * it was. If some of them are lost, an ordinary election follows.
 *
 * A voter with priority 0 may be unable to campaign, so it is chosen only if all others would lose.
 */
function immediateSuccessor(state: Leader): NodeId | undefined {
  const { configuration, transfer } = state;
  // A probe may be rejected, so it counts only toward a follower's own chance to win.
  const expectedIndex = (one: Progress): number => (one.state === 'replicate' ? one.lastSentIndex : one.matchIndex);
  const canWin = ({ lastSentIndex }: Progress): number =>
    quorumValue(configuration, (id) => {
      const voter = availableFollower(state, id);
      return Number(voter !== undefined && expectedIndex(voter) <= lastSentIndex);
    });
  const [best] = [...state.leader.progress]
    .filter(([id]) => configuration.voters.includes(id) && availableFollower(state, id) !== undefined)
    .toSorted(
      ([idA, a], [idB, b]) =>
        // The target of a transfer may be campaigning already, and a second candidate would split the vote.
        Number(idB === transfer?.sentTo) - Number(idA === transfer?.sentTo) ||
        canWin(b) - canWin(a) ||
        Math.sign(b.priority) - Math.sign(a.priority) ||
        expectedIndex(b) - expectedIndex(a) ||
        b.priority - a.priority ||
        b.matchIndex - a.matchIndex,
    );
  return best?.[0];
}

/** The follower's progress, if it is reachable and its vote counts. */
function availableFollower(state: Leader, id: NodeId): Progress | undefined {
  const progress = state.leader.progress.get(id);
  return progress !== undefined && !progress.hasOtherStorage && isReachable(state, id, progress) ? progress : undefined;
}

export function settleTransfer(state: RaftState): void {
  const { transfer } = state;
  if (transfer === undefined) return;
  if (state.isLeader() && state.currentTerm === transfer.term) {
    if (state.now < transfer.deadline) return;
    end(state, undefined, `${transfer.target} did not take over within an election timeout`);
    if (transfer.mustStepDown)
      stepDown(state, state.needsSnapshot ? 'this node needs a snapshot' : 'the disk is unresponsive', 'disk');
  } else if (state.leaderId === state.id) end(state, undefined, 'this node was elected again');
  else if (state.leaderId !== undefined) {
    if (state.leaderId === transfer.target) state.attempts.priorityTransfers = 0;
    end(state, state.leaderId, `${state.leaderId} is the leader`);
  } else if (state.now >= transfer.deadline)
    end(state, undefined, 'this node has stepped down, and no other leader is known');
}

function end(state: RaftState, leaderId: NodeId | undefined, reason: string): void {
  if (state.transfer?.isRequested === true) state.rareEffects.transfer = { leaderId, reason };
  state.transfer = undefined;
}
