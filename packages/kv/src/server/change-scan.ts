import type { LogIndex } from '@raft/core';
import { toBinary } from '../bytes.js';
import type { DetailedChange, KvSelection, StoredChange } from '../types.js';

/** Soft limit on key and value bytes per response. A revision is never split, so a response may exceed it. */
const maxResponseBytes = 1024 * 1024;

/** Change-to-watch comparisons per event-loop iteration: about 1 ms of work. */
const stepsPerIteration = 10_000;
/** Copying this many bytes out of the history takes about as long as one comparison. */
const bytesPerStep = 256;

/** A watch that waits for its changes. */
export interface PendingWatch {
  readonly select: KvSelection | undefined;
  /** Selects these keys instead of `select`. They are binary strings. */
  readonly keys?: readonly string[] | undefined;
  /** Narrows the selection. It is called only for changes to the selected keys. */
  readonly accepts?: (change: StoredChange) => boolean;
  /** The watch skips changes below this revision. */
  from: LogIndex;
  /** The changes found so far, in order. They are copies, so they stay valid when the history reuses its memory. */
  readonly found: StoredChange[];
  /** Bytes of the keys and values in `found`. */
  bytes: number;
}

/** Completes a watch. Its `found` list has every matching change below `next`. */
type Finish = (watch: PendingWatch, next: LogIndex) => void;

/** Watches by the key or prefix that they select. */
type WatchesByText = Map<string, Set<PendingWatch>>;

/** Serves many watches in one pass over the history, by looking up the matching watches for each change. */
export class ChangeScan {
  /** The revision at which the scan resumes. Its watches have seen every earlier change. */
  next: LogIndex = 0;
  readonly #finish: Finish;
  readonly #maxChanges: (matched: number) => number;
  readonly #byKey: WatchesByText = new Map();
  /** Prefix watches, grouped by prefix length. */
  readonly #byPrefix = new Map<number, WatchesByText>();
  readonly #watches = new Set<PendingWatch>();
  /** The watches that have at least one matching change. */
  readonly #matched = new Set<PendingWatch>();
  #steps = 0;
  /** The revision of the last visited change, and how many of its changes were visited. */
  #revision: LogIndex = 0;
  #visited = 0;

  /** `maxChanges` returns the limit on changes per response, given the number of watches with matches. */
  constructor(finish: Finish, maxChanges: (matched: number) => number) {
    this.#finish = finish;
    this.#maxChanges = maxChanges;
  }

  get size(): number {
    return this.#watches.size;
  }

  /** The number of changes of revision `next` that were visited before the scan paused. */
  get skip(): number {
    return this.#revision === this.next ? this.#visited : 0;
  }

  [Symbol.iterator](): IterableIterator<PendingWatch> {
    return this.#watches.values();
  }

  add(watch: PendingWatch): void {
    this.#watches.add(watch);
    const { byText, texts } = this.#indexOf(watch);
    for (const text of texts) byText.getOrInsertComputed(text, () => new Set()).add(watch);
  }

  delete(watch: PendingWatch): void {
    if (!this.#watches.delete(watch)) return;
    this.#matched.delete(watch);
    this.#dropPartialRevision(watch);
    const { byText, texts } = this.#indexOf(watch);
    for (const text of texts) {
      const watches = byText.get(text);
      watches?.delete(watch);
      if (watches?.size === 0) byText.delete(text);
      if (byText.size === 0 && byText !== this.#byKey) this.#byPrefix.delete(text.length);
    }
  }

  /** The scan may have paused within a revision, and a response must have all of a revision or none of it. */
  #dropPartialRevision({ found }: PendingWatch): void {
    while (found.length > 0 && found.at(-1)!.revision === this.#revision && this.#revision >= this.next) found.pop();
  }

  #indexOf({ select, keys }: PendingWatch): { readonly byText: WatchesByText; readonly texts: readonly string[] } {
    if (keys !== undefined) return { byText: this.#byKey, texts: keys };
    if (select !== undefined && 'key' in select) return { byText: this.#byKey, texts: [toBinary(select.key)] };
    const text = select === undefined ? '' : toBinary(select.prefix);
    const byText = this.#byPrefix.getOrInsertComputed(text.length, () => new Map());
    return { byText, texts: [text] };
  }

  /** Whether any watch selects the key. The history copies only the values of those keys. */
  readonly selects = (key: string): boolean => {
    if (this.#byKey.has(key)) return true;
    for (const [length, byText] of this.#byPrefix) {
      if (length <= key.length && byText.has(key.slice(0, length))) return true;
    }
    return false;
  };

  /** Processes the next change. Returns false when the budget for this event-loop iteration is used up. */
  readonly visit = (change: StoredChange): boolean => {
    const { revision, key } = change;
    this.#visited = revision === this.#revision ? this.#visited + 1 : 1;
    this.#revision = revision;
    this.#steps += 1 + this.#byPrefix.size + Math.floor(bytesOf(change) / bytesPerStep);
    this.#match(this.#byKey.get(key), change);
    for (const [length, byText] of this.#byPrefix) {
      if (length <= key.length) this.#match(byText.get(key.slice(0, length)), change);
    }
    if (this.#steps < stepsPerIteration) return true;
    this.#steps = 0;
    return false;
  };

  #match(watches: Set<PendingWatch> | undefined, change: StoredChange): void {
    if (watches === undefined) return;
    this.#steps += watches.size;
    const { revision } = change;
    const maxChanges = this.#maxChanges(this.#matched.size);
    for (const watch of watches) {
      if (revision < watch.from || watch.accepts?.(change) === false) continue;
      const { found, bytes } = watch;
      const isFull = found.length >= maxChanges || bytes > maxResponseBytes;
      if (isFull && found.at(-1)?.revision !== revision) {
        this.delete(watch);
        this.#finish(watch, revision);
        continue;
      }
      found.push(change);
      watch.bytes += bytesOf(change);
      this.#matched.add(watch);
    }
  }

  /** Completes the watches that have matches. Call this at the end of the history. */
  finishMatched(): void {
    for (const watch of this.#matched) {
      this.#dropPartialRevision(watch);
      if (watch.found.length === 0) continue;
      this.delete(watch);
      this.#finish(watch, Math.max(watch.from, this.next));
    }
  }
}

function bytesOf({ key, value, previous }: StoredChange & Partial<Pick<DetailedChange, 'previous'>>): number {
  return key.length + (value?.length ?? 0) + (previous?.value.length ?? 0);
}
