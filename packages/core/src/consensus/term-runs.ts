import type { LogIndex, Term, TermRun } from '../types.js';
import { assert } from './assert.js';

/** The most terms that are remembered for compacted entries, and that a snapshot chunk lists. */
const MAX_HISTORY = 64;

/** The term of every log entry, run-length encoded so that a long log takes little memory. */
export class TermRuns {
  readonly #runs: TermRun[];
  /** The latest runs that compaction has dropped or shortened. They are not stored, so a restart forgets them. */
  #compacted: TermRun[] = [];

  /** `runs` begins with the index before the log's first entry. */
  constructor(runs: readonly TermRun[]) {
    assert(runs.length > 0, 'the log has no base term');
    this.#runs = [...runs];
  }

  get lastTerm(): Term {
    return (this.#runs.at(-1) as TermRun).term;
  }

  push(index: LogIndex, term: Term): void {
    if (term !== this.lastTerm) this.#runs.push({ index, term });
  }

  truncate(from: LogIndex): void {
    while (this.#runs.length > 1 && (this.#runs.at(-1) as TermRun).index >= from) this.#runs.pop();
  }

  compact(index: LogIndex): void {
    const run = this.#runAt(index);
    this.#compacted = this.history(index);
    this.#runs.splice(0, run + 1, { index, term: (this.#runs[run] as TermRun).term });
  }

  /** Drops everything: the log continues after `base`. */
  reset(base: TermRun): void {
    this.#runs.splice(0, this.#runs.length, base);
    this.#compacted = [];
  }

  /** Returns the latest runs up to `index`, compacted or not, without gaps. The first one may have begun earlier. */
  history(index: LogIndex): TermRun[] {
    return [...this.#compacted, ...this.#runs]
      .filter((run, position, all) => run.index <= index && run.term !== all[position - 1]?.term)
      .slice(-MAX_HISTORY);
  }

  at(index: LogIndex): Term {
    return (this.#runs[this.#runAt(index)] as TermRun).term;
  }

  /** Returns an index before the first run if no entry qualifies. */
  lastIndexWithTermAtMost(index: LogIndex, term: Term): LogIndex {
    let last = index;
    for (let run = this.#runAt(index); run >= 0; run--) {
      const { index: start, term: runTerm } = this.#runs[run] as TermRun;
      if (runTerm <= term) return last;
      last = start - 1;
    }
    return last;
  }

  /** Binary search with a fast path for the last run, because most lookups are near the end of the log. */
  #runAt(index: LogIndex): number {
    let high = this.#runs.length - 1;
    if ((this.#runs[high] as TermRun).index <= index) return high;
    let low = 0;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#runs[middle] as TermRun).index <= index) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
