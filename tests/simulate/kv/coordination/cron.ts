import { LeaseLostError } from '@raft/kv';
import { type CronContext, cronPrefix, type CronRecord, decodeCronRecord, startCron } from '@raft/kv/internal';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { MAX_TTL_TIMEOUTS } from './client.js';
import { ClientProcess, isExpected } from './client-process.js';
import type { CoordinationScene } from './scene.js';
import type { Timeline } from './timeline.js';

const INSTANCES = 2;
const NAME = 'job';
const EPOCH_MS = 1.9e12;
/** The number of crashes after which the engine may abandon a run. */
const MAX_CRASHES = 5;
/** Covers the expiry of abandoned locks, lost requests and the delays before retries. */
const RECOVERY_MS = 120_000;

class JobError extends Error {}

interface Attempt {
  /** The true time at which its process started, and so before it asked for the lock. */
  readonly since: number;
  readonly context: CronContext;
  readonly client: ClientProcess;
}

/**
 * Runs the real cron engine on processes with skewed and jumping wall clocks, which crash, stall and are redeployed
 * with another pattern. Checks each attempt, and each change of the job's record in the committed log.
 */
export class CronJobs {
  readonly #scene: CoordinationScene;
  readonly #timeline: Timeline;
  readonly #rng: Rng;
  readonly #options: { readonly ifInterrupted: 'retry' | 'skip'; readonly retries: number; readonly overlap: boolean };
  readonly #active = new Set<Attempt>();
  /** How each attempt has ended so far, by `scheduledAt/attempt`. */
  readonly #attempts = new Map<string, 'started' | 'completed' | 'failed'>();
  /** The scheduled times that the log has finished with. */
  readonly #finished = new Set<number>();
  #record: CronRecord | undefined;
  #revision = 0;
  #processes = 0;
  #isFaulty = true;

  constructor(scene: CoordinationScene, timeline: Timeline, rng: Rng) {
    this.#scene = scene;
    this.#timeline = timeline;
    this.#rng = rng;
    const ifInterrupted = rng.chance(0.25) ? 'skip' : 'retry';
    this.#options = { ifInterrupted, retries: rng.whole(0, 1), overlap: rng.chance(0.2) };
  }

