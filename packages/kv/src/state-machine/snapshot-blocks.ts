import { StorageError } from '@raft/core';
import { crc32, joined } from '@raft/core/internal';
import { asBuffer, toBinary, writeBinary } from '../bytes.js';
import { copySpan } from './arena/spans.js';
import type { ByteQueue } from './byte-queue.js';

// A snapshot is a sequence of blocks, independent of how it is split into chunks. Integers are little-endian.
//
//   block    uint32 bytes of the body | uint32 CRC-32 | body
//            The CRC covers the length and the body, and continues from the previous block's, so that a missing,
//            duplicated or reordered block is detected.
//   body     uint8 kind | items of that kind (see snapshot.ts)

export const blockHeaderBytes = 8;
const twoTo32 = 0x1_0000_0000;

/** Record bytes per block, unless a single record is larger. A block takes a few hundred microseconds to process. */
const blockBytes = 64 * 1024;
/** No record is this large, so a greater length indicates corruption and the reader fails immediately. */
const maxBodyBytes = 256 * 1024 * 1024;

/** Packs items into blocks. */
export class BlockWriter {
  #block: Uint8Array = new Uint8Array(0);
  #at = 0;
  #crc = 0;

  /** Reserves space for an item. Returns the previous block if the item starts a new one. */
  begin(kind: number, bytes: number): Uint8Array | undefined {
    if (this.#block[blockHeaderBytes] === kind && this.#at + bytes <= this.#block.length) return undefined;
    const previous = this.#at === 0 ? undefined : this.seal();
    this.#block = asBuffer(new Uint8Array(blockHeaderBytes + 1 + Math.max(blockBytes, bytes)));
    this.#block[blockHeaderBytes] = kind;
    this.#at = blockHeaderBytes + 1;
    return previous;
  }

  /** Makes the next item start a new block, even if it has the same kind. */
  endBlock(): void {
    this.#block = this.#block.subarray(0, this.#at);
  }

  /** Fills in the length and checksum of the current block, and returns it. */
  seal(): Uint8Array {
    const block = this.#block.subarray(0, this.#at);
    block.set(this.headerOf(block.subarray(blockHeaderBytes)));
    return block;
  }

  /** Returns the length and checksum that make `body` the next block. */
  headerOf(body: Uint8Array): Uint8Array {
    const header = new Uint8Array(blockHeaderBytes);
    writeUint32(header, 0, body.length);
    this.#crc = crc32(body, crc32(header.subarray(0, 4), this.#crc));
    writeUint32(header, 4, this.#crc);
    return header;
  }

  uint8(value: number): void {
    this.#block[this.#at++] = value;
  }

  uint32(value: number): void {
    writeUint32(this.#block, this.#at, value);
    this.#at += 4;
  }

  uint64(value: number): void {
    this.uint32(value % twoTo32);
    this.uint32(Math.floor(value / twoTo32));
  }

  binary(text: string): void {
    writeBinary(this.#block, text, this.#at);
    this.#at += text.length;
  }

  span(bytes: Uint8Array, start: number, end: number): void {
    copySpan(bytes, start, end, this.#block, this.#at);
    this.#at += end - start;
  }

  queued(queue: ByteQueue, start: number, end: number): void {
    queue.copy(start, end, this.#block, this.#at);
    this.#at += end - start;
  }
}

/** Reads the fields of a block's body. Throws {@link StorageError} at the end of the body. */
export class BodyReader {
  readonly bytes: Uint8Array;
  #at = 0;

  constructor(body: Uint8Array) {
    this.bytes = body;
  }

  get done(): boolean {
    return this.#at === this.bytes.length;
  }

  uint8(): number {
    return this.bytes[this.take(1)]!;
  }

  uint32(): number {
    return readUint32(this.bytes, this.take(4));
  }

  uint64(): number {
    const value = this.uint32() + this.uint32() * twoTo32;
    if (value > Number.MAX_SAFE_INTEGER) throw corrupt('an integer is too large');
    return value;
  }

  binary(length: number): string {
    return toBinary(this.bytes, this.take(length), this.#at);
  }

  /** Skips a field and returns its position in {@link bytes}. */
  take(bytes: number): number {
    if (this.#at + bytes > this.bytes.length) throw corrupt('truncated record');
    this.#at += bytes;
    return this.#at - bytes;
  }
}

/** Yields the verified body of each block. */
export async function* bodiesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const blocks = new BlockReader();
  for await (const chunk of chunks) {
    blocks.push(chunk);
    for (let body = blocks.next(); body !== undefined; body = blocks.next()) yield body;
  }
  if (blocks.partialBytes > 0) throw corrupt('truncated data');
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
    const whole = asBuffer(joined(this.#chunks.slice(0, count)));
    this.#chunks.splice(0, count, whole);
    return whole;
  }
}

export function corrupt(what: string): StorageError {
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
