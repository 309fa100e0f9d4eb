import type { LogIndex } from '../../types.js';

/** A window with at most this many numbers is never shrunk, so a client with few calls in flight allocates nothing. */
const SMALL_WINDOW = 16;

/** The replicated state of one session. The table modifies it in place, unless a snapshot may still read it. */
export class SessionState {
  readonly id: LogIndex;
  /** Index of the last entry that used the session. */
  lastUsedIndex: LogIndex;
  /** The client has acknowledged all commands before this number, and their results are dropped. */
  firstUnacknowledged: number;
  /** The session's position in the table's order of use. Not replicated. */
  position = 0;
  /** Number of views that the table had created when it added this object. Any later view may reference it. */
  views = 0;
  /**
   * The applied, unacknowledged commands, from `#start` to `#end`. Each takes two elements: its sequence number and its
   * log index. They are sorted by sequence number, so new commands usually go to the end and acknowledged ones leave
   * from the front.
   */
  #window: number[] = [];
  #start = 0;
  #end = 0;

  constructor(id: LogIndex, lastUsedIndex: LogIndex, firstUnacknowledged: number) {
    this.id = id;
    this.lastUsedIndex = lastUsedIndex;
    this.firstUnacknowledged = firstUnacknowledged;
  }

  /** Number of applied, unacknowledged commands. */
  get size(): number {
    return (this.#end - this.#start) / 2;
  }

  copy(): SessionState {
    const copy = new SessionState(this.id, this.lastUsedIndex, this.firstUnacknowledged);
    copy.#window = this.#window.slice(this.#start, this.#end);
    copy.#end = copy.#window.length;
    return copy;
  }

  /** Returns the sequence number and index of each applied, unacknowledged command, in log order. */
  commands(): (readonly [sequence: number, index: LogIndex])[] {
    const pairs: (readonly [number, LogIndex])[] = [];
    for (let at = this.#start; at < this.#end; at += 2) {
      pairs.push([this.#window[at] as number, this.#window[at + 1] as LogIndex]);
    }
    return pairs.sort((a, b) => a[1] - b[1]);
  }

  /** Returns the index at which an unacknowledged command was applied, or undefined if it was not applied. */
  indexOf(sequence: number): LogIndex | undefined {
    const at = this.#find(sequence);
    return at < this.#end && this.#window[at] === sequence ? this.#window[at + 1] : undefined;
  }

  /** Records that a command was applied at `index`. */
  add(sequence: number, index: LogIndex): void {
    const window = this.#window;
    const at = this.#find(sequence);
    if (at < this.#end) {
      window.length = this.#end;
      window.splice(at, 0, sequence, index);
    } else {
      window[at] = sequence;
      window[at + 1] = index;
    }
    this.#end += 2;
  }

  /** Acknowledges the commands before `sequence`, and appends their log indexes to `dropped`. */
  acknowledge(sequence: number, dropped: { push(index: LogIndex): unknown }): void {
    if (sequence <= this.firstUnacknowledged) return;
    this.firstUnacknowledged = sequence;
    const window = this.#window;
    for (; this.#start < this.#end && (window[this.#start] as number) < sequence; this.#start += 2) {
      dropped.push(window[this.#start + 1] as LogIndex);
    }
    // Reclaim the front only when it is at least half of the window, to keep the amortized cost constant.
    const length = this.#end - this.#start;
    if (this.#start < length) return;
    if (window.length > SMALL_WINDOW + 4 * length) this.#window = window.slice(this.#start, this.#end);
    else for (let at = 0; at < length; at++) window[at] = window[this.#start + at] as number;
    this.#start = 0;
    this.#end = length;
  }

  /** Returns the position of the first command whose sequence number is at least `sequence`, or `#end`. */
  #find(sequence: number): number {
    const window = this.#window;
    if (this.#start === this.#end || (window[this.#end - 2] as number) < sequence) return this.#end;
    let low = this.#start / 2;
    let high = this.#end / 2;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((window[2 * middle] as number) < sequence) low = middle + 1;
      else high = middle;
    }
    return 2 * low;
  }
}
