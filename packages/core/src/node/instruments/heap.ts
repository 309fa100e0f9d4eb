import type { Logger } from '../../logger.js';
import { realTime } from '../../util/real-time.js';
import { containerBytesOf, MIN_DEFAULT_OLD_MIB, oldGenerationLimit } from './heap-limit.js';

/** The old generation of this thread's JavaScript heap. V8 ends the thread when its live data exceeds the limit. */
export interface HeapUsage {
  /** The size after the last major garbage collection. */
  readonly liveBytes: number;
  readonly limitBytes: number;
  /** True from `heap_high` until `heap_normal`. */
  readonly isHigh: boolean;
}

const MiB = 2 ** 20;
/** V8 collects when half of the free space is used, so the first measurement above 70% is at about 85% or less. */
const HIGH_SHARE = 0.7;
const NORMAL_SHARE = 0.6;
/** About the fastest rate at which a thread can add garbage to the old generation. */
const GARBAGE_BYTES_PER_MS = MiB;
const CONFIRM_MS = 5000;

/** All nodes in a thread share its heap, so they share one observer. Of the watchers with the same key, only one logs. */
const watchers = new Map<unknown, Set<{ readonly logger: Logger }>>();
let stopObserving: (() => void) | undefined;
let usage: HeapUsage | undefined;

/** Undefined unless a node is watching the heap and a major collection has been measured. */
export function heapUsage(): HeapUsage | undefined {
  return usage;
}

/** Warns when live data nears the heap limit, once for each distinct `key`. Returns a function that stops watching. */
export function watchHeap(key: unknown, logger: Logger): () => void {
  const watcher = { logger };
  const ofKey = watchers.get(key) ?? new Set();
  if (ofKey.size === 0) {
    checkContainer(logger);
    if (usage?.isHigh === true) report(logger, usage);
  }
  watchers.set(key, ofKey.add(watcher));
  stopObserving ??= observe();
  return () => {
    if (ofKey.delete(watcher) && ofKey.size === 0) watchers.delete(key);
    if (watchers.size > 0) return;
    stopObserving?.();
    stopObserving = usage = undefined;
  };
}

function nodeProcess(): NodeJS.Process | undefined {
  const { process } = globalThis as Partial<typeof globalThis>;
  // Bun and Deno imitate these modules, but their collections and limits are not those of Node.js.
  const { node, bun, deno }: NodeJS.Dict<string> = process?.versions ?? {};
  return process?.getBuiltinModule && node !== undefined && (bun ?? deno) === undefined ? process : undefined;
}

/**
 * V8 collects too rarely in a heap that is larger than its container, so even a lower threshold for `heap_high` would not be
 * seen in time. The default limit is not reported, although a very small container is below it.
 */
function checkContainer(logger: Logger): void {
  const process = nodeProcess();
  if (process === undefined) return;
  const [limitBytes, containerBytes] = [oldGenerationLimit(process), containerBytesOf(process)];
  if (limitBytes < containerBytes || limitBytes <= MIN_DEFAULT_OLD_MIB * MiB) return;
  const [limit, container] = [limitBytes, containerBytes].map((bytes) => Math.round(bytes / MiB));
  /**
   * @event heap_exceeds_container The [heap's limit](docs/operations/monitoring.md#heap) does not fit in the container.
   * Lower `node --max-old-space-size`, or add memory.
   */
  logger(
    'warn',
    `the JavaScript heap may grow to ${limit} MiB, but the container's memory limit is ${container} MiB, so this process can be killed without a heap_high warning; lower node --max-old-space-size to at most 75% of the container's memory, or give the container more memory`,
    { event: 'heap_exceeds_container', limitBytes, containerBytes },
  );
}

function observe(): (() => void) | undefined {
  const process = nodeProcess();
  if (process === undefined) return undefined;
  const v8 = process.getBuiltinModule('node:v8');
  const { PerformanceObserver, constants } = process.getBuiltinModule('node:perf_hooks');
  const limitBytes = oldGenerationLimit(process);
  const live = new LiveSize(limitBytes);
  const observer = new PerformanceObserver((list) => {
    const major = list
      .getEntries()
      .findLast((entry) => Reflect.get(entry, 'detail').kind === constants.NODE_PERFORMANCE_GC_MAJOR);
    if (major === undefined) return;
    const spaces = v8.getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith('new_'));
    const usedBytes = spaces.reduce((bytes, space) => bytes + space.space_used_size, 0);
    record(live.estimate(usedBytes, major.startTime + major.duration, realTime.now()), limitBytes);
  });
  observer.observe({ type: 'gc' });
  return () => observer.disconnect();
}

/**
 * Node.js reports a collection only after the running task, which may have made more garbage since, so a sample is only
 * an upper bound. Growth counts if such garbage cannot explain it, or if all samples over a few seconds show it.
 * (`v8.GCProfiler` has exact sizes, but it writes kilobytes of JSON for every minor collection.)
 */
export class LiveSize {
  #bytes: number;
  #window: { readonly since: number; lowestBytes: number } | undefined;

  constructor(limitBytes: number) {
    // The first sample is believed up to a size that cannot cause a warning.
    this.#bytes = limitBytes / 2;
  }

  estimate(usedBytes: number, collectedAt: number, now: number): number {
    let atLeastBytes = Math.round(usedBytes - (now - collectedAt) * GARBAGE_BYTES_PER_MS);
    const window = (this.#window ??= { since: now, lowestBytes: usedBytes });
    window.lowestBytes = Math.min(window.lowestBytes, usedBytes);
    if (now - window.since >= CONFIRM_MS) {
      atLeastBytes = Math.max(atLeastBytes, window.lowestBytes);
      this.#window = { since: now, lowestBytes: usedBytes };
    }
    return (this.#bytes = Math.min(usedBytes, Math.max(this.#bytes, atLeastBytes)));
  }
}

function record(liveBytes: number, limitBytes: number): void {
  const wasHigh = usage?.isHigh === true;
  const isHigh = liveBytes >= limitBytes * (wasHigh ? NORMAL_SHARE : HIGH_SHARE);
  usage = { liveBytes, limitBytes, isHigh };
  if (isHigh !== wasHigh) for (const ofKey of watchers.values()) report([...ofKey].at(-1)!.logger, usage);
}

function report(logger: Logger, { liveBytes, limitBytes, isHigh }: HeapUsage): void {
  const [live, limit] = [liveBytes, limitBytes].map((bytes) => Math.round(bytes / MiB));
  const size = `the JavaScript heap holds ${live} of ${limit} MiB after garbage collection`;
  const warning = `${size}, counting all data in this thread; this node crashes if the heap fills, and so do the other members if the replicated state is the cause; free memory, or raise node --max-old-space-size, to at most 75% of the container's or machine's memory`;
  /**
   * @event heap_high The [JavaScript heap](docs/operations/monitoring.md#heap) is almost full. Delete data, or raise
   * `node --max-old-space-size` on every member.
   */
  /** @event heap_normal The heap fell below 60% of its limit after `heap_high`. */
  if (isHigh) logger('warn', warning, { event: 'heap_high', liveBytes, limitBytes });
  else logger('info', size, { event: 'heap_normal', liveBytes, limitBytes });
}
