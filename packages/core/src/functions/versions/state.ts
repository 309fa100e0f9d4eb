import type { SwitchKind } from '../../consensus/extensions/version-switch.js';
import { InvalidArgumentError } from '../../errors.js';
import { Changes } from '../../node/machine/changes.js';
import { MachineHosts } from '../../node/machine/hosts.js';
import { LogTime } from '../../node/machine/log-time.js';
import type { Model, Store } from '../model.js';
import { pacer } from '../pacer.js';
import { versionOf } from './chain.js';
import type { Chain } from './chain.js';
import { checkDeterminism, migrate, rehearse } from './migration.js';
import { drain, readHeader } from './snapshot.js';
import type { Header } from './snapshot.js';

/** Beyond this many changed objects, the next rehearsal covers all of them. */
const MAX_TRACKED_KEYS = 100_000;
const MIN_MS_PER_KEY = 0.01;
/** The check for determinism blocks the event loop for about twice as long as one object takes. */
const MAX_SAMPLE_MS = 50;

/** The state of a definition with a `version`: which model is active, its store, and the time. */
export class VersionedState {
  readonly hosts: MachineHosts = new MachineHosts();
  readonly changes: Changes = new Changes();
  readonly time: LogTime = new LogTime();
  /** The cluster's version. In a new cluster, it is 0 even if the oldest model has a higher one. */
  version = 0;
  model: Model;
  store: Store;
  isUsed = false;
  readonly #chain: Chain;
  /** The keys that have changed since they were rehearsed, or undefined for all keys. */
  #unrehearsed: Set<string> | undefined = new Set();
  /** The pace of the last rehearsal. */
  #msPerKey = Number.POSITIVE_INFINITY;
  #rehearsals = 0;
  #lastRehearsal: Promise<void> = Promise.resolve();

  constructor(chain: Chain) {
    this.#chain = chain;
    this.model = chain[0]!;
    this.store = this.#open(this.model);
  }

  get header(): Header | undefined {
    return versionOf(this.model) === 0 ? undefined : { version: this.version, time: this.time.now };
  }

  get backlogMs(): number {
    // A rehearsal in progress has taken keys that it has not tried yet.
    if (this.#rehearsals > 0) return Number.POSITIVE_INFINITY;
    return this.#backlog && this.#backlog * this.#msPerKey;
  }

  get #backlog(): number {
    return this.#isLatest || !this.isUsed ? 0 : (this.#unrehearsed?.size ?? Number.POSITIVE_INFINITY);
  }

  get #isLatest(): boolean {
    return this.model === this.#chain.at(-1);
  }

  /** Call this before each command. */
  willChange(key: string): void {
    if (this.version !== versionOf(this.model)) throw this.#lacks('the log has commands of', this.version);
    this.isUsed = true;
    if (!this.#isLatest && (this.#unrehearsed?.add(key).size ?? 0) > MAX_TRACKED_KEYS) this.#unrehearsed = undefined;
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { header, body } = await readHeader(chunks);
    const { version = 0, time = 0 } = header ?? {};
    const isUsed = header?.version !== 0;
    const model = isUsed ? this.#find(version) : this.#chain[0];
    if (model === undefined || !isUsed) await drain(body);
    if (model === undefined) throw this.#lacks('the snapshot has', version);
    const store = this.#open(model);
    if (isUsed) await store.restore(body);
    this.time.restore(time);
    this.isUsed = isUsed;
    this.#activate(version, model, store);
  }

  switchTo(version: number, kind: SwitchKind | undefined): void {
    if (version <= this.version) return;
    if (kind === undefined) {
      // The definition without a `version` may have its own command versions.
      if (!this.#chain.some((model) => versionOf(model) > 0 && versionOf(model) <= version)) return;
      throw new InvalidArgumentError(
        `the cluster already uses command version ${version} without a versioned definition; set version to more than ${version}`,
      );
    }
    const target = this.#find(version);
    if (target === undefined) throw this.#lacks('the log switches to', version);
    if (kind === 'migrate' && this.version !== versionOf(this.model))
      throw this.#lacks('the log migrates', this.version);
    let { model, store } = this;
    if (kind === 'initial') [model, store] = [target, this.#open(target)];
    for (const next of this.#chain.slice(this.#chain.indexOf(model) + 1, this.#chain.indexOf(target) + 1)) {
      const nextStore = this.#open(next);
      migrate(model, store, next, nextStore);
      [model, store] = [next, nextStore];
    }
    // Earlier time entries are missing from snapshots without a version, so not all members have seen them.
    if (this.version === 0) this.time.restore(0);
    this.isUsed = true;
    this.#activate(version, model, store);
  }

  /** See `Versions.rehearse`. Calls run one at a time, because each takes over the whole backlog. */
  rehearse(isCanceled: () => boolean): Promise<void> {
    const run = (): Promise<void> => this.#rehearse(isCanceled);
    this.#rehearsals++;
    const result = this.#rehearsals === 1 ? run() : this.#lastRehearsal.then(run);
    const ended = (): void => void this.#rehearsals--;
    this.#lastRehearsal = result.then(ended, ended);
    return result;
  }

  async #rehearse(isCanceled: () => boolean): Promise<void> {
    if (this.#backlog === 0 || isCanceled()) return;
    const { store } = this;
    const chain = this.#chain.slice(this.#chain.indexOf(this.model));
    const keys = [...(this.#unrehearsed ?? store.items().map(({ key }) => key))];
    const clock = this.hosts.first?.clock;
    const [pace, startedAt] = [pacer(clock), clock?.now() ?? 0];
    this.#unrehearsed = new Set();
    try {
      for (const key of keys) {
        const item = store.copy === undefined ? store.get(key) : { key, state: await store.copy() };
        if (item === undefined) continue;
        for (const steps = rehearse(chain, item); steps.next().done !== true;) {
          const pause = pace();
          if (pause === undefined) continue;
          await pause;
          if (isCanceled() || store !== this.store) return;
        }
      }
      if (keys.length > 0) this.#msPerKey = Math.max(MIN_MS_PER_KEY, ((clock?.now() ?? 0) - startedAt) / keys.length);
      const sample = store.get(keys[0] ?? '');
      if (sample !== undefined && this.#msPerKey <= MAX_SAMPLE_MS && store === this.store)
        checkDeterminism(chain, sample);
    } catch (error) {
      if (store !== this.store) return;
      this.#unrehearsed = undefined;
      throw error;
    }
  }

  #activate(version: number, model: Model, store: Store): void {
    [this.version, this.model, this.store, this.#unrehearsed] = [version, model, store, undefined];
    this.changes.reportAll();
  }

  #open(model: Model): Store {
    return model.open(model, {
      changes: this.changes,
      hosts: this.hosts,
      time: versionOf(model) > 0 ? this.time : undefined,
    });
  }

  #find(version: number): Model | undefined {
    return this.#chain.find((model) => versionOf(model) === version);
  }

  #lacks(subject: string, version: number): InvalidArgumentError {
    const what = version === 0 ? 'a definition without a version' : `version ${version} of the definition`;
    return new InvalidArgumentError(
      `${subject} ${what}, which this release does not include; keep it as previous until all snapshots and backups are newer`,
    );
  }
}
