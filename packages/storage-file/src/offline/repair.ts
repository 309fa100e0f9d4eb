import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { ChangeOptions, RepairPlan } from '@raft/core';
import { closeAfter } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { FileWindow } from '../disk/file-window.js';
import { reopenSuperblock, writeNewSuperblock } from '../disk/superblock-file.js';
import type { SuperblockFile } from '../disk/superblock-file.js';
import { withContext } from '../errors.js';
import { segmentName, segmentPath, snapshotName } from '../format/layout.js';
import type { LogPlace, Superblock } from '../format/records.js';
import { newSuperblock } from '../format/superblock.js';
import { changeDirectory } from './change-directory.js';
import type { DirectoryContent } from './directory-content.js';
import { allRecords, findSnapshotCorruption } from './file-records.js';
import { planRepair } from './repair-plan.js';
import type { Cut, PlannedRepair } from './repair-plan.js';
import { writeZeros } from '../start/finish-change.js';
import { writeLog } from './write-log.js';

/** See `StorageInspector.repair`. Throws `StorageError` `RAFT_STORAGE_CORRUPT` for unrepairable corruption. */
export async function repair(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
  { apply, copyTo }: ChangeOptions,
): Promise<RepairPlan> {
  const { store, storeCorruption, names } = content;
  if (store === undefined) throw storeCorruption!;
  const snapshotCorruption = await findSnapshotCorruption(fileSystem, directory, content);
  const records = allRecords(fileSystem, directory, content);
  const planned = await planRepair(directory, content, snapshotCorruption, records);
  const { plan, cut, dropSnapshot } = planned;
  if (!apply || plan.steps.length === 0) return { ...plan, applied: false };
  await changeDirectory(fileSystem, directory, { what: 'repair', names, copyTo }, async (staged) => {
    if (cut) await cutLog(staged, directory, cut);
    const snapshot = snapshotName(content.snapshotId);
    if (dropSnapshot && names.includes(snapshot)) await staged.remove(join(directory, snapshot));
    await updateSuperblock(staged, directory, content, planned);
  });
  return { ...plan, applied: true };
}

async function cutLog(fileSystem: FileSystem, directory: string, cut: Cut): Promise<void> {
  for (const id of cut.remove) {
    await withContext(`remove ${segmentName(id)}`, () => fileSystem.remove(segmentPath(directory, id)));
  }
  if (!cut.at) return;
  const { segment, offset } = cut.at;
  const path = segmentPath(directory, segment);
  await withContext(`truncate ${path}`, async () =>
    closeAfter(await fileSystem.open(path, 'durable'), async (file) => {
      const end = (await new FileWindow(file, await file.size()).lastNonZero(offset)) + 1;
      await writeZeros(file, offset, end);
    }),
  );
}

/** Records the repaired state in the superblock. If only a snapshot remains, first starts a new log after it. */
async function updateSuperblock(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
  { plan, cut, dropSnapshot, hardState }: PlannedRepair,
): Promise<void> {
  const { superblock } = content.store!;
  const identity = plan.forgets ? { ...superblock.identity, storeId: randomUUID() } : superblock.identity;
  const { frameKey } = superblock;
  let durable = endOfLog(content, cut);
  if (cut?.beginAfter) {
    const segmentBytes = 128 * 1024;
    const log = { fileSystem, directory, identity, frameKey, segmentBytes, recovered: undefined, hardState };
    durable = await writeLog(log, { hardState, resetTo: cut.beginAfter, entries: [] });
  }
  await closeAfter(await openSuperblock(fileSystem, directory, content), async (file) => {
    await file.mark(durable);
    await file.update({ identity, durable, hardState, snapshot: dropSnapshot ? undefined : snapshotOf(content) });
  });
}

function openSuperblock(
  fileSystem: FileSystem,
  directory: string,
  { store, storeCorruption }: DirectoryContent,
): Promise<SuperblockFile> {
  const { superblock } = store!;
  if (storeCorruption === undefined) return reopenSuperblock(fileSystem, directory, superblock);
  return writeNewSuperblock(fileSystem, directory, newSuperblock(superblock.identity, superblock.frameKey));
}

/** Returns the latest snapshot according to the superblock, or according to the files if the superblock is corrupt. */
function snapshotOf({ store, storeCorruption, snapshot, snapshotId }: DirectoryContent): Superblock['snapshot'] {
  if (storeCorruption === undefined) return store!.superblock.snapshot;
  return snapshot && { id: snapshotId, last: { index: snapshot.index, term: snapshot.term } };
}

function endOfLog({ log }: DirectoryContent, cut: Cut | undefined): LogPlace {
  if (cut) return cut.at ?? { segment: 0, offset: 0 };
  const last = log.scanned.at(-1);
  return last ? { segment: last.id, offset: last.end.offset } : { segment: 0, offset: 0 };
}
