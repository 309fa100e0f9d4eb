import type { Dice } from '../../packages/testkit/src/simulator/shared/dice.js';

/**
 * A parser of ours as the fuzzer sees it. It has to read what was written, and to answer any other bytes with one of
 * its documented errors. What it accepts can be written again, and then reads the same.
 */
export interface Parser<Value = unknown> {
  readonly name: string;
  /** Makes a valid value. */
  make(dice: Dice): Value;
  /** Undefined for a value that it reads and never writes. */
  write(value: Value): Uint8Array | undefined;
  read(bytes: Uint8Array): Value | Promise<Value>;
  /** Whether `read` may throw this at malformed bytes. */
  isDocumented(error: unknown): boolean;
  /** Makes the checksums right again, in place, so that a mutation gets past them. */
  seal?(bytes: Uint8Array): void;
  /** Offsets at which fixed numbers lie, such as lengths and counts: mutations prefer them. */
  numbers?(bytes: Uint8Array): readonly number[];
}

/** For parsers that return undefined for malformed bytes. */
export class Malformed extends Error {}

export function defined<T>(value: T | undefined): T {
  if (value === undefined) throw new Malformed('malformed');
  return value;
}

export const isMalformed = (error: unknown): boolean => error instanceof Malformed;

/** Whether an error was thrown on purpose, and not by a mistake such as reading a property of undefined. */
export function isPlainError(error: unknown): boolean {
  return error instanceof Error && ['Error', 'SyntaxError'].includes(error.name);
}

/**
 * Returns where two values differ, or undefined if they are the same by their content: a view of any kind equals another
 * one with the same bytes, and absent is undefined.
 */
export function difference(a: unknown, b: unknown, path = ''): string | undefined {
  if (Object.is(a, b)) return undefined;
  const here = `${path || 'the whole'}: ${String(a)}, ${String(b)}`;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return here;
  if (a instanceof Uint8Array) return b instanceof Uint8Array && Buffer.compare(a, b) === 0 ? undefined : here;
  if (a instanceof Map) return b instanceof Map ? difference([...a], [...b], path) : here;
  if (a instanceof Error) return b instanceof Error && a.message === b.message ? undefined : here;
  if (Array.isArray(a) && (!Array.isArray(b) || a.length !== b.length)) return here;
  const [left, right] = [a as Record<string, unknown>, b as Record<string, unknown>];
  for (const key in left) {
    const found = difference(left[key], right[key], `${path}.${key}`);
    if (found !== undefined) return found;
  }
  for (const key in right) if (right[key] !== undefined && left[key] === undefined) return `${path}.${key}`;
  return undefined;
}
