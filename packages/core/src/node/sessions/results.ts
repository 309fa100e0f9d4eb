import type { LogIndex } from '../../types.js';
import { IndexedList } from './indexed-list.js';

/** Maximum total bytes of cached results across all sessions. Replicas would diverge if their limits differed. */
export const MAX_RESULT_BYTES: number = 32 * 1024 * 1024;

/** Approximate memory overhead per cached result. Counting it also bounds the number of small results. */
const OVERHEAD_BYTES = 64;

/** Caches the results of applied commands by log index. The oldest are evicted when the limit is exceeded. */
export class ResultCache {
  readonly #results = new IndexedList<Uint8Array>();
  #bytes = 0;
  readonly maxBytes: number;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  get size(): number {
    return this.#results.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns a point-in-time view of the results, in log order. */
  view(): Iterable<readonly [LogIndex, Uint8Array]> {
    return this.#results.view();
  }

  get(index: LogIndex): Uint8Array | undefined {
    return this.#results.get(index);
  }

  keep(index: LogIndex, result: Uint8Array): void {
    this.#results.add(index, result);
    this.#bytes += result.length + OVERHEAD_BYTES;
    while (this.#bytes > this.maxBytes) this.forget(this.#results.firstIndex as LogIndex);
  }

  forget(index: LogIndex): void {
    const result = this.#results.delete(index);
    if (result !== undefined) this.#bytes -= result.length + OVERHEAD_BYTES;
  }
}
