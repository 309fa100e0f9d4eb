// Code shared by the two disk storage backends.

export { lockDirectory } from './directory-lock.js';
export { syncName } from './sync.js';
export { watchDirectory } from './directory-watch.js';
export type { DirectoryWatch, DirectoryWatchOptions, RequiredFiles } from './directory-watch.js';
export { restoreAdvice } from './advice.js';
export { FailStop } from './fail-stop.js';
export { LogBounds } from './log-bounds.js';
export { saveBackup } from './save-backup.js';
export type { SaveBackupOptions, SavedBackup } from './save-backup.js';
