import type { IndexValue, KeyedRow, RangeOptions } from '@raft/core';
import { clubIndexes, isValid } from './club.js';
import type { Member } from './club.js';

/** The library words these errors, so the model knows only their codes. */
export class Violated extends Error {
  readonly code: string;

  constructor(code: string) {
    super(code);
    this.code = code;
  }
}

type Part = string | number;

function compare(a: IndexValue, b: IndexValue): number {
  const at = a.findIndex((part, position) => part !== b[position]);
  return at < 0 ? 0 : (a[at] as Part) < (b[at] as Part) ? -1 : 1;
}

/** Has no indexes, and sorts all rows for each lookup. */
export class PlainMembers {
  readonly #rows: Map<string, Member>;

  constructor(original?: PlainMembers) {
    this.#rows = original === undefined ? new Map() : structuredClone(original.#rows);
  }

  get = (key: string): Member | undefined => this.#rows.get(key);
  delete = (key: string): boolean => this.#rows.delete(key);
  count = (range?: RangeOptions<string, unknown, unknown>): number => this.all(range).length;

  insert = (key: string, row: Member): void => {
    if (this.#rows.has(key)) throw new Violated('RAFT_DUPLICATE_KEY');
    this.#rows.set(key, row);
  };

  all = (range: RangeOptions<string, unknown, unknown> = {}): KeyedRow<Member>[] => {
    const { before, from, index, match = [] } = range as RangeOptions<keyof typeof clubIndexes>;
    const found = [...this.#rows].flatMap(([key, row]) => {
      const value = index === undefined ? [key] : clubIndexes[index](row);
      if (value === false || compare(match, value) !== 0) return [];
      const part = value[match.length] as Part;
      const [low, high] = [from, before] as (Part | undefined)[];
      return (low && part < low) || (high && part >= high) ? [] : { key, row, parts: [...value, key] };
    });
    return found.toSorted((a, b) => compare(a.parts, b.parts)).map(({ key, row }) => ({ key, row }));
  };

  find = (index: string, ...match: IndexValue): KeyedRow<Member> | undefined => {
    const [found, other] = this.all({ index, match });
    if (other !== undefined) throw new Violated('RAFT_DUPLICATE_VALUE');
    return found;
  };

  get hasDuplicates(): boolean {
    return this.all().some(({ row }) => this.#isShared(row));
  }

  /** Throws if the changes since `before` violate a constraint. */
  check(before: PlainMembers): void {
    const changed = this.all().filter(({ key, row }) => JSON.stringify(row) !== JSON.stringify(before.get(key)));
    if (changed.some(({ row }) => !isValid(row))) throw new Violated('RAFT_INVALID_ROW');
    if (changed.some(({ key, row }) => row.badge !== before.get(key)?.badge && this.#isShared(row)))
      throw new Violated('RAFT_DUPLICATE_VALUE');
  }

  #isShared({ badge }: Member): boolean {
    return this.count({ index: 'byBadge', match: [badge] }) > 1;
  }
}
