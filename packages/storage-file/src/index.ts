export { fileStorage } from './file-storage.js';
export type { FileStorageOptions } from './file-storage.js';
export { inspectFileStorage } from './offline/inspector.js';
export type { File, FileSystem, Lane, OpenMode } from './disk/file-system.js';
export { saveBackup } from '@raft/storage-common';
