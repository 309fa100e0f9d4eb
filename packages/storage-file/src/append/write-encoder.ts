import type { Entry, LogIndex } from '@raft/core';
import { ENTRY_HEADER_BYTES, writeEntry } from '../format/entry.js';
import { FRAME_HEADER_BYTES, FrameFlag, FrameType, frameBytes, sealFrame } from '../format/frame.js';
import { encodeSegment } from '../format/records.js';
import type { SegmentRecord } from '../format/records.js';
import { FORMAT_VERSION, PREAMBLE_BYTES, segmentMagic, writePreamble } from '../format/preamble.js';
import type { FramePlace } from '../log/sparse-index.js';

/** A batch is split into frames of about this size, which limits how much a read must verify to get at one entry. */
const frameTargetBytes = 256 * 1024;
const largestKeptBuffer = 4 * 1024 * 1024;

/** Returns an upper bound on the number of bytes that {@link WriteEncoder.batch} writes. */
export function batchBytesBound(controlBytes: number, entries: readonly Entry[]): number {
  let bytes = controlBytes + entries.length * ENTRY_HEADER_BYTES;
  for (const entry of entries) bytes += entry.data.length;
  // Any two consecutive frames together exceed the target size, which bounds the number of frames.
  const frames = 2 * Math.floor(bytes / frameTargetBytes) + 2;
  return bytes + frames * (FRAME_HEADER_BYTES + 8);
}

/** Encodes one write to a segment: its header if it is new, then one or more batches. */
export class WriteEncoder {
  readonly #salt: number;
  #buffer: Buffer = Buffer.allocUnsafeSlow(64 * 1024);
  #view: DataView = new DataView(this.#buffer.buffer);
  #length = 0;
  #segment = 0;
  #start = 0;
  #previous = 0;

  constructor(salt: number) {
    this.#salt = salt;
  }

  get length(): number {
    return this.#length;
  }

  /** Checksum of the last frame, for the frame after it. */
  get previous(): number {
    return this.#previous;
  }

  /** Valid until the next `begin`, as the buffer is reused. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Starts a write at `offset` of a segment. `previous` is the checksum of the frame before it. */
  begin(segment: number, offset: number, previous: number): void {
    this.#segment = segment;
    this.#start = offset;
    this.#previous = previous;
    this.#length = 0;
    if (this.#buffer.length > largestKeptBuffer) this.#resize(64 * 1024);
  }

  segment(record: SegmentRecord): void {
    const payload = encodeSegment(record);
    this.#reserve(PREAMBLE_BYTES + frameBytes(payload.length));
    writePreamble(this.#buffer, segmentMagic, FORMAT_VERSION);
    this.#length += PREAMBLE_BYTES;
    this.#buffer.set(payload, this.#length + FRAME_HEADER_BYTES);
    this.#seal(payload.length, {
      controlBytes: payload.length,
      firstIndex: 0,
      count: 0,
      flags: 0,
      type: FrameType.segment,
    });
  }

  /**
   * Encodes a batch and returns the positions of the frames that contain entries. `bound` is the result of {@link
   * batchBytesBound}. `firstIndex` is the index of the first entry, or the next index if there are no entries.
   */
  batch(control: Uint8Array, entries: readonly Entry[], firstIndex: LogIndex, bound: number): FramePlace[] {
    this.#reserve(bound);
    const buffer = this.#buffer;
    const view = this.#view;
    const places: FramePlace[] = [];
    let flags: number = FrameFlag.firstOfBatch;
    let next = 0;
    let controlBytes = control.length;
    buffer.set(control, this.#length + FRAME_HEADER_BYTES);
    do {
      const from = next;
      const start = this.#length + FRAME_HEADER_BYTES + controlBytes;
      const limit = this.#length + FRAME_HEADER_BYTES + frameTargetBytes;
      let at = start;
      for (; next < entries.length; next++) {
        const entry = entries[next]!;
        if (next > from && at + ENTRY_HEADER_BYTES + entry.data.length > limit) break;
        at = writeEntry(buffer, view, at, entry);
      }
      if (next === entries.length) flags |= FrameFlag.lastOfBatch;
      if (next > from) places.push({ index: firstIndex + from, offset: this.#start + this.#length });
      const payloadBytes = at - this.#length - FRAME_HEADER_BYTES;
      const fields = { controlBytes, firstIndex: firstIndex + from, count: next - from, flags, type: FrameType.batch };
      this.#seal(payloadBytes, fields);
      flags = 0;
      controlBytes = 0;
    } while (next < entries.length);
    return places;
  }

  #seal(
    payloadBytes: number,
    fields: { controlBytes: number; firstIndex: number; count: number; flags: number; type: FrameType },
  ): void {
    const at = this.#length;
    const { controlBytes, firstIndex, count, flags, type } = fields;
    // List the fields explicitly because this is the hot write path and object spread is many times slower.
    const header = {
      segment: this.#segment,
      offset: this.#start + at,
      writeOffset: this.#start,
      previous: this.#previous,
      controlBytes,
      firstIndex,
      count,
      flags,
      type,
    };
    this.#previous = sealFrame(this.#buffer, at, payloadBytes, header, this.#salt);
    this.#length += frameBytes(payloadBytes);
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed > this.#buffer.length) this.#resize(Math.max(needed, this.#buffer.length * 2));
  }

  #resize(bytes: number): void {
    const buffer = Buffer.allocUnsafeSlow(bytes);
    this.#buffer.copy(buffer, 0, 0, this.#length);
    this.#buffer = buffer;
    this.#view = new DataView(buffer.buffer);
  }
}
