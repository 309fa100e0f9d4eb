import type { FileWindow } from '../disk/file-window.js';
import { FRAME_HEADER_BYTES, payloadIsIntact, readHeader } from '../format/frame.js';
import type { FrameHeader } from '../format/frame.js';

/** Loads the frame at `offset` into the window, and returns its header. Returns undefined if there is no intact frame. */
export async function frameAt(
  window: FileWindow,
  segment: number,
  offset: number,
  salt: number,
): Promise<FrameHeader | undefined> {
  const left = window.size - offset;
  if (left < FRAME_HEADER_BYTES) return undefined;
  if (!window.has(offset, FRAME_HEADER_BYTES)) await window.load(offset, FRAME_HEADER_BYTES);
  const header = readHeader(window.buffer, window.at(offset), segment, offset, salt);
  if (!header || header.length > left) return undefined;
  if (!window.has(offset, header.length)) await window.load(offset, header.length);
  return payloadIsIntact(window.buffer, window.at(offset), header, salt) ? header : undefined;
}
