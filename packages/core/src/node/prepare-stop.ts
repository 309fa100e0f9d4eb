import { systemClock } from '../clock.js';
import type { Raft } from '../consensus/raft.js';
import { describeThrown } from '../util/thrown.js';
import type { RaftNode } from './api.js';
import type { PendingCalls } from './calls/pending-calls.js';
import type { LeaderJobs } from './jobs/leader-jobs.js';
import type { ApplyTraits } from './machine/traits.js';
import type { ResolvedOptions } from './options/resolve-options.js';

const POLL_MS = 2;
/** The same limit as for the final snapshot. */
const MAX_PAUSE_MS = 10_000;

interface Stopping {
  readonly node: Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'transferLeadership'>;
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  readonly calls: PendingCalls;
  readonly jobs: LeaderJobs;
  readonly traits: ApplyTraits;
  /** Makes the node reject calls and ignore new entries. */
  freezeLog(): void;
}

/** Does the part of a clean stop that needs the other members. Returns undefined if the node can stop immediately. */
export function prepareStop(stopping: Stopping): Promise<void> | undefined {
  if (!stopping.jobs.needsHandover(stopping.raft)) return drain(stopping);
  return handOver(stopping).then(() => drain(stopping));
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

/**
 * Lets the final snapshot cover the whole log. Otherwise, if all members stop one after another, this one would run its
 * last commands with the next release's code, although others have already run them. Commands that it has not received
 * reach it in a snapshot (`firstSendableIndex`).
 */
function drain(stopping: Stopping): Promise<void> | undefined {
  const { node, options, raft } = stopping;
  // Committed entries need no leader. There is none if the leader has just stopped and its successor is campaigning.
  const canAdvance = raft.leaderId !== undefined || node.status().appliedIndex < raft.commitIndex;
  // A test that awaits `stop` cannot advance its clock meanwhile.
  const canWait = options.clock === systemClock() && canAdvance;
  if (!options.snapshots.isTakenAtStop || !canWait || isDrained(stopping)) return undefined;
  stopping.freezeLog();
  return untilDrained(stopping).catch(() => undefined); // the node has failed, and has reported why
}

async function untilDrained(stopping: Stopping): Promise<void> {
  const { clock, raft } = stopping.options;
  const startedAt = clock.now();
  for (let since = startedAt; !isDrained(stopping) && clock.now() < since + raft.electionTimeoutMs.min / 2;) {
    const isPaused = stopping.traits.pause?.() !== undefined;
    await stopping.calls.sleep({ timeoutMs: POLL_MS });
    // Commands that wait for an encoding get their time afterward.
    if (isPaused) since = Math.min(clock.now(), startedAt + MAX_PAUSE_MS);
  }
}

function isDrained({ node, raft }: Stopping): boolean {
  const followers = [...raft.progress.values()].filter(({ state }) => state === 'replicate');
  return (
    node.status().appliedIndex >= raft.lastIndex && followers.every(({ sentCommit }) => sentCommit >= raft.commitIndex)
  );
}
