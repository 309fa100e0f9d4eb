// Separate from `heap.ts`, whose published declarations must not depend on the types of Node.js.

type Process = Pick<NodeJS.Process, 'constrainedMemory' | 'execArgv' | 'getBuiltinModule'> & {
  env?: NodeJS.ProcessEnv;
};

const MiB = 2 ** 20;
/** The largest young generation that V8 chooses without a flag. */
const MAX_DEFAULT_YOUNG_MIB = 192;
/** The smallest old generation that V8 chooses without a flag. */
export const MIN_DEFAULT_OLD_MIB = 256;

/** Without a container, Node.js reports 0 or 2^64, depending on the platform. */
export const containerBytesOf = (process: Process): number => process.constrainedMemory() || Infinity;

/** V8 reports only the sum of both generations' limits, and in a small heap the young one can be the larger part. */
export function oldGenerationLimit(process: Process): number {
  const flags = [process.env?.['NODE_OPTIONS'], ...(process.execArgv ?? [])].join(' ').replaceAll('_', '-');
  const flag = (name: string): number =>
    Number([...flags.matchAll(new RegExp(`-max-${name}="?([\\d.]+)`, 'g'))].at(-1)?.[1] ?? 0);
  const totalMiB = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit / MiB;
  // The main thread does not report its default.
  const { maxYoungGenerationSizeMb = 0 } = process.getBuiltinModule('node:worker_threads').resourceLimits;
  // The young generation is three semi-spaces, whose size V8 rounds up to a power of two.
  const youngMiB = 3 * 2 ** Math.ceil(Math.log2(flag('semi-space-size') || maxYoungGenerationSizeMb / 3));
  const memoryMiB = Math.min(process.getBuiltinModule('node:os').totalmem(), containerBytesOf(process)) / MiB;
  // The default young generation depends on the version of V8, but the old one is always half of the memory, within limits.
  const defaultMiB = Math.min(Math.max(memoryMiB / 2, MIN_DEFAULT_OLD_MIB), totalMiB > 4096 ? 4096 : 2048);
  const candidates = [
    (memoryMiB * flag('old-space-size-percentage')) / 100,
    flag('old-space-size'),
    youngMiB > 0 ? totalMiB - youngMiB : defaultMiB,
  ];
  // An application may have changed NODE_OPTIONS for its child processes, so a flag has to fit the total.
  const fits = (oldMiB: number): boolean =>
    oldMiB > 0 && oldMiB < totalMiB && totalMiB - oldMiB <= Math.max(youngMiB, MAX_DEFAULT_YOUNG_MIB);
  return MiB * Math.floor(candidates.find(fits) ?? totalMiB);
}
