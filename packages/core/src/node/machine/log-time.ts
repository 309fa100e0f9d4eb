import type { LogIndex } from '../../types.js';

/** The time stalls for a smaller step back. It follows a larger one, or one wrong clock would freeze it forever. */
export const MAX_STEP_BACK_MS = 5000;

/**
 * The leader's time as of each log index (`consensus/extensions/safety/log-time.ts`). It is part of the replicated state.
 *
 * The node records the time entries of a batch, and the definition looks them up by index. Ending the batch at each time
 * entry would be simpler, but would give an asynchronous wrapper only a millisecond of commands per call.
 */
export class LogTime {
  /** Milliseconds since 1970, or 0 before the first time entry. */
  now = 0;
  #pending: { readonly index: LogIndex; readonly time: number }[] = [];
  #next = 0;
  #appliedIndex: LogIndex = 0;

  record(index: LogIndex, time: number): void {
    this.#pending.push({ index, time });
  }

  /** Moves to the command at `index`. Returns false if that index is not in the current batch. */
  advanceTo(index: LogIndex): boolean {
    for (; this.#next < this.#pending.length && this.#pending[this.#next]!.index <= index; this.#next++) {
      const { time } = this.#pending[this.#next]!;
      if (time > this.now || time < this.now - MAX_STEP_BACK_MS) this.now = time;
    }
    return index > this.#appliedIndex;
  }

  endBatch(appliedIndex: LogIndex): void {
    this.advanceTo(appliedIndex);
    this.#appliedIndex = appliedIndex;
    if (this.#next > 0) [this.#pending, this.#next] = [[], 0];
  }

  restore(now: number): void {
    [this.now, this.#pending, this.#next, this.#appliedIndex] = [now, [], 0, 0];
  }
}
