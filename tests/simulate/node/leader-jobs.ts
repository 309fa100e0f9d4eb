import type { JobContext, Message, NodeId, RaftNode } from '@raft/core';
import type { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';

interface JobScene {
  readonly agenda: EventQueue;
  readonly profile: Profile;
  readonly trace: Trace;
  violated(error: unknown): void;
}

interface Run {
  readonly id: NodeId;
  readonly process: Process;
  readonly context: JobContext;
  /** The process's number of pauses at the start of the run. */
  readonly pauses: number;
}

/**
 * Runs a `whileLeader` job on every node, and checks that no two nodes hold it at once and that tokens increase.
 *
 * Jobs keep a group from quiescing and change the timing of transfers, so only half of the simulations whose clocks
 * allow leases have them. They use their own random numbers, which leaves the profile and faults of a seed unchanged.
 */
export class LeaderJobChecks {
  readonly counts = { leaderJobsStarted: 0 };
  readonly #world: JobScene;
  readonly #rng: Rng;
  readonly #isEnabled: boolean;
  /** The runs that have not returned, including those of processes that have since been killed. */
  readonly #runs = new Set<Run>();
  #lastToken = 0;

  constructor(world: JobScene, seed: number) {
    this.#world = world;
    this.#rng = new Rng(seed).fork().fork();
    this.#isEnabled = world.profile.features.lease && this.#rng.chance(0.5);
  }

  /** Whether the cluster should be running the job, but is not. */
  get isMissing(): boolean {
    return this.#isEnabled && !this.#liveRuns.some(({ context }) => !context.signal.aborted);
  }

  attach(id: NodeId, node: Pick<RaftNode<never, unknown, never, unknown>, 'whileLeader'>, process: Process): void {
    if (!this.#isEnabled) return;
    const { profile } = this.#world;
    node.whileLeader(async (context) => {
      const run = { id, process, context, pauses: process.pauses };
      this.#guard(() => this.#checkStart(run));
      this.#runs.add(run);
      this.counts.leaderJobsStarted++;
      await new Promise((resolve) => context.signal.addEventListener('abort', resolve));
      // Take a while to return, but less than the node is willing to wait.
      const cleanupMs = this.#rng.between(0, profile.shortestTimeoutMs.min / 2);
      await new Promise<void>((resolve) => void process.setTimer(process.now() + cleanupMs, resolve));
      this.#runs.delete(run);
    });
  }

  /** A leader must not ask a successor to campaign before its job has returned. */
  sending(from: NodeId, messages: readonly Message[]): void {
    if (!messages.some(({ type }) => type === 'timeoutNow')) return;
    const isRunning = this.#liveRuns.some((run) => run.id === from && !wasPaused(run));
    must(!isRunning, () => `${from} sends TimeoutNow while its whileLeader job is running`);
  }

  get #liveRuns(): Run[] {
    return [...this.#runs].filter(({ process }) => process.isAlive);
  }

  #checkStart({ id, context: { token } }: Run): void {
    const { agenda, trace } = this.#world;
    trace.note(agenda.now, () => `${id}  starts its job with token ${token}`);
    must(token > this.#lastToken, () => `${id} starts its job with token ${token} after token ${this.#lastToken}`);
    this.#lastToken = token;
    for (const other of this.#liveRuns) {
      must(other.id !== id, () => `${id} starts its job while the previous run has not returned`);
      const { signal, isHeld } = other.context;
      // A paused process cannot abort a signal, but its clock must still show that the lease is gone.
      const hasEnded = signal.aborted || (wasPaused(other) && !isHeld());
      must(hasEnded, () => `${id} starts its job while ${other.id} still holds it`);
    }
  }

  /** The node would log and retry an exception from a job. */
  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#world.violated(error);
    }
  }
}

const wasPaused = ({ process, pauses }: Run): boolean => process.pauses !== pauses;
