import { StorageError } from '@raft/core';
import type { Entry } from '@raft/core';
import { SUPERBLOCK_BYTES } from '../../../packages/storage-common/src/superblock.js';
import { GroupKeys, groupOf, ownerOf } from '../../../packages/storage-level/src/format/keys.js';
import {
  decodeEntry,
  decodeRecord,
  encodeEntry,
  encodeRecord,
} from '../../../packages/storage-level/src/format/records.js';
import type { GroupRecord } from '../../../packages/storage-level/src/format/records.js';
import { decodeSuperblock, encodeSlot } from '../../../packages/storage-level/src/format/superblock.js';
import type { Superblock } from '../../../packages/storage-level/src/format/superblock.js';
import { crc32c } from '../../../packages/storage-level/src/leveldb/crc32c.js';
import { recordsOf, scanLog } from '../../../packages/storage-level/src/leveldb/log-file.js';
import { readManifest } from '../../../packages/storage-level/src/leveldb/manifest.js';
import type { Manifest } from '../../../packages/storage-level/src/leveldb/manifest.js';
import { decompress } from '../../../packages/storage-level/src/leveldb/snappy.js';
import { findUnreadable } from '../../../packages/storage-level/src/leveldb/table-check.js';
import { savable } from '../../../packages/storage-level/src/leveldb/table-salvage.js';
import {
  footerBytes,
  keysOf,
  layoutOf,
  magic,
  trailerBytes,
} from '../../../packages/storage-level/src/leveldb/table.js';
import { batchesIn } from '../../../packages/storage-level/src/leveldb/write-batch.js';
import { crc32 } from 'node:zlib';
import { fileOf, concatBytes, varint } from '../bytes.js';
import { defined, isMalformed, Malformed } from '../parser.js';
import type { Parser } from '../parser.js';
import { bytes, entries, hardState, list, name, number, maybe, snapshotMeta, termRun } from './values.js';

const salt = 7;
const isCorrupt = (error: unknown): boolean =>
  error instanceof StorageError && ['RAFT_STORAGE_CORRUPT', 'RAFT_STORAGE_IO'].includes(error.code);
const asBuffer = (input: Uint8Array): Buffer => Buffer.from(input.buffer, input.byteOffset, input.length);

/** A record's checksum covers both its database key and its value. */
const recordKey = new GroupKeys('default').record;
const sealValue = (key: Buffer) => (input: Uint8Array) => {
  if (input.length >= 4) asBuffer(input).writeUInt32LE(crc32(input.subarray(4), crc32(key, salt)), 0);
};

const record: Parser<GroupRecord> = {
  name: 'level record',
  make: (rng) => ({
    storeId: name(rng),
    hardState: hardState(rng),
    base: termRun(rng),
    last: termRun(rng),
    snapshot: maybe(rng, () => ({ id: 1, meta: snapshotMeta(rng), bytes: number(rng), chunkBytes: 9 })),
  }),
  // JSON.parse can produce Infinity, which JSON.stringify writes as null, so such a value cannot round-trip.
  write: (value) => (JSON.stringify(value).includes(':null') ? undefined : encodeRecord(salt, recordKey, value)),
  read: (input) => defined(decodeRecord(salt, recordKey, asBuffer(input)) as GroupRecord | undefined),
  isDocumented: isMalformed,
  seal: sealValue(recordKey),
};

const entryKey = new GroupKeys('default').entry(1);

const entry: Parser<Entry> = {
  name: 'level entry',
  make: (rng) => entries(rng, 1, 1)[0] ?? { index: 1, term: 0, type: 0, data: new Uint8Array(0) },
  // No election can reach a term above 2^53, so the encoder does not need to support one.
  write: (value) => (Number.isSafeInteger(value.term) ? encodeEntry(salt, entryKey, value, 0) : undefined),
  read: (input) => defined(decodeEntry(salt, entryKey, 1, asBuffer(input))).entry,
  isDocumented: isMalformed,
  seal: sealValue(entryKey),
};

const key: Parser<string> = {
  name: 'level key',
  make: name,
  write: (value) => new GroupKeys(value).entry(3),
  read(input) {
    const group = defined(ownerOf(asBuffer(input)));
    groupOf(asBuffer(input));
    return group;
  },
  isDocumented: isMalformed,
};

