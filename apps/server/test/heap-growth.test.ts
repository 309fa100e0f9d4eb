import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { afterEach, expect, it, vi } from 'vitest';
import { canGrowHeap, growHeapFaster } from '../src/node/heap-growth.js';

const observers = vi.hoisted((): (() => void)[] => []);
vi.mock('node:v8', () => ({ getHeapSpaceStatistics: vi.fn(), setFlagsFromString: vi.fn() }));
vi.mock('node:perf_hooks', () => ({
  PerformanceObserver: function (callback: () => void) {
    return { observe: () => observers.push(callback) };
  },
}));

const MiB = 1024 * 1024;

afterEach(() => {
  observers.length = 0;
  vi.unstubAllGlobals();
});

/** Reports a garbage collection, and returns the flags that were set in response. */
function collect(oldMiB: number): string[] {
  const unused = { space_size: 0, space_available_size: 0, physical_space_size: 0 };
  vi.mocked(getHeapSpaceStatistics).mockReturnValue([
    { ...unused, space_name: 'new_space', space_used_size: 16 * MiB },
    { ...unused, space_name: 'old_space', space_used_size: oldMiB * MiB },
  ]);
  vi.mocked(setFlagsFromString).mockClear();
  for (const observer of observers) observer();
  return vi.mocked(setFlagsFromString).mock.calls.flat();
}

it('uses extra memory only with the default limit and at least 2 GiB', () => {
  expect(canGrowHeap(undefined, 2048 * MiB)).toBe(true);
  expect(canGrowHeap(undefined, 2047 * MiB)).toBe(false);
  expect(canGrowHeap(1024, 65_536 * MiB)).toBe(false);
});

it('lowers the growth as the heap gets larger, and raises it again', () => {
  growHeapFaster();
  expect(collect(10)).toEqual(['--heap-growing-percent=400']);
  expect(collect(32)).toEqual([]);
  expect(collect(64)).toEqual(['--heap-growing-percent=200']);
  expect(collect(129)).toEqual(['--heap-growing-percent=0']);
  expect(collect(10)).toEqual(['--heap-growing-percent=400']);
});

it.each([
  ['an explicit V8 flag', { execArgv: ['--heap_growing_percent=50'] }],
  ['Bun', { versions: { bun: '1.2.0' } }],
  ['Deno', { versions: { deno: '2.0.0' } }],
])('changes nothing with %s', (_, overrides) => {
  vi.stubGlobal('process', { ...process, ...overrides });
  growHeapFaster();
  vi.unstubAllGlobals();
  expect(collect(10)).toEqual([]);
});
