import { toBinary } from '../../bytes.js';
import type { Metadata, Pair } from '../arena/record.js';
import { compareBinary } from '../arena/spans.js';
import type { KeyRange } from '../map.js';
import type { Budget } from './budget.js';
import { sortInSteps, type Steps } from './steps.js';
import type { EtcdKeys } from './types.js';

export type Item = Pair & Metadata;

/** The store's keys, either live or frozen. */
export interface KeySource {
  find(bytes: Uint8Array, start: number, end: number): Item | undefined;
  get(key: string): Item | undefined;
  count(range: KeyRange): number;
  /** The cursor may continue past the range. It returns null when it has only skipped a record. */
  cursorAt(range: KeyRange): { next(): Item | null | undefined };
}

/** Returns undefined if the range is empty. */
export function rangeOf({ key, rangeEnd }: EtcdKeys): KeyRange | undefined {
  const start = toBinary(key);
  const end = rangeEnd.length === 0 ? `${start}\0` : toBinary(rangeEnd);
  if (end === '\0') return { start, end: undefined };
  return start < end ? { start, end } : undefined;
}

export function contains({ start, end }: KeyRange, key: string): boolean {
  return key >= start && (end === undefined || key < end);
}

function compareKey(key: string, { bytes, keyStart, keyEnd }: Item): number {
  return compareBinary(key, bytes, keyStart, keyEnd);
}

/**
 * The store's keys with some changes on top: the pending writes of a transaction, or the records that undo everything
 * after a past revision. A live map must not change while the view or its items are in use.
 */
export class KeyView {
  readonly #map: KeySource;
  readonly #budget: Budget;
  /** Undefined for an absent key. These take precedence over `#deleted`. */
  #overrides: Map<string, Item | undefined> | undefined;
  /** The ranges in which the map's keys are hidden, sorted by start. They may overlap. */
  readonly #deleted: KeyRange[] = [];

  constructor(map: KeySource, budget: Budget) {
    this.#map = map;
    this.#budget = budget;
  }

  get(key: Uint8Array): Item | undefined {
    if (this.#overrides === undefined) return this.#map.find(key, 0, key.length);
    const name = toBinary(key);
    return this.#overrides.has(name) ? this.#overrides.get(name) : this.#underlying(name);
  }

  isOverridden(key: string): boolean {
    return this.#overrides?.has(key) === true;
  }

  set(key: string, item: Item | undefined): void {
    (this.#overrides ??= new Map()).set(key, item);
  }

  delete(range: KeyRange): void {
    this.#overrides ??= new Map();
    for (const key of this.#overriddenIn(range)) this.#overrides.delete(key);
    this.#deleted.splice(this.#deleted.findLastIndex(({ start }) => start < range.start) + 1, 0, range);
  }

  *count(range: KeyRange): Steps<number> {
    let count = 0;
    for (const part of this.#visibleParts(range)) count += this.#map.count(part);
    this.#budget.counted(count);
    for (const key of this.#overriddenIn(range)) {
      count += Number(this.#overrides!.get(key) !== undefined) - Number(this.#underlying(key) !== undefined);
      this.#budget.work(2, 4 * key.length);
      if (this.#budget.endsStep()) yield;
    }
    return count;
  }

  /** Yields the items in key order, and undefined at the end of each step. */
  *scan(range: KeyRange): Generator<Item | undefined, void, void> {
    const budget = this.#budget;
    const byKey = (a: string, b: string): number => {
      budget.work(1 / 8, a.length);
      return a < b ? -1 : 1;
    };
    let overridden = this.#overriddenIn(range);
    if (overridden.length > 1) overridden = yield* sortInSteps(overridden, byKey, budget);
    let next = 0;
    for (const part of this.#visibleParts(range)) {
      const { end } = part;
      const cursor = this.#map.cursorAt(part);
      for (let stored = cursor.next(); stored !== undefined; stored = cursor.next()) {
        if (budget.endsStep()) yield;
        if (stored === null) {
          budget.work(1);
          continue;
        }
        if (end !== undefined && compareKey(end, stored) <= 0) break;
        budget.visit(1, stored.keyEnd - stored.keyStart);
        let order = -1;
        while (order < 0 && next < overridden.length) {
          budget.work(1, overridden[next]!.length);
          if (budget.endsStep()) yield;
          order = compareKey(overridden[next]!, stored);
          const item = order <= 0 ? this.#overrides!.get(overridden[next++]!) : undefined;
          if (item !== undefined) yield item;
        }
        if (order !== 0) yield stored;
      }
    }
    for (; next < overridden.length; next++) {
      budget.work(1);
      if (budget.endsStep()) yield;
      const item = this.#overrides!.get(overridden[next]!);
      if (item !== undefined) yield item;
    }
  }

  #underlying(key: string): Item | undefined {
    return this.#deleted.some((range) => contains(range, key)) ? undefined : this.#map.get(key);
  }

  #overriddenIn(range: KeyRange): string[] {
    if (this.#overrides === undefined) return [];
    const keys = [...this.#overrides.keys()].filter((key) => contains(range, key));
    this.#budget.visit(keys.length);
    return keys;
  }

  /** Returns the range without the deleted ones, in order. */
  #visibleParts(range: KeyRange): KeyRange[] {
    const { end } = range;
    const parts: KeyRange[] = [];
    let start: string | undefined = range.start;
    for (const hole of this.#deleted) {
      if (start === undefined || (end !== undefined && hole.start >= end)) break;
      if (hole.start > start) parts.push({ start, end: hole.start });
      if (hole.end === undefined || hole.end > start) start = hole.end;
    }
    if (start !== undefined && (end === undefined || start < end)) parts.push({ start, end });
    this.#budget.visit(parts.length);
    return parts;
  }
}
