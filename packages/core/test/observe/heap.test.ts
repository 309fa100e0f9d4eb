import { expect, test } from 'vitest';
import { LiveSize } from '../../src/observe/heap.js';

const MiB = 2 ** 20;

/** Returns the estimates in MiB for a limit of 100 MiB. */
function estimates(...samples: [usedMiB: number, lateMs: number, at: number][]): number[] {
  const live = new LiveSize(100 * MiB);
  return samples.map(([usedMiB, lateMs, at]) => live.estimate(usedMiB * MiB, at - lateMs, at) / MiB);
}

test('follows prompt samples up and down', () => {
  expect(estimates([10, 0, 0], [80, 1, 100], [20, 0, 200])).toEqual([10, 79, 20]);
});

test('ignores garbage that a long task made after the collection', () => {
  expect(estimates([90, 500, 0], [30, 500, 2000], [90, 500, 4000], [90, 500, 6000])).toEqual([50, 30, 30, 30]);
});

test('counts growth that lasts, even if every sample is late', () => {
  expect(estimates([30, 500, 0], [75, 500, 60_000], [80, 500, 120_000])).toEqual([30, 30, 75]);
});
