import type { LogIndex } from '@raft/core';
import { toBinary } from '../bytes.js';
import type { Answer, PreparedRequest } from './request.js';

/** The most numbers that are remembered. A forgotten one is rejected until it is read again. */
const maxConfirmed = 100_000;

/** An epoch that is never the current one. */
const earlierEpoch = -1;

/**
 * Tracks which history the cluster is in (see `server/history-guard.ts`), and which history a number belongs to.
 *
 * Applications hold revisions as plain numbers, and may pass one in long after some other call has noticed the change of
 * history. So a number that an earlier history may have handed to this client is accepted only after the current history
 * has returned it too. Until the history changes, this costs one comparison per response.
 */
export class KnownHistory {
  /** The id of the current history; 0 until a server has named it. */
  id = 0;
  /** Counts the changes of history. */
  epoch = 0;
  /** The highest number that any response has contained. */
  #highest: LogIndex = 0;
  /** The highest number that a response from an earlier history has contained. */
  #ambiguousThrough: LogIndex = 0;
  /** Ambiguous numbers that the current history has returned: alone, and as `revision:key`. The oldest come first. */
  readonly #confirmed = new Set<LogIndex | string>();

  /** A server has rejected a request with the id `sent`, and named its own. Returns whether the history has changed. */
  learn(sent: number, id: number): boolean {
    // Another call was rejected first, and this response may be outdated by now.
    if (sent !== this.id || id === sent) return false;
    this.id = id;
    if (sent === 0) return false;
    this.epoch++;
    this.#ambiguousThrough = this.#highest;
    this.#confirmed.clear();
    return true;
  }

  /** The epoch of a log index. With `key`, the index is meant as the revision of that key. */
  epochOf(index: LogIndex, key?: Uint8Array): number {
    if (index > this.#ambiguousThrough) return this.epoch;
    return this.#confirmed.has(key === undefined ? index : nameOf(index, key)) ? this.epoch : earlierEpoch;
  }

  /** The epoch of the first revision of a watch, which is a revision that the application has seen, or the next one. */
  epochOfStart(from: LogIndex): number {
    const isCurrent =
      from === 1 || from > this.#ambiguousThrough + 1 || this.#confirmed.has(from) || this.#confirmed.has(from - 1);
    return isCurrent || this.epoch === 0 ? this.epoch : earlierEpoch;
  }

  /** Records the numbers in the response to a request that was sent in `epoch`. */
  observe(answer: Answer, { key }: PreparedRequest, epoch: number): void {
    switch (answer.type) {
      case 'set':
      case 'delete':
        return this.#note(epoch, answer.revision, key);
      case 'get':
        return this.#note(epoch, answer.found?.revision ?? 0, key);
      case 'compareAndSet':
        return this.#note(epoch, answer.swapped ? answer.revision : (answer.current?.revision ?? 0), key);
      case 'list':
        for (const item of answer.items) this.#note(epoch, item.revision, item.key);
        return;
      case 'watch':
        for (const change of answer.changes) this.#note(epoch, change.revision, change.key);
        return this.#note(epoch, answer.next - 1);
      case 'members':
      case 'changeMembers':
        return this.#note(epoch, answer.membership.index);
      case 'status':
        return this.#note(epoch, answer.status.membership.index);
      default:
    }
  }

  /** Records a revision that an error has named as a valid start of a watch. */
  observeStart(from: LogIndex): void {
    this.#note(this.epoch, from - 1);
  }

  #note(epoch: number, index: LogIndex, key?: Uint8Array): void {
    if (index > this.#highest) this.#highest = index;
    if (this.epoch === 0) return;
    if (epoch !== this.epoch) this.#ambiguousThrough = Math.max(this.#ambiguousThrough, index);
    else if (index <= this.#ambiguousThrough + 1) {
      this.#confirm(index);
      if (key !== undefined) this.#confirm(nameOf(index, key));
    }
  }

  #confirm(number: LogIndex | string): void {
    this.#confirmed.delete(number);
    if (this.#confirmed.size === maxConfirmed) {
      // Dropping half at once keeps the cost per number constant.
      for (const oldest of [...this.#confirmed].slice(0, maxConfirmed / 2)) this.#confirmed.delete(oldest);
    }
    this.#confirmed.add(number);
  }
}

function nameOf(revision: LogIndex, key: Uint8Array): string {
  return `${revision}:${toBinary(key)}`;
}
