import { AbortedError, type CallOptions, type LogIndex, RaftError, TimeoutError } from '@raft/core';
import { callOptionNames, type Dispatcher, rejectUnknownOptions } from '@raft/service/internal';
import { type Bytes, toBinary, toBytes } from '../bytes.js';
import type { KvChange, KvPage } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { LinkedController } from './signals.js';
import { Watch } from './watch.js';

export interface MirrorOptions {
  /**
   * Called after each revision is applied, with its changes. The initial contents are not reported. If the mirror had
   * to list the keys again, one call reports the difference between the old and the new contents.
   */
  readonly onChange?: ((changes: readonly KvChange[]) => void) | undefined;
  /** Called when the mirror fails to update, or `onChange` throws. Default: a warning to the client's `logger`. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** An update fails if no server responds for this many milliseconds. Default 60,000. */
  readonly timeoutMs?: number | undefined;
  /** Closes the mirror. */
  readonly signal?: AbortSignal | undefined;
}

/** A key in a mirror. Its bytes are shared with the mirror and must not be modified. */
export interface MirrorItem {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly revision: LogIndex;
}

/** A local copy of the keys with a prefix. It always equals the store at {@link revision}. Iterates in key order. */
export interface KvMirror extends Iterable<MirrorItem> {
  readonly revision: LogIndex;
  readonly size: number;
  /** Aborts when the mirror has stopped for good. If it failed, the reason is the error. */
  readonly signal: AbortSignal;
  /** Takes the whole key, including the prefix. */
  get(key: Bytes): MirrorItem | undefined;
  /** Stops updating. The contents remain readable. */
  close(): void;
}

/** Reads a page of a mirror's prefix linearizably. */
type ListPage = (options: CallOptions & { readonly after: Uint8Array | undefined }) => Promise<KvPage>;

/** Items by their key as a binary string. */
type Items = Map<string, MirrorItem>;

/** Errors after which the same watch can continue. */
const transientCodes = new Set(['RAFT_TIMEOUT', 'RAFT_OVERLOADED']);
/** Errors after which the keys must be listed again. */
const gapCodes = new Set(['RAFT_HISTORY_GONE', 'RAFT_HISTORY_CHANGED']);

const optionNames = [...callOptionNames, 'onChange', 'onError'];

const retryPauseMs = 1000;
/** How often a listing is attempted before a gap is reported as an error. */
const maxListings = 3;
/** How long each request waits for a server that has not applied the revision of a page yet. */
const lagWaitMs = 50;

export class Mirror implements KvMirror {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #prefix: Uint8Array;
  readonly #listPage: ListPage;
  readonly #options: MirrorOptions;
  readonly #stop: LinkedController;
  #items: Items = new Map();
  #revision: LogIndex = 0;

  constructor(
    dispatcher: Dispatcher<KeyValueResponse>,
    prefix: Uint8Array,
    listPage: ListPage,
    options: MirrorOptions,
  ) {
    rejectUnknownOptions('mirror', options, optionNames);
    this.#dispatcher = dispatcher;
    this.#prefix = prefix;
    this.#listPage = listPage;
    this.#options = options;
    this.#stop = new LinkedController(options.signal);
  }

  /** Resolves once the copy is complete. */
  async open(): Promise<KvMirror> {
    try {
      const { items, watch } = await this.#load();
      this.#items = items;
      this.#revision = watch.next - 1;
      void this.#follow(watch).finally(() => this.#stop.unlink());
      return this;
    } catch (error) {
      this.#stop.unlink();
      throw error;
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
    return this.#items.get(toBinary(toBytes(key)));
  }

  /** Iterates over the contents as of this call, so a loop that awaits still sees a single revision. */
  [Symbol.iterator](): Iterator<MirrorItem> {
    const keys = [...this.#items.keys()].sort();
    return keys.map((key) => this.#items.get(key)!).values();
  }

  close(): void {
    this.#stop.abort(new AbortedError('the mirror was closed'));
  }

  async #load(): Promise<{ items: Items; watch: Watch }> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#list();
      } catch (error) {
        if (attempt === maxListings || !hasCode(error, gapCodes)) throw error;
      }
    }
  }

