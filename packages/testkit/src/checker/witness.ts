import { Rng } from '../simulator/shared/rng.js';
import type { Operation } from './history.js';
import { isUnknown } from './history.js';
import { isReadOnly, madeBy, step } from './register.js';
import type { Value } from './register.js';
import { seenBy, zonesOf } from './zones.js';
import type { Operations, Zones } from './zones.js';

/** One level of the depth-first search. */
interface SearchFrame {
  /** Index of the call that led to this state; undefined for the initial one. */
  readonly index: number | undefined;
  readonly before: Value;
  /** Indices of the reads that took effect directly after it. */
  readonly reads: readonly number[];
  /** Indices of the writes that may come next, the most promising first. */
  readonly writes: readonly number[];
  next: number;
}

/**
 * Searches depth-first, with backtracking, for one order that explains the calls on one key (Wing and Gong 1993, with
 * the memoization of Lowe 2017). True proves that the calls are linearizable. False proves nothing: the budget of
 * choices ran out, or the heuristics excluded the order. A long linearizable history usually takes about as many
 * choices as it has writes.
 */
export function hasWitness(operations: Operations, budget: number): boolean {
  // Neither heuristic suits all histories: the second one does better when many calls have no response.
  return [true, false].some((consumersFirst) => new WitnessSearch(operations, consumersFirst).find(budget));
}

class WitnessSearch {
  readonly #operations: Operations;
  /**
   * Whether writes that need the current value come first. Many deletes make a key absent, but each for only one
   * compare-and-set.
   */
  readonly #consumersFirst: boolean;
  readonly #isDone: Uint8Array;
  readonly #unknown: readonly number[];
  /** For each call, the only value on which it can return its response, if there is exactly one. */
  readonly #need: readonly (Value | undefined)[];
  readonly #needs: Tally;
  readonly #makes: Tally;
  readonly #byCall: Cursor;
  readonly #byReturn: Cursor;
  /** Writes with a lower priority value are tried first; see {@link prioritiesOf}. */
  readonly #priorities: Float64Array;
  /**
   * Hash of the set of linearized calls: the sum of their codes. A collision can only make the search miss an order.
   */
  #code = 0;
  readonly #codes: Float64Array;
  readonly #tried = new Set<string>();
  #value: Value = null;

  constructor(operations: Operations, consumersFirst: boolean) {
    this.#operations = operations;
    this.#consumersFirst = consumersFirst;
    this.#isDone = new Uint8Array(operations.length);
    const indices = [...operations.keys()].filter((index) => operations[index] !== undefined);
    const isOpen = (index: number): boolean => isUnknown(this.#at(index));
    const byCall = indices.toSorted((a, b) => this.#at(a).call - this.#at(b).call);
    const known = byCall.filter((index) => !isOpen(index));
    this.#unknown = byCall.filter(isOpen);
    const { byValue, swapped } = zonesOf(operations);
    this.#need = operations.map((operation, index) =>
      operation && swapped.has(index) ? (operation.expected ?? null) : seenBy(operation),
    );
    this.#needs = new Tally(indices, (index) => this.#need[index]);
    this.#makes = new Tally(byCall, (index) => madeBy(this.#at(index)));
    this.#byCall = new Cursor(known, this.#isDone);
    this.#byReturn = new Cursor(
      known.toSorted((a, b) => this.#returnOf(a) - this.#returnOf(b)),
      this.#isDone,
    );
    this.#priorities = prioritiesOf(operations, byValue);
    const rng = new Rng(1);
    this.#codes = Float64Array.from(operations, () => rng.seed());
  }

  find(budget: number): boolean {
    const frames = [this.#advance(undefined, null)];
    for (let choices = 0; choices < budget;) {
      if (this.#byReturn.first === undefined) return true;
      const frame = frames.at(-1);
      if (frame === undefined) return false;
      const index = this.#choose(frame);
      if (index === undefined) this.#backtrack(frames.pop() as SearchFrame);
      else {
        choices++;
        frames.push(this.#advance(index, this.#value));
      }
    }
    return false;
  }

  #at(index: number): Operation {
    return this.#operations[index] as Operation;
  }

  #returnOf(index: number): number {
    return this.#at(index).return as number;
  }

  /** The time of the next return. A call that begins later cannot take effect before it. */
  #deadline(): number {
    const { first } = this.#byReturn;
    return first === undefined ? Number.POSITIVE_INFINITY : this.#returnOf(first);
  }

  #advance(index: number | undefined, before: Value): SearchFrame {
    if (index !== undefined) {
      this.#value = step(this.#at(index), before) as Value;
      this.#mark(index, 1);
    }
    const reads = this.#readAll();
    return { index, before, reads, writes: this.#writes(), next: 0 };
  }

  #backtrack({ index, before, reads }: SearchFrame): void {
    for (const read of reads) this.#mark(read, 0);
    if (index !== undefined) this.#mark(index, 0);
    this.#value = before;
  }

  #mark(index: number, done: 0 | 1): void {
    this.#isDone[index] = done;
    this.#code += (done === 1 ? 1 : -1) * (this.#codes[index] as number);
    const change = done === 1 ? -1 : 1;
    this.#needs.add(this.#need[index], change);
    this.#makes.add(madeBy(this.#at(index)), change);
    if (done === 1 || isUnknown(this.#at(index))) return;
    this.#byCall.backTo(index);
    this.#byReturn.backTo(index);
  }

  /** Indices of the calls with a response that may take effect next. */
  #enabled(): number[] {
    const deadline = this.#deadline();
    return this.#byCall.while((index) => this.#at(index).call <= deadline);
  }

