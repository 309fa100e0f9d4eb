import type { JobContext, Logger, LogIndex } from '@raft/core';
import { KvClient } from '@raft/kv';
import { startCron } from '@raft/kv/internal';
import { connect } from '@raft/service';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { VersionedApp } from './versioned-app.js';
import { type AppClient, appMachine } from './app-machine.js';
import type { CarelessApp } from './careless-app.js';
import { DEFAULT_TIMEOUT_MS } from './checks/bounds.js';
import type { Jobs } from './checks/jobs.js';
import { Progress } from './checks/progress.js';
import type { PendingCall } from './checks/progress.js';
import { embeddedConnector, remoteConnector } from './platform/connectors.js';
import type { Network } from './platform/network.js';
import type { Replica, Scene } from './scene.js';

export interface ClientScene extends Scene {
  readonly allClients: Client[];
  readonly careless: CarelessApp | undefined;
  readonly jobs: Jobs;
  readonly network: Network;
  readonly versions: VersionedApp | undefined;
  createProcess(): Process;
}

/** The application's use of the store: calls, a watch, cron jobs, and a lock for which all clients compete. */
export class Client {
  readonly name: string;
  readonly process: Process;
  /** The instance in which the client is embedded. Undefined for a remote client. */
  readonly home: Replica | undefined;
  readonly progress: Progress;
  readonly kv: KvClient;
  /** Undefined if the application has no state machine. */
  readonly app: AppClient | undefined;
  readonly #rng: Rng;
  readonly #scene: ClientScene;
  readonly #revisions: LogIndex[] = [];
  #calls = 0;

