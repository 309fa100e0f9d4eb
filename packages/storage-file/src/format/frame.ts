import { crc32 } from 'node:zlib';

/*
 * FRAME, the unit of all files. A frame begins at a multiple of 8.
 *
 *    0  u32  CRC-32 of bytes 4 to 47
 *    4  u32  CRC-32 of bytes 48 to the end
 *    8  u32  bytes of the frame
 *   12  u32  number of the segment
 *   16  u32  offset of the frame in it
 *   20  u32  offset at which the write that contained this frame began
 *   24  u32  the first field of the previous frame
 *   28  u32  bytes of the Protocol Buffers message at the beginning of the payload
 *   32  u64  index of the first entry
 *   40  u32  number of entries
 *   44  u16  0
 *   46  u8   flags
 *   47  u8   type, never 0
 *   48       payload: the message, then entries
 *            0 to 7 zeros, and the byte 0xA5
 *
 * A frame is valid at only one position: its checksum covers the segment, the offset, and the previous frame's
 * checksum, and is seeded with a per-store salt. Stale data and misplaced blocks therefore cannot pass as frames. A
 * write starts only after all earlier writes are durable, so the field at offset 20 shows how much of the log was
 * durable at the time. Both the header and the frame end in a nonzero byte, which distinguishes a torn write from later
 * corruption.
 */

export const FRAME_HEADER_BYTES = 48;
const END_MARK = 0xa5;

/** These values are part of the on-disk format. Never reuse one. */
export const FrameType = {
  store: 1,
  segment: 2,
  batch: 3,
  snapshot: 4,
  snapshotChunk: 5,
  snapshotEnd: 6,
  change: 7,
} as const;
export type FrameType = (typeof FrameType)[keyof typeof FrameType];

/** A batch may span several frames. It takes effect with the one that has `lastOfBatch`. */
export const FrameFlag = { firstOfBatch: 1, lastOfBatch: 2 } as const;

export interface FrameHeader {
  readonly headerCrc: number;
  readonly payloadCrc: number;
  /** Bytes, header and padding included. */
  readonly length: number;
  readonly segment: number;
  readonly offset: number;
  readonly writeOffset: number;
  readonly previous: number;
  readonly controlBytes: number;
  readonly firstIndex: number;
  readonly count: number;
  readonly flags: number;
  readonly type: number;
}

export type FrameFields = Omit<FrameHeader, 'headerCrc' | 'payloadCrc' | 'length'>;

/** Bytes of a frame with this payload, including header, padding and end mark. */
export function frameBytes(payloadBytes: number): number {
  return (FRAME_HEADER_BYTES + payloadBytes + 8) & ~7;
}

/**
 * Writes the header and the end mark around a payload that is already in the buffer. Returns the header checksum, which
 * the next frame refers to.
 */
export function sealFrame(buffer: Buffer, at: number, payloadBytes: number, fields: FrameFields, salt: number): number {
  const end = at + frameBytes(payloadBytes);
  for (let i = at + FRAME_HEADER_BYTES + payloadBytes; i < end - 1; i++) buffer[i] = 0;
  buffer[end - 1] = END_MARK;
  buffer.writeUInt32LE(crc32(buffer.subarray(at + FRAME_HEADER_BYTES, end), salt), at + 4);
  buffer.writeUInt32LE(end - at, at + 8);
  buffer.writeUInt32LE(fields.segment, at + 12);
  buffer.writeUInt32LE(fields.offset, at + 16);
  buffer.writeUInt32LE(fields.writeOffset, at + 20);
  buffer.writeUInt32LE(fields.previous, at + 24);
  buffer.writeUInt32LE(fields.controlBytes, at + 28);
  writeUint64(buffer, at + 32, fields.firstIndex);
  buffer.writeUInt32LE(fields.count, at + 40);
  buffer.writeUInt16LE(0, at + 44);
  buffer[at + 46] = fields.flags;
  buffer[at + 47] = fields.type;
  const headerCrc = crc32(buffer.subarray(at + 4, at + FRAME_HEADER_BYTES), salt);
  buffer.writeUInt32LE(headerCrc, at);
  return headerCrc;
}

/** Returns the header at `at`, or undefined if it is not valid for this position. Does not verify the payload. */
export function readHeader(
  buffer: Buffer,
  at: number,
  segment: number,
  offset: number,
  salt: number,
): FrameHeader | undefined {
  if (buffer.readUInt32LE(at + 12) !== segment || buffer.readUInt32LE(at + 16) !== offset) return undefined;
  const headerCrc = buffer.readUInt32LE(at);
  if (crc32(buffer.subarray(at + 4, at + FRAME_HEADER_BYTES), salt) !== headerCrc) return undefined;
  return {
    headerCrc,
    payloadCrc: buffer.readUInt32LE(at + 4),
    length: buffer.readUInt32LE(at + 8),
    segment,
    offset,
    writeOffset: buffer.readUInt32LE(at + 20),
    previous: buffer.readUInt32LE(at + 24),
    controlBytes: buffer.readUInt32LE(at + 28),
    firstIndex: readUint64(buffer, at + 32),
    count: buffer.readUInt32LE(at + 40),
    flags: buffer[at + 46]!,
    type: buffer[at + 47]!,
  };
}

/** Checks the payload. The whole frame must be in the buffer. */
export function payloadIsIntact(buffer: Buffer, at: number, header: FrameHeader, salt: number): boolean {
  return crc32(buffer.subarray(at + FRAME_HEADER_BYTES, at + header.length), salt) === header.payloadCrc;
}

/** Returns the checksum seed for a store's frames. Each snapshot mixes in its own nonce. */
export function saltOf(frameKey: string, nonce = 0): number {
  return crc32(frameKey, nonce);
}

export function writeUint64(buffer: Buffer, at: number, value: number): void {
  buffer.writeUInt32LE(value >>> 0, at);
  buffer.writeUInt32LE((value / 4_294_967_296) >>> 0, at + 4);
}

export function readUint64(buffer: Buffer, at: number): number {
  return buffer.readUInt32LE(at) + buffer.readUInt32LE(at + 4) * 4_294_967_296;
}
