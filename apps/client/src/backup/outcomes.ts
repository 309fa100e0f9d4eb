import type { Position } from './reader.js';

export type Outcome = 'written' | 'unknown' | 'not written';

/** Records what happened to each entry of an import. It stays small, because an import stops after a failed batch. */
export class Outcomes {
  readonly #runs: { readonly outcome: Outcome; readonly first: Position; last: Position }[] = [];

  /** Entries must be added in the order of the input. */
  add({ line, number }: Position, outcome: Outcome): void {
    const position = { line, number };
    const run = this.#runs.at(-1);
    if (run?.outcome === outcome) run.last = position;
    else this.#runs.push({ outcome, first: position, last: position });
  }

  /** The first entry that is not known to be written. */
  get firstMissing(): Position | undefined {
    return this.#runs.find(({ outcome }) => outcome !== 'written')?.first;
  }

  get hasUnknown(): boolean {
    return this.#runs.some(({ outcome }) => outcome === 'unknown');
  }

  /** Returns text such as "written: lines 2-7, 9; unknown: line 8; not written: all other lines". */
  describe(by: keyof Position, fromLine: number): string {
    const [singular, plural] = by === 'line' ? ['line', 'lines'] : ['entry', 'entries'];
    const parts = (['written', 'unknown'] as const).flatMap((wanted) => {
      const runs = this.#runs.filter(({ outcome }) => outcome === wanted);
      if (runs.length === 0) return [];
      const ranges = runs.map(({ first, last }) => (first === last ? `${first[by]}` : `${first[by]}-${last[by]}`));
      const isOne = runs.length === 1 && runs[0]!.first === runs[0]!.last;
      return [`${wanted}: ${isOne ? singular : plural} ${ranges.join(', ')}`];
    });
    if (parts.length === 0) return 'nothing was written';
    return `${parts.join('; ')}; not written: all other ${plural}${fromLine > 1 ? ` from line ${fromLine} on` : ''}`;
  }
}
