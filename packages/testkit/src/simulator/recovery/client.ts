import { KvClient } from '@raft/kv';
import { startCron } from '@raft/kv/internal';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';
import { must } from '../shared/violation.js';
import { embeddedConnector, remoteConnector } from './connectors.js';
import { Progress } from './progress.js';
import type { PendingCall } from './progress.js';
import { addressOf } from './scene.js';
import type { Member, RecoveryScene } from './scene.js';

const CRON_PERIOD_MS = 1000;
const DEFAULT_TIMEOUT_MS = 5000;

/**
 * An application that starts calls at a fixed rate, whether or not earlier ones have finished, and runs a cron job. It
 * shares no lock and no job with other clients, so it never has a reason to wait for them.
 */
export class SteadyClient {
  readonly process: Process;
  /** The member in whose process the client is embedded. Undefined for a remote client. */
  readonly home: Member | undefined;
  readonly progress: Progress;
  readonly #name: string;
  readonly #rng: Rng;
  readonly #scene: RecoveryScene;
  readonly #kv: KvClient;
  #calls = 0;

  constructor(name: string, home: Member | undefined, rng: Rng, scene: RecoveryScene) {
    const process = home?.process ?? scene.createProcess();
    this.process = process;
    this.home = home;
    this.progress = new Progress(name, home, scene);
    this.#name = name;
    this.#rng = rng;
    this.#scene = scene;
    this.#kv = new KvClient({
      ...(home === undefined
        ? {
            peers: rng.shuffled(scene.profile.ids).map(addressOf),
            connector: remoteConnector({ name, process }, scene),
          }
        : { peers: { [home.name]: 'local' }, connector: embeddedConnector(home), refreshMs: 0 }),
      owner: name,
      clock: process,
      random: rng.fork().random,
      logger: (level, message) => scene.note(() => `${name} ${level}: ${message}`),
    });
  }

  start(): void {
    const { process } = this;
    const { gapMs } = this.#scene.profile;
    const tick = (): void => {
      process.setTimer(process.now() + gapMs, tick);
      this.#call();
    };
    process.setTimer(process.now() + this.#rng.between(0, gapMs), tick);
    this.#startCron();
  }

  #call(): void {
    const kv = this.#kv;
    const { callMs } = this.#scene.bounds;
    const key = `${this.#name}/${++this.#calls % 8}`;
    // The shortest timeout often expires even in a healthy cluster, which must not harm the other calls.
    const shortMs = Math.ceil(this.#rng.between(0.05, 1) * callMs);
    const timeoutMs = this.#rng.chance(0.7) ? undefined : this.#rng.pick([shortMs, 2 * callMs, 30_000]);
    const kind = this.#rng.random();
    if (kind < 0.8) this.#track('write', callMs, timeoutMs, kv.set(key, 'value', { timeoutMs }));
    else if (kind < 0.95) this.#track('read', callMs, timeoutMs, kv.get(key, { timeoutMs }));
    else this.#track('lock', 2 * callMs, timeoutMs, this.#lock(timeoutMs));
  }

  async #lock(timeoutMs: number | undefined): Promise<void> {
    const { acquired } = await this.#kv.tryWithLock(`${this.#name}/lock ${this.#calls}`, () => {}, { timeoutMs });
    must(acquired, () => 'a free lock was refused');
  }

  #track(name: string, boundMs: number, timeoutMs: number | undefined, result: Promise<unknown>): void {
    const call = this.progress.start(name, boundMs, timeoutMs ?? DEFAULT_TIMEOUT_MS);
    result
      .then(
        () => this.progress.succeed(call),
        (error: unknown) => this.progress.fail(call, error),
      )
      .catch((error: unknown) => this.#scene.violated(error));
  }

  /** The wait for the next run counts as a call. */
  #startCron(): void {
    const scene = this.#scene;
    const awaitRun = (): PendingCall =>
      this.progress.start('wait for a cron run', CRON_PERIOD_MS + 3 * scene.bounds.callMs, Infinity);
    let waiting = awaitRun();
    const next = (time: number): number => (Math.floor(time / CRON_PERIOD_MS) + 1) * CRON_PERIOD_MS;
    startCron(this.#kv, {
      name: this.#name,
      schedule: (timezone) => ({ pattern: 'every second', timezone, next }),
      job: () => {
        try {
          this.progress.succeed(waiting);
        } catch (error) {
          // The engine would treat it as a failure of the job.
          scene.violated(error);
        }
        waiting = awaitRun();
      },
      graceMs: 0,
      options: {},
    });
  }
}
