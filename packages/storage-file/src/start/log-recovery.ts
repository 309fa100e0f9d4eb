import type { Entry } from '@raft/core';
import { writeWhole } from '@raft/storage-common/internal';
import type { ActiveSegment } from '../append/segment-allocator.js';
import { withContext } from '../errors.js';
import { FRAME_HEADER_BYTES } from '../format/frame.js';
import { segmentPath } from '../format/layout.js';
import type { LogPlace } from '../format/records.js';
import type { LogState } from '../log/log-state.js';
import type { SparseIndex } from '../log/sparse-index.js';
import { examineLog } from './log-examination.js';
import type { ExaminationOptions, Scanned, Spare } from './log-examination.js';

export interface RecoveryOptions extends ExaminationOptions {
  /** Size of preallocated segments. */
  readonly segmentBytes: number;
}

export interface RecoveredLog {
  readonly state: LogState;
  readonly index: SparseIndex;
  readonly configurations: readonly Entry[];
  /** The segments with records, in order. The last one is the active one. */
  readonly ids: readonly number[];
  readonly active: ActiveSegment;
  /** The segment after the last one, if it exists, is all zeros and has the right size. */
  readonly ready: number | undefined;
  readonly repairs: readonly string[];
}

/**
 * Reads the whole log, truncates a torn write at its end, and makes the rest durable. Resolves with undefined if no log
 * was ever written. Throws `StorageError` `RAFT_STORAGE_CORRUPT` on corruption.
 */
export async function recoverLog(options: RecoveryOptions): Promise<RecoveredLog | undefined> {
  const { directory, segmentBytes } = options;
  const { builder, scanned, spare, torn } = await examineLog(options);
  const last = scanned.at(-1);
  if (!last) {
    if (spare) await removeSpare(options, spare);
    return undefined;
  }
  const ready = spare?.content === 'zeros' && spare.bytes === segmentBytes ? spare.id : undefined;
  if (spare && ready === undefined) await removeSpare(options, spare);
  // Open the file last, so that no later failure can leak it.
  const active = await openActive(options, last, torn);
  const repairs: string[] = [];
  if (torn > 0)
    repairs.push(`truncated a torn write of ${torn} bytes from the end of ${last.path} at offset ${active.tail}`);
  if (spare?.content === 'torn') repairs.push(`removed ${segmentPath(directory, spare.id)}: its first write was torn`);
  return {
    state: builder.state,
    index: builder.index,
    configurations: builder.configurations,
    ids: scanned.map((segment) => segment.id),
    active,
    ready,
    repairs,
  };
}

async function openActive(
  { fileSystem, durable }: RecoveryOptions,
  last: Scanned,
  torn: number,
): Promise<ActiveSegment> {
  const { id, path, bytes, end } = last;
  return withContext(`repair ${path}`, async () => {
    const file = await fileSystem.open(path, 'durable');
    const active = { id, path, bytes, file, tail: end.offset, previous: end.previous };
    try {
      await settleTail(active, torn, end.writeOffset, durable);
      return active;
    } catch (error) {
      await file.close();
      throw error;
    }
  });
}

/**
 * Overwrites a torn write with zeros. Then rewrites the last complete write unless it is known to be durable, because
 * its bytes may exist only in the page cache. An fsync would not be enough: after a failed fsync, the kernel may have
 * marked those pages as clean.
 */
async function settleTail(active: ActiveSegment, torn: number, writeOffset: number, durable: LogPlace): Promise<void> {
  const { file, tail } = active;
  // Zero the last byte of the frame header first, so that the write still looks torn if a crash interrupts the zeroing.
  if (torn >= FRAME_HEADER_BYTES) await writeWhole(file, Buffer.alloc(1), tail + FRAME_HEADER_BYTES - 1);
  if (torn > 0) await writeWhole(file, Buffer.alloc(torn), tail);
  if (durable.segment === active.id && durable.offset >= tail) return;
  const bytes = Buffer.allocUnsafe(tail - writeOffset);
  await file.read(bytes, writeOffset);
  await writeWhole(file, bytes, writeOffset);
}

async function removeSpare({ fileSystem, directory }: RecoveryOptions, { id }: Spare): Promise<void> {
  const path = segmentPath(directory, id);
  await withContext(`remove ${path}`, () => fileSystem.remove(path));
}
