export { fileStorage } from './file-storage.js';
export type { FileStorageOptions } from './file-storage.js';
export { inspectFileStorage } from './offline/inspector.js';
export { saveBackup } from '@raft/storage-common';
export type { SaveBackupOptions, SavedBackup } from '@raft/storage-common';

// For storage backends and transports.
export type { File, FileSystem, Lane, OpenMode } from './disk/file-system.js';
