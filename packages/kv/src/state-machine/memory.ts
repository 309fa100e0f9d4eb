import type { PerformanceObserver } from 'node:perf_hooks';
import { InvalidArgumentError, type Logger, OverloadedError, silent } from '@raft/core';
import { nodeModule } from '../node-module.js';
import { Pages } from './pages.js';
import { gapOfCommand, type UnreportedBytes } from './unreported.js';

export interface KvMemoryOptions {
  /** Bytes of heap that this process may use. Default: V8's own limit, which `node --max-old-space-size` sets. */
  readonly limitBytes?: number | undefined;
  /** Returns the bytes of heap in use, garbage included. Default: from V8. */
  readonly heapBytes?: (() => number) | undefined;
  /** How to give the process more memory, for the error messages. Default: `node --max-old-space-size=MiB`. */
  readonly remedy?: string | undefined;
  /** Receives a warning at three quarters of the limit. Default: none. */
  readonly logger?: Logger | undefined;
}

/** Fractions of the limit. Above `failAt`, V8 spends most of its time in GC and the process soon crashes. */
const warnAt = 0.75;
const rejectAt = 0.85;
const failAt = 0.95;

const nothingUnreported: UnreportedBytes = { gapBytes: 0, externalBytes: 0 };

const MiB = 1024 * 1024;
/**
 * V8's limit includes the young generation, which cannot hold long-lived data: three spaces of 16 MiB each, or 64 MiB
 * each on Node 24 and later.
 */
const youngBytes = (): number => (Number.parseInt(process.versions.node) < 24 ? 48 : 192) * MiB;

/**
 * Keeps the store from outgrowing the heap. The state machine reports its size, and the services reject a command that
 * does not fit before appending it to the log, because every replica must apply every committed entry.
 *
 * Sets process-wide V8 flags so that a nearly full heap does not crash the process.
 */
export class KvMemory {
  readonly limitBytes: number;
  readonly #heapBytes: () => number;
  /** Whether `#heapBytes` adds the values outside the heap to what V8 reports. */
  readonly #addsExternal: boolean;
  readonly #remedy: string;
  readonly #logger: Logger;
  /** Approximate size of the store and its history in bytes. */
  #heldBytes = 0;
  /** Peak of `#heldBytes` since the last full GC. */
  #peakHeldBytes = 0;
  #unreported = nothingUnreported;
  /** Bytes of the commands that are not applied yet. */
  #pendingBytes = 0;
  /** Bytes that the process needs for everything else; corrected after each full garbage collection. */
  #otherBytes: number;
  /** The lowest limit among the other members. */
  #lowest: { readonly id: string; readonly limitBytes: number } | undefined;
  #isWarned = false;
  readonly #pages: Pages;
  readonly #observer: PerformanceObserver;

  constructor(options: KvMemoryOptions = {}) {
    const v8 = nodeModule?.('node:v8');
    const hooks = nodeModule?.('node:perf_hooks');
    if (v8 === undefined || hooks === undefined) {
      throw new InvalidArgumentError('KvMemory requires Node.js; omit it in a browser');
    }
    const heapLimitBytes = v8.getHeapStatistics().heap_size_limit - youngBytes();
    this.limitBytes = options.limitBytes ?? heapLimitBytes;
    this.#pages = new Pages(v8, heapLimitBytes);
    this.#heapBytes =
      options.heapBytes ?? (() => v8.getHeapStatistics().used_heap_size + this.#unreported.externalBytes);
    this.#addsExternal = options.heapBytes === undefined;
    this.#remedy = options.remedy ?? 'node --max-old-space-size=MiB';
    this.#logger = options.logger ?? silent;
    this.#otherBytes = this.#heapBytes();
    // Otherwise V8 aborts with memory still free, after four consecutive ineffective GCs on a heap that is 80% full.
    v8.setFlagsFromString('--no-detect-ineffective-gcs-near-heap-limit');
    this.#observer = new hooks.PerformanceObserver((list) => {
      const isFull = list.getEntries().some((entry) => {
        const { kind } = (entry as unknown as { readonly detail: { readonly kind: number } }).detail;
        return kind === hooks.constants.NODE_PERFORMANCE_GC_MAJOR;
      });
      if (isFull) this.#collected();
    });
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  /**
   * Corrects the estimate after a full GC. The only garbage left is data deleted during the GC. It must not count as
   * live, because while writes are rejected there may be no further GC to correct the error.
   */
  #collected(): void {
    const heapBytes = this.#heapBytes();
    const [least, most] = [heapBytes - this.#peakHeldBytes, heapBytes - this.#heldBytes];
    this.#otherBytes = Math.max(least, Math.min(this.#otherBytes, most));
    this.#peakHeldBytes = this.#heldBytes;
    this.#pages.measure();
  }

