import type { LogIndex } from '../types.js';

/** The maximum number of marks across `limitBytes` of entries. */
const MARKS = 64;

interface Mark {
  readonly index: LogIndex;
  /** Size of all entries up to `index` since this process started. */
  readonly bytes: number;
}

/** Tracks the approximate size of recent entries in constant memory, to limit log retention after a snapshot. */
export class RetainedSize {
  readonly #limitBytes: number;
  #bytes = 0;
  /** In order, about evenly spaced by size. */
  #marks: Mark[] = [];

  /** `limitBytes` is Infinity if there is no limit. */
  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  appended(index: LogIndex, bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes - (this.#marks.at(-1)?.bytes ?? 0) < this.#limitBytes / MARKS) return;
    this.#marks.push({ index, bytes: this.#bytes });
  }

  /** Records that the entries from `from` on, with a total size of `bytes`, were removed. */
  truncated(from: LogIndex, bytes: number): void {
    this.#bytes -= bytes;
    while ((this.#marks.at(-1)?.index ?? 0) >= from) this.#marks.pop();
  }

  compacted(through: LogIndex): void {
    const last = this.#marks.findLastIndex(({ index }) => index <= through);
    if (last > 0) this.#marks.splice(0, last);
  }

  reset(): void {
    this.#marks = [];
    this.#bytes = 0;
  }

  /** The entries after the returned index, up to `index`, fit in the limit plus `extraBytes`, if their size is known. */
  before(index: LogIndex, extraBytes: number = 0): LogIndex {
    const last = this.#marks.findLast((mark) => mark.index <= index);
    if (last === undefined) return 0;
    const tooMany = last.bytes - this.#limitBytes - extraBytes;
    return tooMany <= 0 ? 0 : (this.#marks.find(({ bytes }) => bytes >= tooMany) as Mark).index;
  }
}
