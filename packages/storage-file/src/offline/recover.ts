import type { LogBatch, RecoverOptions, RecoverPlan, StoreIdentity } from '@raft/core';
import { closeAfter, planRecovery, repairFirstError } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { reopenSuperblock } from '../disk/superblock-file.js';
import { restoredHardState } from '../log/log-state.js';
import { recoverLog } from '../start/log-recovery.js';
import type { RecoveredLog } from '../start/log-recovery.js';
import { changeDirectory } from './change-directory.js';
import type { DirectoryContent } from './directory-content.js';
import { findSnapshotCorruption } from './file-records.js';
import { writeLog } from './write-log.js';

const smallestSegmentBytes = 128 * 1024;

/** See `StorageInspector.recover`. */
export async function recover(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
  options: RecoverOptions,
): Promise<RecoverPlan> {
  const corruption = content.storeCorruption ?? content.logCorruption ?? content.snapshotCorruption;
  if (corruption) throw repairFirstError(corruption.what, 'corrupt', corruption);
  const snapshotCorruption = await findSnapshotCorruption(fileSystem, directory, content);
  if (snapshotCorruption !== undefined) throw repairFirstError(snapshotCorruption, 'snapshot');
  const { superblock } = content.store!;
  const { state } = content.log.builder;
  const { groupId } = superblock.identity;
  const group = {
    groupId,
    hardState: restoredHardState(state, superblock.hardState),
    last: state.last,
    snapshotIndex: content.snapshot?.index ?? 0,
  };
  const { plan, changes } = planRecovery(superblock.identity, [group], options);
  if (options.apply) {
    const { entry, hardState } = changes.get(groupId)!;
    const task = { what: 'recovery', names: content.names, copyTo: options.copyTo };
    await changeDirectory(fileSystem, directory, task, (staged) =>
      appendAs(plan.after, { hardState, entries: [entry] }, staged, directory, content),
    );
  }
  return { ...plan, applied: options.apply };
}

async function appendAs(
  identity: StoreIdentity,
  batch: LogBatch,
  fileSystem: FileSystem,
  directory: string,
  { segments: ids, salt, log, store }: DirectoryContent,
): Promise<void> {
  const { superblock, durable, isMarkCorrupt } = store!;
  const segmentBytes = Math.max(log.scanned.at(-1)?.bytes ?? 0, smallestSegmentBytes);
  const recovered = await recoverLog({ fileSystem, directory, ids, salt, durable, isMarkCorrupt, segmentBytes });
  const { frameKey } = superblock;
  const hardState = restoredHardState(log.builder.state, superblock.hardState);
  const options = { fileSystem, directory, identity, frameKey, segmentBytes, hardState };
  const end = await writeLog({ ...options, recovered: recovered && asFull(recovered) }, batch);
  await closeAfter(await reopenSuperblock(fileSystem, directory, superblock), async (file) => {
    await file.mark(end);
    await file.update({ identity, durable: end });
  });
}

/**
 * Forces the writer to start a new segment, whose header carries the new cluster id. A later repair may have to rebuild
 * the superblock from that header.
 */
function asFull(recovered: RecoveredLog): RecoveredLog {
  return { ...recovered, active: { ...recovered.active, bytes: 0 } };
}
