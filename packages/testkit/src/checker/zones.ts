import type { Operation } from './history.js';
import { isUnknown } from './history.js';
import { isUnsure, madeBy, neededBy } from './register.js';
import type { Value } from './register.js';

export type Operations = readonly (Operation | undefined)[];

/**
 * The zone of a value that was written once (Gibbons and Korach, 1997): the register held it for one contiguous time. A
 * chain of such values, each of which a compare-and-set made from the previous one, also forms one zone.
 */
export interface Zone {
  /** Indices of the calls that wrote it; empty for the initial value. */
  readonly writers: number[];
  /** Index of the call that returned first, and the time of that return: the register held the value by then. */
  first: number | undefined;
  from: number;
  /** Index of the call that began last, and the time when it began: the register held the value then, or later. */
  last: number | undefined;
  to: number;
}

export interface Zones {
  /** `several`: the value was written more than once. */
  readonly byValue: ReadonlyMap<Value, Zone | 'several'>;
  /** Zones of single values that a set wrote, without the compare-and-sets that follow. */
  readonly bySets: readonly Zone[];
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

export function zonesOf(operations: Operations): Zones {
  const zones = writtenOnce(operations);
  const seen: Value[] = [];
  for (const [index, operation] of operations.entries()) {
    const value = seenBy(operation);
    if (operation === undefined || value === undefined) continue;
    seen.push(value);
    const made = operation.op === 'cas' ? madeBy(operation) : undefined;
    if (made !== undefined) seen.push(made);
    const zone = zones.get(value);
    if (typeof zone !== 'object') continue;
    const writer = zone.writers[0];
    if (writer !== undefined && (operation.return as number) < (operations[writer] as Operation).call)
      return { byValue: zones, bySets: [], swapped: new Set(), conflict: [writer, index] };
    extend(zone, index, operation.return as number, index, operation.call);
  }
  const single = [...zones.values()].filter((zone) => zone !== 'several');
  const bySets = single
    .filter(({ writers: [writer] }) => writer !== undefined && operations[writer]?.op === 'set')
    .map((zone) => ({ ...zone, writers: [...zone.writers] }));
  return { bySets, ...join(operations, zones, seen) };
}

function extend(zone: Zone, first: number | undefined, from: number, last: number | undefined, to: number): void {
  if (from < zone.from) [zone.first, zone.from] = [first, from];
  if (to > zone.to) [zone.last, zone.to] = [last, to];
}

function writtenOnce(operations: Operations): Map<Value, Zone | 'several'> {
  const start = Number.NEGATIVE_INFINITY;
  const zones = new Map<Value, Zone | 'several'>([
    [null, { writers: [], first: undefined, from: start, last: undefined, to: start }],
  ]);
  for (const [index, operation] of operations.entries()) {
    const value = operation && madeBy(operation);
    if (operation === undefined || value === undefined) continue;
    const from = isUnknown(operation) || isUnsure(operation) ? Number.POSITIVE_INFINITY : (operation.return as number);
    const zone: Zone = { writers: [index], first: index, from, last: index, to: operation.call };
    zones.set(value, zones.has(value) ? 'several' : zone);
  }
  return zones;
}

/**
 * Joins the zones of each chain of compare-and-sets. An observed value was certainly written, and so was the one that
 * it replaced.
 */
function join(operations: Operations, zones: Map<Value, Zone | 'several'>, seen: Value[]): Omit<Zones, 'bySets'> {
  const madeFrom = new Map<Value, number>();
  const before = new Map<Zone, Zone>();
  const done = new Set<Value>();
  const swapped = new Set<number>();
  for (let value = seen.pop(); value !== undefined; value = seen.pop()) {
    const zone = zones.get(value);
    if (done.has(value) || typeof zone !== 'object') continue;
    done.add(value);
    const writer = zone.writers[0];
    const operation = writer === undefined ? undefined : operations[writer];
    if (writer === undefined || operation?.op !== 'cas') continue;
    swapped.add(writer);
    const expected = operation.expected ?? null;
    const source = zones.get(expected);
    seen.push(expected);
    if (typeof source !== 'object' || source === zone) continue;
    const other = madeFrom.get(expected);
    if (other !== undefined) return { byValue: zones, swapped, conflict: [other, writer] };
    madeFrom.set(expected, writer);
    before.set(zone, source);
  }
  const byValue = new Map(zones);
  for (const [value, zone] of zones) {
    if (typeof zone !== 'object') continue;
    let root = zone;
    // Values that derive from each other in a cycle have no root: the limit on steps ends the walk.
    for (let steps = 0, next = before.get(root); next !== undefined && steps < before.size; steps++) {
      root = next;
      next = before.get(root);
    }
    byValue.set(value, root);
    if (root === zone) continue;
    extend(root, zone.first, zone.from, zone.last, zone.to);
    root.writers.push(...zone.writers.slice(0, 1));
  }
  return { byValue, swapped, conflict: undefined };
}
