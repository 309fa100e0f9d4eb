import { FRAME_HEADER_BYTES, frameBytes, payloadIsIntact, readHeader, sealFrame } from './frame.js';
import type { FrameType } from './frame.js';
import { FORMAT_VERSION, PREAMBLE_BYTES, readPreamble, writePreamble } from './preamble.js';

/** The framing of a standalone message: a superblock slot or the `change` file. */
export interface MessageFraming {
  readonly magic: Buffer;
  readonly type: FrameType;
  /** The superblock's slot; otherwise 0. */
  readonly segment: number;
  readonly salt: number;
}

/** A preamble and one frame with the message. */
export function encodeMessageFile({ magic, type, segment, salt }: MessageFraming, message: Uint8Array): Buffer {
  const bytes = Buffer.alloc(PREAMBLE_BYTES + frameBytes(message.length));
  writePreamble(bytes, magic, FORMAT_VERSION);
  bytes.set(message, PREAMBLE_BYTES + FRAME_HEADER_BYTES);
  const unused = { writeOffset: 0, previous: 0, firstIndex: 0, count: 0, flags: 0 };
  const fields = { ...unused, segment, offset: PREAMBLE_BYTES, controlBytes: message.length, type };
  sealFrame(bytes, PREAMBLE_BYTES, message.length, fields, salt);
  return bytes;
}

export interface MessageFile {
  readonly message: Buffer;
  /** Not covered by the checksum. If it differs although the frame is valid, another release wrote the file. */
  readonly version: number;
  /** Bytes of preamble and frame. */
  readonly length: number;
}

/** Returns undefined unless `bytes` starts with valid output of {@link encodeMessageFile}. */
export function decodeMessageFile(
  { magic, type, segment, salt }: MessageFraming,
  bytes: Buffer,
): MessageFile | undefined {
  const preamble = readPreamble(bytes, magic);
  const payload = PREAMBLE_BYTES + FRAME_HEADER_BYTES;
  if (!preamble || bytes.length < payload) return undefined;
  const header = readHeader(bytes, PREAMBLE_BYTES, segment, PREAMBLE_BYTES, salt);
  if (header?.type !== type || PREAMBLE_BYTES + header.length > bytes.length) return undefined;
  if (!payloadIsIntact(bytes, PREAMBLE_BYTES, header, salt)) return undefined;
  const message = bytes.subarray(payload, payload + header.controlBytes);
  return { message, version: preamble.version, length: PREAMBLE_BYTES + header.length };
}
