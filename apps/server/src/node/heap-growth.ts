import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

// V8 starts a full garbage collection when the old generation, plus the buffers allocated since the last collection,
// has grown by a factor. The store is in buffers, so the heap is small and network traffic reaches that threshold
// several times per second. The factor applies to the whole process, which is why the libraries leave it alone.

const MiB = 1024 * 1024;

/** The most garbage that a raised factor allows between full collections. */
const budgetBytes = 128 * MiB;
const maxGrowth = 4;

/**
 * Whether the process has memory to spare for the budget. It needs 1.5 times the store's limit plus 200 MiB, so the
 * default limit leaves 312 MiB of 2 GiB unused. An explicit limit may have been chosen to leave nothing.
 */
export function canGrowHeap(maxMemoryMiB: number | undefined, totalBytes: number): boolean {
  return maxMemoryMiB === undefined && totalBytes >= 2048 * MiB;
}

/** The growth that fits in the budget. For a heap that is larger than the budget it is 0, which lets V8 decide. */
export function growthPercent(oldBytes: number): number {
  return 100 * Math.min(maxGrowth, Math.floor(budgetBytes / oldBytes));
}

/** Makes full garbage collections less frequent while the heap is small. `node --heap-growing-percent=0` turns this off. */
export function growHeapFaster(): void {
  const isV8Tunable = process.versions['bun'] === undefined && process.versions['deno'] === undefined;
  if (!isV8Tunable || process.execArgv.some((flag) => /^--heap.growing.percent/.test(flag))) return;
  let current = 0;
  const adjust = (): void => {
    const percent = growthPercent(oldGenerationBytes());
    if (percent !== current) setFlagsFromString(`--heap-growing-percent=${percent}`);
    current = percent;
  };
  // Leases can make the heap large. Minor collections are observed too, so that the factor has been lowered by the time
  // a full collection uses it to compute the next threshold.
  new PerformanceObserver(adjust).observe({ entryTypes: ['gc'] });
}

function oldGenerationBytes(): number {
  const spaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith('new_'));
  return spaces.reduce((bytes, space) => bytes + space.space_used_size, 0);
}
