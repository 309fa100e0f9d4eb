import type * as V8 from 'node:v8';

/** Share of V8's limit. Writes are rejected well below it, so pages beyond it hold garbage or holes. */
const compactAt = 0.95;

/**
 * Has V8 close the holes in its pages when these near its limit. Deleted values leave holes in which larger ones do not
 * fit, and by itself V8 moves only a few MiB in each collection: it ends a process whose heap is a quarter empty.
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

  /** Takes the bytes by which the map has grown or shrunk, and measures now and then. */
  change(bytes: number): void {
    this.#changedBytes += Math.abs(bytes);
    if (this.#changedBytes > this.#limitBytes / 256) this.measure();
  }

  /** Looks at what the pages take once the young objects have moved there, garbage included. */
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

  /** Such a collection takes long, as it moves all objects. */
  #compact(isWanted: boolean): void {
    if (isWanted === this.#isCompacting) return;
    this.#isCompacting = isWanted;
    this.#v8.setFlagsFromString(isWanted ? '--compact-on-every-full-gc' : '--no-compact-on-every-full-gc');
  }
}
