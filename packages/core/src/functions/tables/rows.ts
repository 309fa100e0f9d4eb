import { InvalidArgumentError } from '../../errors.js';
import { isBinary, isObject } from '../../serializer/objects.js';
import { copyPlain } from '../../serializer/plain.js';
import { wrongType } from '../../util/check-arguments.js';
import { isBytes, isCollection } from '../../util/realms.js';
import { describeThrown } from '../../util/thrown.js';
import { copyState } from '../format.js';
import type { Format } from '../format.js';

// The rows of all tables share one key space, in which a row's id is `table/key`. A stored row never changes, and the
// application's code only ever gets copies.

/** A stack overflow would reject a deeper row on some members and not on others. */
const MAX_DEPTH = 100;

export const idOf = (table: string, key: string): string => `${table}/${key}`;
export const tableOf = (id: string): string => id.slice(0, Math.max(0, id.indexOf('/')));
export const keyOf = (id: string): string => id.slice(id.indexOf('/') + 1);
/** Names a row in an error. */
export const nameOf = (id: string): string => `${tableOf(id)}[${JSON.stringify(keyOf(id))}]`;

export interface RowFormat {
  /** Returns the copy to store, which equals what a snapshot would restore. Throws if there is none. */
  accept(id: string, row: unknown): object;
  /** Copies a stored row. */
  copy(row: object): object;
}

export function rowFormatOf(format: Format, isJson: boolean): RowFormat {
  return {
    accept(id, row) {
      if (!isObject(row)) throw wrongType(`row ${nameOf(id)}`, 'an object', row);
      const plain = isJson ? copyPlain(row) : undefined;
      if (plain !== undefined) return plain as object;
      try {
        checkDepth(row);
        // A custom codec does not report what it loses, unless the result is compared.
        return (format.canonical ? copyState(format, row) : format.copy(row, 'row')) as object;
      } catch (error) {
        throw new InvalidArgumentError(`cannot store ${nameOf(id)}: ${describeThrown(error)}`);
      }
    },
    copy: isJson ? copyTree : (row) => format.copy(row, 'row') as object,
  };
}

function checkDepth(row: object): void {
  let level = new Set([row]);
  for (let depth = 0; level.size > 0; depth++) {
    if (depth === MAX_DEPTH) throw new Error(`it contains itself, or has more than ${MAX_DEPTH} levels`);
    level = new Set([...level].flatMap(childrenOf).filter(isObject));
  }
}

function childrenOf(value: object): unknown[] {
  if (isCollection(value)) return [...value.keys(), ...value.values()];
  return isBinary(value) ? [] : Object.values(value);
}

function copyTree<Value>(value: Value): Value {
  if (!isObject(value)) return value;
  if (Array.isArray(value)) return value.map(copyTree) as Value;
  // Spreading keeps `__proto__` as an own property, so the assignment below sets that and not the prototype.
  const copy = { ...value } as Record<string, unknown>;
  for (const key in copy) if (isObject(copy[key]) && Object.hasOwn(copy, key)) copy[key] = copyTree(copy[key]);
  return (Object.getPrototypeOf(value) === null ? Object.setPrototypeOf(copy, null) : copy) as Value;
}

/**
 * Whether `value` still equals a stored value, including the order of properties. A class instance may have changed in a
 * private field, so it never does, which only costs a needless write.
 */
export function isUnchanged(stored: unknown, value: unknown): boolean {
  if (!isObject(stored) || !isObject(value)) return Object.is(stored, value);
  const prototype: unknown = Object.getPrototypeOf(stored);
  if (prototype !== Object.getPrototypeOf(value)) return false;
  if (prototype === Array.prototype) return hasSameElements(stored as unknown[], value as unknown[]);
  if (prototype !== Object.prototype && prototype !== null) {
    if (isBytes(stored)) return hasSameBytes(stored, value as Uint8Array);
    if (!hasSameContents(stored, value, prototype)) return false;
  }
  const keys = Object.keys(stored);
  let count = 0;
  for (const key in value) {
    if (key !== keys[count++] || !isUnchanged(stored[key as never], value[key as never])) return false;
  }
  return count === keys.length;
}

function hasSameElements(stored: readonly unknown[], value: readonly unknown[]): boolean {
  if (stored.length !== value.length) return false;
  for (let at = 0; at < stored.length; at++) {
    // A hole has to be told from undefined, which is rare enough to count as a change.
    if (stored[at] === undefined || !isUnchanged(stored[at], value[at])) return false;
  }
  // This finds other properties, and is much faster than listing the keys.
  return Object.values(value).length === value.length;
}

const hasSameBytes = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, at) => byte === b[at]);

function hasSameContents(stored: object, value: object, prototype: unknown): boolean {
  if (prototype === Date.prototype) return Object.is(Number(stored), Number(value));
  return (
    (prototype === Map.prototype || prototype === Set.prototype) && isUnchanged(childrenOf(stored), childrenOf(value))
  );
}
