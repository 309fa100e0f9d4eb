import { isObject } from '../../../serializer/objects.js';

// Which rows are worth keeping as records (`packed-rows.ts`). This affects only speed and memory, so members may disagree.
// The rows of a custom codec are never packed.

/** The first call that uses a packed row must parse it, which takes several times as long as copying it. These limits keep that short. */
export const MAX_RECORD_LENGTH: number = 512;
const MAX_VALUES = 32;
/** An object or array takes as long to parse as this many other values. */
const VALUES_PER_OBJECT = 4;

/** Neighboring rows are usually alike, so one row decides for this many. */
export const SAMPLE_INTERVAL: number = 64;

// The approximate sizes of V8's objects on a 64-bit machine.
const SLOT_BYTES = 8;
const STRING_BYTES = 16;
const OBJECT_BYTES = 24;
const ARRAY_BYTES = 48;
const ROW_BYTES = 56;

/** `JSON.parse` shares a string up to this length among all its results, so it may cost a row nothing. */
const MAX_INTERNED_STRING = 10;
/** Rows often share a longer string, such as a template, of which each record would have a copy. */
const MAX_OWN_STRING = 48;

/** A record repeats the property names, which objects share. So a row with long names and small values is smaller unpacked. */
export function isWorthPacking(recordBytes: number, key: string, row: object): boolean {
  if (recordBytes > MAX_RECORD_LENGTH) return false;
  const size = { bytes: ROW_BYTES + key.length, values: 0 };
  addSize(row, size);
  return size.values <= MAX_VALUES && recordBytes <= size.bytes;
}

/** Stops beyond `MAX_VALUES`, which also ends a cycle. */
function addSize(value: unknown, size: { bytes: number; values: number }): void {
  const isOwnString = typeof value === 'string' && value.length > MAX_INTERNED_STRING;
  size.bytes += SLOT_BYTES + (isOwnString ? STRING_BYTES + Math.min(value.length, MAX_OWN_STRING) : 0);
  size.values += isObject(value) ? VALUES_PER_OBJECT : 1;
  if (!isObject(value) || size.values > MAX_VALUES) return;
  size.bytes += Array.isArray(value) ? ARRAY_BYTES : OBJECT_BYTES;
  if (Array.isArray(value)) for (const element of value) addSize(element, size);
  else for (const name in value) addSize(value[name as never], size);
}
