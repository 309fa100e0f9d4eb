import type { LogIndex } from '@raft/core';
import { type Due, DueQueue } from '../due-queue.js';

/** The interval between two ticks. All pages written in it share this object, so a tick stamps them in one step. */
export interface TickInterval {
  /** The replicated clock at the tick that ended the interval; undefined until that tick. */
  stamp: number | undefined;
}

/** A copy of the lifetime of a lease or of a key with a TTL. */
export interface Lifetime {
  readonly ttlMs: number;
  /** The log index of the grant, the latest renewal, or the write that set the TTL. */
  readonly renewedIndex: LogIndex;
  /**
   * The replicated clock at the first tick after the renewal, or undefined if there has been none. At least
   * `clock - stamp` milliseconds have passed since the renewal.
   */
  readonly stamp: number | undefined;
  /** When this node may expire it, or Infinity if that has not been computed. It is not replicated. */
  readonly dueAt: number;
}

const pageBits = 7;
const pageRows = 1 << pageBits;
/** Where each column starts in a page. `dueAt` is NaN in an unused row. */
const Column = { dueAt: 0, stamp: pageRows, ttlMs: 2 * pageRows, renewedIndex: 3 * pageRows } as const;
/** Four numbers, and the row's share of the objects that describe its page. */
export const rowBytes = 35;
/** In the `stamp` column, stands for the stamp of the page's interval. */
const fromInterval = -1;
/** Bounds the work of one search for overdue rows. */
const maxSearchedPages = 1000;

interface Page {
  readonly cells: Float64Array;
  /** The number of views when the page was created. A later view may be reading it. */
  readonly views: number;
  /** The interval of the latest write. */
  interval: TickInterval;
  size: number;
  readonly bound: Bound;
}

/** No row of the page is due before `dueAt`. */
interface Bound extends Due {
  readonly pageIndex: number;
}

/**
 * Lifetimes by row number, in pages of typed arrays that the garbage collector does not have to trace. A page exists
 * only while one of its rows is in use.
 *
 * The queue of deadlines holds pages instead of rows, by a lower bound that is corrected when it is reached. So the
 * usual renewal, which moves a deadline later, does not touch the queue.
 */
export class LifetimeTable {
  readonly #pages: (Page | undefined)[] = [];
  readonly #queue = new DueQueue<Bound>();
  #size = 0;
  #pageCount = 0;
  #views = 0;
  #replacedPages = 0;

  get size(): number {
    return this.#size;
  }

