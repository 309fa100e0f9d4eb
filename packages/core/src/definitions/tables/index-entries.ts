import { countBelow, SortedPages } from '../keyed/sorted-pages.js';

/** Sorting this many positions takes a few milliseconds. */
const MAX_BUCKET = 4096;
const SPLIT_BUCKET = 256;

/**
 * The positions of an index. Inserting a million of them in random order would miss the CPU's cache at most steps of
 * each search, so a build collects them in buckets, and inserts them in order.
 *
 * Writes continue meanwhile, and go straight to the pages. Suppose that the build has collected a row at position A, and a command
 * moves it to B. The pages do not have A yet, so deleting it there is not enough: `flush` must also leave it out. If a later
 * command moves the row back, that write adds A to the pages itself.
 */
export class IndexEntries extends SortedPages<string> {
  readonly #buckets: string[][] = [];
  /** The lowest position of each bucket but the first. */
  readonly #bounds: string[] = [];
  /** The positions that writes have deleted during the build. */
  readonly #deleted = new Set<string>();

  collect(position: string): void {
    const at = countBelow(this.#bounds, position);
    const bucket = (this.#buckets[at] ??= []);
    if (bucket.push(position) < MAX_BUCKET) return;
    const sorted = bucket.toSorted();
    const parts: string[][] = [];
    for (let start = 0; start < MAX_BUCKET; start += SPLIT_BUCKET)
      parts.push(sorted.slice(start, start + SPLIT_BUCKET));
    this.#buckets.splice(at, 1, ...parts);
    this.#bounds.splice(at, 0, ...parts.slice(1).map((part) => part[0]!));
  }

  /** Inserts one bucket, after the last call of `collect`. Returns false if there was none left. */
  flush(): boolean {
    const bucket = this.#buckets.shift();
    const deleted = this.#deleted;
    for (const position of bucket?.toSorted() ?? [])
      if (deleted.size === 0 || !deleted.has(position)) this.add(position);
    this.#bounds.length = 0;
    if (bucket === undefined) deleted.clear();
    return bucket !== undefined;
  }

  override delete(position: string): boolean {
    if (this.#buckets.length > 0) this.#deleted.add(position);
    return super.delete(position);
  }
}
