import type { RaftState } from '../state.js';
import type { SlowRun } from './state.js';

// A leader that runs a command before it appends it (`node/runner`) sends no heartbeats meanwhile. If that deposes it, the
// caller or the alarm tries the next leader, which is just as slow, and so on forever.
//
// So a member that has had a slow run expects the same of the next leaders. It tolerates a longer silence, unless the leader's
// connection closes. Each deposed leader becomes such a member, until the others are no longer a majority. This only ever
// withholds a vote, which is always safe.

/** Another machine may be slower. */
const MARGIN = 2;
/** In maximum election timeouts: how long a member remembers a run, and the longest silence that it tolerates. */
const MEMORY = 60;

/** The run has ended at `state.now`, so the next step does not mistake it for a pause. */
export function recordSlowRun(state: RaftState, ms: number): void {
  const toleratedMs = Math.min(MARGIN * ms, memoryMs(state));
  state.slowRun = { endedAt: state.now, toleratedMs: Math.max(toleratedMs, rememberedRun(state)?.toleratedMs ?? 0) };
  // The followers had nothing to respond to, so Check Quorum must not count that time against them.
  for (const progress of state.leader?.progress.values() ?? [])
    progress.contactAt = Math.min(state.now, progress.contactAt + ms);
}

/** Until this time, this node neither campaigns nor votes, because the leader may be running a command. */
export function silenceToleratedUntil(state: RaftState): number {
  const run = rememberedRun(state);
  if (run === undefined || state.isLeaderLost) return Number.NEGATIVE_INFINITY;
  return Math.max(state.leaderContactAt, run.endedAt) + run.toleratedMs;
}

/** The memory lasts longer after a longer run, so that it covers the runs of the next leaders. */
function rememberedRun(state: RaftState): SlowRun | undefined {
  const run = state.slowRun;
  return run && state.now < run.endedAt + memoryMs(state) + run.toleratedMs ? run : undefined;
}

const memoryMs = ({ options }: RaftState): number => MEMORY * options.electionTimeoutMs.max;