  /** The bytes of the unused rows. */
  get gapBytes(): number {
    return (this.#pageCount * pageRows - this.#size) * rowBytes;
  }

  /** The bytes of the pages that only the latest view has, if it is still in use. */
  get viewBytes(): number {
    return this.#replacedPages * pageRows * rowBytes;
  }

  /** No row is due before this time. */
  get nextDueAt(): number {
    return this.#queue.first?.dueAt ?? Infinity;
  }

  /** The row must be in use. */
  get(row: number): Lifetime {
    return read(this.#pages[row >>> pageBits]!, row);
  }

  /** Whether the row is in use, and its TTL has ended when the replicated clock is at `clock`. */
  endsBy(row: number, clock: number): boolean {
    const page = this.#pages[row >>> pageBits];
    if (page === undefined || Number.isNaN(page.cells[Column.dueAt + (row % pageRows)])) return false;
    const { stamp, ttlMs } = read(page, row);
    return stamp !== undefined && clock - stamp >= ttlMs;
  }

  /** Without a stamp, the row gets the stamp of `interval`. All earlier intervals must have ended. */
  set(row: number, { ttlMs, renewedIndex, stamp, dueAt }: Lifetime, interval: TickInterval): void {
    const page = this.#writable(row >>> pageBits, interval);
    const { cells, bound } = page;
    const at = row % pageRows;
    if (Number.isNaN(cells[Column.dueAt + at])) {
      page.size++;
      this.#size++;
    }
    cells[Column.dueAt + at] = dueAt;
    cells[Column.stamp + at] = stamp ?? fromInterval;
    cells[Column.ttlMs + at] = ttlMs;
    cells[Column.renewedIndex + at] = renewedIndex;
    if (dueAt < bound.dueAt) this.#queue.schedule(bound, dueAt);
  }

  /** The row must be in use. */
  remove(row: number): void {
    const page = this.#pages[row >>> pageBits]!;
    page.cells[Column.dueAt + (row % pageRows)] = Number.NaN;
    this.#size--;
    if (--page.size > 0) return;
    this.#queue.remove(page.bound);
    this.#pages[row >>> pageBits] = undefined;
    this.#pageCount--;
    if (page.views < this.#views) this.#replacedPages++;
  }

  /** Returns up to `limit` rows that are due at `cutoff`. It may stop early: {@link nextDueAt} tells whether more can be due. */
  due(cutoff: number, limit: number): number[] {
    const rows: number[] = [];
    const searched: Bound[] = [];
    while (this.nextDueAt <= cutoff && rows.length < limit && searched.length < maxSearchedPages) {
      const bound = this.#queue.first!;
      this.#queue.remove(bound);
      searched.push(bound);
      const { cells } = this.#pages[bound.pageIndex]!;
      for (let at = 0; at < pageRows && rows.length < limit; at++) {
        if (cells[Column.dueAt + at]! <= cutoff) rows.push(bound.pageIndex * pageRows + at);
      }
    }
    for (const { pageIndex } of searched) this.#requeue(this.#pages[pageIndex]!);
    return rows;
  }

  /** Replaces every deadline. Yields after each page, and the table may change meanwhile. */
  *reschedule(deadlineOf: (lifetime: Lifetime) => number): Generator<void, void, void> {
    for (const page of this.#pages) {
      if (page === undefined) continue;
      for (let at = 0; at < pageRows; at++) {
        if (!Number.isNaN(page.cells[Column.dueAt + at])) page.cells[Column.dueAt + at] = deadlineOf(read(page, at));
      }
      this.#requeue(page);
      yield;
    }
  }

  /** Returns a version of {@link get} that later writes do not affect. The end of an interval still stamps its rows. */
  view(): (row: number) => Omit<Lifetime, 'dueAt'> {
    const pages = this.#pages.slice();
    this.#views++;
    this.#replacedPages = 0;
    return (row) => read(pages[row >>> pageBits]!, row);
  }

  #requeue({ cells, bound }: Page): void {
    let earliest = Infinity;
    for (let at = Column.dueAt; at < Column.dueAt + pageRows; at++) if (cells[at]! < earliest) earliest = cells[at]!;
    this.#queue.schedule(bound, earliest);
  }

  #writable(pageIndex: number, interval: TickInterval): Page {
    const views = this.#views;
    // Writing far past the end would turn the array into a slow dictionary.
    while (this.#pages.length <= pageIndex) this.#pages.push(undefined);
    let page = this.#pages[pageIndex];
    if (page === undefined) {
      const cells = new Float64Array(4 * pageRows).fill(Number.NaN);
      const bound = { pageIndex, dueAt: Infinity, position: -1 };
      page = this.#pages[pageIndex] = { cells, views, interval, size: 0, bound };
      this.#pageCount++;
    } else if (page.views < views) {
      page = this.#pages[pageIndex] = { ...page, cells: page.cells.slice(), views };
      this.#replacedPages++;
    }
    if (page.interval !== interval) {
      const { cells } = page;
      for (let at = Column.stamp; at < Column.stamp + pageRows; at++) {
        if (cells[at] === fromInterval) cells[at] = page.interval.stamp!;
      }
      page.interval = interval;
    }
    return page;
  }
}

function read({ cells, interval }: Page, row: number): Lifetime {
  const at = row % pageRows;
  const stamp = cells[Column.stamp + at]!;
  return {
    ttlMs: cells[Column.ttlMs + at]!,
    renewedIndex: cells[Column.renewedIndex + at]!,
    stamp: stamp === fromInterval ? interval.stamp : stamp,
    dueAt: cells[Column.dueAt + at]!,
  };
}
