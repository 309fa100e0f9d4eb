import type { DirectoryWatch, DirectoryWatchOptions } from '@raft/storage-common';

/**
 * The file system, as far as the storage uses it. The default is the process's own; tests pass one that fails.
 * Methods reject with the system's errors (`code` such as `ENOSPC`), unless documented otherwise.
 */
export interface FileSystem {
  open(path: string, mode: OpenMode): Promise<File>;
  /** Makes a directory and its parents. */
  makeDirectory(path: string): Promise<void>;
  /** Names in a directory, unordered. */
  list(directory: string): Promise<string[]>;
  /** Replaces `to`. Durable only after {@link syncDirectory}. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** The contents are durable once this has resolved, the name is not. `to` must not exist; it may share blocks with `from`. */
  copy(from: string, to: string): Promise<void>;
  /** Makes the names in a directory durable. */
  syncDirectory(path: string): Promise<void>;
  /**
   * Locks a directory until the returned function is called or the process ends, however it ends. Calls `warn` when the lock
   * cannot exclude every other process. Throws {@link StorageError} `RAFT_STORAGE_IN_USE` when another storage has the lock, in
   * this process or another.
   */
  lock(directory: string, warn: (message: string) => void): Promise<() => Promise<void>>;
  /** Reports files that are deleted or replaced while the storage is open. Without it, that goes undetected. */
  watch?(options: DirectoryWatchOptions): Promise<DirectoryWatch>;
}

/**
 * - `read`: reads an existing file;
 * - `create`: reads and writes a new file;
 * - `write`: reads and writes an existing file;
 * - `durable`: like `write`, and each write is durable once it has resolved.
 */
export type OpenMode = 'read' | 'create' | 'write' | 'durable';

/** An open file. Calls may overlap. */
export interface File {
  /** Resolves with the number of bytes read, which is smaller than asked only at the end of the file. */
  read(target: Uint8Array, position: number): Promise<number>;
  /** Resolves with the number of bytes written. On a full disk it may be smaller than asked, without an error. */
  write(source: Uint8Array, position: number): Promise<number>;
  /** Makes all earlier writes durable. */
  sync(): Promise<void>;
  /** Resolves with the size in bytes. */
  size(): Promise<number>;
  /** Waits for calls in progress. Later calls reject with {@link StorageError} `RAFT_STORAGE_CLOSED`. */
  close(): Promise<void>;
}

/** Rejects with `ENOSPC` when not all bytes were written, as a full disk is the reason for that. */
export async function writeWhole(file: File, bytes: Uint8Array, offset: number): Promise<void> {
  const written = await file.write(bytes, offset);
  if (written < bytes.length) throw Object.assign(new Error('short write'), { code: 'ENOSPC' });
}