  /**
   * Returns the writes that may come next, in the order to try them. If the call that returns next needs another value,
   * the writes of that value come first. Writes without a response count only if a call observes their value.
   */
  #writes(): number[] {
    const { first } = this.#byReturn;
    if (first === undefined) return [];
    const known = this.#enabled().filter((index) => !isReadOnly(this.#at(index)));
    const writes = [...known, ...this.#seenUnknown()];
    writes.sort((a, b) => (this.#priorities[a] as number) - (this.#priorities[b] as number));
    const consumers = this.#consumersFirst ? writes.filter((index) => this.#need[index] === this.#value) : [];
    const goal = this.#need[first];
    const isWaiting = goal !== undefined && goal !== this.#value;
    const producers = isWaiting ? writes.filter((index) => madeBy(this.#at(index)) === goal) : [];
    return [...new Set([...consumers, ...producers, ...writes])];
  }

  #seenUnknown(): number[] {
    const deadline = this.#deadline();
    const found: number[] = [];
    for (const index of this.#unknown) {
      if (this.#at(index).call > deadline) break;
      if (this.#isDone[index] === 0 && this.#needs.of(madeBy(this.#at(index)) as Value) > 0) found.push(index);
    }
    return found;
  }

  /**
   * Linearizes every read that the current value explains. This excludes no order, and it may let later calls take
   * effect.
   */
  #readAll(): number[] {
    const done: number[] = [];
    for (let isMore = true; isMore;) {
      isMore = false;
      for (const index of this.#enabled()) {
        if (!isReadOnly(this.#at(index)) || step(this.#at(index), this.#value) === undefined) continue;
        isMore ||= index === this.#byReturn.first;
        this.#mark(index, 1);
        done.push(index);
      }
    }
    return done;
  }

  /** Returns the next write that is possible and leads to a state not visited before. */
  #choose(frame: SearchFrame): number | undefined {
    while (frame.next < frame.writes.length) {
      const index = frame.writes[frame.next++] as number;
      if (this.#isNew(index)) return index;
    }
    return undefined;
  }

  /** Whether the write would overwrite a value that other calls still need and no remaining call can write again. */
  #overwritesNeeded(index: number, after: Value): boolean {
    const now = this.#value;
    if (after === now) return false;
    const ownNeed = this.#need[index] === now ? 1 : 0;
    const ownMake = madeBy(this.#at(index)) === now ? 1 : 0;
    return this.#needs.of(now) > ownNeed && this.#makes.of(now) === ownMake;
  }

  #isNew(index: number): boolean {
    const need = this.#need[index];
    if (need !== undefined && need !== this.#value) return false;
    const value = step(this.#at(index), this.#value);
    if (value === undefined || this.#overwritesNeeded(index, value)) return false;
    const key = `${this.#code + (this.#codes[index] as number)} ${value}`;
    if (this.#tried.has(key)) return false;
    this.#tried.add(key);
    return true;
  }
}

/**
 * Orders the writes by the later bound of their value's zone (see {@link zonesOf}). If a set wrote each value, and only
 * once, the search then never backtracks (Gibbons and Korach 1997).
 */
function prioritiesOf(operations: Operations, byValue: Zones['byValue']): Float64Array {
  return Float64Array.from(operations, (operation) => {
    if (operation === undefined) return 0;
    const made = madeBy(operation);
    const zone = made === undefined ? undefined : byValue.get(made);
    if (zone === undefined || zone === 'several') return operation.return ?? Number.POSITIVE_INFINITY;
    return Math.max(zone.from, zone.to);
  });
}

/** Counts, for each value, the remaining calls that need it or write it. */
class Tally {
  readonly #counts = new Map<Value, number>();

  constructor(indices: readonly number[], valueOf: (index: number) => Value | undefined) {
    for (const index of indices) this.add(valueOf(index), 1);
  }

  of(value: Value): number {
    return this.#counts.get(value) ?? 0;
  }

  add(value: Value | undefined, change: number): void {
    if (value !== undefined) this.#counts.set(value, this.of(value) + change);
  }
}

/** Iterates over calls in a fixed order and skips those that are linearized. */
class Cursor {
  readonly #indices: readonly number[];
  readonly #isDone: Uint8Array;
  readonly #positions: ReadonlyMap<number, number>;
  #start = 0;

  constructor(indices: readonly number[], isDone: Uint8Array) {
    this.#indices = indices;
    this.#isDone = isDone;
    this.#positions = new Map(indices.map((index, position) => [index, position]));
  }

  get first(): number | undefined {
    while (this.#isDone[this.#indices[this.#start] as number] === 1) this.#start++;
    return this.#indices[this.#start];
  }

  /** Returns the remaining calls, from the first one on, while the condition holds. */
  while(condition: (index: number) => boolean): number[] {
    if (this.first === undefined) return [];
    const found: number[] = [];
    for (let position = this.#start; position < this.#indices.length; position++) {
      const index = this.#indices[position] as number;
      if (!condition(index)) break;
      if (this.#isDone[index] === 0) found.push(index);
    }
    return found;
  }

  /** Moves back to a call that backtracking has made pending again. */
  backTo(index: number): void {
    this.#start = Math.min(this.#start, this.#positions.get(index) as number);
  }
}
