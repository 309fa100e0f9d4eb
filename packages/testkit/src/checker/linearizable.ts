import { findConflict } from './conflict.js';
import type { Operation } from './history.js';
import { describeOperation, isUnknown } from './history.js';
import { isReadOnly, isUnsure, simplify, step } from './register.js';
import type { Value } from './register.js';
import type { Operations } from './zones.js';
import { hasWitness } from './witness.js';

/**
 * Two searches alternate: a depth-first one for a single valid order, with a budget of choices, and an exhaustive one,
 * with a budget of states. Each round multiplies both budgets by ten, up to the highest effort, which takes about a
 * minute.
 */
const CHOICES_PER_CALL = 5;
/** Upper limit for long histories: a larger budget rarely decides them. */
const MAX_CHOICES = 250_000;
const STATES = 20_000;
const HIGHEST_EFFORT = 100;

class UndecidedError extends Error {}

/** A configuration of the search: one state of the register that is consistent with all responses so far. */
interface Config {
  readonly value: Value;
  /** Indices of the calls that have taken effect, but not returned, ascending. */
  readonly early: readonly number[];
  /** Indices of the calls without a response that have taken effect, ascending. */
  readonly used: readonly number[];
}

/**
 * Checks whether the calls on one key are linearizable (Herlihy and Wing, 1990): some order explains every response,
 * and each call takes effect between its invocation and its return. Returns the index of the first call whose return no
 * order explains, or undefined if the calls are linearizable.
 *
 * The exhaustive search visits the returns in order and keeps every possible configuration (just-in-time linearization,
 * Lowe 2017). Of two configurations that differ only in the calls without a response that they used, the one that used
 * a subset covers the other: it can still use the rest later, or never. Throws an Error if the budget does not suffice.
 */
export function firstUnexplained(operations: readonly Operation[], highestEffort: number): number | undefined {
  const simple = simplify(operations);
  const least = CHOICES_PER_CALL * operations.length;
  for (let effort = 1, tried = 0; ; effort *= 10) {
    const choices = Math.max(least, Math.min(effort * least, MAX_CHOICES));
    if (choices > tried && hasWitness(simple, choices)) return undefined;
    tried = choices;
    try {
      return explainReturns(simple, effort * STATES);
    } catch (error) {
      if (!(error instanceof UndecidedError) || effort >= highestEffort) throw error;
    }
  }
}

function explainReturns(operations: Operations, maxStates: number): number | undefined {
  const events: { readonly at: number; readonly isReturn: boolean; readonly index: number }[] = [];
  operations.forEach((operation, index) => {
    if (operation === undefined) return;
    events.push({ at: operation.call, isReturn: false, index });
    if (!isUnknown(operation)) events.push({ at: operation.return as number, isReturn: true, index });
  });
  // A call that returns at the instant another begins is concurrent with it.
  events.sort((a, b) => a.at - b.at || Number(a.isReturn) - Number(b.isReturn) || a.index - b.index);

  const search = new Search(operations, maxStates);
  for (const { isReturn, index } of events) {
    if (!isReturn) search.began(index);
    else if (!search.returned(index)) return index;
  }
  return undefined;
}

class Search {
  readonly #operations: Operations;
  readonly #inFlight = new Set<number>();
  readonly #withoutResponse = new Set<number>();
  #configs = new Frontier();
  #statesLeft: number;

  constructor(operations: Operations, maxStates: number) {
    this.#statesLeft = maxStates;
    this.#operations = operations;
    this.#configs.add({ value: null, early: [], used: [] });
  }