  /** Approximate live heap size in bytes. */
  get usedBytes(): number {
    const estimate = this.#otherBytes + this.#heldBytes;
    const { gapBytes } = this.#unreported;
    // The heap in use, garbage included, is an upper bound. Reading it takes longer, so it is read only near the limit.
    const isLow = estimate + gapBytes < warnAt * this.#clusterLimit;
    return Math.max(0, isLow ? estimate : Math.min(estimate, this.#heapBytes())) + gapBytes + this.#pendingBytes;
  }

  get #clusterLimit(): number {
    return Math.min(this.limitBytes, this.#lowest?.limitBytes ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Records the state machine's current size and unreported overhead. Throws {@link OverloadedError} when the process
   * is about to run out of memory.
   */
  hold(bytes: number, unreported: UnreportedBytes = nothingUnreported): void {
    this.#unreported = unreported;
    this.#pages.change(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
    this.#peakHeldBytes = Math.max(this.#peakHeldBytes, bytes);
    const share = this.usedBytes / this.limitBytes;
    // Exclude memory that V8 does not report, so that a node can always open a log that was previously accepted.
    const unreportedBytes = unreported.gapBytes + (this.#addsExternal ? unreported.externalBytes : 0);
    if (share - unreportedBytes / this.limitBytes > failAt) {
      throw this.#full("the key-value store does not fit in this node's memory", this.limitBytes, 'restart it');
    }
    if (share > warnAt === this.#isWarned) return;
    // Apply hysteresis, since usage may fluctuate around the threshold.
    if (this.#isWarned && share > warnAt - 0.05) return;
    this.#isWarned = !this.#isWarned;
    if (!this.#isWarned) return;
    const text = `memory usage is above 75% (${toMiB(this.usedBytes)} of ${toMiB(this.limitBytes)} MiB) and writes are rejected at 85%`;
    this.#logger('warn', `${text}; delete keys, or restart the nodes with more memory: ${this.#remedy}`);
  }

  /**
   * Reserves memory for a command of `bytes` and returns a function that releases it. Throws {@link OverloadedError}
   * `RAFT_MEMORY_FULL` if it does not fit on this node or another member.
   */
  admit(bytes: number): () => void {
    const limitBytes = this.#clusterLimit;
    const neededBytes = bytes + gapOfCommand(bytes);
    if (this.usedBytes + neededBytes > rejectAt * limitBytes) {
      const owner = limitBytes === this.limitBytes ? 'the servers' : `node ${this.#lowest?.id}`;
      throw this.#full(`memory is full on ${owner}`, limitBytes, 'delete keys, or restart the nodes');
    }
    this.#pendingBytes += neededBytes;
    return () => {
      this.#pendingBytes -= neededBytes;
    };
  }

  /** Sets the memory limits of the other members, which must all apply the entries that this node appends. */
  others(limits: ReadonlyMap<string, number>): void {
    this.#lowest = undefined;
    for (const [id, limitBytes] of limits) {
      if (limitBytes < (this.#lowest?.limitBytes ?? Number.POSITIVE_INFINITY)) this.#lowest = { id, limitBytes };
    }
  }

  close(): void {
    this.#observer.disconnect();
    this.#pages.close();
  }

  #full(what: string, limitBytes: number, advice: string): OverloadedError {
    const message = `${what} (${toMiB(this.usedBytes)} of ${toMiB(limitBytes)} MiB); ${advice} with more memory: ${this.#remedy}`;
    return new OverloadedError(message, 'RAFT_MEMORY_FULL');
  }
}

function toMiB(bytes: number): number {
  return Math.round(bytes / MiB);
}
