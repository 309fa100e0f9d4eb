import type { BigIntStats } from 'node:fs';
import type { BlockCounts } from '@raft/storage-common/internal';

export type FileStatus = Pick<BigIntStats, 'dev' | 'ino' | 'nlink' | 'size'>;

/** The `node:fs` functions that the storage calls, apart from reads and writes. */
export interface Calls {
  open(path: string, flags: number, mode: number): number;
  close(fd: number): void;
  fsync(fd: number): void;
  fdatasync(fd: number): void;
  fstat(fd: number, options: { bigint: true }): FileStatus;
  stat(path: string, options: { bigint: true }): FileStatus;
  statfs(path: string): BlockCounts;
  readdir(path: string): string[];
  rename(from: string, to: string): void;
  unlink(path: string): void;
}

/** Runs system calls off the event loop. A descriptor must be used with the instance that opened it. */
export interface SystemCalls {
  /** Whether the descriptors are also valid in direct calls to `node:fs`. */
  readonly sharesDescriptors: boolean;
  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>>;
  /** May read fewer bytes than requested. Resolves with 0 at the end of the file. */
  read(fd: number, target: Uint8Array, position: number): Promise<number>;
  /** With `sync`, calls fdatasync after a complete write. The caller discards a short write, so it is not synced. */
  write(fd: number, source: Uint8Array, position: number, sync: boolean): Promise<number>;
}
