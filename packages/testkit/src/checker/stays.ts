import type { Operation } from './history.js';
import { isUnknown } from './history.js';
import { isUnsure, madeBy, neededBy } from './register.js';
import type { Value } from './register.js';

export type Operations = readonly (Operation | undefined)[];

/**
 * The zone of a value that was written once (Gibbons and Korach, 1997): the register held it for one contiguous time. A
 * chain of such values, each of which a compare-and-set made from the previous one, also forms one zone.
 */
export interface Stay {
  /** Indices of the calls that wrote it; empty for the initial value. */
  readonly writers: number[];
  /** Index of the call that returned first, and the time of that return: the register held the value by then. */
  first: number | undefined;
  from: number;
  /** Index of the call that began last, and the time when it began: the register held the value then, or later. */
  last: number | undefined;
  to: number;
}

export interface Stays {
  /** `several`: the value was written more than once. */
  readonly byValue: ReadonlyMap<Value, Stay | 'several'>;
  /** Zones of single values that a set wrote, without the compare-and-sets that follow. */
  readonly bySets: readonly Stay[];
  /** Indices of the compare-and-sets that certainly swapped: a call observed the value that only they wrote. */
  readonly swapped: ReadonlySet<number>;
  /**
   * Indices of calls that contradict each other: one read a value before its write began, or two swapped the same
   * single write.
   */
  readonly conflict: readonly number[] | undefined;
}

export function seenBy(operation: Operation | undefined): Value | undefined {
  return operation === undefined || isUnknown(operation) ? undefined : neededBy(operation);
}

export function staysOf(operations: Operations): Stays {
  const stays = writtenOnce(operations);
  const seen: Value[] = [];
  for (const [place, operation] of operations.entries()) {
    const value = seenBy(operation);
    if (operation === undefined || value === undefined) continue;
    seen.push(value);
    const made = operation.op === 'cas' ? madeBy(operation) : undefined;
    if (made !== undefined) seen.push(made);
    const stay = stays.get(value);
    if (typeof stay !== 'object') continue;
    const writer = stay.writers[0];
    if (writer !== undefined && (operation.return as number) < (operations[writer] as Operation).call)
      return { byValue: stays, bySets: [], swapped: new Set(), conflict: [writer, place] };
    extend(stay, place, operation.return as number, place, operation.call);
  }
  const single = [...stays.values()].filter((stay) => stay !== 'several');
  const bySets = single
    .filter(({ writers: [writer] }) => writer !== undefined && operations[writer]?.op === 'set')
    .map((stay) => ({ ...stay, writers: [...stay.writers] }));
  return { bySets, ...join(operations, stays, seen) };
}

function extend(stay: Stay, first: number | undefined, from: number, last: number | undefined, to: number): void {
  if (from < stay.from) [stay.first, stay.from] = [first, from];
  if (to > stay.to) [stay.last, stay.to] = [last, to];
}

function writtenOnce(operations: Operations): Map<Value, Stay | 'several'> {
  const start = Number.NEGATIVE_INFINITY;
  const stays = new Map<Value, Stay | 'several'>([
    [null, { writers: [], first: undefined, from: start, last: undefined, to: start }],
  ]);
  for (const [place, operation] of operations.entries()) {
    const value = operation && madeBy(operation);
    if (operation === undefined || value === undefined) continue;
    const from = isUnknown(operation) || isUnsure(operation) ? Number.POSITIVE_INFINITY : (operation.return as number);
    const stay: Stay = { writers: [place], first: place, from, last: place, to: operation.call };
    stays.set(value, stays.has(value) ? 'several' : stay);
  }
  return stays;
}

/**
 * Joins the zones of each chain of compare-and-sets. An observed value was certainly written, and so was the one that
 * it replaced.
 */
function join(operations: Operations, stays: Map<Value, Stay | 'several'>, seen: Value[]): Omit<Stays, 'bySets'> {
  const madeFrom = new Map<Value, number>();
  const before = new Map<Stay, Stay>();
  const done = new Set<Value>();
  const swapped = new Set<number>();
  for (let value = seen.pop(); value !== undefined; value = seen.pop()) {
    const stay = stays.get(value);
    if (done.has(value) || typeof stay !== 'object') continue;
    done.add(value);
    const writer = stay.writers[0];
    const operation = writer === undefined ? undefined : operations[writer];
    if (writer === undefined || operation?.op !== 'cas') continue;
    swapped.add(writer);
    const expected = operation.expected ?? null;
    const source = stays.get(expected);
    seen.push(expected);
    if (typeof source !== 'object' || source === stay) continue;
    const other = madeFrom.get(expected);
    if (other !== undefined) return { byValue: stays, swapped, conflict: [other, writer] };
    madeFrom.set(expected, writer);
    before.set(stay, source);
  }
  const byValue = new Map(stays);
  for (const [value, stay] of stays) {
    if (typeof stay !== 'object') continue;
    let root = stay;
    // Values that derive from each other in a cycle have no root: the limit on steps ends the walk.
    for (let steps = 0, next = before.get(root); next !== undefined && steps < before.size; steps++) {
      root = next;
      next = before.get(root);
    }
    byValue.set(value, root);
    if (root === stay) continue;
    extend(root, stay.first, stay.from, stay.last, stay.to);
    root.writers.push(...stay.writers.slice(0, 1));
  }
  return { byValue, swapped, conflict: undefined };
}
