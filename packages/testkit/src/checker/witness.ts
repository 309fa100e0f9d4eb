import { Dice } from '../simulator/shared/dice.js';
import type { Operation } from './history.js';
import { isUnknown } from './history.js';
import { isReadOnly, madeBy, step } from './register.js';
import type { Value } from './register.js';
import { seenBy, staysOf } from './stays.js';
import type { Operations, Stays } from './stays.js';

/** One level of the depth-first search. */
interface Frame {
  /** Index of the call that led to this state; undefined for the initial one. */
  readonly place: number | undefined;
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
  // Neither heuristic suits all histories: the second one is better if many calls have no response.
  return [true, false].some((consumersFirst) => new Search(operations, consumersFirst).find(budget));
}

class Search {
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
    const places = [...operations.keys()].filter((place) => operations[place] !== undefined);
    const isOpen = (place: number): boolean => isUnknown(this.#at(place));
    const byCall = places.toSorted((a, b) => this.#at(a).call - this.#at(b).call);
    const known = byCall.filter((place) => !isOpen(place));
    this.#unknown = byCall.filter(isOpen);
    const { byValue, swapped } = staysOf(operations);
    this.#need = operations.map((operation, place) =>
      operation && swapped.has(place) ? (operation.expected ?? null) : seenBy(operation),
    );
    this.#needs = new Tally(places, (place) => this.#need[place]);
    this.#makes = new Tally(byCall, (place) => madeBy(this.#at(place)));
    this.#byCall = new Cursor(known, this.#isDone);
    this.#byReturn = new Cursor(
      known.toSorted((a, b) => this.#returnOf(a) - this.#returnOf(b)),
      this.#isDone,
    );
    this.#priorities = prioritiesOf(operations, byValue);
    const dice = new Dice(1);
    this.#codes = Float64Array.from(operations, () => dice.seed());
  }

  find(budget: number): boolean {
    const frames = [this.#advance(undefined, null)];
    for (let choices = 0; choices < budget;) {
      if (this.#byReturn.first === undefined) return true;
      const frame = frames.at(-1);
      if (frame === undefined) return false;
      const place = this.#choose(frame);
      if (place === undefined) this.#backtrack(frames.pop() as Frame);
      else {
        choices++;
        frames.push(this.#advance(place, this.#value));
      }
    }
    return false;
  }

  #at(place: number): Operation {
    return this.#operations[place] as Operation;
  }

  #returnOf(place: number): number {
    return this.#at(place).return as number;
  }

  /** The time of the next return. A call that begins later cannot take effect before it. */
  #deadline(): number {
    const { first } = this.#byReturn;
    return first === undefined ? Number.POSITIVE_INFINITY : this.#returnOf(first);
  }

  #advance(place: number | undefined, before: Value): Frame {
    if (place !== undefined) {
      this.#value = step(this.#at(place), before) as Value;
      this.#mark(place, 1);
    }
    const reads = this.#readAll();
    return { place, before, reads, writes: this.#writes(), next: 0 };
  }

