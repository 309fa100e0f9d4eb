import { crc32c } from './crc32c.js';
import { readVarint } from './log-file.js';
import { decompress } from './snappy.js';

/*
 * LEVELDB'S TABLES (its doc/table_format.md), the files `*.ldb`
 *
 *    data blocks
 *    filter block, if there is a filter
 *    meta index block  the handle of the filter block
 *    index block       for each data block: a key greater than or equal to its last key, and its handle
 *    footer, 48 bytes  the handles of the last two blocks, zeros, and the magic number
 *
 * A block handle is an offset and a size, both varints. Each block is followed by a u8 type (0: uncompressed, 1: Snappy)
 * and a masked CRC-32C of the block and the type.
 *
 * A block is a sequence of entries. Each entry omits the key prefix that it shares with the previous one:
 *
 *    shared key length, unshared key length, value length (three varints), unshared key bytes, value
 *
 * Every 16th entry is a restart point and stores its full key. The block ends with the offsets of the restart points
 * (u32 each) and their count (u32).
 *
 * A table key is the database key followed by 8 bytes: the kind (1: put, 0: delete) and a 7-byte sequence number.
 */

export const trailerBytes = 5;
/** The end of each key: kind and sequence number. */
const numberBytes = 8;
export const footerBytes = 48;
export const magic: Buffer = Buffer.from('57fb808b247547db', 'hex');

/** The first and the last key of a table, according to the manifest. */
export interface TableRange {
  readonly smallest: Buffer;
  readonly largest: Buffer;
}

export type Place = Pick<Block, 'offset' | 'size'>;

export interface Block {
  readonly offset: number;
  readonly size: number;
  /** No key in the block is greater, and all keys in the next one are. */
  readonly lastKey: Buffer;
}

export interface TableLayout {
  readonly blocks: Block[];
  /** The filter, if there is one, and the meta index. */
  readonly meta: Place[];
}

/** Returns undefined if the footer or the index is corrupt. */
export function layoutOf(table: Buffer): TableLayout | undefined {
  const footer = table.length - footerBytes;
  if (footer < 0 || !table.subarray(-magic.length).equals(magic)) return undefined;
  const meta = readPlace(table, footer);
  const index = readPlace(table, meta.end).place;
  // The blocks follow one another without a gap.
  if (endOf(meta.place) !== index.offset || endOf(index) !== footer) return undefined;
  const content = isIntact(table, index) ? contentOf(table, index) : undefined;
  const entries = content && readEntries(content);
  if (!entries?.every(({ key }) => key.length >= numberBytes)) return undefined;
  const blocks = entries.map(({ key, value }) => ({ ...readPlace(value, 0).place, lastKey: key }));
  const offset = blocks.length === 0 ? 0 : endOf(blocks.at(-1)!);
  const filter = { offset, size: meta.place.offset - offset - trailerBytes };
  return { blocks, meta: filter.size < 0 ? [meta.place] : [filter, meta.place] };
}

function readPlace(bytes: Buffer, at: number): { place: Place; end: number } {
  const offset = readVarint(bytes, at);
  const size = readVarint(bytes, offset.end);
  return { place: { offset: offset.value, size: size.value }, end: size.end };
}

export const endOf = ({ offset, size }: Place): number => offset + size + trailerBytes;

export function isIntact(table: Buffer, { offset, size }: Place): boolean {
  const end = offset + size + 1;
  return end + 4 <= table.length && table.readUInt32LE(end) === crc32c(table, offset, end);
}

/** Returns the first key of an intact block, or undefined if it has none (a checksum can match by chance). */
export function firstKeyOf(table: Buffer, block: Place): Buffer | undefined {
  const content = contentOf(table, block);
  if (content === undefined) return undefined;
  const otherBytes = readVarint(content, 1);
  const at = readVarint(content, otherBytes.end).end;
  const key = content.subarray(at, at + otherBytes.value);
  return key.length < numberBytes ? undefined : key;
}

/** Returns undefined if corruption has left keys that are invalid or out of order. */
export function keysOf(table: Buffer, block: Place): Buffer[] | undefined {
  const content = contentOf(table, block);
  const keys = content && readEntries(content)?.map(({ key }) => key);
  if (keys === undefined || keys.length === 0 || !keys.every(isKey)) return undefined;
  return keys.every((key, i) => i === 0 || compareKeys(keys[i - 1]!, key) < 0) ? keys : undefined;
}

/**
 * No real database reaches 2^48 writes, so a sequence number with a nonzero high byte is corrupt. LevelDB's repair
 * would continue from it and soon run out of sequence numbers.
 */
const isKey = (key: Buffer): boolean =>
  key.length >= numberBytes && key[key.length - numberBytes]! <= 1 && key.at(-1) === 0;

/** For the same key in the database, the later write comes first. */
export function compareKeys(a: Buffer, b: Buffer): number {
  const order = a.subarray(0, -8).compare(b.subarray(0, -8));
  if (order !== 0) return order;
  const [first, second] = [a.readBigUInt64LE(a.length - 8), b.readBigUInt64LE(b.length - 8)];
  return first === second ? 0 : first > second ? -1 : 1;
}

interface TableEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

/** Undefined when the lengths and offsets in the block contradict one another. */
function readEntries(block: Buffer): TableEntry[] | undefined {
  if (block.length < 8) return undefined;
  const count = block.readUInt32LE(block.length - 4);
  const end = block.length - 4 * (count + 1);
  if (count === 0 || end < 0) return undefined;
  const entries: TableEntry[] = [];
  let key: Buffer = Buffer.alloc(0);
  let restarts = 0;
  for (let at = 0; at < end;) {
    const shared = readVarint(block, at);
    const other = readVarint(block, shared.end);
    const length = readVarint(block, other.end);
    const value = length.end + other.value;
    if (!(shared.value <= key.length && value + length.value <= end)) return undefined;
    if (restarts < count && block.readUInt32LE(end + 4 * restarts) === at) {
      if (shared.value > 0) return undefined;
      restarts++;
    }
    key = Buffer.concat([key.subarray(0, shared.value), block.subarray(length.end, value)]);
    at = value + length.value;
    entries.push({ key, value: block.subarray(value, at) });
  }
  return restarts === count ? entries : undefined;
}

/** The uncompressed block; undefined when its type is unknown or it cannot be decompressed. */
function contentOf(table: Buffer, { offset, size }: Place): Buffer | undefined {
  const bytes = table.subarray(offset, offset + size);
  const type = table[offset + size];
  return type === 0 ? bytes : type === 1 ? decompress(bytes) : undefined;
}
