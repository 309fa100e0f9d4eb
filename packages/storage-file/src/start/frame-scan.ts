import type { FileWindow } from '../disk/file-window.js';
import { FrameFlag, FrameType } from '../format/frame.js';
import type { FrameHeader } from '../format/frame.js';
import { frameAt } from '../log/frame-at.js';

export interface ScanStart {
  readonly segment: number;
  readonly salt: number;
  /** Offset of the first frame. */
  readonly offset: number;
  /** Checksum of the preceding frame, or undefined if its segment has been removed. */
  readonly previous: number | undefined;
}

/** The end of a scan. It has two positions because a batch takes effect only when all its frames are present. */
export interface ScanEnd {
  /** The end of the last complete batch. */
  readonly offset: number;
  /** Checksum of the last frame before `offset`. */
  readonly previous: number;
  /** Start offset of the write that contained the last frame before `offset`, or 0 if there is none. */
  readonly writeOffset: number;
  /** The end of the last valid frame. Equal to `offset` unless a batch is unfinished. */
  readonly brokenAt: number;
  /** Checksum of the last frame before `brokenAt`. */
  readonly brokenPrevious: number;
}

/** Called for each frame. Its header lies at `at` in `buffer`, which is valid until the call returns. */
export type FrameVisitor = (header: FrameHeader, buffer: Buffer, at: number) => 'continue' | 'stop';

/** Reads a segment's frames up to the first position without a valid next frame. */
export async function scanFrames(window: FileWindow, start: ScanStart, visit: FrameVisitor): Promise<ScanEnd> {
  let offset = start.offset;
  let previous = start.previous;
  // The segment header is written together with the first batch, so no write is complete until that batch is.
  let end = { offset, previous: previous ?? 0, writeOffset: 0 };
  for (;;) {
    const header = await frameAt(window, start.segment, offset, start.salt);
    const isNext = header !== undefined && (previous === undefined || header.previous === previous);
    if (!isNext || visit(header, window.buffer, window.at(offset)) === 'stop')
      return { ...end, brokenAt: offset, brokenPrevious: previous ?? 0 };
    offset += header.length;
    previous = header.headerCrc;
    const isComplete = header.type !== FrameType.batch || (header.flags & FrameFlag.lastOfBatch) !== 0;
    if (isComplete) end = { offset, previous, writeOffset: header.writeOffset };
  }
}
