import type { DirectoryWatch, DirectoryWatchOptions } from '@raft/storage-common';
import { closeAfter } from '@raft/storage-common/internal';
import { withContext } from '../errors.js';

/**
 * The file system operations that the storage uses. Tests provide an implementation that injects faults. Unless
 * documented otherwise, methods reject with system errors (with a `code` such as `ENOSPC`).
 */
export interface FileSystem {
  open(path: string, mode: OpenMode, lane?: Lane): Promise<File>;
  /** Creates a directory and any missing parents. */
  makeDirectory(path: string): Promise<void>;
  /** Names in a directory, unordered. */
  list(directory: string): Promise<string[]>;
  /** Replaces `to`. Durable only after {@link syncDirectory}. */
  rename(from: string, to: string, lane?: Lane): Promise<void>;
  remove(path: string, lane?: Lane): Promise<void>;
  /**
   * Copies a file. Once this resolves, the contents are durable but the directory entry is not. `to` must not exist and
   * may share blocks with `from`.
   */
  copy(from: string, to: string): Promise<void>;
  /** Makes the directory's entries durable (fsync). */
  syncDirectory(path: string, lane?: Lane): Promise<void>;
  /**
   * Locks a directory until the returned function is called or the process exits for any reason. Calls `warn` if the
   * lock cannot exclude all other processes. Throws `StorageError` `RAFT_STORAGE_IN_USE` if another storage
   * instance, in any process, holds the lock.
   */
  lock(directory: string, warn: (message: string, error?: Error) => void): Promise<() => Promise<void>>;
  /**
   * Resolves with the available disk space, or with undefined if it is unknown. Never rejects. Without it, a snapshot or
   * a new segment can fill the disk before it fails.
   */
  freeBytes?(directory: string, lane?: Lane): Promise<number | undefined>;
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

/**
 * A scheduling hint: calls in the `log` lane, the default, should not queue behind `background` calls. Lanes do not
 * affect results or durability. A caller that needs two calls in order waits for the first.
 */
export type Lane = 'log' | 'background';

/** An open file. Calls may overlap. */
export interface File {
  /** Resolves with the number of bytes read, which is smaller than asked only at the end of the file. */
  read(target: Uint8Array, position: number, lane?: Lane): Promise<number>;
  /** Resolves with the number of bytes written. On a full disk it may be smaller than asked, without an error. */
  write(source: Uint8Array, position: number, lane?: Lane): Promise<number>;
  /** Makes all earlier writes durable. */
  sync(lane?: Lane): Promise<void>;
  /** Resolves with the size in bytes. */
  size(): Promise<number>;
  /** Waits for calls in progress. Later calls reject with `StorageError` `RAFT_STORAGE_CLOSED`. */
  close(): Promise<void>;
}

/** Opens a file for reading, and closes it after `read`. Converts system errors to `StorageError`. */
export function readFile<T>(fileSystem: FileSystem, path: string, read: (file: File) => Promise<T>): Promise<T> {
  return withContext(`read ${path}`, async () => closeAfter(await fileSystem.open(path, 'read'), read));
}
