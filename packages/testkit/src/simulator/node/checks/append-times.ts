import type { Entry, LogIndex, Term } from '@raft/core';

/** When each entry was first passed to a storage backend, in true time. Its caller had sent it by then. */
export class AppendTimes {
  readonly #byTerm = new Map<Term, Map<LogIndex, number>>();

  record(entries: readonly Entry[], now: number): void {
    for (const { index, term } of entries)
      this.#byTerm.getOrInsertComputed(term, () => new Map()).getOrInsert(index, now);
  }

  of({ index, term }: Pick<Entry, 'index' | 'term'>): number | undefined {
    return this.#byTerm.get(term)?.get(index);
  }
}
