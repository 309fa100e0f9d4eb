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

/** Shares of the limit. Beyond the last one V8 collects garbage most of the time, and the process soon fails. */
const warnAt = 0.75;
const rejectAt = 0.85;
const failAt = 0.95;

const nothingUnreported: UnreportedBytes = { gapBytes: 0, externalBytes: 0 };

const MiB = 1024 * 1024;
/** V8's limit includes the young generation, which holds nothing for long: three spaces of 16 MiB, and of 64 MiB from Node 24 on. */
const youngBytes = (): number => (Number.parseInt(process.versions.node) < 24 ? 48 : 192) * MiB;

/**
 * Keeps the map from outgrowing the heap. The state machine reports how much it holds; the services reject a command
 * that does not fit before it is appended to the log, because every replica has to apply what the log has.
 *
 * It sets flags of V8 for the whole process, so that a heap which is nearly full does not end it.
 */
export class KvMemory {
  readonly limitBytes: number;
  readonly #heapBytes: () => number;
  /** Whether `#heapBytes` adds the values outside the heap to what V8 reports. */
  readonly #addsExternal: boolean;
  readonly #remedy: string;
  readonly #logger: Logger;
  /** Bytes of the map and its history, approximately. */
  #heldBytes = 0;
  /** The most that they were since the last full garbage collection. */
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
      throw new InvalidArgumentError('KvMemory watches the heap of Node.js: leave it out in a browser');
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
    // Otherwise V8 ends a process that still has room: as soon as four collections in a row free little in a heap that is 80 % full.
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
   * After a full collection the heap holds no garbage, except what was deleted while it ran. That must not count as
   * needed: while writes are rejected, no further collection may come to correct it.
   */
  #collected(): void {
    const heapBytes = this.#heapBytes();
    const [least, most] = [heapBytes - this.#peakHeldBytes, heapBytes - this.#heldBytes];
    this.#otherBytes = Math.max(least, Math.min(this.#otherBytes, most));
    this.#peakHeldBytes = this.#heldBytes;
    this.#pages.measure();
  }

  /** Bytes of heap that are needed now, approximately. */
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
   * Takes the bytes that the state machine holds now, and what they cost beyond. Throws {@link OverloadedError} when the
   * process is about to run out of memory.
   */
  hold(bytes: number, unreported: UnreportedBytes = nothingUnreported): void {
    this.#unreported = unreported;
    this.#pages.change(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
    this.#peakHeldBytes = Math.max(this.#peakHeldBytes, bytes);
    const share = this.usedBytes / this.limitBytes;
    // Every log that an earlier release has accepted must open, so what V8 does not report stops no node.
    const unreportedBytes = unreported.gapBytes + (this.#addsExternal ? unreported.externalBytes : 0);
    if (share - unreportedBytes / this.limitBytes > failAt) {
      throw this.#full('the map does not fit the memory of this node', this.limitBytes, 'start it');
    }
    if (share > warnAt === this.#isWarned) return;
    // Usage may go up and down around the threshold.
    if (this.#isWarned && share > warnAt - 0.05) return;
    this.#isWarned = !this.#isWarned;
    if (!this.#isWarned) return;
    const text = `three quarters of the memory are in use (${toMiB(this.usedBytes)} of ${toMiB(this.limitBytes)} MiB): writes are rejected at 85 %`;
    this.#logger('warn', `${text}; delete keys, or start the nodes with more: ${this.#remedy}`);
  }

  /**
   * Reserves room for a command of `bytes` and returns the function that releases it. Throws {@link OverloadedError}
   * `RAFT_MEMORY_FULL` if there is no room, here or on another member.
   */
  admit(bytes: number): () => void {
    const limitBytes = this.#clusterLimit;
    const neededBytes = bytes + gapOfCommand(bytes);
    if (this.usedBytes + neededBytes > rejectAt * limitBytes) {
      const owner = limitBytes === this.limitBytes ? 'the servers' : `node ${this.#lowest?.id}`;
      throw this.#full(`the memory of ${owner} is full`, limitBytes, 'delete keys, or start the nodes');
    }
    this.#pendingBytes += neededBytes;
    return () => {
      this.#pendingBytes -= neededBytes;
    };
  }

  /** Takes the memory limits of the other members, each of which has to apply what this node appends to the log. */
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
    const message = `${what} (${toMiB(this.usedBytes)} of ${toMiB(limitBytes)} MiB): ${advice} with more: ${this.#remedy}`;
    return new OverloadedError(message, 'RAFT_MEMORY_FULL');
  }
}

function toMiB(bytes: number): number {
  return Math.round(bytes / MiB);
}
