import type { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';

/**
 * Adapts a parser to the fuzzer. The parser must decode every valid input to the original value, and may reject other
 * input only with a documented error. Any value that it accepts must survive a round trip unchanged.
 */
export interface Parser<Value = unknown> {
  readonly name: string;
  /** Generates a valid value. */
  make(rng: Rng): Value;
  /** Encodes a value. Returns undefined for values that can be decoded but are never encoded. */
  write(value: Value): Uint8Array | undefined;
  read(bytes: Uint8Array): Value | Promise<Value>;
  /** Whether `read` is allowed to throw this error for malformed input. */
  isDocumented(error: unknown): boolean;
  /** Recomputes the checksums in place, so that a mutated input passes checksum validation. */
  seal?(bytes: Uint8Array): void;
  /** Returns the offsets of fixed-width numbers, such as lengths and counts, which mutations target more often. */
  numbers?(bytes: Uint8Array): readonly number[];
}

/** Thrown by the adapters of parsers that return undefined for malformed input. */
export class Malformed extends Error {}

export function defined<T>(value: T | undefined): T {
  if (value === undefined) throw new Malformed('malformed');
  return value;
}

export const isMalformed = (error: unknown): boolean => error instanceof Malformed;

/** Whether an error was thrown deliberately, as opposed to a TypeError or RangeError caused by a bug. */
export function isPlainError(error: unknown): boolean {
  return error instanceof Error && ['Error', 'SyntaxError'].includes(error.name);
}

/**
 * Compares two values deeply and returns the path of the first difference, or undefined if they are equal. Byte arrays
 * are compared by content regardless of their class, and a missing property equals undefined.
 */
export function difference(a: unknown, b: unknown, path = ''): string | undefined {
  if (Object.is(a, b)) return undefined;
  const here = `${path || 'the root'}: ${String(a)}, ${String(b)}`;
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
