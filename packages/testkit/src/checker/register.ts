import type { Operation } from './history.js';
import { isUnknown } from './history.js';

/**
 * The value of a key; null: the key is absent.
 * @inline
 */
export type Value = string | null;

/**
 * The sequential specification of a register: returns the value after the operation, or undefined if the response is
 * impossible on the value before. An operation without a known response is possible on every value.
 */
export function step(operation: Operation, before: Value): Value | undefined {
  const { op, value = null, expected = null, output, ok } = operation;
  const isKnown = !isUnknown(operation);
  switch (op) {
    case 'get':
      return !isKnown || output === undefined || output === before ? before : undefined;
    case 'set':
      return value;
    case 'delete':
      return !isKnown || ok === undefined || ok === (before !== null) ? null : undefined;
    case 'cas': {
      const swaps = before === expected;
      if (isKnown && ok !== undefined && ok !== swaps) return undefined;
      if (isKnown && ok === false && output !== undefined && output !== before) return undefined;
      return swaps ? value : before;
    }
  }
}

/** Whether the operation certainly changed nothing. */
export function isReadOnly(operation: Operation): boolean {
  return operation.op === 'get' || (operation.ok === false && !isUnknown(operation));
}

/**
 * Whether this is a compare-and-set that returned, but did not report whether it swapped: it is possible on every
 * value.
 */
export function isUnsure(operation: Operation): boolean {
  return operation.op === 'cas' && operation.ok === undefined && !isUnknown(operation);
}

/** The only value on which the call can return its response; undefined: there is no such value, or more than one. */
export function neededBy({ op, ok, output, expected = null }: Operation): Value | undefined {
  if (op === 'get') return output;
  if (op === 'cas') return ok === true ? expected : ok === false ? output : undefined;
  return op === 'delete' && ok === false ? null : undefined;
}

/** The value that the operation may write; undefined for one that changes nothing. */
export function madeBy(operation: Operation): Value | undefined {
  if (isReadOnly(operation)) return undefined;
  return operation.op === 'delete' ? null : (operation.value ?? null);
}

/** Placeholder for all values that no response can tell apart. */
const UNSEEN = '\0unseen';

/**
 * Reduces the calls for the search. A call that constrains nothing becomes undefined: a read without a response, or a
 * write without one whose value no call can have observed. All values that no call can have observed become one.
 */
export function simplify(operations: readonly Operation[]): (Operation | undefined)[] {
  // Some response reveals only that the key existed, or held another value than expected. Any write may explain it.
  const isAmbiguous = operations.some(
    (operation) =>
      !isUnknown(operation) &&
      operation.ok !== undefined &&
      operation.output === undefined &&
      operation.op === (operation.ok ? 'delete' : 'cas'),
  );
  const seen = seenValues(operations, isAmbiguous);
  return operations.map((operation) => {
    const value = operation.op === 'delete' ? null : (operation.value ?? null);
    if (isUnknown(operation) && (isReadOnly(operation) || (!isAmbiguous && !seen.has(value)))) return undefined;
    return operation.op === 'set' && !seen.has(value) ? { ...operation, value: UNSEEN } : operation;
  });
}

/** The values that some call can distinguish from others. */
function seenValues(operations: readonly Operation[], isAmbiguous: boolean): Set<Value> {
  const seen = new Set<Value>();
  for (const operation of operations) {
    if (isUnknown(operation)) continue;
    const { op, ok, output, expected } = operation;
    if (output !== undefined) seen.add(output);
    if (op === 'cas') seen.add(expected ?? null);
    if (op === 'delete' && ok === false) seen.add(null);
  }
  const swaps = operations.filter((operation) => operation.op === 'cas' && isUnknown(operation));
  for (let grew = true; grew;) {
    grew = false;
    for (const { value, expected = null } of swaps) {
      if (seen.has(expected) || !(isAmbiguous || seen.has(value ?? null))) continue;
      seen.add(expected);
      grew = true;
    }
  }
  return seen;
}
