import { crc32c } from './crc32c.js';

/*
 * LEVELDB'S LOG FILES (see its doc/log_format.md): `*.log` and `MANIFEST-*`. A file is a sequence of 32 KiB blocks.
 * Records are split into parts so that no part crosses a block boundary:
 *
 *    0  u32  masked CRC-32C of type and payload
 *    4  u16  bytes of payload
 *    6  u8   1: a whole record, 2: first part, 3: middle part, 4: last part
 *    7       payload
 *
 * Fewer than 7 bytes at the end of a block remain zero.
 */

const blockBytes = 32 * 1024;
const headerBytes = 7;
const whole = 1;
const first = 2;
const middle = 3;
const last = 4;

/**
 * Corruption in the record at `offset`. It is `torn` if no record follows, because a crash may have interrupted the
 * last write and lost any of its pages. Writes are fsynced sequentially, so a later record proves that the corrupt one
 * was once durable.
 */
export interface LogCorruption {
  readonly kind: 'torn' | 'damaged';
  readonly offset: number;
}

export interface LogScan {
  readonly records: number;
  readonly corruption: LogCorruption | undefined;
}

/**
 * Scans for corruption that LevelDB would silently skip. Set `batches` if each record is a write batch with sequence
 * numbers (write-batch.ts); this also detects missing, duplicated and swapped blocks with valid checksums.
 */
export function scanLog(bytes: Buffer, { batches }: { batches: boolean }): LogScan {
  let records = 0;
  let offset = 0;
  /** Offset of the record whose parts are being read. */
  let start: number | undefined;
  let head: Buffer = Buffer.alloc(0);
  let next: bigint | undefined;
  const damaged = (at: number): LogScan => ({ records, corruption: { kind: 'damaged', offset: at } });
  while (offset < bytes.length) {
    const left = blockBytes - (offset % blockBytes);
    if (left < headerBytes) {
      if (!bytes.subarray(offset, offset + left).every((byte) => byte === 0)) return damaged(offset);
      offset += left;
      continue;
    }
    const part = readPart(bytes, offset);
    if (part === undefined) {
      const torn = !isFollowed(bytes, offset);
      return { records, corruption: { kind: torn ? 'torn' : 'damaged', offset: start ?? offset } };
    }
    if (begins(part.type) !== (start === undefined)) return damaged(start ?? offset);
    if (start === undefined) head = Buffer.alloc(0);
    start ??= offset;
    if (head.length < 12) head = Buffer.concat([head, part.payload.subarray(0, 12 - head.length)]);
    offset += headerBytes + part.payload.length;
    if (part.type !== whole && part.type !== last) continue;
    if (batches) {
      if (head.length < 12) return damaged(start);
      const sequence = head.readBigUInt64LE(0);
      if (next !== undefined && sequence !== next) return damaged(start);
      next = sequence + BigInt(head.readUInt32LE(8));
    }
    records++;
    start = undefined;
  }
  return { records, corruption: start === undefined ? undefined : { kind: 'torn', offset: start } };
}

/** Yields the records before the first corruption. */
export function* recordsOf(bytes: Buffer): Generator<Buffer> {
  for (const { record, followsCorruption } of locateRecords(bytes)) {
    if (followsCorruption) return;
    yield record;
  }
}

/** Yields all complete records. Like LevelDB, skips the rest of a block after a corrupt part. */
export function* locateRecords(
  bytes: Buffer,
): Generator<{ record: Buffer; offset: number; followsCorruption: boolean }> {
  let open: { offset: number; parts: Buffer[] } | undefined;
  let followsCorruption = false;
  for (let offset = 0; offset < bytes.length;) {
    const left = blockBytes - (offset % blockBytes);
    const part = readPart(bytes, offset);
    if (part === undefined ? left >= headerBytes : begins(part.type) !== (open === undefined)) {
      followsCorruption = true;
      open = undefined;
    }
    if (part === undefined) {
      offset += left;
      continue;
    }
    if (begins(part.type)) open = { offset, parts: [] };
    open?.parts.push(part.payload);
    offset += headerBytes + part.payload.length;
    if (open === undefined || (part.type !== whole && part.type !== last)) continue;
    yield { record: Buffer.concat(open.parts), offset: open.offset, followsCorruption };
    open = undefined;
  }
}

/** Returns a log file that contains these records. */
export function encodeLog(records: readonly Buffer[]): Buffer {
  const parts: Buffer[] = [];
  let left = blockBytes;
  for (const record of records) {
    for (let at = 0, isFirst = true; isFirst || at < record.length; isFirst = false) {
      if (left < headerBytes) {
        parts.push(Buffer.alloc(left));
        left = blockBytes;
      }
      const part = Buffer.alloc(Math.min(left, headerBytes + record.length - at));
      at += record.copy(part, headerBytes, at);
      part.writeUInt16LE(part.length - headerBytes, 4);
      if (at === record.length) part[6] = isFirst ? whole : last;
      else part[6] = isFirst ? first : middle;
      part.writeUInt32LE(crc32c(part, 6, part.length), 0);
      parts.push(part);
      left -= part.length;
    }
  }
  return Buffer.concat(parts);
}

/** Reads a varint (seven bits per byte, least significant first). `end` is the offset after it. */
export function readVarint(bytes: Buffer, at: number): { value: number; end: number } {
  for (let value = 0, scale = 1, end = at; ; scale *= 128) {
    const byte = bytes[end++] ?? 0;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) return { value, end };
  }
}

interface Part {
  readonly type: number;
  readonly payload: Buffer;
}

function readPart(bytes: Buffer, offset: number): Part | undefined {
  if (offset + headerBytes > bytes.length) return undefined;
  const type = bytes[offset + 6]!;
  const end = offset + headerBytes + bytes.readUInt16LE(offset + 4);
  const blockEnd = offset - (offset % blockBytes) + blockBytes;
  if (type < whole || type > last || end > Math.min(bytes.length, blockEnd)) return undefined;
  if (bytes.readUInt32LE(offset) !== crc32c(bytes, offset + 6, end)) return undefined;
  return { type, payload: bytes.subarray(offset + headerBytes, end) };
}

/**
 * Returns whether a record starts after the corruption. Every offset in the corrupt block is tried. Later blocks start
 * with a fragment, from which the next ones can be found. Fragments of a record that started before the corruption do
 * not count.
 */
function isFollowed(bytes: Buffer, damagedAt: number): boolean {
  const blockEnd = Math.min(bytes.length, damagedAt - (damagedAt % blockBytes) + blockBytes);
  for (let at = damagedAt + 1; at + headerBytes <= blockEnd; at++) {
    if (begins(bytes[at + 6]!) && readPart(bytes, at) !== undefined) return true;
  }
  for (let block = blockEnd; block < bytes.length; block += blockBytes) {
    for (let at = block, part = readPart(bytes, at); part !== undefined; part = readPart(bytes, at)) {
      if (begins(part.type)) return true;
      at += headerBytes + part.payload.length;
      if (at + headerBytes > block + blockBytes) break;
    }
  }
  return false;
}

function begins(type: number): boolean {
  return type === whole || type === first;
}
