import type { Entry, EntryType } from '@raft/core';
import { readUint64 } from './frame.js';

/*
 * ENTRY, in the payload of a batch frame. Entries follow one another without a gap; their indexes count up from the
 * frame's `first index`.
 *
 *    0  u32      bytes of data
 *    4  u8       type
 *    5  3 bytes  unused
 *    8  u64      term
 *   16           data
 */

export const ENTRY_HEADER_BYTES = 16;

/** Returns the offset after the entry. `view` covers the same bytes as `buffer`. */
export function writeEntry(buffer: Buffer, view: DataView, at: number, { data, term, type }: Entry): number {
  view.setUint32(at, data.length, true);
  view.setUint32(at + 4, type, true);
  view.setUint32(at + 8, term >>> 0, true);
  view.setUint32(at + 12, (term / 4_294_967_296) >>> 0, true);
  buffer.set(data, at + ENTRY_HEADER_BYTES);
  return at + ENTRY_HEADER_BYTES + data.length;
}

export function dataBytesOf(buffer: Buffer, at: number): number {
  return buffer.readUInt32LE(at);
}

export function typeOf(buffer: Buffer, at: number): EntryType {
  return buffer[at + 4] as EntryType;
}

export function termOf(buffer: Buffer, at: number): number {
  return readUint64(buffer, at + 8);
}
