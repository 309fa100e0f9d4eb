import { expect, onTestFinished, test, vi } from 'vitest';
import { oldGenerationLimit } from '../../src/node/instruments/heap-limit.js';
import { LiveSize, watchHeap } from '../../src/node/instruments/heap.js';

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

/** The main thread of a process on a machine with 32 GiB. */
function processWith(containerMiB: number, totalMiB: number, ...execArgv: string[]) {
  const builtins = {
    getHeapStatistics: () => ({ heap_size_limit: totalMiB * MiB }),
    totalmem: () => 32_768 * MiB,
    resourceLimits: {},
    PerformanceObserver,
    constants: {},
  };
  const getBuiltinModule = () => builtins as never;
  return { execArgv, versions: { node: '26.0.0' }, constrainedMemory: () => containerMiB * MiB, getBuiltinModule };
}

// The totals are those that each version reports.
test.each([
  ['22', 2048, 1048, [], 1024],
  ['24', 128, 259, [], 256],
  ['24', 600, 348, [], 300],
  ['24', 2048, 1120, [], 1024],
  ['24', 4200, 2240, [], 2048],
  ['24', 0, 4288, [], 4096],
  ['24', 2048, 1096, ['--max-old-space-size=1000'], 1000],
  ['24', 2048, 1632, ['--max-old-space-size-percentage=75'], 1536],
  ['24', 2048, 1036, ['--max-semi-space-size=4'], 1024],
  ['26', 2048, 1072, [], 1024],
])(
  'excludes the young generation on Node.js %s in a container of %i MiB, from a total of %i MiB with the flags %j',
  (_version, containerMiB, totalMiB, flags, limitMiB) => {
    expect(oldGenerationLimit(processWith(containerMiB, totalMiB, ...flags)) / MiB).toBe(limitMiB);
  },
);

test.each([
  [2048, 512, 1],
  [512, 512, 1],
  [384, 512, 0],
  [256, 128, 0],
  [2048, 0, 0],
])('with a heap of %i MiB in a container of %i MiB, warns each logger %i times', (heapMiB, containerMiB, count) => {
  const [first, second] = [vi.fn(), vi.fn()];
  vi.stubGlobal('process', processWith(containerMiB, heapMiB + 3, `--max-old-space-size=${heapMiB}`));
  try {
    for (const logger of [first, first, second]) onTestFinished(watchHeap(logger, logger));
  } finally {
    vi.unstubAllGlobals();
  }
  const fields = { event: 'heap_exceeds_container', limitBytes: heapMiB * MiB, containerBytes: containerMiB * MiB };
  const expected = Array.from({ length: count }, () => ['warn', expect.stringContaining('lower node'), fields]);
  expect([first.mock.calls, second.mock.calls]).toEqual([expected, expected]);
});
