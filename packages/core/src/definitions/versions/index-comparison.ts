import type { Clock } from '../../clock.js';
import { finish } from '../../serializer/slices.js';
import type { Item, KeptIndexes, Store } from '../model.js';
import { pacer } from '../../util/pacer.js';
import type { Chain } from './chain.js';
import { rehearse } from './migration.js';
import type { RowListener } from './migration.js';

/** Beyond this many rows, building the indexes again is no slower than correcting them. */
const MAX_UNCHECKED_ROWS = 1_000_000;
/** A switch corrects this many rows within a few slices. */
const CATCH_UP_ROWS = 1000;

/**
 * Finds out, during a rehearsal, which indexes have the same value for every row in the first and the last model of a chain.
 *
 * Members compare at different times, and one that has just restored a snapshot may not have compared at all. So one member
 * may keep an index that another builds. Both end up with the same entries, and no call reads an index before that.
 */
export class IndexComparison {
  /** Set once a pass has visited all rows. */
  isComplete = false;
  readonly #chain: Chain;
  readonly #store: Store;
  /** The indexes for which no row has differed so far. */
  readonly #paths = new Set<string>();
  /** The rows that have been written since they were compared. */
  #unchecked = new Set<string>();
  #isCatchingUp = false;

  constructor(chain: Chain, store: Store) {
    this.#chain = chain;
    this.#store = store;
    for (const { indexes, name } of chain[0]!.schema?.tables.values() ?? []) {
      // A table that one version drops and a later one adds again has lost its rows, so none of them would differ.
      if (!chain.every(({ schema }) => schema!.tables.has(name))) continue;
      const later = chain.at(-1)!.schema!.tables.get(name)!.indexes;
      for (const { path } of indexes) if (later.some((index) => index.path === path)) this.#paths.add(path);
    }
  }

  willChange(id: string): void {
    if (this.#covers(id) && this.#unchecked.add(id).size > MAX_UNCHECKED_ROWS) this.#giveUp();
  }

  /** Returns the function that compares a stored row's positions with those after its migration. */
  listenerFor({ key: id, state }: Item): RowListener | undefined {
    if (!this.#covers(id)) return undefined;
    const [first, last] = [this.#chain[0]!.schema!, this.#chain.at(-1)!.schema!];
    return ({ positions }) => {
      for (const index of first.tableOf(id)!.indexes) {
        if (!this.#paths.has(index.path)) continue;
        const at = last.tableOf(id)!.indexes.findIndex(({ path }) => path === index.path);
        try {
          if (first.positionOf(index, id, state as object) !== positions[at]) this.#paths.delete(index.path);
        } catch {
          // The old index omits this row and has reported that. Building the new one is always correct.
          this.#paths.delete(index.path);
        }
      }
    };
  }

  /** Call this once the row has been compared as it is now. */
  checked(id: string): void {
    this.#unchecked.delete(id);
  }

  /**
   * Compares the rows that have been written meanwhile, in slices. A pass over a million rows takes many seconds, and only the
   * leader repeats it. Without this, a follower's calls would wait after the switch until it has corrected all writes of that time.
   */
  async catchUp(clock: Clock, hasEnded: () => boolean): Promise<void> {
    if (this.#isCatchingUp || this.#unchecked.size < CATCH_UP_ROWS) return;
    this.#isCatchingUp = true;
    // The caller may be in the middle of a write.
    await new Promise<void>((resolve) => clock.defer(resolve));
    const pace = pacer(clock);
    try {
      for (const id of this.#unchecked) {
        if (hasEnded()) break;
        const item = this.#store.get(id);
        // A migration of rows makes its own copies.
        if (item !== undefined) finish(rehearse(this.#chain, item, this.listenerFor(item)));
        this.checked(id);
        const pause = pace();
        if (pause !== undefined) await pause;
      }
      this.#isCatchingUp = false;
    } catch {
      // The row stays unchecked, so the leader's next pass or the switch reports its error. Retrying would fail again.
    }
  }

  /** Ends the comparison. */
  take(): KeptIndexes | undefined {
    const kept = { store: this.#store, paths: new Set(this.#paths), unchecked: this.#unchecked };
    this.#giveUp();
    return this.isComplete && kept.paths.size > 0 ? kept : undefined;
  }

  #covers(id: string): boolean {
    if (this.#paths.size === 0) return false;
    return this.#chain[0]!.schema!.tableOf(id)?.indexes.some(({ path }) => this.#paths.has(path)) === true;
  }

  #giveUp(): void {
    this.#paths.clear();
    this.#unchecked = new Set();
  }
}
