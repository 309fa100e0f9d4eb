import { describe, expect, it } from 'vitest';
import { mutants, problemsOf } from '../../scripts/mutants-list.mjs';

describe('the mutants', () => {
  it('each match one place in their source file, and name tests of the merge gate', () => {
    expect(mutants().flatMap(problemsOf)).toEqual([]);
  });

  it.for([
    { tests: ['packages/storage-file/test/faults.long.test.ts'], problem: 'the merge gate runs no test in' },
    { tests: ['examples/bank'], problem: 'the merge gate runs no test in' },
    { tests: [], problem: '"tests" is empty' },
  ])('are rejected if they name only $tests', ({ tests, problem }) => {
    expect(problemsOf({ ...mutants()[0]!, tests })).toEqual([expect.stringContaining(problem)]);
  });

  it('each change the code and have a unique name', () => {
    const all = mutants();
    expect(all.filter(({ find, replace }) => find === replace)).toEqual([]);
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  });
});