  constructor(home: Replica | undefined, rng: Rng, scene: ClientScene) {
    const process = home?.process ?? scene.createProcess();
    this.name = `client ${scene.allClients.push(this)} (${home?.id ?? 'remote'})`;
    this.process = process;
    this.home = home;
    this.progress = new Progress(this.name, home, scene);
    this.#rng = rng;
    this.#scene = scene;
    const peers = home ? { [home.id]: 'local' } : rng.shuffled(scene.running).map(({ address }) => address);
    const connector = home
      ? embeddedConnector(home.transport!.onCall, process)
      : remoteConnector({ address: 'remote', process }, scene.network);
    const logger: Logger = (level, message, fields) => {
      scene.note(`${this.name} ${level}: ${message}`);
      if (fields?.['event'] === 'overloaded') this.progress.excuseOverload();
    };
    const options = {
      peers,
      connector,
      ...(home && { refreshMs: 0 }),
      clock: process,
      random: rng.fork().random,
      logger,
    };
    this.kv = new KvClient({ ...options, owner: this.name });
    if (scene.profile.app !== 'none')
      this.app =
        scene.versions?.connect(options, home?.app.release) ??
        scene.careless?.connect(options) ??
        connect({ ...options, stateMachine: appMachine() });
    this.kv.whileLeader('shared', (context) => this.#hold(context), { ttlMs: scene.profile.ttlMs });
    if (scene.profile.family === 'outages') this.#startTimedCron();
    else this.#startCron('shared', 10_000, (time) => scene.jobs.started(`the cron run for ${time}`, this));
    if (rng.chance(0.3)) void this.#watch();
  }

  get isActive(): boolean {
    return this.process.isAlive && this.home?.state !== 'stopping';
  }

  /** Starts one call, whether or not earlier ones have finished. */
  call(): void {
    const { bounds, jobs, agenda, profile } = this.#scene;
    const { callMs } = bounds;
    // The shortest timeout often expires even in a healthy cluster, which must not harm the other calls.
    const shortMs = Math.ceil(this.#rng.between(0.05, 1) * callMs);
    const timeoutMs = this.#rng.chance(0.7) ? undefined : this.#rng.pick([shortMs, 2 * callMs, 30_000]);
    const options = { timeoutMs, ttlMs: profile.ttlMs };
    const track = (name: PendingCall['name'], boundMs: number, result: Promise<unknown>): void => {
      const call = this.progress.start(name, boundMs, timeoutMs ?? DEFAULT_TIMEOUT_MS);
      result.then(
        () => this.isActive && this.progress.succeed(call),
        (error: unknown) => this.isActive && this.progress.fail(call, error),
      );
    };
    const kind = this.#rng.random();
    // These commands have no time bound. The data check requires those that were acknowledged.
    if (kind < 0.4 && this.app !== undefined)
      this.propose().catch((error: unknown) => this.#scene.note(`${this.name} cannot propose: ${String(error)}`));
    if (kind < 0.75) return track('write', callMs, this.write(timeoutMs));
    if (kind < 0.9) return track('read', callMs, this.kv.get('key', { timeoutMs }));
    if (kind < 0.95) {
      // A cluster with a predecessor refuses locks until the earlier holders have stopped.
      const mayBeDelayed = agenda.now < this.progress.locksDueFrom;
      const checked = this.kv
        .tryWithLock(`${this.name}/${++this.#calls}`, () => {}, options)
        .then(({ acquired }) => this.#scene.check(acquired || mayBeDelayed, () => 'a free lock was refused'));
      return track('lock', 2 * callMs, checked);
    }
    // This call has no time bound, because it may have to wait for another client.
    const name = `once ${Math.floor(agenda.now / 20_000)}`;
    const job = (): void => jobs.started(name, this);
    track('once', Infinity, this.kv.once(name, job, { rememberMs: 604_800_000, ...options, ifInterrupted: 'skip' }));
  }

  async write(timeoutMs?: number): Promise<void> {
    const key = `data/${this.name}/${++this.#calls}.`;
    const acknowledge = this.#scene.data.begin(key);
    const { revision } = await this.kv.set(key, '', { timeoutMs });
    this.#revisions.push(revision);
    acknowledge(revision);
  }

  /** Sends a command to the application's state machine. */
  async propose(): Promise<void> {
    const key = `app/${this.name}/${++this.#calls}.`;
    const acknowledge = this.#scene.data.begin(key);
    acknowledge(await this.app!.propose(key));
  }

  async #hold(context: JobContext): Promise<void> {
    const release = this.#scene.jobs.acquired(context, this);
    await new Promise((resolve) => context.signal.addEventListener('abort', resolve));
    release();
  }

  /** Watches this client's own writes, and starts over after an error. */
  async #watch(): Promise<void> {
    for (; this.isActive; await this.process.sleep(1000)) {
      const call = this.progress.start('watch', Infinity, 0);
      let last: LogIndex | undefined;
      try {
        for await (const { revision } of this.kv.watch({ prefix: `data/${this.name}/` })) {
          const before = last ?? revision - 1;
          const isNext = revision > before && !this.#revisions.some((one) => one > before && one < revision);
          this.#scene.check(isNext, () => `the watch of ${this.name} went from revision ${before} to ${revision}`);
          last = revision;
        }
      } catch (error) {
        if (this.isActive) this.progress.fail(call, error);
      }
    }
  }

  /** No other client has this job, so the wait for its next run counts as a call. */
  #startTimedCron(): void {
    const awaitRun = (): PendingCall => this.progress.start('cron run', 1000 + 3 * this.#scene.bounds.callMs, Infinity);
    let waiting = awaitRun();
    this.#startCron(this.name, 1000, () => {
      this.progress.succeed(waiting);
      waiting = awaitRun();
    });
  }

  #startCron(name: string, periodMs: number, run: (scheduledAt: number) => void): void {
    const next = (time: number): number => (Math.floor(time / periodMs) + 1) * periodMs;
    startCron(this.kv, {
      name,
      schedule: (timezone) => ({ pattern: `every ${periodMs} ms`, timezone, next }),
      job: ({ scheduledAt }) => run(Number(scheduledAt)),
      graceMs: 0,
      options: name === 'shared' ? { ifInterrupted: 'skip', retries: 0 } : {},
    });
  }
}