const superblock: Parser<Superblock> = {
  name: 'level superblock',
  make: (rng) => ({
    format: 1,
    databaseId: name(rng),
    clusterId: name(rng),
    nodeId: name(rng),
    generation: 2 * rng.whole(0, 100),
    writes: number(rng),
  }),
  write(value) {
    const { bytes, offset } = encodeSlot(value);
    return fileOf(SUPERBLOCK_BYTES, bytes, offset);
  },
  read: (input) => decodeSuperblock(fileOf(SUPERBLOCK_BYTES, input), 'raft-level').superblock,
  isDocumented: isCorrupt,
  seal: (input) => {
    if (input.length >= 4096) asBuffer(input).writeUInt32LE(crc32(input.subarray(4, 4096)), 0);
  },
  numbers: () => [4],
};

const logHeaderBytes = 7;

function logOf(records: readonly Uint8Array[]): Uint8Array {
  const file = concatBytes(records.flatMap((each) => [new Uint8Array(logHeaderBytes), each]));
  let at = 0;
  for (const { length } of records) {
    asBuffer(file).writeUInt16LE(length, at + 4);
    file[at + 6] = 1;
    at += logHeaderBytes + length;
  }
  sealLog(file);
  return file;
}

function sealLog(input: Uint8Array): void {
  const buffer = asBuffer(input);
  for (let at = 0; at + logHeaderBytes <= buffer.length;) {
    const end = at + logHeaderBytes + buffer.readUInt16LE(at + 4);
    if (end > buffer.length) return;
    buffer.writeUInt32LE(crc32c(buffer, at + 6, end), at);
    at = end;
  }
}

/** A LevelDB write-ahead log, in which each record is a write batch. */
const log: Parser<Uint8Array[]> = {
  name: 'leveldb log',
  make(rng) {
    let sequence = 1;
    return list(rng, 4, () => {
      const puts = list(rng, 3, () => [Uint8Array.of(1), ...text(bytes(rng)), ...text(bytes(rng))]);
      const head = Buffer.alloc(12);
      head.writeUInt32LE(sequence, 0);
      head.writeUInt32LE(puts.length, 8);
      sequence += puts.length;
      return concatBytes([head, ...puts.flat()]);
    });
  },
  write: (value) => (value.every(({ length }) => length < 5000) && value.length < 7 ? logOf(value) : undefined),
  read(input) {
    const buffer = asBuffer(input);
    scanLog(buffer, { batches: true });
    batchesIn(buffer);
    return [...recordsOf(buffer)];
  },
  isDocumented: () => false,
  seal: sealLog,
};

const manifest: Parser<Manifest> = {
  name: 'leveldb manifest',
  make: (rng) => ({
    log: maybe(rng, () => `${String(rng.whole(1, 999_999)).padStart(6, '0')}.log`),
    sequence: rng.whole(0, 999_999),
    tables: new Map(
      list(rng, 4, (i) => [
        i + 1,
        { level: rng.whole(0, 6), smallest: tableKey(rng.whole(0, 9)), largest: tableKey(10) },
      ]),
    ),
  }),
  write({ log, sequence, tables }) {
    if (!Number.isSafeInteger(sequence)) return undefined;
    // Skip file numbers so large that they print with an exponent, which no real database reaches.
    if (log !== undefined && !/^\d+\.log$/.test(log)) return undefined;
    const edits = [...tables].map(([number, range]) => {
      const { level = 0 } = range as { level?: number };
      const numbers = [7, level, number, 1000].map(varint);
      return concatBytes([...numbers, ...text(range.smallest), ...text(range.largest)]);
    });
    const logs = log === undefined ? [] : [concatBytes([2, Number.parseInt(log)].map(varint))];
    const file = [...logs, concatBytes([4, sequence].map(varint)), ...edits];
    return file.every(({ length }) => length < 1000) && file.length < 30 ? logOf(file) : undefined;
  },
  read: (input) => defined(readManifest(asBuffer(input))),
  isDocumented: isMalformed,
  seal: sealLog,
};

