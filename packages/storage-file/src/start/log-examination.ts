import type { StorageError } from '@raft/core';
import { readFile } from '../disk/file-system.js';
import type { FileSystem } from '../disk/file-system.js';
import { FileWindow } from '../disk/file-window.js';
import { logCorruption } from '../errors.js';
import { segmentPath } from '../format/layout.js';
import type { SuperblockContent } from '../format/superblock.js';
import { scanFrames } from './frame-scan.js';
import type { ScanEnd } from './frame-scan.js';
import { LogBuilder } from './log-builder.js';
import { checkFirstWriteTorn, readSegmentHeader } from './segment-header.js';
import { inspectTail } from './torn-write.js';
import type { Tail } from './torn-write.js';

export interface ExaminationOptions extends Pick<SuperblockContent, 'durable' | 'isMarkCorrupt'> {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  /** Ids of the segments in the directory, ascending. */
  readonly ids: readonly number[];
  readonly salt: number;
}

export interface Scanned {
  readonly id: number;
  readonly path: string;
  readonly bytes: number;
  readonly end: ScanEnd;
}

/** A final segment without records: either preallocated or with a torn first write. */
export type Spare = { readonly id: number; readonly bytes: number; readonly content: 'zeros' | 'torn' };

/** The contents of the segments, up to the first corruption. */
export interface Examination {
  readonly builder: LogBuilder;
  /** The segments with records, in order. */
  readonly scanned: Scanned[];
  spare: Spare | undefined;
  /** Bytes of a torn write after the last complete batch. */
  torn: number;
}

/**
 * Reads the whole log without modifying it. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` on corruption, in which
 * case `found` holds everything read up to that point.
 */
export async function examineLog(
  options: ExaminationOptions,
  found: Examination = { builder: new LogBuilder(), scanned: [], spare: undefined, torn: 0 },
): Promise<Examination> {
  const { directory, ids, durable } = options;
  const { builder, scanned } = found;
  for (const [i, id] of ids.entries()) {
    if (i > 0 && id !== ids[i - 1]! + 1) throw missingSegment(directory, ids[i - 1]! + 1, builder);
    found.spare = await scanSegment(options, builder, scanned, id, i === ids.length - 1);
  }
  const last = scanned.at(-1);
  if (durable.segment > (last?.id ?? 0)) throw missingSegment(directory, (last?.id ?? 0) + 1, builder);
  if (!last) {
    if (options.isMarkCorrupt && found.spare?.content === 'torn') throw uncertain(placeOfSpare(directory, found.spare));
    return found;
  }
  checkComplete(builder, scanned[0]!);
  const tail = tailOf(options, last, builder);
  found.torn = await withWindow(options, last.id, (window) => inspectTail(window, tail));
  const isSpareTorn = found.spare?.content === 'torn';
  // A segment is written to only once the previous one is durable, so only one of the two can be torn.
  if (found.torn > 0 && isSpareTorn)
    throw logCorruption(tail, 'the write is incomplete, but a later segment was already started');
  if (options.isMarkCorrupt && (found.torn > 0 || isSpareTorn)) throw uncertain(tail);
  return found;
}

type BrokenPlace = Parameters<typeof logCorruption>[0];

function placeOfSpare(directory: string, { id }: Spare): BrokenPlace {
  return { path: segmentPath(directory, id), brokenAt: 0, nextIndex: 1 };
}

function uncertain(place: BrokenPlace): StorageError {
  return logCorruption(
    place,
    'the durability mark in the superblock is also corrupt, so this write may have been acknowledged',
  );
}

/** Adds the segment to `scanned` if it has records. Otherwise returns it as a spare. */
async function scanSegment(
  options: ExaminationOptions,
  builder: LogBuilder,
  scanned: Scanned[],
  id: number,
  isLast: boolean,
): Promise<Spare | undefined> {
  const { directory, salt } = options;
  const path = segmentPath(directory, id);
  return withWindow(options, id, async (window) => {
    const before = scanned.at(-1);
    const start = await readSegmentHeader(window, path, id, salt);
    if (!start) {
      const place = { path, brokenAt: 0, nextIndex: builder.state.lastIndex + 1 };
      if (!isLast) throw logCorruption(place, 'the segment header is invalid, and another segment follows');
      const content = (await window.lastNonZero(0)) < 0 ? 'zeros' : 'torn';
      if (content === 'torn')
        await checkFirstWriteTorn(window, { ...place, segment: id, salt, previous: before?.end.previous });
      return { id, bytes: window.size, content };
    }
    const { record, previous, offset, headerCrc } = start;
    if (!before) builder.state.startFrom(record.hardState, record.base, record.last);
    else if (record.previousEnd !== before.end.offset || previous !== before.end.previous) {
      throw logCorruption(
        { path: before.path, brokenAt: before.end.brokenAt, nextIndex: builder.state.lastIndex + 1 },
        `the next segment expects the records to continue up to offset ${record.previousEnd}`,
        record.last.index,
      );
    }
    let wrong: StorageError | undefined;
    const end = await scanFrames(window, { segment: id, salt, offset, previous: headerCrc }, (header, buffer, at) => {
      try {
        builder.frame(header, buffer, at);
        return 'continue';
      } catch (error) {
        const place = { path, brokenAt: header.offset, nextIndex: builder.state.lastIndex + 1 };
        wrong = logCorruption(
          place,
          `the record has a valid checksum but invalid content: ${(error as Error).message}`,
        );
        return 'stop';
      }
    });
    scanned.push({ id, path, bytes: window.size, end });
    if (wrong) throw wrong;
    return undefined;
  });
}

async function withWindow<T>(
  options: ExaminationOptions,
  id: number,
  use: (window: FileWindow) => Promise<T>,
): Promise<T> {
  const path = segmentPath(options.directory, id);
  return readFile(options.fileSystem, path, async (file) => use(new FileWindow(file, await file.size())));
}

function tailOf(
  { durable, salt }: ExaminationOptions,
  { id: segment, path, end }: Scanned,
  { state }: LogBuilder,
): Tail {
  const durableOffset = durable.segment === segment ? durable.offset : 0;
  return { ...end, path, segment, salt, nextIndex: state.lastIndex + 1, durableOffset };
}

/** The entries in removed segments must all have been compacted. */
function checkComplete({ state }: LogBuilder, first: Scanned): void {
  if (state.missingThrough <= state.base.index) return;
  const place = { path: first.path, brokenAt: 0, nextIndex: state.firstIndex };
  throw logCorruption(place, 'the segments before it are missing', Math.min(state.missingThrough, state.lastIndex));
}

function missingSegment(directory: string, id: number, { state }: LogBuilder): StorageError {
  const place = { path: segmentPath(directory, id), brokenAt: 0, nextIndex: state.lastIndex + 1 };
  return logCorruption(place, 'the file is missing or was emptied');
}
