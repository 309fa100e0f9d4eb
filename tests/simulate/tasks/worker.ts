import { UnknownOutcomeError } from '@raft/core';
import { TaskError } from '@raft/tasks';
import type { Sync, Synced, TaskContext, Worker as RealWorker } from '@raft/tasks';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { messageOf } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { ATTEMPTS, forKinds, tasksOf, TIMEOUT_MS } from './application.js';
import type { Job, Receipt } from './application.js';
import type { App, Host, Instance } from './hosts.js';
import type { World } from './world.js';

/** The message of an ordinary error, which must not reach the log. */
export const SECRET = 'secret';

interface Claim {
  readonly claim: number;
  readonly isSuspect: boolean;
  /** When the worker sent the call that claimed the task. */
  readonly claimedAt: number;
}

/** One start of a handler, as the handler itself has seen it. */
export interface Run extends Claim {
  readonly id: string;
  readonly job: Job;
  readonly process: Process;
  readonly startedAt: number;
  /** Whether the handler has neither ended nor been aborted, and its process is alive. */
  isActive: boolean;
  hasSucceeded?: true;
  /** Set if the attempt has failed through its own fault. A fatal failure ends the retries. */
  failure?: 'counts' | 'fatal';
}

/** A real worker, with handlers that record their runs, and check which other runs they overlap. */
export class Worker {
  readonly #world: World;
  readonly #host: Host;
  readonly #instance: Instance;
  readonly #rng: Rng;
  readonly #concurrency: number;
  /** By task and attempt. */
  readonly #claims = new Map<string, Claim>();
  readonly #worker: RealWorker;

