import { MIN_PAGES_TO_CACHE, RowCache } from './row-cache.js';
import { SortedPages } from './sorted-pages.js';

export interface Row<State> {
  readonly key: string;
  readonly state: State;
  /** The number of scans that had started when `put` added the row. */
  readonly epoch?: number;
}

/**
 * Objects in key order.
 *
 * A caller may change a state in place, so `values` and a copy of this map preserve only the keys. To read the states as of
 * one moment, use `scan`, or stop writing to this map, as a migration does.
 */
export class SortedMap<State> extends SortedPages<Row<State>> {
  /** For each open scan, the function that saves a row before it changes. */
  readonly #scans = new Set<(row: Row<State>) => void>();
  #epoch = 0;
  /** Has only rows that have been read, so a restore or a bulk insert does not pay for it. */
  #cache: RowCache<Row<State>> | undefined;

  override get(key: string): Row<State> | undefined {
    const cached = this.#cache?.get(key);
    if (cached !== undefined) return cached;
    const row = super.get(key);
    if (row !== undefined && this.pageCount >= MIN_PAGES_TO_CACHE) (this.#cache ??= new RowCache()).add(row);
    return row;
  }

  override add(row: Row<State>): boolean {
    this.#cache?.delete(row.key);
    return super.add(row);
  }

  override delete(key: string): boolean {
    this.#cache?.delete(key);
    return super.delete(key);
  }

  /** Like `get`, for a caller that may mutate the state. */
  getForUpdate(key: string): Row<State> | undefined {
    const row = this.get(key);
    if (row !== undefined) for (const save of this.#scans) save(row);
    return row;
  }

  /** Adds or replaces a row, and returns true if it is new. An open scan keeps the old one, and so does another map. */
  put(key: string, state: State): boolean {
    return this.add({ key, state, epoch: this.#epoch });
  }

  keys(after: string | undefined, limit: number): string[] {
    const keys: string[] = [];
    for (const { key } of this.range(after ?? '', undefined)) if (key !== after && keys.push(key) === limit) break;
    return keys;
  }

  /** Encodes each object as it was at the first `next`. An object that changes before it is reached is encoded early. */
  *scan<Bytes>(encode: (row: Row<State>) => Bytes): Generator<[key: string, bytes: Bytes]> {
    const epoch = this.#epoch++;
    const saved = new Map<Row<State>, Bytes>();
    let reached: string | undefined;
    let failure: { readonly error: unknown } | undefined;
    const save = (row: Row<State>): void => {
      if ((row.epoch ?? 0) > epoch || (reached !== undefined && row.key <= reached) || saved.has(row)) return;
      try {
        saved.set(row, encode(row));
      } catch (error) {
        // Fail the scan and not the command, which succeeds on the replicas that are not scanning.
        failure ??= { error };
      }
    };
    this.#scans.add(save);
    try {
      for (const row of this.values()) {
        if (failure !== undefined) throw failure.error;
        const bytes = (saved.size > 0 ? saved.get(row) : undefined) ?? encode(row);
        if (saved.size > 0) saved.delete(row);
        reached = row.key;
        yield [row.key, bytes];
      }
    } finally {
      this.#scans.delete(save);
    }
  }
}

/** A row whose state is converted from another row's state on first use. If that throws, so does every later use. */
export class LazyRow<State> implements Row<State> {
  readonly key: string;
  #source: { readonly state: unknown } | undefined;
  readonly #load: (source: unknown, key: string) => State;
  #state: State | undefined;

  constructor(source: Row<unknown>, load: (source: unknown, key: string) => State, key: string = source.key) {
    this.key = key;
    this.#source = source;
    this.#load = load;
  }

  get isLoaded(): boolean {
    return this.#source === undefined;
  }

  get state(): State {
    if (this.#source !== undefined) this.#state = this.#load(this.#source.state, this.key);
    this.#source = undefined;
    return this.#state as State;
  }
}
