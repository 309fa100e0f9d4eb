import { expect, test } from 'vitest';
import { runBenchmark } from '../support/bench.js';

test('the survey measures every case of every group', { timeout: 900_000 }, async () => {
  const short = ['--rounds', '1', '--seconds', '0.001'];
  const results = await runBenchmark<{ group: string; ratio: number }>('survey', short);
  expect(new Set(results.map(({ group }) => group)).size).toBe(24);
  expect(results.filter(({ ratio }) => !(ratio > 0))).toEqual([]);
});

test('the survey refuses a selection without cases', async () => {
  await expect(runBenchmark('survey', ['--groups', 'none'])).rejects.toThrow('no case matches --groups and --only');
});
