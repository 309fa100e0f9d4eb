import type { Entry, EntryType, LogIndex } from '@raft/core';
import { DecodeError } from './decode-error.js';

// The packed entries of AppendEntries; raft.proto describes the format.

const headerBytes = 13;
const twoTo32 = 0x1_0000_0000;
/** Entry types are numbered from 0 without gaps. */
const lastEntryType = 4 satisfies EntryType;

export function packedBytes(entries: readonly Entry[]): number {
  let bytes = entries.length * headerBytes;
  for (const entry of entries) bytes += entry.data.length;
  return bytes;
}

/** Writes the entries at `at` and returns the position after them. */
export function packEntries(out: Uint8Array, at: number, entries: readonly Entry[]): number {
  let position = at;
  for (const { data, term, type } of entries) {
    const { length } = data;
    writeUint32(out, position, length);
    out[position + 4] = type;
    writeUint32(out, position + 5, term >>> 0);
    writeUint32(out, position + 9, Math.floor(term / twoTo32));
    out.set(data, position + headerBytes);
    position += headerBytes + length;
  }
  return position;
}

/** Reads the entries `first`, `first + 1`, …; their data is a view of `packed`. Throws {@link DecodeError}. */
export function unpackEntries(packed: Uint8Array, first: LogIndex): Entry[] {
  const entries: Entry[] = [];
  // Read `buffer` only once, because each access calls into the JavaScript engine.
  const { buffer, byteOffset, length: end } = packed;
  let position = 0;
  while (position < end) {
    if (end - position < headerBytes) throw new DecodeError('truncated entries: incomplete entry header');
    const length = readUint32(packed, position);
    const type = packed[position + 4]!;
    const term = readUint32(packed, position + 5) + readUint32(packed, position + 9) * twoTo32;
    const start = position + headerBytes;
    if (length > end - start) {
      throw new DecodeError(`truncated entries: expected ${length} bytes of data, got ${end - start}`);
    }
    if (type > lastEntryType) throw new DecodeError(`unknown entry type ${type}`);
    if (term > Number.MAX_SAFE_INTEGER) throw new DecodeError('entry term exceeds 2^53 - 1');
    const index = first + entries.length;
    if (index > Number.MAX_SAFE_INTEGER) throw new DecodeError('entry index exceeds 2^53 - 1');
    const data = new Uint8Array(buffer, byteOffset + start, length);
    entries.push({ index, term, type: type as EntryType, data });
    position = start + length;
  }
  return entries;
}

function writeUint32(out: Uint8Array, at: number, value: number): void {
  out[at] = value;
  out[at + 1] = value >>> 8;
  out[at + 2] = value >>> 16;
  out[at + 3] = value >>> 24;
}

function readUint32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