  async run(isOver: () => boolean): Promise<void> {
    const deploy = async (): Promise<void> => {
      while (!isOver()) {
        const { client, stop } = this.#startInstance();
        const endAt = this.#scene.agenda.now + this.#rng.spread(1000, 10_000);
        const live = async (): Promise<void> => {
          while (!isOver() && this.#scene.agenda.now < endAt) await client.sleep(200);
          if (!isOver()) await (client.rng.chance(0.5) ? stop() : client.kv[Symbol.asyncDispose]());
        };
        await Promise.race([live(), client.killed]);
        client.kill();
      }
    };
    await Promise.all(Array.from({ length: INSTANCES }, deploy));
  }

  /** Checks that a new instance finishes the runs that the others left, and completes a new one. */
  async finish(runUntil: (time: number) => Promise<void>): Promise<void> {
    if (this.#record === undefined) return;
    const { agenda } = this.#scene;
    this.#isFaulty = false;
    const left = this.#record.running.map(({ scheduledAt }) => scheduledAt);
    const { completed } = this.#record.totals;
    const isDone = (): boolean =>
      left.every((time) => this.#finished.has(time)) && this.#record!.totals.completed > completed + left.length;
    let { client } = this.#startInstance();
    for (const latest = agenda.now + RECOVERY_MS; !isDone(); await runUntil(agenda.now + 200)) {
      must(agenda.now < latest, () => `cron: the job never recovers: ${JSON.stringify(this.#record)}`);
      if (client.reachesCluster) continue;
      client.kill();
      ({ client } = this.#startInstance());
    }
    client.kill();
  }

  /** Throws {@link Violation} if a run has left the record without completing, other than by a documented rule. */
  applied(): void {
    const found = this.#timeline.model.keys.get(cronPrefix + NAME);
    if (found === undefined || found.revision === this.#revision) return;
    const { ifInterrupted, retries } = this.#options;
    const before = this.#record?.running ?? [];
    const record = decodeCronRecord(found.value)!;
    this.#record = record;
    this.#revision = found.revision;
    for (const { scheduledAt } of record.running)
      must(!this.#finished.has(scheduledAt), () => `cron: the finished run ${scheduledAt} is claimed again`);
    for (const { scheduledAt, attempt, failures, crashes } of before) {
      if (record.running.some((run) => run.scheduledAt === scheduledAt)) continue;
      const end = this.#attempts.get(`${scheduledAt}/${attempt}`);
      const mayAbandon = ifInterrupted === 'skip' || crashes + 1 >= MAX_CRASHES;
      must(
        end === 'completed' || (end === 'failed' && failures >= retries) || mayAbandon,
        () => `cron: run ${scheduledAt} is dropped, although attempt ${attempt} has only ${end ?? 'been claimed'}`,
      );
      this.#finished.add(scheduledAt);
      if (end === 'completed') this.#scene.coverage.counts.cronRunsCompleted++;
    }
  }

  #startInstance(): { readonly client: ClientProcess; readonly stop: () => Promise<void> } {
    const { agenda, profile } = this.#scene;
    const rng = this.#rng.fork();
    const skew = (): number => (rng.chance(0.1) ? rng.pick([-1, 1]) * 3_600_000 : rng.between(-1500, 1500));
    let skewMs = this.#isFaulty ? skew() : 0;
    if (this.#isFaulty && rng.chance(0.3)) agenda.after(rng.between(0, 5000), () => (skewMs = skew()));
    const wallNow = (): number => EPOCH_MS + agenda.now + skewMs;
    const client = new ClientProcess(`cron${++this.#processes}`, rng.fork(), this.#scene, wallNow);
    const { max } = profile.node.electionTimeoutMs;
    const ttlMs = Math.floor(rng.spread(Math.max(2 * max, 100), Math.max(MAX_TTL_TIMEOUTS * max, 101)));
    const periodMs = rng.chance(0.8) ? 1000 : 2000;
    const next = (time: number): number => (Math.floor(time / periodMs) + 1) * periodMs;
    const since = agenda.now;
    void client.killed.then(() => {
      for (const attempt of this.#active) if (attempt.client === client) this.#active.delete(attempt);
    });
    const { stop } = startCron(client.kv, {
      name: NAME,
      schedule: (timezone) => ({ pattern: `every ${periodMs} ms`, timezone, next }),
      job: (context) => this.#attempt({ since, context, client }, ttlMs),
      graceMs: rng.whole(0, 500),
      options: {
        ...this.#options,
        ttlMs,
        catchUp: rng.chance(0.8),
        onError: (error) => {
          if (!(error instanceof JobError || error instanceof LeaseLostError || isExpected(error)))
            this.#scene.violated(error);
        },
      },
    });
    return { client, stop };
  }

  /** The job ignores its signal, like one that is paused just after checking it. */
  async #attempt(attempt: Attempt, ttlMs: number): Promise<void> {
    const { client, context } = attempt;
    const id = `${context.scheduledAt.getTime()}/${context.attempt}`;
    client.note(() => `starts cron run ${id}`);
    try {
      this.#checkStart(attempt, id);
    } catch (error) {
      // The engine would treat it as a failure of the job.
      this.#scene.violated(error);
    }
    this.#attempts.set(id, 'started');
    this.#active.add(attempt);
    if (this.#isFaulty && client.rng.chance(0.3)) client.planFault(ttlMs);
    await client.sleep(client.rng.spread(20, this.#isFaulty ? 2000 : 100));
    this.#active.delete(attempt);
    if (!context.isHeld()) return;
    const fails = this.#isFaulty && client.rng.chance(0.2);
    this.#attempts.set(id, fails ? 'failed' : 'completed');
    if (fails) throw new JobError('the job failed');
  }

  #checkStart(attempt: Attempt, id: string): void {
    const { scheduledAt, attempt: number } = attempt.context;
    const time = scheduledAt.getTime();
    must(!this.#attempts.has(id), () => `cron: attempt ${id} starts twice`);
    const previous = this.#attempts.get(`${time}/${number - 1}`);
    if (number > 1 && previous !== 'failed') {
      must(this.#options.ifInterrupted === 'retry', () => `cron: the interrupted run ${time} is not skipped`);
      this.#scene.coverage.counts.cronRunsTakenOver++;
    }
    if (!this.#isBinding(attempt)) return;
    must(
      this.#record?.running.some((run) => run.scheduledAt === time && run.attempt === number) === true,
      () => `cron: attempt ${id} starts without a committed claim`,
    );
    const other = [...this.#active].find((one) => this.#isBinding(one));
    must(
      other === undefined || (this.#options.overlap && other.context.scheduledAt.getTime() !== time),
      () => `cron: attempt ${id} overlaps with run ${other?.context.scheduledAt.getTime()}`,
    );
  }

  /** After a node's monotonic clock has jumped, a lock may have expired early. */
  #isBinding({ since, context }: Attempt): boolean {
    return this.#timeline.jumpsSince(since) === 0 && context.isHeld();
  }
}
