/** @internal Shared by the disk storage backends. Not covered by compatibility guarantees. */
export { closeAfter, closeOnError } from './closing.js';
export { checkConsistency } from './consistency.js';
export { copyMarkerName, MarkedAsCopyError } from './copy-marker.js';
export { saveDifferingState } from './differing-state.js';
export { checkDirectoryPath } from './directory-path.js';
export { entryNote } from './entry-note.js';
export { checkIdentity, CorruptionError, existingCopyError, unfinishedChangeError } from './errors.js';
export { isLockSocket, isStorageFile } from './file-names.js';
export { availableBytes } from './free-space.js';
export type { BlockCounts } from './free-space.js';
export { identifyBackup } from './keep-backup.js';
export { storedNodeId } from './node-id.js';
export { planRecovery, repairFirstError } from './recovery-plan.js';
export { chooseRepair, hardStateAfterLoss, newStoreIdStep } from './repair-plan.js';
export type { RepairAction } from './repair-plan.js';
export { checkDirectoryUse, prepareScratch, scratchName } from './scratch-directory.js';
export { SetAside } from './set-aside.js';
export type { AbandonedLog } from './set-aside.js';
export { warnIfStalled } from './slow-start.js';
export type { DirectoryUse, ScratchDirectory } from './scratch-directory.js';
export { readMark, readNewestSlot, sealMark, SLOT_BYTES, SUPERBLOCK_BYTES, superblockRepairs } from './superblock.js';
export { SuperblockWriter, writeSuperblockFile, writeWhole } from './superblock-writer.js';
export type { SuperblockCodec, WritableFile } from './superblock-writer.js';
export { retryWhileBusy, retryWhileOutOfDescriptors, syncDirectory, syncFile } from './sync.js';
export {
  ignoreMissing,
  ignoreUnsupported,
  isBusy,
  isDenied,
  isUnsupported,
  missingFeatureHint,
} from './system-errors.js';