  constructor(world: World, host: Host, instance: Instance, rng: Rng) {
    this.#world = world;
    this.#host = host;
    this.#instance = instance;
    this.#rng = rng;
    this.#concurrency = rng.pick([1, 2, 4, 8]);
    const { app, process, release } = instance;
    const watched = {
      propose: ([, call]: readonly [string, Sync]) => this.#sync(app!, call),
      subscribe: app!.subscribe.bind(app),
    };
    const handler = (job: Job, context: TaskContext): Promise<Receipt> => this.#handle(job, context);
    this.#worker = tasksOf(release).work(watched, forKinds(release, { mail: handler, charge: handler }), {
      concurrency: this.#concurrency,
      leaseMs: world.profile.leaseMs,
      clock: process,
      onError: (error, task) => this.#note(() => `reports an error of ${task?.id ?? 'a call'}: ${messageOf(error)}`),
    });
  }

  async stop(): Promise<void> {
    await this.#worker.stop({ graceMs: this.#rng.pick([0, 100, 1000]) });
    this.#world.count('workersDrained');
  }

  exited(): void {
    for (const run of this.#world.runs) if (run.process === this.#instance.process) run.isActive = false;
  }

  async #sync(app: App, call: Sync): Promise<Synced> {
    const world = this.#world;
    const claimedAt = world.agenda.now;
    world.calls++;
    const send = () => app.propose(['syncTasks', call], { timeoutMs: world.profile.callTimeoutMs });
    if (!world.isCalm && this.#rng.chance(world.profile.lostCallShare)) return this.#lose(send);
    const response = await send();
    world.acknowledged.push({ head: response.head, at: world.agenda.now });
    for (const [id, , attempt, isSuspect] of response.claimed)
      this.#claims.set(`${id} ${attempt}`, { claim: call.take!.claim, isSuspect, claimedAt });
    return response;
  }

  /** Either the response is lost, or the request arrives after the worker has given up on it. */
  async #lose(send: () => Promise<unknown>): Promise<never> {
    const isLate = this.#rng.chance(0.3);
    this.#world.count(isLate ? 'requestsLate' : 'responsesLost');
    const delayMs = isLate ? this.#rng.between(0, this.#world.profile.leaseMs) : 0;
    const sent = Promise.allSettled([this.#instance.process.sleep(delayMs).then(send)]);
    if (!isLate) await sent;
    throw new UnknownOutcomeError('the call was lost');
  }

  async #handle(job: Job, { attempt, id, signal }: TaskContext): Promise<Receipt> {
    const [world, { process }] = [this.#world, this.#instance];
    const [key, startedAt] = [`${id} ${attempt}`, world.agenda.now];
    const run: Run = { ...this.#claims.get(key)!, id, job, process, startedAt, isActive: true };
    this.#note(() => `starts attempt ${attempt} of ${job.name} (${id})`);
    if (!this.#claims.delete(key)) world.violated(`attempt ${attempt} of ${job.name} starts without a claim`);
    this.#checkOverlaps(run);
    world.runs.push(run);
    world.trace.fact(startedAt * 1000, digest(id));
    world.count(world.profile.ids.includes(this.#host.id) ? 'runsOnNodes' : 'runsOnClients');
    const timeoutAt = process.now() + TIMEOUT_MS;
    signal.addEventListener('abort', () => {
      if (!run.isActive) return;
      this.#note(() => `aborts ${job.name}: ${messageOf(signal.reason)}`);
      run.isActive = false;
      if (process.now() < timeoutAt) return;
      run.failure = 'counts';
      world.count('timeouts');
    });
    try {
      await this.#work(run, signal);
      const receipt = this.#finish(run);
      run.hasSucceeded = true;
      if (signal.aborted) world.count('successesAfterAbort');
      return receipt;
    } finally {
      this.#note(() => `ends ${job.name}`);
      run.isActive = false;
    }
  }

  /** Takes some time, during which half of the handlers ignore their signal. */
  async #work({ job }: Run, signal: AbortSignal): Promise<void> {
    const [world, rng, instance] = [this.#world, this.#rng, this.#instance];
    const { promise, reject, resolve } = Promise.withResolvers<void>();
    if (job.behavior === 'poison') {
      world.count('poisonCrashes');
      world.after(rng.between(0, 100), () => this.#host.replace(instance, rng.between(0, 300)));
      return promise;
    }
    if (job.behavior === 'freezes' && this.#runsOf(job) <= 2) {
      world.after(0, () => instance.process.pause());
      world.after(rng.between(1, 3) * world.profile.leaseMs, () => instance.process.resume());
    }
    if (rng.chance(0.5)) signal.addEventListener('abort', () => reject(signal.reason as Error));
    const ms = rng.between(0, job.behavior === 'slow' ? 0.9 * TIMEOUT_MS : 150);
    if (job.behavior !== 'hangs' || this.#runsOf(job) > 1) void instance.process.sleep(ms).then(resolve);
    return promise;
  }

  #finish(run: Run): Receipt {
    const { claim, job } = run;
    const { behavior } = job;
    const isEarly = this.#runsOf(job) < ATTEMPTS;
    if (behavior === 'throttled' && this.#runsOf(job) <= ATTEMPTS) throw new TaskError('429', { retryInMs: 200 });
    if (behavior === 'fails' || behavior === 'fatal' || (behavior === 'flaky' && isEarly)) {
      if (run.isActive) run.failure = behavior === 'fatal' ? 'fatal' : 'counts';
      throw behavior === 'fatal' ? new TaskError('declined', { retry: false }) : new Error(SECRET);
    }
    if (behavior === 'unstorable') return Object.assign({ claim }, { close() {} });
    if (behavior === 'huge')
      return Object.assign({ claim }, { text: 'x'.repeat(this.#world.profile.node.maxEntryBytes) });
    return { claim };
  }

  #checkOverlaps(run: Run): void {
    const world = this.#world;
    const { name, serialKey } = run.job;
    const active = world.runs.filter(({ isActive }) => isActive);
    const neighbors = active.filter(({ process }) => process === run.process);
    if (neighbors.length >= this.#concurrency) world.violated(`${name} exceeds the concurrency of its worker`);
    if (neighbors.length > 0 && [run, ...neighbors].some(({ isSuspect }) => isSuspect))
      world.violated(`${name} runs beside ${neighbors[0]!.job.name}, although one of them is a suspect`);
    for (const other of active) {
      if (other.id !== run.id && (serialKey === undefined || other.job.serialKey !== serialKey)) continue;
      // A backup lacks the latest claims and renewals.
      if (world.restoredAt < Infinity && Math.min(run.claimedAt, other.claimedAt) <= world.restoredAt) continue;
      if (other.process.isPaused) world.count('overlapsWithPausedHandler');
      else world.violated(`${name} starts while ${other.job.name} is running, and has not been aborted`);
    }
  }

  #runsOf({ name }: Job): number {
    return this.#world.runs.filter(({ job }) => job.name === name).length;
  }

  #note(text: () => string): void {
    this.#world.note(() => `${this.#host.id}  ${text()}`);
  }
}
