import { writeUtf8 } from '../../../util/utf8.js';
import { keyInRecord, valueInRecord } from '../../keyed/records.js';

// A packed row is a small integer in its page's array, which locates its record in the page's buffer. From the lowest bit, it has a
// flag, the record's length and its offset. V8 stores such a number in the array itself.

const LENGTH_BITS = 10;

/** Records outside the JavaScript heap. Bytes are only ever appended, so the copies of a page can share them. */
export interface Records {
  readonly bytes: Uint8Array;
  length: number;
}

/** A page has `records` if any of its slots is a number. */
export type RecordPage<Row = unknown> = (Row | number)[] & { records?: Records | undefined };
type ReadonlyPage = readonly unknown[] & { readonly records?: Records | undefined };

export const startOf = (slot: number): number => slot >> (LENGTH_BITS + 1);
const lengthOf = (slot: number): number => (slot >> 1) & ((1 << LENGTH_BITS) - 1);
export const isFlagged = (slot: number): boolean => (slot & 1) === 1;
export const unflagged = (slot: number): number => slot & ~1;

export const recordsOf = (page: ReadonlyPage): Records => page.records!;

export const withRecords = <Row>(slots: (Row | number)[], records: Records | undefined): RecordPage<Row> =>
  Object.assign(slots, { records });

export const keyAt = ({ bytes }: Records, slot: number): string => keyInRecord(bytes, startOf(slot));

export const valueAt = ({ bytes }: Records, slot: number): unknown =>
  valueInRecord(bytes, startOf(slot), startOf(slot) + lengthOf(slot));

/** The bytes of the records that the page still uses. */
export function usedBytesOf(page: ReadonlyPage): number {
  let bytes = 0;
  for (const slot of page) if (typeof slot === 'number') bytes += lengthOf(slot);
  return bytes;
}

/** Ensures that `bytes` can be appended. A new buffer is larger than necessary by the factor `growth`. */
export function reserve(page: RecordPage, bytes: number, growth: number): void {
  const { records } = page;
  if (records === undefined || records.length + bytes > records.bytes.length)
    compact(page, Math.ceil(growth * (usedBytesOf(page) + bytes)));
}

/** Moves the records that the page still uses to a new buffer, in key order. */
export function compact(page: RecordPage, capacity: number): void {
  const old = page.records?.bytes;
  const records = capacity === 0 ? undefined : { bytes: new Uint8Array(capacity), length: 0 };
  for (let at = 0; records !== undefined && at < page.length; at++) {
    if (typeof page[at] !== 'number') continue;
    const { start, end, last } = runAt(page, at);
    records.bytes.set(old!.subarray(start, end), records.length);
    const shift = (records.length - start) << (LENGTH_BITS + 1);
    for (let each = at; each <= last; each++) (page[each] as number) += shift;
    records.length += end - start;
    at = last;
  }
  page.records = records;
}

/** The bytes of the slots from `first` to `last`, which follow each other in the buffer too. */
export function runAt(page: ReadonlyPage, first: number): { start: number; end: number; last: number } {
  const start = startOf(page[first] as number);
  let [end, at] = [start, first];
  for (let slot; at < page.length && typeof (slot = page[at]) === 'number' && startOf(slot) === end; at++)
    end += lengthOf(slot);
  return { start, end, last: at - 1 };
}

/** Appends a record for which there is space, and returns its slot. */
export function append(page: RecordPage, record: Uint8Array | string, flag: boolean): number {
  const records = page.records!;
  const start = records.length;
  if (typeof record === 'string') records.length += writeUtf8(records.bytes, record, start);
  else {
    records.bytes.set(record, start);
    records.length += record.length;
  }
  return (((start << LENGTH_BITS) | (records.length - start)) << 1) | (flag ? 1 : 0);
}
