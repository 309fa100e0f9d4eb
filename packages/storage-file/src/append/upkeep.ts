import type { RequiredFiles } from '@raft/storage-common';
import type { FileSystem, Lane } from '../disk/file-system.js';
import type { Leftovers } from '../disk/leftovers.js';
import type { SuperblockFile } from '../disk/superblock-file.js';
import { withContext } from '../errors.js';
import { segmentName, segmentPath, snapshotName, storeFileName } from '../format/layout.js';
import type { StoredSnapshot } from '../format/records.js';
import type { LogWriter } from './log-writer.js';

/**
 * Records the end of the log in the superblock. At startup, invalid data before this position is treated as corruption
 * instead of a torn write.
 */
export async function recordDurable(store: SuperblockFile, { active }: LogWriter, lane?: Lane): Promise<void> {
  if (active === undefined) return;
  const { durable } = store.superblock;
  if (durable.segment === active.id && durable.offset === active.tail) return;
  await store.update({ durable: { segment: active.id, offset: active.tail } }, lane);
}

/** Removes fully compacted segments, oldest first so that a crash or a failure cannot leave a gap in the log. */
export async function removeCompactedSegments(
  fileSystem: FileSystem,
  directory: string,
  writer: LogWriter,
  leftovers: Leftovers,
): Promise<void> {
  const { ids } = writer;
  const needed = firstNeededSegment(writer);
  while ((ids[0] ?? needed) < needed) {
    const path = segmentPath(directory, ids[0] as number);
    if (!(await leftovers.tryRemove(path, 'background'))) return;
    await withContext(`sync ${directory}`, () => fileSystem.syncDirectory(directory, 'background'));
    ids.shift();
  }
}

/** Returns the files required for the next startup. */
export function requiredFiles(writer: LogWriter, snapshot: StoredSnapshot | undefined): RequiredFiles {
  const { ids, active } = writer;
  const needed = firstNeededSegment(writer);
  const earlier = ids.filter((id) => id >= needed && id !== active?.id).map(segmentName);
  return {
    open: active === undefined ? [storeFileName] : [storeFileName, segmentName(active.id)],
    closed: snapshot === undefined ? earlier : [...earlier, snapshotName(snapshot.id)],
  };
}

function firstNeededSegment({ index, active }: LogWriter): number {
  return index.firstSegment ?? active?.id ?? 0;
}
