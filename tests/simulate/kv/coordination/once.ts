import { AbortedError } from '@raft/core';
import type { JobContext } from '@raft/core';
import { LeaseLostError } from '@raft/kv';
import { messageOf, must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { ClientProcess } from './client-process.js';
import { ENDLESS_TTL_MS, ONCE_PREFIX } from './scene.js';
import type { CoordinationScene } from './scene.js';
import type { Timeline } from './timeline.js';

/** A new job is due this often, in election timeouts. All clients try to run it, as with a cron schedule. */
const PERIOD_TIMEOUTS = 6;

/** Registers the caller as the holder of `lock`, which checks that runs never overlap, until the job ends. */
type Hold = (lock: string, context: JobContext) => () => void;

/** Calls `once`, and checks each run and each outcome against the job's record in the committed log. */
export class OnceJobs {
  readonly #scene: CoordinationScene;
  readonly #timeline: Timeline;
  /** The jobs that have started at least once. */
  readonly #started = new Set<string>();
  /** The job that started last. Callers often pick it, whether it is running, finished or was interrupted. */
  #latest: string | undefined;

  constructor(scene: CoordinationScene, timeline: Timeline) {
    this.#scene = scene;
    this.#timeline = timeline;
  }

  async call(client: ClientProcess, ttlMs: number, hold: Hold): Promise<void> {
    const { agenda, coverage, profile } = this.#scene;
    const { rng } = client;
    const askedAt = agenda.now;
    const period = Math.floor(askedAt / (PERIOD_TIMEOUTS * profile.node.electionTimeoutMs.max));
    const name = (rng.chance(0.6) ? this.#latest : undefined) ?? `${rng.chance(0.3) ? 'skip' : 'retry'}-${period}`;
    const ifInterrupted = name.startsWith('skip') ? 'skip' : 'retry';
    const fails = rng.chance(0.3);
    /** When the job returned, if it still held its lock then. */
    let finishedAt: number | undefined;

    const job = async (context: JobContext): Promise<void> => {
      this.#checkStart(name, ifInterrupted, askedAt);
      const release = hold(ONCE_PREFIX + name, context);
      await client.sleep(rng.spread(ttlMs / 50, ttlMs / 2));
      release();
      if (fails || !context.isHeld()) return;
      finishedAt = agenda.now;
      // An outage that may outlast the timeout of a call, but not the lock.
      if (rng.chance(0.3)) client.disconnectFor(rng.between(0, ttlMs / 2));
    };
    const timeoutMs = Math.ceil(rng.within(profile.load.timeoutMs));
    const options = { ttlMs, timeoutMs, ifInterrupted, rememberMs: ENDLESS_TTL_MS } as const;
    try {
      const guarded = async (context: JobContext): Promise<void> => {
        // The client would hide a violation behind the loss of the lock.
        await job(context).catch((error: unknown) => this.#scene.violated(error));
        if (fails) throw new AbortedError('the job failed');
      };
      const { ran } = await client.kv.once(name, guarded, options);
      const told = `once: ${client.name} is told that ${name} ${ran ? 'ran' : 'was skipped'}`;
      must(ran === (finishedAt !== undefined), () => `${told}, but its job ${ran ? 'did not finish' : 'finished'}`);
      must(this.#isRecorded(name), () => `${told}, but there is no record of it`);
      coverage.counts[ran ? 'onceRecorded' : 'onceSkipped']++;
      if (agenda.now - (finishedAt ?? agenda.now) > profile.node.electionTimeoutMs.max)
        coverage.counts.onceRecordedLate++;
    } catch (error) {
      must(
        finishedAt === undefined || error instanceof LeaseLostError || this.#isRecorded(name),
        () => `once: ${client.name} finished ${name} and kept its lock, but did not record it: ${messageOf(error)}`,
      );
      throw error;
    }
  }

  #checkStart(name: string, ifInterrupted: 'retry' | 'skip', askedAt: number): void {
    if (ifInterrupted === 'skip') {
      must(!this.#started.has(name), () => `once: ${name} runs twice`);
      must(this.#isRecorded(name), () => `once: ${name} starts before it is recorded`);
    } else {
      // After a node's clock has jumped, a caller may start with a lock that has expired early.
      const isExcused = this.#timeline.jumpsSince(askedAt) > 0;
      must(!this.#isRecorded(name) || isExcused, () => `once: ${name} runs again after its run was recorded`);
      if (this.#started.has(name)) this.#scene.coverage.counts.onceRetried++;
    }
    this.#started.add(name);
    this.#latest = name;
  }

  #isRecorded(name: string): boolean {
    return this.#timeline.model.keys.has(ONCE_PREFIX + name);
  }
}
