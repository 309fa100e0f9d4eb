import { CommandRejectedError } from '@raft/core';
import { isBytes, isError, isInstance, storedOf } from '@raft/core/internal';

// Replacements for Node's `Buffer` and `node:util` in the parts that also run in browsers.

/**
 * Serializes any value that `structuredClone` can copy, so that equal values give equal strings. Property order, the
 * class of a byte array and undefined properties are ignored.
 */
export function describe(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  if (isInstance(value, Date)) return `Date ${value.getTime()}`;
  // Members agree only on what they store of a rejection.
  if (value instanceof CommandRejectedError) return `${value.name} ${describe(storedOf(value))}`;
  if (isError(value) || isInstance(value, RegExp)) return String(value);
  if (isInstance(value, ArrayBuffer)) return describe(new Uint8Array(value));
  if (isBytes(value)) return `bytes ${value.length === 0 ? '' : value.toHex()}`;
  if (isInstance(value, Map)) return `Map ${unordered(describeAll([...value]))}`;
  if (isInstance(value, Set)) return `Set ${unordered(describeAll([...value]))}`;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return `[${describeAll(value as unknown[]).join(', ')}]`;
  const parts = Object.entries(value).filter(([, part]) => part !== undefined);
  return unordered(parts.map(([name, part]) => `${JSON.stringify(name)}: ${describe(part)}`));
}

const unordered = (parts: readonly string[]): string => `{${parts.toSorted().join(', ')}}`;

const describeAll = (values: readonly unknown[]): string[] => Array.from(values, describe);
