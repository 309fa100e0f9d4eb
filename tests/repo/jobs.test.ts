import { matchesGlob } from 'node:path/posix';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { jobOf, jobs } from '../../scripts/test-run/jobs.mjs';
import { read, repositoryFiles } from './files.js';

const testFiles = repositoryFiles().filter((path) => path.endsWith('.test.ts'));

test('a job runs every long test, and every test of the gate that has a larger size', () => {
  const hasLargerSize = (file: string) => /^import .*\/tier\.js';$/m.test(read(file));
  const expected = testFiles.filter((file) => file.endsWith('.long.test.ts') || hasLargerSize(file));
  expect(expected.filter((file) => jobOf(file) === undefined)).toEqual([]);
});

test('every file that a job names exists', () => {
  const named = Object.values(jobs).flatMap(({ long, larger }) => [...long, ...larger]);
  expect(named.filter((glob) => !testFiles.some((file) => matchesGlob(file, glob)))).toEqual([]);
});

test('a release waits for the gate and every job', () => {
  const workflow = (name: string) => parse(read(`.github/workflows/${name}`)).jobs;
  expect(workflow('long.yml').test.strategy.matrix.job.toSorted()).toEqual(Object.keys(jobs).toSorted());
  const { gate, long, release } = workflow('release.yaml');
  expect(long).toEqual({ uses: './.github/workflows/long.yml' });
  expect(release.needs).toEqual(['gate', 'long']);
  // A condition such as `always()` would override `needs`.
  expect(release).not.toHaveProperty('if');
  expect(gate.steps.at(-1).run).toMatch(/ \.ci\/run --strict-skips$/);
});