/** A LevelDB table, as the keys of each block. Salvaging any input must produce a table that LevelDB can read. */
const table: Parser<Buffer[][]> = {
  name: 'leveldb table',
  make(rng) {
    let next = 0;
    const block = (): Buffer[] => [0, 1, 2].slice(0, rng.whole(1, 3)).map(() => tableKey((next += rng.whole(1, 9))));
    return [block(), ...list(rng, 2, block)];
  },
  write(blocks) {
    const parts: Uint8Array[] = [];
    let end = 0;
    const put = (content: Uint8Array): Uint8Array => {
      const block = Buffer.concat([content, Buffer.alloc(trailerBytes)]);
      block.writeUInt32LE(crc32c(block, 0, block.length - 4), block.length - 4);
      parts.push(block);
      end += block.length;
      return concatBytes([varint(end - block.length), varint(content.length)]);
    };
    if (blocks.some((keys) => keys.length === 0)) return undefined;
    const places = blocks.map((keys) => put(blockOf(keys.map((each) => [each, new Uint8Array(3)]))));
    const meta = put(blockOf([]));
    const index = put(blockOf(blocks.map((keys, i) => [keys.at(-1)!, places[i]!])));
    const footer = Buffer.alloc(footerBytes);
    footer.set(concatBytes([meta, index]));
    footer.set(magic, footerBytes - magic.length);
    return concatBytes([...parts, footer]);
  },
  read(input) {
    const buffer = asBuffer(input);
    const saved = savable(buffer);
    if (saved.length > 0 && findUnreadable(saved) === undefined && layoutOf(saved) === undefined)
      throw new TypeError('salvaging produced an unreadable table');
    if (findUnreadable(buffer) !== undefined) throw new Malformed('LevelDB cannot read it');
    return defined(layoutOf(buffer)).blocks.map((block) => defined(keysOf(buffer, block)));
  },
  isDocumented: isMalformed,
  seal(input) {
    // Locate the blocks through the footer, which may itself have been mutated.
    const buffer = asBuffer(input);
    for (const { offset, size } of blocksIn(buffer)) {
      const end = offset + size + 1;
      if (end + 4 <= buffer.length) buffer.writeUInt32LE(crc32c(buffer, offset, end), end);
    }
  },
};

const compressed: Parser<Uint8Array> = {
  name: 'leveldb snappy',
  make: (rng) => bytes(rng, 60),
  write: (value) => {
    const parts: Uint8Array[] = [varint(value.length)];
    for (let at = 0; at < value.length; at += 60) {
      const part = value.subarray(at, at + 60);
      parts.push(Uint8Array.of((part.length - 1) << 2), part);
    }
    return concatBytes(parts);
  },
  read: (input) => defined(decompress(asBuffer(input))),
  isDocumented: isMalformed,
};

export const levelStorageParsers: readonly Parser[] = [
  record,
  entry,
  key,
  superblock,
  log,
  manifest,
  table,
  compressed,
];

const text = (value: Uint8Array): Uint8Array[] => [varint(value.length), value];

/** Returns a LevelDB internal key: the user key followed by its value type and sequence number. */
function tableKey(place: number): Buffer {
  const key = Buffer.alloc(16);
  key.write(`key ${String(place).padStart(4, '0')}`, 0, 'latin1');
  key[8] = 1;
  key[9] = 3;
  return key;
}

/** Builds a block without prefix compression, in which every entry is a restart point. */
function blockOf(entries: readonly (readonly [key: Uint8Array, value: Uint8Array])[]): Uint8Array {
  const parts = entries.map(([key, value]) =>
    concatBytes([varint(0), varint(key.length), varint(value.length), key, value]),
  );
  let end = 0;
  const offsets = parts.map(({ length }) => (end += length) - length);
  if (offsets.length === 0) offsets.push(0);
  return concatBytes([...parts, new Uint8Array(Uint32Array.of(...offsets, offsets.length).buffer)]);
}

function blocksIn(buffer: Buffer): { offset: number; size: number }[] {
  const found: { offset: number; size: number }[] = [];
  const at = buffer.length - footerBytes;
  if (at < 0) return found;
  const numbers: number[] = [];
  for (let position = at, value = 0, scale = 1; numbers.length < 4 && position < buffer.length; position++) {
    value += (buffer[position]! & 0x7f) * scale;
    scale *= 128;
    if (buffer[position]! >= 0x80) continue;
    numbers.push(value);
    [value, scale] = [0, 1];
  }
  const [meta = 0, metaSize = 0, index = 0, indexSize = 0] = numbers;
  // The data blocks end where the meta index begins. Assume that there is only one, which is the most common case.
  return [
    { offset: 0, size: meta - trailerBytes },
    { offset: meta, size: metaSize },
    { offset: index, size: indexSize },
  ].filter(({ offset, size }) => size > 0 && offset + size + trailerBytes <= buffer.length);
}
