import { FrameError, frameChecksum, frameHeaderBytes, readUint32 } from './frame.js';
import { bulkFrameBytes, freeBuffer } from './free-buffer.js';

/** The first four bytes of an HTTP/1 response or request, or of an HTTP/2 connection. */
const httpStart = /^(?:HTTP|GET |HEAD|POST|PUT |PATC|DELE|OPTI|PRI )/;

/** The first two buffer sizes for a frame that spans chunks. After that, the buffer grows only as data arrives. */
const firstCapacityBytes = 64 * 1024;
const secondCapacityBytes = 1024 * 1024;

/**
 * Splits a byte stream into frames, regardless of chunk boundaries. A frame contained in one chunk is emitted as a view
 * of that chunk. A frame that spans chunks is assembled in a separate buffer.
 */
export class FrameReader {
  /** Maximum payload size. A larger frame is an error. The limit may change between frames. */
  maxFrameBytes: number;
  readonly #onFrame: (kind: number, payload: Uint8Array) => void;
  /** The header of the incomplete frame. */
  readonly #header = new Uint8Array(frameHeaderBytes);
  #headerReceived = 0;
  #payload: Uint8Array = new Uint8Array(0);
  #payloadReceived = 0;
  #stopped = false;
  #canFree = false;

  constructor(maxFrameBytes: number, onFrame: (kind: number, payload: Uint8Array) => void) {
    this.maxFrameBytes = maxFrameBytes;
    this.#onFrame = onFrame;
  }

  /** Whether a frame has been partially received. */
  get isPartial(): boolean {
    return this.#headerReceived > 0;
  }

  /**
   * Consumes a chunk, which must not be modified afterward. Throws {@link FrameError} or any error from `onFrame`.
   * Returns true if the chunk continued a bulk frame and no emitted frame is a view of it, so that it can be freed.
   */
  push(chunk: Uint8Array): boolean {
    this.#canFree = this.#headerReceived === frameHeaderBytes && readUint32(this.#header, 0) >= bulkFrameBytes;
    let at = 0;
    while (at < chunk.length && !this.#stopped) {
      at = this.#headerReceived === 0 ? this.#readWhole(chunk, at) : this.#readRest(chunk, at);
    }
    return this.#canFree;
  }

  /** Stops calling `onFrame`. */
  stop(): void {
    this.#stopped = true;
    this.#payload = new Uint8Array(0);
  }

  /** Emits the complete frames in the chunk and buffers any part of the next header. */
  #readWhole(chunk: Uint8Array, from: number): number {
    let at = from;
    while (chunk.length - at >= frameHeaderBytes) {
      const start = at + frameHeaderBytes;
      const end = start + this.#lengthOf(chunk, at);
      if (end > chunk.length) break;
      this.#canFree = false;
      this.#emit(chunk, at, chunk.subarray(start, end));
      at = end;
      if (this.#stopped) return at;
    }
    return this.#fillHeader(chunk, at);
  }

  /** Appends to the incomplete frame and emits it once it is complete. */
  #readRest(chunk: Uint8Array, from: number): number {
    let at = this.#fillHeader(chunk, from);
    if (this.#headerReceived < frameHeaderBytes) return at;
    const length = this.#lengthOf(this.#header, 0);
    const end = Math.min(chunk.length, at + length - this.#payloadReceived);
    this.#reserve(this.#payloadReceived + end - at, length);
    this.#payload.set(chunk.subarray(at, end), this.#payloadReceived);
    this.#payloadReceived += end - at;
    at = end;
    if (this.#payloadReceived === length) this.#emitAssembled();
    return at;
  }

  #fillHeader(chunk: Uint8Array, from: number): number {
    const end = Math.min(chunk.length, from + frameHeaderBytes - this.#headerReceived);
    for (let at = from; at < end; at += 1) this.#header[this.#headerReceived++] = chunk[at] as number;
    // A frame without a payload is complete as soon as its header is.
    if (this.#headerReceived === frameHeaderBytes && this.#lengthOf(this.#header, 0) === 0) this.#emitAssembled();
    return end;
  }

  /**
   * Grows the buffer to hold `needed` bytes of a `length`-byte payload. Allocation follows the bytes actually received,
   * so a header that announces a huge frame costs little memory.
   */
  #reserve(needed: number, length: number): void {
    if (needed <= this.#payload.length) return;
    const least = this.#payload.length === 0 ? firstCapacityBytes : secondCapacityBytes;
    const grown = Buffer.allocUnsafeSlow(Math.min(length, Math.max(least, needed * 2)));
    grown.set(this.#payload.subarray(0, this.#payloadReceived));
    if (length >= bulkFrameBytes) freeBuffer(this.#payload);
    this.#payload = grown;
  }

  #emitAssembled(): void {
    const payload = this.#payload;
    this.#payload = new Uint8Array(0);
    this.#payloadReceived = 0;
    this.#headerReceived = 0;
    this.#emit(this.#header, 0, payload);
  }

  #lengthOf(header: Uint8Array, at: number): number {
    const length = readUint32(header, at);
    if (length > this.maxFrameBytes) {
      if (httpStart.test(String.fromCharCode(...header.subarray(at, at + 4))))
        throw new FrameError('it uses HTTP, not the Raft protocol; check the port');
      throw new FrameError(`frame too large (${length} bytes, limit ${this.maxFrameBytes})`);
    }
    return length;
  }

  #emit(header: Uint8Array, at: number, payload: Uint8Array): void {
    const kind = header[at + 4] as number;
    if (frameChecksum(kind, payload) !== readUint32(header, at + 5)) throw new FrameError('frame checksum mismatch');
    this.#onFrame(kind, payload);
  }
}
