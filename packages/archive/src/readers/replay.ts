import { type Catalog, type Range, sizeOf } from '../files/catalog.js';
import { fileError } from '../files/errors.js';
import { type Backup, listNumbers, pathOf, type Position } from '../files/format.js';
import { loadRows, throwIfAborted } from './load.js';
import { startPacing } from './pace.js';
import { compare, noRowsAt, type Point, rangeAt, toPoint } from './points.js';
import type { Rows } from './rows.js';
import type { Selection } from './selection.js';
import { readSteps } from './steps.js';

export interface ReplayOptions {
  /** Includes the calls up to this point. Default: the end of the archive, however old; `archiveStatus` reports its lag. */
  readonly at?: Point | string | undefined;
  /** Makes the read reject with `RAFT_ABORTED`. */
  readonly signal?: AbortSignal | undefined;
  /** Reports the bytes that have been read. For a point before the end of an archive, `totalBytes` is an upper limit. */
  readonly onProgress?: ((progress: { readonly bytes: number; readonly totalBytes: number }) => void) | undefined;
}

export interface Replayed extends Position {
  readonly rows: Rows;
  readonly backup: Backup;
  /** The snapshot of the key-value store in `backup`. Empty without `joinCluster` or `keepsStore`. */
  readonly store: readonly Uint8Array[];
}

/** Rebuilds the rows at one point. It never returns the rows of an earlier point in place of one that the archive lacks. */
export async function replay(
  catalog: Catalog,
  selection: Selection,
  options: ReplayOptions,
  keepsStore: boolean,
): Promise<Replayed> {
  const { onProgress, signal } = options;
  const at = toPoint('at', options.at);
  const range = at === undefined ? catalog.ranges.findLast(({ isOpen }) => isOpen) : rangeAt(catalog, at);
  if (range === undefined) throw noRowsAt(catalog, at);
  let cause: Error | undefined;
  // If a backup is corrupt, the log from an earlier one leads to the same rows.
  for (const backup of range.backups.filter((each) => at === undefined || compare(each, at) <= 0).toReversed()) {
    const totalBytes = onProgress === undefined ? 0 : await bytesToRead(catalog, range, backup, at);
    const progress = (bytes: number): void => {
      throwIfAborted(signal);
      onProgress?.({ bytes: Math.min(bytes, totalBytes), totalBytes });
    };
    const store: Uint8Array[] = [];
    const visitor = { progress, store: (chunk: Uint8Array) => void (keepsStore && store.push(chunk)) };
    const rows = await loadRows(catalog.directory, backup, selection, visitor);
    if (rows instanceof Error) cause ??= rows;
    else {
      const position = await applyLog(catalog, backup, rows, at, progress);
      progress(totalBytes);
      return { ...position, rows, backup, store };
    }
  }
  throw noRowsAt(catalog, at, undefined, cause);
}

async function applyLog(
  catalog: Catalog,
  backup: Backup,
  rows: Rows,
  at: Point | undefined,
  progress: (bytes: number) => void,
): Promise<Position> {
  let { bytes, index, time } = backup;
  const done = (): Position => (at instanceof Date ? { index, time: at.getTime() } : { index: at ?? index, time });
  const endsEarly = (cause?: Error): Position => {
    if (at !== undefined && compare({ index, time }, at) >= 0) return done();
    throw noRowsAt(catalog, at, { index, time }, cause);
  };
  const pace = startPacing();
  for await (const steps of readSteps(catalog.directory, backup, {})) {
    for (const step of steps) {
      const pause = pace();
      if (pause !== undefined) await pause;
      if (step.kind === 'gap') return endsEarly(step.error);
      if (typeof at === 'number' && step.index > at) return done();
      if (step.kind === 'switch') {
        index = step.index - 1;
        return endsEarly();
      }
      if (step.kind === 'checked') {
        [index, time] = [step.index, step.time];
        // After a small step back of the clock, later calls can still get an earlier time. They must not change this point.
        if (at instanceof Date && step.shown > at.getTime()) return done();
        progress((bytes += step.bytes));
      } else if (step.kind === 'time') {
        if (at instanceof Date && step.time > at.getTime()) return done();
        rows.passTime(step.index, step.time);
        time = Math.max(time, step.time - 1);
      } else if (step.kind === 'command') {
        try {
          rows.apply(step.index, step.data, false);
        } catch (error) {
          throw noRowsAt(catalog, at, { index, time }, fileError(error));
        }
      }
      index = step.index;
    }
  }
  return at === undefined ? done() : endsEarly();
}

async function bytesToRead(
  { directory }: Catalog,
  range: Range,
  backup: Backup,
  at: Point | undefined,
): Promise<number> {
  const last = range.backups.find((each) => at !== undefined && compare(each, at) > 0)?.number ?? Infinity;
  let { bytes } = backup;
  for (const number of await listNumbers(directory, 'log'))
    if (number >= backup.number && number <= last) bytes += (await sizeOf(pathOf(directory, number, 'log'))) ?? 0;
  return bytes;
}
