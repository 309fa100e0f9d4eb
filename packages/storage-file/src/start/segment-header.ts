import type { FileWindow } from '../disk/file-window.js';
import { isZero } from '../disk/file-window.js';
import { logCorruption } from '../errors.js';
import { FRAME_HEADER_BYTES, FrameType, payloadIsIntact, readHeader } from '../format/frame.js';
import {
  checkVersion,
  FORMAT_VERSION,
  PREAMBLE_BYTES,
  readPreamble,
  segmentMagic,
  writePreamble,
} from '../format/preamble.js';
import { decodeSegment } from '../format/records.js';
import type { SegmentRecord } from '../format/records.js';
import { inspectTail } from './torn-write.js';

export interface SegmentHeader {
  readonly record: SegmentRecord;
  /** Checksum of the last frame of the previous segment. */
  readonly previous: number;
  /** Checksum of this header's frame. */
  readonly headerCrc: number;
  /** Offset of the next frame. */
  readonly offset: number;
}

/** Undefined when the file does not begin with a valid header. */
export async function readSegmentHeader(
  window: FileWindow,
  path: string,
  id: number,
  salt: number,
): Promise<SegmentHeader | undefined> {
  if (window.size < PREAMBLE_BYTES + FRAME_HEADER_BYTES) return undefined;
  await window.load(0, PREAMBLE_BYTES + FRAME_HEADER_BYTES);
  const preamble = readPreamble(window.buffer.subarray(window.at(0)), segmentMagic);
  if (!preamble) return undefined;
  checkVersion(preamble.version, path);
  const header = readHeader(window.buffer, window.at(PREAMBLE_BYTES), id, PREAMBLE_BYTES, salt);
  if (header?.type !== FrameType.segment || header.length > window.size - PREAMBLE_BYTES) return undefined;
  await window.load(0, PREAMBLE_BYTES + header.length);
  const at = window.at(PREAMBLE_BYTES);
  if (!payloadIsIntact(window.buffer, at, header, salt)) return undefined;
  const payload = at + FRAME_HEADER_BYTES;
  const record = decodeSegment(window.buffer.subarray(payload, payload + header.controlBytes));
  if (record.segmentBytes !== window.size) {
    const place = { path, brokenAt: Math.min(record.segmentBytes, window.size), nextIndex: record.last.index + 1 };
    throw logCorruption(place, `the file has ${window.size} bytes instead of ${record.segmentBytes}`);
  }
  return { record, previous: header.previous, headerCrc: header.headerCrc, offset: PREAMBLE_BYTES + header.length };
}

interface Place {
  readonly path: string;
  readonly segment: number;
  readonly salt: number;
  readonly nextIndex: number;
  /** Checksum of the last frame of the previous segment, if there is one. */
  readonly previous: number | undefined;
}

/**
 * Examines a final segment that has no valid header. Returns normally if a crash tore the segment's first write, which
 * is harmless. Otherwise throws `StorageError` `RAFT_STORAGE_CORRUPT`.
 */
export async function checkFirstWriteTorn(window: FileWindow, place: Place): Promise<void> {
  const { path, segment, salt, nextIndex } = place;
  const preamble = await examinePreamble(window);
  const tail = { path, segment, salt, nextIndex, offset: 0, previous: 0, writeOffset: 0, durableOffset: 0 };
  if (preamble === 'torn') {
    // Valid frames may follow: they belong to the same write, whose blocks reach the disk in any order.
    await inspectTail(window, { ...tail, brokenAt: 0, brokenPrevious: 0 }, true);
  } else if (preamble === 'whole') {
    await inspectTail(window, { ...tail, brokenAt: PREAMBLE_BYTES, brokenPrevious: place.previous ?? 0 });
  } else {
    throw logCorruption({ path, brokenAt: 0, nextIndex }, 'the file does not start with a segment preamble');
  }
}

async function examinePreamble(window: FileWindow): Promise<'whole' | 'torn' | 'other'> {
  const lastByte = await window.lastNonZero(0);
  await window.load(0, Math.min(PREAMBLE_BYTES, window.size));
  const found = window.buffer.subarray(window.at(0), window.at(0) + PREAMBLE_BYTES);
  const expected = Buffer.alloc(PREAMBLE_BYTES);
  writePreamble(expected, segmentMagic, FORMAT_VERSION);
  if (found.equals(expected)) return 'whole';
  const isPrefix =
    lastByte < PREAMBLE_BYTES && found.subarray(0, lastByte + 1).equals(expected.subarray(0, lastByte + 1));
  return isZero(found) || isPrefix ? 'torn' : 'other';
}
