import type { StorageRecord } from '@raft/core';
import { entryNote } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { FileWindow } from '../disk/file-window.js';
import { storageError, withContext } from '../errors.js';
import { dataBytesOf, ENTRY_HEADER_BYTES, termOf, typeOf } from '../format/entry.js';
import { FRAME_HEADER_BYTES, FrameType } from '../format/frame.js';
import type { FrameHeader } from '../format/frame.js';
import { segmentName, segmentPath } from '../format/layout.js';
import { PREAMBLE_BYTES } from '../format/preamble.js';
import { decodeControl, decodeSegment } from '../format/records.js';
import type { LogPlace } from '../format/records.js';
import { frameAt } from '../log/frame-at.js';

export interface LogRecordsOptions {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly ids: readonly number[];
  readonly salt: number;
  /** Where a torn write begins, if there is one. */
  readonly torn: LogPlace | undefined;
}

type State = StorageRecord['state'];

/** Lists the segments frame by frame. Invalid bytes up to the next valid frame are reported as one record. */
export async function* logRecords(options: LogRecordsOptions): AsyncGenerator<StorageRecord> {
  let previous: number | undefined;
  for (const id of options.ids) {
    const path = segmentPath(options.directory, id);
    const file = await withContext(`open ${path}`, () => options.fileSystem.open(path, 'read'));
    try {
      previous = yield* segmentRecords(options, id, new FileWindow(file, await file.size()), previous);
    } catch (error) {
      throw storageError(error, `read ${path}`);
    } finally {
      await file.close();
    }
  }
}

/** Returns the checksum of the last frame. */
async function* segmentRecords(
  { salt, torn }: LogRecordsOptions,
  id: number,
  window: FileWindow,
  before: number | undefined,
): AsyncGenerator<StorageRecord, number | undefined> {
  const file = segmentName(id);
  const end = (await window.lastNonZero(0)) + 1;
  let previous = before;
  // Skip the preamble, which is not a frame and has no checksum. `examineLog` reports a corrupt preamble.
  for (let offset = PREAMBLE_BYTES; offset < end;) {
    const isTorn = torn !== undefined && torn.segment === id && offset >= torn.offset;
    const header = await frameAt(window, id, offset, salt);
    if (header === undefined) {
      const next = await nextFrame(window, id, offset + 8, end, salt);
      const note = isTorn ? 'incomplete write' : 'invalid record: wrong checksum or position';
      const state = isTorn ? 'torn' : 'damaged';
      yield { kind: 'unknown', file, offset, size: next - offset, state, note };
      offset = next;
      previous = undefined;
      continue;
    }
    const follows = previous === undefined || header.previous === previous;
    const state: State = isTorn ? 'torn' : follows ? 'intact' : 'damaged';
    const at = window.at(offset);
    const frame = Buffer.from(window.buffer.subarray(at, at + header.length));
    yield* frameRecords(
      { file, offset, state, note: follows ? undefined : 'does not chain to the previous record' },
      header,
      frame,
    );
    offset += header.length;
    previous = header.headerCrc;
  }
  return previous;
}

interface Place {
  readonly file: string;
  readonly offset: number;
  readonly state: State;
  readonly note: string | undefined;
}

function* frameRecords(place: Place, header: FrameHeader, frame: Buffer): Generator<StorageRecord> {
  const size = FRAME_HEADER_BYTES + header.controlBytes;
  try {
    const control = frame.subarray(FRAME_HEADER_BYTES, size);
    if (header.type === FrameType.segment) {
      const { identity, last, hardState } = decodeSegment(control);
      const { clusterId, nodeId, groupId } = identity;
      const note = place.note ?? `cluster ${clusterId}, node ${nodeId}, group ${groupId}, term ${hardState.term}`;
      yield { kind: 'segment', ...place, size: header.length, index: last.index, term: last.term, note };
      return;
    }
    if (header.type !== FrameType.batch) throw new RangeError(`unexpected record type ${header.type} in the log`);
    if (header.controlBytes > 0) yield* controlRecords(place, control, size);
    yield* entryRecords(place, header, frame, size);
  } catch (error) {
    const note = `the record has a valid checksum but invalid content: ${(error as Error).message}`;
    yield { kind: 'unknown', ...place, size: header.length, state: 'damaged', note };
  }
}

function* controlRecords(place: Place, bytes: Buffer, size: number): Generator<StorageRecord> {
  const { hardState, resetTo, truncateFrom, compactTo } = decodeControl(bytes);
  if (hardState) {
    const { term, votedFor, commitIndex } = hardState;
    const note =
      place.note ?? `${votedFor === undefined ? 'no vote' : `voted for ${votedFor}`}, commit index ${commitIndex}`;
    yield { kind: 'hardState', ...place, size, term, note };
  }
  if (resetTo) yield { kind: 'reset', ...place, size, ...resetTo };
  if (truncateFrom !== undefined) yield { kind: 'truncate', ...place, size, index: truncateFrom };
  if (compactTo) yield { kind: 'compact', ...place, size, ...compactTo };
}

function* entryRecords(place: Place, header: FrameHeader, frame: Buffer, start: number): Generator<StorageRecord> {
  let at = start;
  for (let i = 0; i < header.count; i++) {
    const size = ENTRY_HEADER_BYTES + (at + ENTRY_HEADER_BYTES <= frame.length ? dataBytesOf(frame, at) : frame.length);
    if (at + size > frame.length) throw new RangeError('an entry extends past the end of its record');
    const entry = { index: header.firstIndex + i, term: termOf(frame, at), type: typeOf(frame, at) };
    const note = entryNote({ ...entry, data: frame.subarray(at + ENTRY_HEADER_BYTES, at + size) });
    yield { kind: 'entry', ...place, offset: place.offset + at, size, ...entry, ...(note !== undefined && { note }) };
    at += size;
  }
}

async function nextFrame(
  window: FileWindow,
  segment: number,
  from: number,
  end: number,
  salt: number,
): Promise<number> {
  for (let offset = from; offset < end; offset += 8) {
    if (await frameAt(window, segment, offset, salt)) return offset;
  }
  return end;
}
