import { AbortedError, type CallOptions, type LogIndex, RaftError, TimeoutError } from '@raft/core';
import {
  callOptionNames,
  checkInteger,
  checkOptional,
  checkOptions,
  fromDecimal,
  guard,
  noOptions,
  onAbort,
} from '@raft/core/internal';
import { checkCall, type Dispatcher, type History } from '@raft/service/internal';
import { type Bytes, checkBytes, toBinary, toBytes } from '../../bytes.js';
import type { KvChange } from '../../types.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { applyChange, difference, type Items, type MirrorItem } from './mirror-items.js';
import { isGap, type ListPage, MirrorLoader } from './mirror-loader.js';
import { errorReporter } from '../report-errors.js';
import { abortedError, LinkedController, unlessAborted } from '../signals.js';
import type { WatchCursor } from '../watches/watch-cursor.js';

export interface MirrorOptions {
  /**
   * Called after each revision is applied, with its changes. The initial contents are not reported. If the mirror had
   * to list the keys again, one call reports the difference between the old and the new contents. It is not awaited.
   */
  readonly onChange?: ((changes: readonly KvChange[]) => void) | undefined;
  /**
   * Called when the mirror fails to open or update, or `onChange` throws or rejects. Default: a warning to the client's
   * `logger`. During an outage, it is called each time that `timeoutMs` passes.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
  /**
   * An update fails if no server responds for this many milliseconds. Default 60,000. If it is set without `onError`, a
   * mirror that cannot open in this time rejects instead of retrying.
   */
  readonly timeoutMs?: number | undefined;
  /** Closes the mirror. */
  readonly signal?: AbortSignal | undefined;
}

/** A local copy of the keys with a prefix. It always equals the store at {@link revision}. Iterates in key order. */
export interface KvMirror extends Iterable<MirrorItem> {
  readonly revision: LogIndex;
  readonly size: number;
  /** Aborts when the mirror has stopped for good. If it failed, the reason is the error. */
  readonly signal: AbortSignal;
  /** Takes the whole key, including the prefix. */
  get(key: Bytes): MirrorItem | undefined;
  /**
   * Resolves once the mirror includes every change up to `revision`, such as any write's revision. Rejects with
   * `RAFT_TIMEOUT` after `timeoutMs`, by default the client's, with `RAFT_ABORTED` if the mirror has stopped, and with
   * `RAFT_HISTORY_CHANGED` if the leader reports that this cluster has not issued the revision.
   */
  waitFor(revision: LogIndex, options?: CallOptions): Promise<void>;
  /** Stops updating. The contents remain readable. */
  close(): void;
}

/** Errors after which the same watch can continue. */
function isTransient(error: unknown): boolean {
  return error instanceof RaftError && (error.code === 'RAFT_TIMEOUT' || error.code === 'RAFT_OVERLOADED');
}

const optionNames = [...callOptionNames, 'onChange', 'onError'];

const retryPauseMs = 1000;

/** `waitFor` first gives the watch this long to deliver the revision, so that it usually needs no request. */
const firstProbeMs = 10;

/** Runs before a change becomes visible, also for the initial contents. The mirror waits for it. */
export type Prepare = (change: KvChange) => Promise<void>;

export function checkMirrorOptions(options: { readonly onChange?: unknown; readonly onError?: unknown }): void {
  checkOptions('mirror', options, optionNames);
  checkOptional('onChange', options.onChange, 'function');
  checkOptional('onError', options.onError, 'function');
}

/** Keeps a copy of a prefix current, through outages and gaps in the history. */
export class Mirror implements KvMirror {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #loader: MirrorLoader;
  readonly #notify: (changes: readonly KvChange[]) => void;
  readonly #report: (error: unknown) => void;
  readonly #stop: LinkedController;
  /** The pending `waitFor` calls. */
  readonly #waiters = new Set<{ readonly revision: LogIndex; readonly resolve: () => void }>();
  readonly #prepare: Prepare | undefined;
  readonly #retriesOpening: boolean;
  #items: Items = new Map();
  /** The cluster history that `#revision` belongs to. */
  #history: History | undefined;
  #revision: LogIndex = 0;

