import type { RequestVote } from '../../../messages.js';
import type { NodeId } from '../../../types.js';
import type { RaftState } from '../../state.js';
import type { SlowRun } from '../helpers/state.js';

// A leader that runs a command before it appends it (`node/definitions/rows`) sends no heartbeats meanwhile. If that deposes it, the
// caller or the alarm tries the next leader, which is just as slow, and so on forever.
//
// So a member that has had a slow run expects the same of the next leaders. It tolerates a longer silence, as long as there may
// be a leader that is running a command. Each deposed leader becomes such a member, until the others are no longer a majority.
//
// This only ever withholds a vote, which is always safe. Ending the tolerance is safe too, because `promise.ts` checks the
// promises to a leader separately.

/** Another machine may be slower. */
const MARGIN = 2;
/** In maximum election timeouts: how long a member remembers a run, and the longest silence that it tolerates. */
const MEMORY = 60;

/** The run has ended at `state.now`, so the next step does not mistake it for a pause. */
export function recordSlowRun(state: RaftState, ms: number): void {
  const toleratedMs = Math.min(MARGIN * ms, memoryMs(state));
  const longestMs = Math.max(toleratedMs, rememberedRun(state)?.toleratedMs ?? 0);
  state.slowRun = { endedAt: state.now, toleratedMs: longestMs, isLeaderGone: false };
  // The followers had nothing to respond to, so Check Quorum must not count that time against them.
  for (const progress of state.leader?.progress.values() ?? [])
    progress.contactAt = Math.min(state.now, progress.contactAt + ms);
}

/** Until this time, this node does not vote for the candidate, or for itself, because the leader may be running a command. */
export function silenceToleratedUntil(state: RaftState, candidate?: RequestVote): number {
  const run = rememberedRun(state);
  if (run === undefined || run.isLeaderGone || !mayHaveLeader(state, candidate)) return Number.NEGATIVE_INFINITY;
  return Math.max(state.leaderContactAt, run.endedAt) + run.toleratedMs;
}

/**
 * A node that knows no leader must not wait for one: it may have stepped down itself, or an election may have failed. But it may
 * also have missed an election during its own run. A leader runs commands only after a majority has stored an entry of its term,
 * so any candidate that could depose it has that entry, and reveals the term. If the leader of that term has stepped down too,
 * this node cannot tell, and waits for it.
 *
 * The transport also reports a leader as lost once it has been silent for too long, which limits the tolerance. Waiting longer
 * would delay the failover when the leader's machine fails, because its connections then stay open too.
 */
function mayHaveLeader({ isLeaderLost, leaderId, log }: RaftState, candidate: RequestVote | undefined): boolean {
  return !isLeaderLost && (leaderId !== undefined || (candidate?.lastLogTerm ?? 0) > log.lastTerm);
}

/** A leader that asks for votes for a later term has stepped down or restarted. */
export function detectFormerLeader({ currentTerm, leaderId, slowRun }: RaftState, { from, term }: RequestVote): void {
  if (slowRun !== undefined && from === leaderId && term > currentTerm) slowRun.isLeaderGone = true;
}

/**
 * A blocked process closes no connections. So if all connections to a peer have closed, it is not running a command. Unless
 * this node follows another leader, that peer may be the one that it is waiting for.
 */
export function detectCrashedLeader(state: RaftState, peer: NodeId, reconnectMs: number): void {
  if (state.slowRun === undefined || reconnectMs === Number.POSITIVE_INFINITY) return;
  if (state.isLeader() || peer === (state.leaderId ?? peer)) state.slowRun.isLeaderGone = true;
}

/** Called for each message from a leader. */
export function resumeTolerance({ slowRun }: RaftState): void {
  if (slowRun !== undefined) slowRun.isLeaderGone = false;
}

/** Whether a closed connection could end the tolerance. */
export const isTolerant = (state: RaftState): boolean => rememberedRun(state)?.isLeaderGone === false;

/** The memory lasts longer after a longer run, so that it covers the runs of the next leaders. */
function rememberedRun(state: RaftState): SlowRun | undefined {
  const run = state.slowRun;
  return run && state.now < run.endedAt + memoryMs(state) + run.toleratedMs ? run : undefined;
}

const memoryMs = ({ options }: RaftState): number => MEMORY * options.electionTimeoutMs.max;
