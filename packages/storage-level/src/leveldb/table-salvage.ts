import { crc32c } from './crc32c.js';
import { readVarint } from './log-file.js';
import { compareKeys, endOf, footerBytes, isIntact, keysOf, layoutOf, magic, trailerBytes } from './table.js';
import type { Block } from './table.js';
import { unreadable } from './table-check.js';

/** LevelDB's default: every 16th key in a block is stored without prefix compression. */
const restartInterval = 16;
/** The block search stops after checksumming this many bytes per byte of the table. */
const maxSearch = 1000;
/** Reading an entry costs as much as checksumming this many bytes. */
const bytesPerEntry = 50;

/**
 * Rebuilds a corrupt table so that LevelDB's repair can recover everything readable. Corrupt blocks get an invalid type
 * so that LevelDB skips them. The result has no filter.
 */
export function savable(table: Buffer): Buffer {
  const blocks = layoutOf(table)?.blocks ?? searchBlocks(table);
  if (blocks.length === 0) return Buffer.alloc(0);
  const end = endOf(blocks.at(-1)!);
  const kept = Buffer.from(table.subarray(0, end));
  for (const { offset, size } of unreadable(table, blocks)) kept[offset + size] = 0xff;
  const [meta, index] = [encodeIndex([]), encodeIndex(blocks)];
  const footer = Buffer.alloc(footerBytes);
  writeNumbers(footer, [end, meta.length - trailerBytes, end + meta.length, index.length - trailerBytes]);
  magic.copy(footer, footerBytes - magic.length);
  return Buffer.concat([kept, meta, index, footer]);
}

/** Finds the intact, uncompressed blocks of a table whose index is corrupt. */
function searchBlocks(table: Buffer): Block[] {
  const blocks: Block[] = [];
  const search = { table, left: table.length * maxSearch };
  for (let offset = 0; offset >= 0 && offset < table.length && search.left > 0;) {
    const block = blockAt(search, offset, blocks.at(-1)?.lastKey);
    if (block !== undefined) blocks.push(block);
    // After corruption, the next block can start anywhere. Its first entry has no shared prefix, so it starts with a
    // zero.
    offset = block === undefined ? table.indexOf(0, offset + 1) : endOf(block);
  }
  return blocks;
}

/** The block at this offset, if there is one and its keys are greater than `before`. */
function blockAt(search: { table: Buffer; left: number }, offset: number, before?: Buffer): Block | undefined {
  const { table } = search;
  let entries = 0;
  let end = offset;
  for (let keyBytes = 0; ; entries++) {
    const shared = readVarint(table, end);
    const other = readVarint(table, shared.end);
    const length = readVarint(table, other.end);
    search.left -= bytesPerEntry;
    // Keys are at least 8 bytes long, so two zeros cannot start an entry. They start the restart array, whose first
    // offset is 0.
    if (shared.value + other.value === 0) break;
    if (!(shared.value <= keyBytes && shared.value + other.value >= 8)) return undefined;
    keyBytes = shared.value + other.value;
    end = length.end + other.value + length.value;
    if (!(end < table.length)) return undefined;
  }
  const place = { offset, size: end + 4 * (Math.ceil(entries / restartInterval) + 1) - offset };
  if (entries === 0 || endOf(place) > table.length) return undefined;
  search.left -= place.size;
  const keys = isIntact(table, place) ? keysOf(table, place) : undefined;
  if (keys === undefined || (before !== undefined && compareKeys(before, keys[0]!) >= 0)) return undefined;
  return { ...place, lastKey: keys.at(-1)! };
}

/** Encodes an index block and its trailer, without prefix compression. */
function encodeIndex(blocks: readonly Block[]): Buffer {
  const offsets: number[] = [];
  const parts: Buffer[] = [];
  let end = 0;
  for (const { offset, size, lastKey } of blocks) {
    const place = Buffer.alloc(20);
    const placeBytes = writeNumbers(place, [offset, size]);
    const head = Buffer.alloc(20);
    const headBytes = writeNumbers(head, [0, lastKey.length, placeBytes]);
    const entry = Buffer.concat([head.subarray(0, headBytes), lastKey, place.subarray(0, placeBytes)]);
    offsets.push(end);
    parts.push(entry);
    end += entry.length;
  }
  if (offsets.length === 0) offsets.push(0);
  const tail = Buffer.alloc(4 * (offsets.length + 1) + trailerBytes);
  for (const [i, number] of [...offsets, offsets.length].entries()) tail.writeUInt32LE(number, 4 * i);
  const block = Buffer.concat([...parts, tail]);
  block.writeUInt32LE(crc32c(block, 0, block.length - 4), block.length - 4);
  return block;
}

/** Writes varints (see `readVarint`) and returns the offset after them. */
function writeNumbers(bytes: Buffer, numbers: readonly number[]): number {
  let end = 0;
  for (const number of numbers) {
    let left = number;
    for (; left >= 0x80; left = Math.floor(left / 128)) bytes[end++] = (left % 128) | 0x80;
    bytes[end++] = left;
  }
  return end;
}
