import * as fs from 'node:fs';
import { copyFile, mkdir, readdir, rename, unlink } from 'node:fs/promises';
import { dirname, normalize, resolve } from 'node:path';
import { promisify } from 'node:util';
import { StorageError } from '@raft/core';
import { lockDirectory, watchDirectory } from '@raft/storage-common';
import { retryWhileOutOfDescriptors, syncDirectory, syncFile } from '@raft/storage-common/internal';
import type { File, FileSystem, OpenMode } from './file-system.js';

const { COPYFILE_EXCL, COPYFILE_FICLONE, O_CREAT, O_DSYNC, O_EXCL, O_RDONLY, O_RDWR } = fs.constants;

// On Linux, O_DSYNC combines write and fdatasync, which saves a thread pool round trip. On other platforms the flag is
// unavailable or, as on macOS, does not flush the drive's cache as fdatasync does.
const writesThrough = process.platform === 'linux';

const flags: Readonly<Record<OpenMode, number>> = {
  read: O_RDONLY,
  create: O_RDWR | O_CREAT | O_EXCL,
  write: O_RDWR,
  durable: writesThrough ? O_RDWR | O_DSYNC : O_RDWR,
};

const open = promisify(fs.open);
const close = promisify(fs.close);

export const nodeFileSystem: FileSystem = {
  async open(path, mode) {
    const fd = await retryWhileOutOfDescriptors(() => open(path, flags[mode], 0o600));
    return new NodeFile(path, fd, mode);
  },
  async makeDirectory(path) {
    const whole = normalize(path);
    const first = await mkdir(whole, { recursive: true, mode: 0o700 });
    if (first === undefined) return;
    // Keep relative paths relative, because the process may lack permission to read the ancestor directories.
    for (let made = whole; made !== dirname(made); made = dirname(made)) {
      await syncDirectory(dirname(made));
      if (resolve(made) === resolve(first)) return;
    }
  },
  list: (directory) => retryWhileOutOfDescriptors(() => readdir(directory)),
  rename,
  remove: unlink,
  async copy(from, to) {
    await retryWhileOutOfDescriptors(() => copyFile(from, to, COPYFILE_EXCL | COPYFILE_FICLONE));
    await syncFile(to);
  },
  syncDirectory,
  lock: lockDirectory,
  watch: watchDirectory,
};

type Done<T> = (error: Error | null, value: T) => void;

/**
 * Non-durable writes up to this size are synchronous. They take about 10 microseconds, compared with about 100 for a
 * thread pool round trip.
 */
const shortWriteBytes = 512;

/** Uses the `fs` callback API, which is faster than file handles because each write needs only one promise. */
class NodeFile implements File {
  readonly #path: string;
  #fd: number | undefined;
  readonly #mode: OpenMode;
  #inFlight = 0;
  /** Called when the last operation in flight ends. */
  #idle: (() => void) | undefined;

  constructor(path: string, fd: number, mode: OpenMode) {
    this.#path = path;
    this.#fd = fd;
    this.#mode = mode;
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    let done = 0;
    while (done < target.length) {
      const at = done;
      const count = await this.#run<number>((fd, ended) =>
        fs.read(fd, target, at, target.length - at, position + at, ended),
      );
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  write(source: Uint8Array, position: number): Promise<number> {
    const isDurable = this.#mode === 'durable';
    if (!isDurable && source.length <= shortWriteBytes) {
      return new Promise((resolve) => resolve(fs.writeSync(this.#openFd(), source, 0, source.length, position)));
    }
    return this.#run((fd, ended) =>
      fs.write(fd, source, 0, source.length, position, (error, written) => {
        // The caller discards a short write, so there is nothing to sync.
        if (error || !isDurable || writesThrough || written < source.length) ended(error, written);
        else fs.fdatasync(fd, (failed) => ended(failed, written));
      }),
    );
  }

  sync(): Promise<void> {
    return this.#run<void>((fd, ended) => fs.fdatasync(fd, (error) => ended(error)));
  }

  async size(): Promise<number> {
    return (await this.#run<fs.Stats>((fd, ended) => fs.fstat(fd, ended))).size;
  }

  /** Waits for in-flight operations before closing, because the next opened file may reuse the descriptor number. */
  async close(): Promise<void> {
    const fd = this.#openFd();
    this.#fd = undefined;
    if (this.#inFlight > 0) await new Promise<void>((resolve) => (this.#idle = resolve));
    await close(fd);
  }

  #openFd(): number {
    if (this.#fd === undefined) throw new StorageError('RAFT_STORAGE_CLOSED', `${this.#path} is closed; open it again`);
    return this.#fd;
  }

  #run<T>(operation: (fd: number, ended: Done<T>) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      operation(this.#openFd(), (error, value) => {
        if (--this.#inFlight === 0) this.#idle?.();
        if (error) reject(error);
        else resolve(value);
      });
      // Count the operation only after it has started, because it may throw synchronously. Its callback cannot run
      // before this line.
      this.#inFlight++;
    });
  }
}
