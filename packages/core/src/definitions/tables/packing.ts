import { isObject } from '../../serializer/objects.js';

// Which rows are worth keeping as records (`packed-rows.ts`). This affects only speed and memory, so members may disagree.

/** The first call that uses a packed row must parse it, which takes several times as long as copying it. These limits keep that short. */
export const MAX_RECORD_LENGTH: number = 512;
const MAX_VALUES = 32;
/** An object or array takes as long to parse as this many other values. */
const VALUES_PER_OBJECT = 4;

// The approximate sizes of V8's objects on a 64-bit machine.
const SLOT_BYTES = 8;
const STRING_BYTES = 16;
const OBJECT_BYTES = 24;
const ARRAY_BYTES = 48;
const ROW_BYTES = 48;

const TWO_BYTES = /[^\0-\xff]/;

/** A record repeats the property names, which objects share. So a row with long names and small values is smaller unpacked. */
export function isWorthPacking(record: string, key: string, row: object): boolean {
  if (record.length > MAX_RECORD_LENGTH) return false;
  const objects = [row];
  let [bytes, values] = [ROW_BYTES + key.length, VALUES_PER_OBJECT];
  for (const object of objects) {
    bytes += Array.isArray(object) ? ARRAY_BYTES : OBJECT_BYTES;
    for (const value of Array.isArray(object) ? (object as unknown[]) : Object.values(object)) {
      bytes += SLOT_BYTES + (typeof value === 'string' ? STRING_BYTES + value.length : 0);
      if ((values += isObject(value) ? VALUES_PER_OBJECT : 1) > MAX_VALUES) return false;
      if (isObject(value)) objects.push(value);
    }
  }
  return 2 * record.length <= bytes || (record.length <= bytes && !TWO_BYTES.test(record));
}