  began(index: number): void {
    (isUnknown(this.#operation(index)) ? this.#withoutResponse : this.#inFlight).add(index);
  }

  /** Returns false if no configuration explains the response of this call. */
  returned(index: number): boolean {
    const after = new Frontier();
    const visited = new Frontier();
    const stack = [...this.#configs.all()];
    for (let config = stack.pop(); config !== undefined; config = stack.pop()) {
      if (this.#statesLeft-- === 0) throw new UndecidedError(undecided(this.#operation(index)));
      if (config.early.includes(index)) after.add({ ...config, early: without(config.early, index) });
      else if (visited.add(config)) stack.push(...this.#next(this.#readAll(config, index), index, after));
    }
    this.#inFlight.delete(index);
    this.#configs = after;
    return after.size > 0;
  }

  #operation(index: number): Operation {
    return this.#operations[index] as Operation;
  }

  /**
   * Eagerly linearizes every read that matches the current value. Reads have no effect, so this rules out no other
   * order.
   */
  #readAll(config: Config, last: number): Config {
    let { early } = config;
    for (const index of this.#inFlight) {
      const operation = this.#operation(index);
      if (index === last || !isReadOnly(operation) || early.includes(index)) continue;
      if (step(operation, config.value) !== undefined) early = withOne(early, index);
    }
    return { ...config, early };
  }

  /**
   * Returns the configurations that one more call leads to. Those in which `last` takes effect go to `after`: the
   * search ends there.
   */
  #next(config: Config, last: number, after: Frontier): Config[] {
    const value = step(this.#operation(last), config.value);
    if (value !== undefined) {
      after.add({ ...config, value });
      if (isReadOnly(this.#operation(last))) return [];
    }
    const next: Config[] = [];
    for (const index of this.#inFlight) {
      const operation = this.#operation(index);
      if (index === last || isReadOnly(operation) || config.early.includes(index)) continue;
      const changed = step(operation, config.value);
      if (changed !== undefined) next.push({ ...config, value: changed, early: withOne(config.early, index) });
    }
    if (value === undefined || isUnsure(this.#operation(last)) || this.#waitsForValue(config, last))
      next.push(...this.#nextWithoutResponse(config));
    return next;
  }

  /**
   * Whether a call with a response may need another value. Only then does the search try the calls without a response.
   */
  #waitsForValue(config: Config, last: number): boolean {
    for (const index of this.#inFlight) {
      if (index === last || config.early.includes(index)) continue;
      const operation = this.#operation(index);
      if (isUnsure(operation) || step(operation, config.value) === undefined) return true;
    }
    return false;
  }

  /** Tries the calls that have no response. If several have the same effect, only the first is tried. */
  #nextWithoutResponse(config: Config): Config[] {
    const next: Config[] = [];
    const values = new Set<Value>();
    for (const index of this.#withoutResponse) {
      if (config.used.includes(index)) continue;
      const { op, value = null } = this.#operation(index);
      const changed = step(this.#operation(index), config.value);
      if (changed === undefined || changed === config.value) continue;
      if (op !== 'cas' && values.has(value)) continue;
      if (op !== 'cas') values.add(value);
      next.push({ ...config, value: changed, used: withOne(config.used, index) });
    }
    return next;
  }
}

function undecided({ key }: Operation): string {
  return `too many concurrent calls on ${key} to decide whether they are linearizable; write each value only once, or use more keys`;
}

/** A set of configurations, without those that another one covers. */
class Frontier {
  readonly #byKey = new Map<string, Config[]>();
  size = 0;

  /** Returns false if another configuration covers this one. */
  add(config: Config): boolean {
    const key = `${config.early.join()}|${config.value === null ? '' : `=${config.value}`}`;
    const alike = this.#byKey.get(key);
    if (alike?.some((other) => includesAll(config.used, other.used)) === true) return false;
    const rest = (alike ?? []).filter((other) => !includesAll(other.used, config.used));
    this.#byKey.set(key, [...rest, config]);
    this.size++;
    return true;
  }

  *all(): Iterable<Config> {
    for (const configs of this.#byKey.values()) yield* configs;
  }
}

const without = (indices: readonly number[], index: number): number[] => indices.filter((other) => other !== index);

const withOne = (indices: readonly number[], index: number): number[] => [...indices, index].sort((a, b) => a - b);

const includesAll = (all: readonly number[], some: readonly number[]): boolean =>
  some.every((index) => all.includes(index));

/** A key whose calls are not linearizable. */
export interface Anomaly {
  readonly key: string;
  /** A small subset of the calls that is not linearizable on its own. Every call in it is needed. */
  readonly counterexample: readonly Operation[];
  /** The counterexample in human-readable form, one call per line. */
  readonly report: string;
}

/**
 * Checks a history for linearizability. Keys are checked independently, because linearizability is a local property.
 * Returns an empty array if the history is linearizable. The check is fast, even for 50 clients on one key, if each
 * value is written only once and most calls have a response. Otherwise it may take a minute, and throws an Error if the
 * result is inconclusive.
 */
export function checkLinearizable(history: readonly Operation[]): Anomaly[] {
  const possible = history.filter(({ outcome }) => outcome !== 'fail');
  return [...Map.groupBy(possible, ({ key }) => key)].flatMap(([key, operations]) => {
    const some = findUnexplained(operations);
    if (some === undefined) return [];
    const counterexample = shorten(some);
    const lines = counterexample.map((operation) => `  ${describeOperation(operation)}`);
    return [{ key, counterexample, report: `no valid order exists for these calls on ${key}:\n${lines.join('\n')}` }];
  });
}

/** Returns calls that are not linearizable: the history up to the first contradiction. */
function findUnexplained(operations: readonly Operation[], highestEffort = HIGHEST_EFFORT): Operation[] | undefined {
  const conflict = findConflict(simplify(operations));
  if (conflict !== undefined) {
    const known = conflict.map((index) => operations[index] as Operation).filter((operation) => !isUnknown(operation));
    const early = until(operations, Math.max(...known.map(({ return: end }) => end as number)));
    const few = early.flatMap((operation) => (known.includes(operation) ? [operation] : forget(operation)));
    // The shortest set may lack the response that proves that another call took effect.
    return (
      [few, early].find((some) => findConflict(simplify(some)) !== undefined) ??
      until(operations, Number.POSITIVE_INFINITY)
    );
  }
  const index = firstUnexplained(operations, highestEffort);
  return index === undefined ? undefined : until(operations, (operations[index] as Operation).return as number);
}

/** The history as observed at a time: later calls are missing, and calls in flight have no response. */
function until(operations: readonly Operation[], time: number): Operation[] {
  return operations.flatMap((operation) => {
    if (operation.call > time) return [];
    return isUnknown(operation) || (operation.return as number) > time ? forget(operation) : [operation];
  });
}

/** Limits on shrinking a counterexample: the total number of checks, and the number of inconclusive checks. */
const MAX_CHECKS = 3000;
const MAX_HARD = 50;

/**
 * Shrinks a counterexample as long as it remains non-linearizable. Each step only removes constraints: it drops a read
 * or the response of a write, and then any writes that no read could have observed. The result is therefore a valid
 * counterexample on its own.
 */
function shorten(operations: readonly Operation[]): Operation[] {
  let checks = 0;
  let hard = 0;
  const isWrong = (fewer: readonly Operation[]): boolean => {
    checks++;
    try {
      return findUnexplained(fewer, 1) !== undefined;
    } catch (error) {
      if (!(error instanceof UndecidedError)) throw error;
      hard++;
      return false;
    }
  };
  const recent = lastSets(operations).map((set) => since(set, operations));
  const enough = recent.find(isWrong) ?? operations;
  // Reads are dropped first: a write that keeps its response may make several of them redundant.
  const reads = enough.filter(isReadOnly);
  let rest = relevant([...reads, ...enough.filter((operation) => !reads.includes(operation))]);
  const hasBudget = (): boolean => checks < MAX_CHECKS && hard < MAX_HARD;
  // The chunks shrink from half of the history to a single call, as in delta debugging.
  for (let size = Math.ceil(rest.length / 2); size >= 1 && hasBudget(); size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < rest.length && hasBudget();) {
      const chunk = rest.slice(from, from + size);
      const fewer = relevant([...rest.slice(0, from), ...chunk.flatMap(forget), ...rest.slice(from + size)]);
      if (fewer.length + certain(fewer) < rest.length + certain(rest) && isWrong(fewer)) rest = fewer;
      else from += size;
    }
  }
  return rest.sort((a, b) => a.call - b.call);
}

/**
 * Picks sets with a response as possible starts of a shorter history: the last one, the second last, the fourth last
 * and so on.
 */
function lastSets(operations: readonly Operation[]): Operation[] {
  const sets = operations.filter((operation) => operation.op === 'set' && !isUnknown(operation));
  sets.sort((a, b) => b.call - a.call);
  return sets.filter((_, index) => ((index + 1) & index) === 0);
}

/** The history from a set on. Calls that returned before the set began cannot influence what follows it. */
function since(set: Operation, operations: readonly Operation[]): Operation[] {
  return operations.flatMap((operation) => {
    if (operation === set || operation.call > (set.return as number)) return [operation];
    return !isUnknown(operation) && (operation.return as number) < set.call ? [] : forget(operation);
  });
}

/** Drops the calls that cannot influence the result. */
function relevant(operations: readonly Operation[]): Operation[] {
  return simplify(operations).flatMap((operation, index) => (operation && operations[index]) ?? []);
}

const certain = (operations: readonly Operation[]): number =>
  operations.filter((operation) => !isUnknown(operation)).length;

/** Returns the call without its response, or nothing for a read, which then constrains nothing. */
function forget(operation: Operation): Operation[] {
  if (isReadOnly(operation)) return [];
  const { client, op, key, value, expected, call } = operation;
  return [
    {
      client,
      op,
      key,
      call,
      return: null,
      outcome: 'unknown',
      ...(value === undefined ? {} : { value }),
      ...(expected === undefined ? {} : { expected }),
    },
  ];
}