  /**
   * Each page is read at a different revision. Replaying every change from before the first page until after the last
   * one makes the copy consistent: a key that changed ends up with its last change, and any other key was the same at
   * every revision. The changes are fetched after each page, so that a long listing does not outlast the history.
   */
  async #list(): Promise<{ items: Items; watch: Watch }> {
    const items: Items = new Map();
    const watch = await this.#watchFromNow();
    let after: Uint8Array | undefined;
    for (;;) {
      const page = await this.#listPage({ after, signal: this.signal, timeoutMs: watch.timeoutMs });
      for (const { key, value, revision } of page.items) items.set(toBinary(key), { key, value, revision });
      // An older server does not report the revision of a page, but the current revision is an upper bound.
      await this.#catchUp(items, watch, page.revision || (await this.#watchFromNow()).next - 1);
      if (!page.more) return { items, watch };
      after = page.items.at(-1)?.key;
    }
  }

  async #watchFromNow(): Promise<Watch> {
    const { timeoutMs } = this.#options;
    const watch = new Watch(this.#dispatcher, { prefix: this.#prefix }, { timeoutMs, signal: this.signal });
    await watch.advance(0);
    return watch;
  }

  /** Makes at least one request, which fails if the page came from another history than the watch. */
  async #catchUp(items: Items, watch: Watch, revision: LogIndex): Promise<void> {
    let stalls = 0;
    do {
      if (stalls * lagWaitMs > watch.timeoutMs)
        throw new TimeoutError(`the server has not applied revision ${revision}`);
      const { next } = watch;
      for (const change of await watch.advance(stalls === 0 ? 0 : lagWaitMs)) applyChange(items, change);
      stalls = watch.next === next ? stalls + 1 : 0;
    } while (watch.next <= revision);
  }

  async #follow(first: Watch): Promise<void> {
    let watch: Watch | undefined = first;
    while (!this.signal.aborted) {
      try {
        watch ??= await this.#reload();
        this.#apply(await watch.advance(), watch.next - 1);
      } catch (error) {
        if (this.signal.aborted) return;
        const isGap = hasCode(error, gapCodes);
        if (isGap && watch !== undefined) watch = undefined;
        else if (isGap || hasCode(error, transientCodes)) {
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
    if (!this.signal.aborted) this.#revision = through;
  }

  /** Replaces the contents in one step. The old ones remain readable until then. */
  async #reload(): Promise<Watch> {
    const { items, watch } = await this.#load();
    this.signal.throwIfAborted();
    this.#revision = watch.next - 1;
    const changes = difference(this.#items, items, this.#revision);
    this.#items = items;
    if (changes.length > 0) this.#notify(changes);
    return watch;
  }

  #notify(changes: readonly KvChange[]): void {
    try {
      this.#options.onChange?.(changes);
    } catch (error) {
      this.#report(error);
    }
  }

  #report(error: unknown): void {
    if (this.#options.onError !== undefined) return this.#options.onError(error);
    this.#dispatcher.options.logger('warn', `error in a mirror: ${String(error)}`, { event: 'mirror_failed', error });
  }
}

function hasCode(error: unknown, codes: ReadonlySet<string>): boolean {
  return error instanceof RaftError && codes.has(error.code);
}

function applyChange(items: Items, change: KvChange): void {
  const { key, revision } = change;
  if (change.type === 'delete') items.delete(toBinary(key));
  else items.set(toBinary(key), { key, value: change.value, revision });
}

/** The changes that turn `before` into `after`. The real revision of a deletion is unknown, so it gets `revision`. */
function difference(before: Items, after: Items, revision: LogIndex): KvChange[] {
  const changes: KvChange[] = [];
  for (const [name, item] of after) {
    const old = before.get(name);
    // After a restore from backup, the same revision can have another value.
    const isSame = old?.revision === item.revision && toBinary(old.value) === toBinary(item.value);
    if (!isSame) changes.push({ type: 'put', ...item });
  }
  for (const [name, { key }] of before) if (!after.has(name)) changes.push({ type: 'delete', key, revision });
  return changes;
}
