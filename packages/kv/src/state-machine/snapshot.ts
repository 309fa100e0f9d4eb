import { crc32, type LogIndex, StorageError } from '@raft/core';
import { asBuffer, concat, toBinary, writeBinary } from '../bytes.js';
import { nextIteration } from '@raft/service/internal';
import type { Tree } from '../types.js';

// A snapshot is a sequence of blocks, independent of how it is split into chunks. Integers are little-endian.
//
//   block    uint32 bytes of the body | uint32 CRC-32 | body
//            The CRC covers the length and the body, and continues from the previous block's, so that a missing,
//            duplicated or reordered block is detected.
//   body     uint8 kind, then
//     0      header, the first block: "raft.kv" | uint8 version
//     1      records, in the order of their keys, each
//            uint32 bytes of the key | uint32 bytes of the value | uint64 revision | key | value
//     2      end, the last block: uint64 number of records | uint64 revision of the latest change, perhaps a deletion

const Kind = { header: 0, records: 1, end: 2 } as const;
const magic = 'raft.kv';
const version = 2;
const blockHeaderBytes = 8;
const recordHeaderBytes = 16;
const twoTo32 = 0x1_0000_0000;

/** Record bytes per block, unless a single record is larger. A block takes a few hundred microseconds to process. */
const blockBytes = 64 * 1024;
/** No record is this large, so a greater length indicates corruption and the reader fails immediately. */
const maxBodyBytes = 256 * 1024 * 1024;

/** Yields the blocks of an immutable tree, returning to the event loop after each. */
export async function* writeSnapshot(tree: Tree, latest: LogIndex): AsyncGenerator<Uint8Array> {
  const seal = sealer();
  const header = newBlock(Kind.header, magic.length + 1);
  writeBinary(header, magic, blockHeaderBytes + 1);
  header[header.length - 1] = version;
  yield seal(header, header.length);

  let block = newBlock(Kind.records, blockBytes);
  let at = blockHeaderBytes + 1;
  // The iterator reuses one array for all pairs.
  for (const [key, { value, revision }] of tree.entries(undefined, [])) {
    const bytes = recordHeaderBytes + key.length + value.length;
    if (at + bytes > block.length) {
      if (at > blockHeaderBytes + 1) {
        yield seal(block, at);
        await nextIteration();
      }
      block = newBlock(Kind.records, Math.max(blockBytes, bytes));
      at = blockHeaderBytes + 1;
    }
    at = writeRecord(block, at, key, value, revision);
  }
  if (at > blockHeaderBytes + 1) yield seal(block, at);

  const end = newBlock(Kind.end, 16);
  writeUint64(end, blockHeaderBytes + 1, tree.size);
  writeUint64(end, blockHeaderBytes + 9, latest);
  yield seal(end, end.length);
}

function newBlock(kind: number, bytes: number): Uint8Array {
  const block = asBuffer(new Uint8Array(blockHeaderBytes + 1 + bytes));
  block[blockHeaderBytes] = kind;
  return block;
}

function writeRecord(block: Uint8Array, start: number, key: string, value: string, revision: number): number {
  writeUint32(block, start, key.length);
  writeUint32(block, start + 4, value.length);
  writeUint64(block, start + 8, revision);
  writeBinary(block, key, start + recordHeaderBytes);
  writeBinary(block, value, start + recordHeaderBytes + key.length);
  return start + recordHeaderBytes + key.length + value.length;
}

/** Returns a function that fills in each block's length and running checksum. */
function sealer(): (block: Uint8Array, end: number) => Uint8Array {
  let crc = 0;
  return (block, end) => {
    writeUint32(block, 0, end - blockHeaderBytes);
    crc = crc32(block.subarray(blockHeaderBytes, end), crc32(block.subarray(0, 4), crc));
    writeUint32(block, 4, crc);
    return block.subarray(0, end);
  };
}

type Take = (key: string, value: string, revision: number) => void;

/**
 * Calls `take` for each record in order, yielding to the event loop after each block, and returns the latest revision.
 * Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if the stream is truncated, corrupt, has trailing data, or has an
 * unknown format. The caller must then discard the records it received.
 */
export async function readSnapshot(chunks: AsyncIterable<Uint8Array>, take: Take): Promise<LogIndex> {
  const reader = new BlockReader();
  const records = new RecordReader(take);
  for await (const chunk of chunks) {
    reader.push(chunk);
    for (let body = reader.next(); body !== undefined; body = reader.next()) {
      records.read(body);
      await nextIteration();
    }
  }
  if (records.latest === undefined || reader.partialBytes > 0) throw corrupt('truncated data');
  return records.latest;
}