  #backtrack({ place, before, reads }: Frame): void {
    for (const read of reads) this.#mark(read, 0);
    if (place !== undefined) this.#mark(place, 0);
    this.#value = before;
  }

  #mark(place: number, done: 0 | 1): void {
    this.#isDone[place] = done;
    this.#code += (done === 1 ? 1 : -1) * (this.#codes[place] as number);
    const change = done === 1 ? -1 : 1;
    this.#needs.add(this.#need[place], change);
    this.#makes.add(madeBy(this.#at(place)), change);
    if (done === 1 || isUnknown(this.#at(place))) return;
    this.#byCall.backTo(place);
    this.#byReturn.backTo(place);
  }

  /** Indices of the calls with a response that may take effect next. */
  #enabled(): number[] {
    const deadline = this.#deadline();
    return this.#byCall.while((place) => this.#at(place).call <= deadline);
  }

  /**
   * Returns the writes that may come next, in the order to try them. If the call that returns next needs another value,
   * the writes of that value come first. Writes without a response count only if a call observes their value.
   */
  #writes(): number[] {
    const { first } = this.#byReturn;
    if (first === undefined) return [];
    const known = this.#enabled().filter((place) => !isReadOnly(this.#at(place)));
    const writes = [...known, ...this.#seenUnknown()];
    writes.sort((a, b) => (this.#priorities[a] as number) - (this.#priorities[b] as number));
    const consumers = this.#consumersFirst ? writes.filter((place) => this.#need[place] === this.#value) : [];
    const goal = this.#need[first];
    const isWaiting = goal !== undefined && goal !== this.#value;
    const producers = isWaiting ? writes.filter((place) => madeBy(this.#at(place)) === goal) : [];
    return [...new Set([...consumers, ...producers, ...writes])];
  }

  #seenUnknown(): number[] {
    const deadline = this.#deadline();
    const found: number[] = [];
    for (const place of this.#unknown) {
      if (this.#at(place).call > deadline) break;
      if (this.#isDone[place] === 0 && this.#needs.of(madeBy(this.#at(place)) as Value) > 0) found.push(place);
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
      for (const place of this.#enabled()) {
        if (!isReadOnly(this.#at(place)) || step(this.#at(place), this.#value) === undefined) continue;
        isMore ||= place === this.#byReturn.first;
        this.#mark(place, 1);
        done.push(place);
      }
    }
    return done;
  }

  /** Returns the next write that is possible and leads to a state not visited before. */
  #choose(frame: Frame): number | undefined {
    while (frame.next < frame.writes.length) {
      const place = frame.writes[frame.next++] as number;
      if (this.#isNew(place)) return place;
    }
    return undefined;
  }

  /** Whether the write would overwrite a value that other calls still need and no remaining call can write again. */
  #overwritesNeeded(place: number, after: Value): boolean {
    const now = this.#value;
    if (after === now) return false;
    const ownNeed = this.#need[place] === now ? 1 : 0;
    const ownMake = madeBy(this.#at(place)) === now ? 1 : 0;
    return this.#needs.of(now) > ownNeed && this.#makes.of(now) === ownMake;
  }

  #isNew(place: number): boolean {
    const need = this.#need[place];
    if (need !== undefined && need !== this.#value) return false;
    const value = step(this.#at(place), this.#value);
    if (value === undefined || this.#overwritesNeeded(place, value)) return false;
    const key = `${this.#code + (this.#codes[place] as number)} ${value}`;
    if (this.#tried.has(key)) return false;
    this.#tried.add(key);
    return true;
  }
}

/**
 * Orders the writes by the later bound of their value's zone (see {@link staysOf}). If a set wrote each value, and only
 * once, the search then never backtracks (Gibbons and Korach 1997).
 */
function prioritiesOf(operations: Operations, byValue: Stays['byValue']): Float64Array {
  return Float64Array.from(operations, (operation) => {
    if (operation === undefined) return 0;
    const made = madeBy(operation);
    const stay = made === undefined ? undefined : byValue.get(made);
    if (stay === undefined || stay === 'several') return operation.return ?? Number.POSITIVE_INFINITY;
    return Math.max(stay.from, stay.to);
  });
}

/** Counts, for each value, the remaining calls that need it or write it. */
class Tally {
  readonly #counts = new Map<Value, number>();

  constructor(places: readonly number[], valueOf: (place: number) => Value | undefined) {
    for (const place of places) this.add(valueOf(place), 1);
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
  readonly #places: readonly number[];
  readonly #isDone: Uint8Array;
  readonly #positions: ReadonlyMap<number, number>;
  #start = 0;

  constructor(places: readonly number[], isDone: Uint8Array) {
    this.#places = places;
    this.#isDone = isDone;
    this.#positions = new Map(places.map((place, position) => [place, position]));
  }

  get first(): number | undefined {
    while (this.#isDone[this.#places[this.#start] as number] === 1) this.#start++;
    return this.#places[this.#start];
  }

  /** Returns the remaining calls, from the first one on, while the condition holds. */
  while(condition: (place: number) => boolean): number[] {
    if (this.first === undefined) return [];
    const found: number[] = [];
    for (let position = this.#start; position < this.#places.length; position++) {
      const place = this.#places[position] as number;
      if (!condition(place)) break;
      if (this.#isDone[place] === 0) found.push(place);
    }
    return found;
  }

  /** Moves back to a call that backtracking has made pending again. */
  backTo(place: number): void {
    this.#start = Math.min(this.#start, this.#positions.get(place) as number);
  }
}
