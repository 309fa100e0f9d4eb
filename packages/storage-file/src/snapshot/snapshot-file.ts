import type { File } from '../disk/file-system.js';
import { FileCorruptionError } from '../errors.js';
import {
  FRAME_HEADER_BYTES,
  FrameType,
  frameBytes,
  payloadIsIntact,
  readHeader,
  readUint64,
  saltOf,
} from '../format/frame.js';
import type { FrameHeader } from '../format/frame.js';
import { checkVersion, FORMAT_VERSION, PREAMBLE_BYTES, readPreamble, snapshotMagic } from '../format/preamble.js';
import type { Preamble } from '../format/preamble.js';
import { decodeSnapshot } from '../format/records.js';
import type { SnapshotRecord } from '../format/records.js';
import { FOOTER_BYTES, placeInSnapshot } from '../format/snapshot.js';

const largestHeaderBytes = 1024 * 1024;

/** An open snapshot, verified except for its chunks. */
export interface SnapshotFile {
  readonly file: File;
  readonly path: string;
  readonly salt: number;
  readonly record: SnapshotRecord;
  /** Size of the data in bytes. If the end of the file is corrupt, only complete chunks are counted. */
  readonly size: number;
  /** Offset of the first chunk. */
  readonly start: number;
  /** Offset of the end frame. */
  readonly end: number;
  /** Header corruption, which is harmless if the copy in the end frame is intact. */
  readonly headCorruption: FileCorruptionError | undefined;
  readonly endCorruption: FileCorruptionError | undefined;
}

/** Reads header and end. Throws `StorageError` `RAFT_STORAGE_CORRUPT` when neither is valid. */
export async function readSnapshotFile(file: File, path: string, frameKey: string): Promise<SnapshotFile> {
  const fileBytes = await file.size();
  const head = await read(file, 0, Math.min(fileBytes, largestHeaderBytes));
  const footerOffset = Math.max(0, fileBytes - FOOTER_BYTES);
  const footer = await read(file, footerOffset, FOOTER_BYTES);
  const end = readUint64(footer, 0);
  const isOffset = end < footerOffset && footerOffset - end <= largestHeaderBytes;
  const tail = isOffset ? await read(file, end, footerOffset - end) : Buffer.alloc(0);

  const preambles = [readPreamble(head, snapshotMagic), readPreamble(footer.subarray(8), snapshotMagic)];
  const known = preambles.filter((preamble) => preamble?.version === FORMAT_VERSION) as Preamble[];
  if (known.length === 0) {
    const { version } = preambles.find((preamble) => preamble !== undefined) ?? {};
    if (version !== undefined) checkVersion(version, path);
    throw new FileCorruptionError({ path, offset: 0 }, 'the file does not start with a snapshot preamble');
  }
  // Try the checksum seed from each preamble, because either one may be corrupt.
  for (const { extra } of known) {
    const salt = saltOf(frameKey, extra);
    const first = decodeHeader(head.subarray(PREAMBLE_BYTES), PREAMBLE_BYTES, salt, FrameType.snapshot);
    const last = decodeHeader(tail, end, salt, FrameType.snapshotEnd);
    const found = first ?? last;
    if (found === undefined) continue;
    const { record } = found;
    const start = PREAMBLE_BYTES + frameBytes(found.header.controlBytes);
    const isRight = (preamble: Preamble | undefined): boolean =>
      preamble?.version === FORMAT_VERSION && preamble.extra === extra;
    const headCorruption =
      first && isRight(preambles[0])
        ? undefined
        : new FileCorruptionError({ path, offset: 0 }, 'the header is invalid');
    const common = { file, path, salt, record, start, headCorruption };
    if (last && isRight(preambles[1]))
      return { ...common, size: last.header.firstIndex, end, endCorruption: undefined };
    const chunks = Math.floor(Math.max(0, fileBytes - start) / frameBytes(record.chunkBytes));
    const endCorruption = new FileCorruptionError(
      { path, offset: footerOffset },
      'the end of the file is missing or invalid',
    );
    return { ...common, size: chunks * record.chunkBytes, end: footerOffset, endCorruption };
  }
  throw new FileCorruptionError(
    { path, offset: PREAMBLE_BYTES },
    'both the header and its copy at the end of the file are invalid',
  );
}

async function read(file: File, from: number, bytes: number): Promise<Buffer> {
  const buffer = Buffer.alloc(bytes);
  await file.read(buffer, from);
  return buffer;
}

function decodeHeader(
  buffer: Buffer,
  offset: number,
  salt: number,
  type: FrameType,
): { readonly header: FrameHeader; readonly record: SnapshotRecord } | undefined {
  const header = intactFrame(buffer, offset, salt);
  if (header?.type !== type) return undefined;
  const record = decodeSnapshot(buffer.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + header.controlBytes));
  return { header, record };
}

/**
 * Returns the header of the frame at the start of `buffer`, read from file position `offset`, or undefined if the frame
 * is corrupt.
 */
export function intactFrame(buffer: Buffer, offset: number, salt: number): FrameHeader | undefined {
  const place = placeInSnapshot(offset);
  if (offset < 0 || buffer.length < FRAME_HEADER_BYTES) return undefined;
  const header = readHeader(buffer, 0, place.segment, place.offset, salt);
  return header && header.length <= buffer.length && payloadIsIntact(buffer, 0, header, salt) ? header : undefined;
}
