import type { FileWindow } from '../disk/file-window.js';
import { isZero } from '../disk/file-window.js';
import { logCorruption } from '../errors.js';
import { FRAME_HEADER_BYTES, payloadIsIntact, readHeader } from '../format/frame.js';
import type { FrameHeader } from '../format/frame.js';
import type { ScanEnd } from './frame-scan.js';

/*
 * TORN WRITE OR CORRUPTION?
 *
 * The log ends at the first position without a valid frame. If only zeros follow, it ended cleanly. Otherwise there are
 * two possibilities. If a crash tore the last write, that write was never acknowledged and can be truncated. If an
 * acknowledged write was corrupted later, the log must not be truncated, because the node would lose entries that the
 * cluster relies on.
 *
 * The data is corrupt if any of the following is true:
 *
 * - It is before a position that the superblock or its mark records as durable.
 * - A valid frame of a later write follows. A write begins only once all earlier ones are durable.
 * - The frame has no gap. Segments are zero-filled before use, so the unwritten parts of a torn write read as zeros:
 *   either whole sectors or everything from some byte to the end. A frame without such a gap was written completely
 *   and corrupted afterwards.
 */

const sectorBytes = 512;

export interface Tail extends ScanEnd {
  readonly path: string;
  readonly segment: number;
  readonly salt: number;
  /** The segment is known to be durable up to this offset. */
  readonly durableOffset: number;
  /** The entry after the last valid one. */
  readonly nextIndex: number;
}

/**
 * Examines the data after the last valid frame. Resolves with the size of the torn write in bytes, which the caller
 * overwrites with zeros, or 0 if there is none. Throws `StorageError` `RAFT_STORAGE_CORRUPT` on corruption.
 * `isSurelyTorn` means that the caller has already found a gap at `tail.brokenAt`.
 */
export async function inspectTail(window: FileWindow, tail: Tail, isSurelyTorn = false): Promise<number> {
  if (tail.offset < tail.durableOffset) {
    throw logCorruption(tail, `the log is durable up to offset ${tail.durableOffset}`);
  }
  const lastByte = await window.lastNonZero(tail.offset);
  if (lastByte < 0) return 0;
  const later = await lastFrame(window, tail, lastByte);
  if (later && later.writeOffset > tail.offset) {
    throw logCorruption(tail, `an intact record follows at offset ${later.offset}`, later.firstIndex - 1);
  }
  if (!isSurelyTorn && !(await isTorn(window, tail)))
    throw logCorruption(tail, 'a completely written record failed verification');
  return lastByte + 1 - tail.offset;
}

/** Returns the last valid frame between `tail.brokenAt` and `lastByte`. */
async function lastFrame(window: FileWindow, tail: Tail, lastByte: number): Promise<FrameHeader | undefined> {
  let found: FrameHeader | undefined;
  for (let offset = tail.brokenAt; offset + FRAME_HEADER_BYTES <= lastByte + 1; offset += 8) {
    if (!window.has(offset, FRAME_HEADER_BYTES)) await window.load(offset, FRAME_HEADER_BYTES);
    const header = readHeader(window.buffer, window.at(offset), tail.segment, offset, tail.salt);
    if (!header || header.length > window.size - offset) continue;
    await window.load(offset, header.length);
    if (!payloadIsIntact(window.buffer, window.at(offset), header, tail.salt)) continue;
    found = header;
    offset += header.length - 8;
  }
  return found;
}

/** Returns whether part of the frame at `tail.brokenAt` is missing. */
async function isTorn(window: FileWindow, tail: Tail): Promise<boolean> {
  const offset = tail.brokenAt;
  const left = window.size - offset;
  if (left < FRAME_HEADER_BYTES) return false;
  await window.load(offset, FRAME_HEADER_BYTES);
  const header = readHeader(window.buffer, window.at(offset), tail.segment, offset, tail.salt);
  if (header && (header.previous !== tail.brokenPrevious || header.length > left)) return false;
  const length = header ? header.length : FRAME_HEADER_BYTES;
  await window.load(offset, length);
  const frame = window.buffer.subarray(window.at(offset), window.at(offset) + length);
  return hasMissingPart(frame, offset);
}

/** Returns whether a whole sector or the frame's last byte is zero. A complete frame never ends in zero. */
function hasMissingPart(bytes: Buffer, offset: number): boolean {
  if (bytes[bytes.length - 1] === 0) return true;
  let at = 0;
  while (at < bytes.length) {
    const end = Math.min(bytes.length, at + sectorBytes - ((offset + at) % sectorBytes));
    if (isZero(bytes.subarray(at, end))) return true;
    at = end;
  }
  return false;
}
