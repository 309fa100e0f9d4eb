import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TermRuns } from '../../src/consensus/term-runs.js';
import type { Term } from '../../src/types.js';

/** Generates logs as lists of nondecreasing terms, one per index, starting at `base`. */
const logs = fc
  .tuple(fc.nat({ max: 20 }), fc.nat({ max: 3 }), fc.array(fc.nat({ max: 2 }), { maxLength: 60 }))
  .map(([base, baseTerm, steps]) => {
    const terms = [baseTerm];
    for (const step of steps) terms.push((terms.at(-1) as Term) + Math.max(0, step - 1));
    return { base, terms };
  });

function runsOf({ base, terms }: { base: number; terms: readonly Term[] }): TermRuns {
  const runs = new TermRuns([{ index: base, term: terms[0] as Term }]);
  terms.slice(1).forEach((term, position) => runs.push(base + 1 + position, term));
  return runs;
}

describe('TermRuns', () => {
  it('returns the term of every index', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        const runs = runsOf(log);
        expect(log.terms.map((_, position) => runs.at(log.base + position))).toEqual(log.terms);
        expect(runs.lastTerm).toBe(log.terms.at(-1));
      }),
    );
  });

  it('drops truncated entries and accepts new terms at their indexes', async () => {
    await fc.assert(
      fc.property(logs, fc.nat(), fc.array(fc.nat({ max: 2 }), { maxLength: 10 }), (log, cut, steps) => {
        const runs = runsOf(log);
        const kept = log.terms.slice(0, 1 + (cut % log.terms.length));
        runs.truncate(log.base + kept.length);
        const terms = [...kept];
        for (const step of steps) {
          terms.push((terms.at(-1) as Term) + step);
          runs.push(log.base + terms.length - 1, terms.at(-1) as Term);
        }
        expect(terms.map((_, position) => runs.at(log.base + position))).toEqual(terms);
      }),
    );
  });

  it('lastIndexWithTermAtMost matches a linear search', async () => {
    await fc.assert(
      fc.property(logs, fc.nat(), fc.nat({ max: 12 }), (log, at, term) => {
        const index = log.base + (at % log.terms.length);
        let walk = index;
        while (walk >= log.base && (log.terms[walk - log.base] as Term) > term) walk--;
        const found = runsOf(log).lastIndexWithTermAtMost(index, term);
        if (walk >= log.base) expect(found).toBe(walk);
        else expect(found).toBeLessThan(log.base);
      }),
      { numRuns: 1000 },
    );
  });

  it('remembers the terms of compacted entries', async () => {
    await fc.assert(
      fc.property(logs, fc.array(fc.nat(), { maxLength: 3 }), fc.nat(), (log, cuts, end) => {
        const runs = runsOf(log);
        for (const cut of cuts.map((each) => each % log.terms.length).toSorted((a, b) => a - b))
          runs.compact(log.base + cut);
        const terms = log.terms.slice(0, 1 + (end % log.terms.length));
        const starts = [...new Set(terms)].map((term) => ({ index: log.base + terms.indexOf(term), term }));
        expect(runs.history(log.base + terms.length - 1)).toEqual(starts);
      }),
    );
  });

  it('remembers only the latest 64 terms, and none from before a reset', () => {
    const runs = runsOf({ base: 0, terms: Array.from({ length: 100 }, (_, term) => term) });
    runs.compact(99);
    expect(runs.history(35)).toEqual([]);
    expect(runs.history(99)).toHaveLength(64);
    runs.reset({ index: 200, term: 150 });
    expect(runs.history(200)).toEqual([{ index: 200, term: 150 }]);
  });

  it('requires the term of the entry before the log', () => {
    expect(() => new TermRuns([])).toThrow('the log has no base term');
  });
});
