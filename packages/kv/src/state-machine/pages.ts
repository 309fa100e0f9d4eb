import type * as V8 from 'node:v8';

/** Fraction of V8's heap limit. Writes are rejected well below it, so any excess is garbage or fragmentation. */
const compactAt = 0.95;

/**
 * Forces V8 to compact the heap when its pages approach the limit. Deleted values leave holes too small for larger
 * values, and by default V8 moves only a few MiB per GC, so a process can run out of memory with a quarter of its heap
 * free.
 */
export class Pages {
  readonly #v8: typeof V8;
  readonly #limitBytes: number;
  /** Bytes that were added or dropped since the last measurement. */
  #changedBytes = 0;
  #isCompacting = false;

  constructor(v8: typeof V8, limitBytes: number) {
    this.#v8 = v8;
    this.#limitBytes = limitBytes;
  }

  /** Records a change in the store's size, and measures the heap once enough has changed. */
  change(bytes: number): void {
    this.#changedBytes += Math.abs(bytes);
    if (this.#changedBytes > this.#limitBytes / 256) this.measure();
  }

  /** Estimates page usage after young objects are promoted, including garbage, and toggles compaction. */
  measure(): void {
    let bytes = 0;
    for (const space of this.#v8.getHeapSpaceStatistics()) {
      bytes += space.space_name === 'old_space' ? space.space_size : space.space_used_size;
    }
    this.#changedBytes = 0;
    this.#compact(bytes > compactAt * this.#limitBytes);
  }

  close(): void {
    this.#compact(false);
  }

  /** Toggles compaction on every full GC. It is slow, because it moves all objects. */
  #compact(isWanted: boolean): void {
    if (isWanted === this.#isCompacting) return;
    this.#isCompacting = isWanted;
    this.#v8.setFlagsFromString(isWanted ? '--compact-on-every-full-gc' : '--no-compact-on-every-full-gc');
  }
}
