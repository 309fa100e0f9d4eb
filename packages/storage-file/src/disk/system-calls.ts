import * as fs from 'node:fs';
import { promisify } from 'node:util';

export type FileStatus = Pick<fs.BigIntStats, 'dev' | 'ino' | 'nlink' | 'size'>;

/** The `node:fs` functions that the storage calls, apart from reads and writes. */
export interface Calls {
  open(path: string, flags: number, mode: number): number;
  close(fd: number): void;
  fsync(fd: number): void;
  fdatasync(fd: number): void;
  fstat(fd: number, options: { bigint: true }): FileStatus;
  stat(path: string, options: { bigint: true }): FileStatus;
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

/** Uses libuv's thread pool, which the application shares. */
export const threadPool: SystemCalls = {
  sharesDescriptors: true,
  call: (name, ...args) => Reflect.apply(promisify(fs[name]), undefined, args),
  read: (fd, target, position) =>
    new Promise((resolve, reject) => {
      fs.read(fd, target, 0, target.length, position, (error, count) => (error ? reject(error) : resolve(count)));
    }),
  write: (fd, source, position, sync) =>
    new Promise((resolve, reject) => {
      fs.write(fd, source, 0, source.length, position, (error, written) => {
        if (error) reject(error);
        else if (!sync || written < source.length) resolve(written);
        else fs.fdatasync(fd, (failed) => (failed ? reject(failed) : resolve(written)));
      });
    }),
};
