import { expect, test } from 'vitest';
import { latestTerms } from '../../src/node/latest-terms.js';

test.each([[[]], [[1]], [[1, 2, 2, 2, 5, 7, 7]], [Array.from({ length: 100 }, (_, position) => 1 + (position >> 2))]])(
  'finds where the last 16 terms of a compacted log begin: %#',
  (terms: number[]) => {
    const runs = terms.flatMap((term, position) =>
      term === terms[position - 1] ? [] : [{ index: position + 10, term }],
    );
    const log = { firstIndex: 10, lastIndex: 9 + terms.length, termAt: (index: number) => terms[index - 10] };
    expect(latestTerms(log)).toEqual(runs.slice(-16));
  },
);