  constructor(
    dispatcher: Dispatcher<KeyValueResponse>,
    prefix: Uint8Array,
    listPage: ListPage,
    options: MirrorOptions,
    prepare?: Prepare,
  ) {
    checkMirrorOptions(options);
    const { onChange, onError, timeoutMs, signal } = options;
    this.#prepare = prepare;
    this.#retriesOpening = timeoutMs === undefined || onError !== undefined;
    this.#dispatcher = dispatcher;
    /** @event mirror_failed A mirror could not open or update, or its `onChange` threw. */
    this.#report = errorReporter(
      onError?.bind(options),
      dispatcher.options.logger,
      'error in a mirror',
      'mirror_failed',
    );
    this.#notify = guard((changes) => onChange?.call(options, changes), this.#report);
    this.#stop = new LinkedController(signal);
    this.#loader = new MirrorLoader(dispatcher, prefix, listPage, timeoutMs, this.signal);
  }

  /** Resolves once the copy is complete. */
  async open(): Promise<KvMirror> {
    try {
      const { items, watch } = await this.#firstLoad();
      if (this.#prepare !== undefined) await this.#prepareAll(difference(this.#items, items, 0));
      this.#replace(items, watch);
      void this.#follow(watch).finally(() => this.#stop.unlink());
      return this;
    } catch (error) {
      this.#stop.unlink();
      throw error;
    }
  }

  async #firstLoad(): ReturnType<MirrorLoader['load']> {
    for (;;) {
      try {
        return await this.#loader.load();
      } catch (error) {
        if (!this.#retriesOpening || !isTransient(error)) throw error;
        this.#report(error);
        await this.#dispatcher.pause(retryPauseMs, this.signal);
      }
    }
  }

  get revision(): LogIndex {
    return this.#revision;
  }

  get size(): number {
    return this.#items.size;
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  get(key: Bytes): MirrorItem | undefined {
    return this.#items.get(toBinary(toBytes(checkBytes('key', key))));
  }

  /** Iterates over the contents as of this call, so a loop that awaits still sees a single revision. */
  [Symbol.iterator](): Iterator<MirrorItem> {
    const keys = [...this.#items.keys()].sort();
    return keys.map((key) => this.#items.get(key)!).values();
  }

  async waitFor(revision: LogIndex, options: CallOptions = noOptions): Promise<void> {
    revision = checkInteger('revision', fromDecimal(revision), 0);
    const { signal, timeoutMs = this.#dispatcher.options.timeoutMs } = checkCall('waitFor', options, callOptionNames);
    for (const each of [this.signal, signal]) if (each?.aborted === true) throw abortedError(each);
    if (this.#history?.isCurrent === true && revision <= this.#revision) return;
    const { clock } = this.#dispatcher.options;
    const ended = new LinkedController(this.signal, signal);
    const { promise: done, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { revision, resolve };
    this.#waiters.add(waiter);
    const timer = clock.setTimer(clock.now() + timeoutMs, () =>
      reject(new TimeoutError(`the mirror did not reach revision ${revision} within ${timeoutMs} ms`)),
    );
    const stopListening = onAbort(ended.signal, () => reject(abortedError(ended.signal)));
    this.#probe(revision, timeoutMs, ended.signal).catch(reject);
    try {
      await done;
    } finally {
      this.#waiters.delete(waiter);
      timer.cancel();
      stopListening();
      ended.unlink();
      ended.abort(null);
    }
  }

  /** The watch is silent while no key with the prefix changes, so ask whether the contents are current already. */
  async #probe(revision: LogIndex, timeoutMs: number, ended: AbortSignal): Promise<void> {
    for (let pauseMs = firstProbeMs; ; pauseMs = Math.min(2 * pauseMs, retryPauseMs)) {
      await this.#dispatcher.pause(pauseMs, ended);
      if (ended.aborted) return;
      const history = this.#history;
      const through = await this.#loader.unchangedThrough(this.#revision, revision, timeoutMs, ended);
      if (history?.isCurrent === true) this.#advance(through);
    }
  }

  close(): void {
    this.#stop.abort(new AbortedError('the mirror was closed'));
  }

  async #follow(first: WatchCursor): Promise<void> {
    let watch: WatchCursor | undefined = first;
    while (!this.signal.aborted) {
      try {
        watch ??= await this.#reload();
        const changes = await watch.advance(this.signal);
        if (this.#prepare !== undefined) await this.#prepareAll(changes);
        this.#apply(changes, watch.next - 1);
      } catch (error) {
        if (this.signal.aborted) return;
        if (isGap(error) && watch !== undefined) watch = undefined;
        else if (isGap(error) || isTransient(error)) {
          this.#report(error);
          await this.#dispatcher.pause(retryPauseMs, this.signal);
        } else {
          this.#stop.abort(error);
          // Closing the client is an ordinary way to end its mirrors.
          if (!(error instanceof AbortedError)) this.#report(error);
        }
      }
    }
  }

  /** Applies one revision at a time, so that `onChange` sees the mirror at the revision that it reports. */
  #apply(changes: readonly KvChange[], through: LogIndex): void {
    let first = 0;
    for (const [at, change] of changes.entries()) {
      if (this.signal.aborted) return;
      applyChange(this.#items, change);
      if (changes[at + 1]?.revision === change.revision) continue;
      this.#revision = change.revision;
      this.#notify(changes.slice(first, at + 1));
      first = at + 1;
    }
    this.#advance(through);
  }

  /** Records that the contents are current through this revision. A probe may have found a later one. */
  #advance(through: LogIndex): void {
    if (this.signal.aborted) return;
    this.#revision = Math.max(this.#revision, through);
    if (this.#history?.isCurrent !== true) return;
    for (const waiter of this.#waiters) if (waiter.revision <= this.#revision) waiter.resolve();
  }

  #replace(items: Items, watch: WatchCursor): void {
    if (watch.history !== this.#history) this.#revision = 0;
    this.#history = watch.history;
    this.#items = items;
    this.#advance(watch.next - 1);
  }

  async #prepareAll(changes: readonly KvChange[]): Promise<void> {
    for (const change of changes) await unlessAborted(this.#prepare!(change), this.signal);
  }

  /** Replaces the contents in one step. The old ones remain readable until then. */
  async #reload(): Promise<WatchCursor> {
    const { items, watch } = await this.#loader.load();
    const changes = difference(this.#items, items, watch.next - 1);
    if (this.#prepare !== undefined) await this.#prepareAll(changes);
    this.signal.throwIfAborted();
    this.#replace(items, watch);
    if (changes.length > 0) this.#notify(changes);
    return watch;
  }
}
