import { systemClock } from '../clock.js';
import type { Raft } from '../consensus/raft.js';
import { describeThrown } from '../util/thrown.js';
import type { RaftNode } from './api.js';
import type { PendingCalls } from './calls/pending-calls.js';
import type { LeaderJobs } from './jobs/leader-jobs.js';
import type { ResolvedOptions } from './options/resolve-options.js';

const POLL_MS = 2;

interface Stopping {
  readonly node: Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'transferLeadership'>;
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  readonly calls: PendingCalls;
  readonly jobs: LeaderJobs;
  /** Makes the node reject further calls, and returns a barrier that it still accepts. */
  drain(): (timeoutMs: number) => Promise<unknown>;
}

/** Does the part of a clean stop that needs the other members. Returns undefined if the node can stop immediately. */
export function prepareStop(stopping: Stopping): Promise<void> | undefined {
  const sync = (): Promise<void> | undefined => (needsSync(stopping) ? syncCommitIndex(stopping) : undefined);
  return stopping.jobs.needsHandover(stopping.raft) ? handOver(stopping).then(sync) : sync();
}

/** The node keeps running until its jobs have returned, so that its lease keeps a successor out in the meantime. */
async function handOver({ node, options: { logger, raft }, jobs }: Stopping): Promise<void> {
  await jobs.idle();
  const { role, membership } = node.status();
  if (role !== 'leader' || membership.voters.length < 2) return;
  try {
    // After this long, the followers elect a leader anyway.
    await node.transferLeadership(undefined, { timeoutMs: raft.electionTimeoutMs.min });
  } catch (error) {
    logger('info', `stopping without a successor: ${describeThrown(error)}`, { error });
  }
}

function needsSync({ options, raft }: Stopping): boolean {
  const hasPeers = raft.role === 'leader' ? raft.progress.size > 0 : raft.leaderId !== undefined;
  // A test that awaits `stop` cannot advance its clock meanwhile.
  return options.snapshots.isTakenAtStop && hasPeers && !raft.isQuiescent && options.clock === systemClock();
}

/**
 * Followers learn of a commit slightly after the leader. If a whole cluster stopped in between, only the leader's final
 * snapshot would include the last command, and the followers would run that command with the next release's code.
 */
async function syncCommitIndex({ options, raft, calls, drain }: Stopping): Promise<void> {
  const { clock, logger } = options;
  const maxMs = options.raft.electionTimeoutMs.min / 4;
  const deadline = clock.now() + maxMs;
  const barrier = drain();
  const isReplicating = (): boolean =>
    [...raft.progress.values()].some(
      ({ matchIndex, contactAt }) =>
        matchIndex < raft.lastIndex && clock.now() - contactAt < options.raft.electionTimeoutMs.min,
    );
  try {
    while (isReplicating() && clock.now() < deadline) await calls.sleep({ timeoutMs: POLL_MS });
    // On the leader, this sends the commit index to all followers.
    await barrier(maxMs);
  } catch (error) {
    logger('debug', `stopping without the latest commit index: ${describeThrown(error)}`);
  }
}