/** Splits a stream of chunks into blocks. */
class BlockReader {
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #crc = 0;

  /** Buffered bytes of an incomplete block. */
  get partialBytes(): number {
    return this.#bytes;
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** Returns the body of the next block, or undefined if the block is incomplete. */
  next(): Uint8Array | undefined {
    if (this.#bytes < blockHeaderBytes) return undefined;
    const length = readUint32(this.#peek(blockHeaderBytes), 0);
    if (length === 0 || length > maxBodyBytes) throw corrupt(`invalid block length ${length}`);
    if (this.#bytes < blockHeaderBytes + length) return undefined;
    const block = this.#peek(blockHeaderBytes + length);
    const body = block.subarray(blockHeaderBytes, blockHeaderBytes + length);
    this.#crc = crc32(body, crc32(block.subarray(0, 4), this.#crc));
    if (readUint32(block, 4) !== this.#crc) throw corrupt('checksum mismatch');
    this.#chunks[0] = block.subarray(blockHeaderBytes + length);
    this.#bytes -= blockHeaderBytes + length;
    return body;
  }

  /** Returns at least `bytes` contiguous bytes, joining as few chunks as possible. */
  #peek(bytes: number): Uint8Array {
    const [first] = this.#chunks as [Uint8Array];
    if (first.length >= bytes) return asBuffer(first);
    let count = 0;
    let length = 0;
    while (length < bytes) length += this.#chunks[count++]!.length;
    const joined = asBuffer(concat(this.#chunks.slice(0, count)));
    this.#chunks.splice(0, count, joined);
    return joined;
  }
}

/** Reads the bodies of blocks, and checks their order. */
class RecordReader {
  readonly #take: Take;
  #started = false;
  #latest: LogIndex | undefined;
  #count = 0;
  #lastKey = '';

  constructor(take: Take) {
    this.#take = take;
  }

  /** Revision of the latest change; undefined before the end block. */
  get latest(): LogIndex | undefined {
    return this.#latest;
  }

  read(body: Uint8Array): void {
    if (this.#latest !== undefined) throw corrupt('unexpected data after the end block');
    if (!this.#started) this.#readHeader(body);
    else if (body[0] === Kind.records) this.#readRecords(body);
    else if (body[0] === Kind.end) this.#readEnd(body);
    else throw corrupt(`unknown block kind ${body[0]}`);
  }

  #readHeader(body: Uint8Array): void {
    if (body[0] !== Kind.header || body.length !== magic.length + 2 || toBinary(body, 1, body.length - 1) !== magic) {
      throw corrupt('invalid header');
    }
    const found = body.at(-1);
    if (found !== version) throw corrupt(`unsupported format version ${found} (expected ${version})`);
    this.#started = true;
  }

  #readRecords(body: Uint8Array): void {
    let at = 1;
    while (at < body.length) {
      if (body.length - at < recordHeaderBytes) throw corrupt('truncated record');
      const keyStart = at + recordHeaderBytes;
      const valueStart = keyStart + readUint32(body, at);
      const end = valueStart + readUint32(body, at + 4);
      if (end > body.length) throw corrupt('truncated record');
      const key = toBinary(body, keyStart, valueStart);
      if (key <= this.#lastKey) throw corrupt('keys are out of order');
      this.#take(key, toBinary(body, valueStart, end), readUint64(body, at + 8));
      this.#lastKey = key;
      this.#count++;
      at = end;
    }
  }

  #readEnd(body: Uint8Array): void {
    if (body.length !== 17 || readUint64(body, 1) !== this.#count)
      throw corrupt(`the end block does not match the ${this.#count} records read`);
    this.#latest = readUint64(body, 9);
  }
}

function corrupt(what: string): StorageError {
  return new StorageError('RAFT_STORAGE_CORRUPT', `cannot read the key-value snapshot: ${what}`);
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

function writeUint64(out: Uint8Array, at: number, value: number): void {
  writeUint32(out, at, value % twoTo32);
  writeUint32(out, at + 4, Math.floor(value / twoTo32));
}

function readUint64(bytes: Uint8Array, at: number): number {
  return readUint32(bytes, at) + readUint32(bytes, at + 4) * twoTo32;
}
