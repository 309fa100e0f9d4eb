import type { LogIndex, ReadLevel } from '@raft/core';

/** Maximum number of confirmed indexes to keep. An evicted index is rejected until it is read again. */
const maxConfirmed = 100_000;

/** The part of the state that a log index refers to. A string stands for its UTF-8 bytes. */
export type Scope = Uint8Array | string;

/**
 * Stands for one history of the cluster. Whoever holds a log index keeps this with it, and passes it with requests that
 * contain the index.
 */
export interface History {
  /** False once the client has learned that the cluster was restored, healed or restarted empty. */
  readonly isCurrent: boolean;
}

/** Stands for any of the histories before the current one. */
const earlier: History = { isCurrent: false };

/**
 * Tracks the cluster's current history (see `server/history-guard.ts`) and which history a log index belongs to.
 *
 * Applications hold log indexes, such as revisions, as plain numbers, and may pass one in long after another call has
 * detected a history change. An index that could have come from an earlier history is therefore accepted only after the
 * current history has also returned it. Until the history changes, this costs one comparison per response.
 */
export class KnownHistory {
  /** The id of the current history; 0 until a server has named it. */
  id = 0;
  /** Whether the history has ever changed. */
  hasChanged = false;
  /** Called after each change. */
  onChange: (() => void) | undefined;
  #current = { isCurrent: true };
  /** The highest log index seen in any response. */
  #highest: LogIndex = 0;
  /** The highest log index seen in a response from an earlier history. */
  #ambiguousThrough: LogIndex = 0;
  /** Ambiguous indexes that the current history has returned, both bare and as `index:scope`, oldest first. */
  readonly #confirmed = new Set<LogIndex | string>();

  get current(): History {
    return this.#current;
  }

  /** Handles a server rejecting history id `sent` and reporting its own `id`. Returns whether the history changed. */
  learn(sent: number, id: number): boolean {
    // Another call was rejected first, and this response may be outdated by now.
    if (sent !== this.id || id === sent) return false;
    this.id = id;
    if (sent === 0) return false;
    this.hasChanged = true;
    this.#current.isCurrent = false;
    this.#current = { isCurrent: true };
    this.#ambiguousThrough = this.#highest;
    this.#confirmed.clear();
    return true;
  }

  /**
   * Returns the history of a log index passed by the application, or undefined if there is none. With `scope`, the index
   * refers to one part of the state.
   */
  of(index: LogIndex | undefined, scope?: Uint8Array): History | undefined {
    if (index === undefined || index === 0) return undefined;
    if (index > this.#ambiguousThrough) return this.#current;
    return this.#confirmed.has(scope === undefined ? index : nameOf(index, scope)) ? this.#current : earlier;
  }

  ofLevel(level: ReadLevel | undefined): History | undefined {
    return typeof level === 'object' && 'atLeast' in level ? this.of(level.atLeast) : undefined;
  }

  /** The history of the first index of a range, which is an index that the application has seen, or the next one. */
  ofStart(from: LogIndex): History {
    const isCurrent =
      from === 1 || from > this.#ambiguousThrough + 1 || this.#confirmed.has(from) || this.#confirmed.has(from - 1);
    return isCurrent || !this.hasChanged ? this.#current : earlier;
  }

  /** Records an index in the response to a request that was sent in `history`. */
  note(history: History, index: LogIndex, scope?: Scope): void {
    if (index > this.#highest) this.#highest = index;
    if (!this.hasChanged) return;
    if (!history.isCurrent) this.#ambiguousThrough = Math.max(this.#ambiguousThrough, index);
    else if (index <= this.#ambiguousThrough + 1) {
      this.#confirm(index);
      if (scope !== undefined) this.#confirm(nameOf(index, scope));
    }
  }

  /**
   * Records an index from which the application is told to resume. Unlike with {@link note}, it stays valid if a write
   * that was sent before the change completes afterward, which makes all lower indexes ambiguous.
   */
  noteStart(history: History, from: LogIndex): void {
    if (history.isCurrent) this.#confirm(from);
  }

  #confirm(number: LogIndex | string): void {
    this.#confirmed.delete(number);
    if (this.#confirmed.size === maxConfirmed) {
      // Evict half of the set in one pass, which keeps the amortized cost constant.
      for (const oldest of [...this.#confirmed].slice(0, maxConfirmed / 2)) this.#confirmed.delete(oldest);
    }
    this.#confirmed.add(number);
  }
}

/** Decodes each byte to a different character. */
const singleBytes = new TextDecoder('latin1');

const utf8 = new TextEncoder();

function nameOf(index: LogIndex, scope: Scope): string {
  return `${index}:${singleBytes.decode(typeof scope === 'string' ? utf8.encode(scope) : scope)}`;
}
