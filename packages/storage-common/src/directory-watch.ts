import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { StorageError } from '@raft/core';
import type { Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';

/** The files that a restart needs in order to recover all data. Paths are relative to the data directory. */
export interface RequiredFiles {
  /** Files that the storage holds open. Each must remain the same file. */
  readonly open: readonly string[];
  /** Files that only have to exist: some file systems keep an inode number stable only while the file is open. */
  readonly closed: readonly string[];
}

export interface DirectoryWatchOptions {
  readonly directory: string;
  /** The storage must drop a file from this list before it removes the file, and must not reuse the name. */
  readonly files: () => RequiredFiles | Promise<RequiredFiles>;
  /** Called at most once, with `RAFT_STORAGE_IO`. */
  readonly onLost: (error: StorageError) => void;
  readonly warn: (message: string, error?: unknown) => void;
  /** Replaces `fs.stat`, which uses the thread pool. */
  readonly stat?: (path: string) => Promise<{ readonly dev: bigint; readonly ino: bigint }>;
}

export interface DirectoryWatch {
  /** Checks now, which also records the identity of newly opened files. Never rejects. */
  check(): Promise<void>;
  close(): void;
}

const advice =
  'Move the original files back, or add the node to the cluster again with an empty directory; never start it from a copy';
const intervalMs = 1000;
const missingCodes: ReadonlySet<unknown> = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);

/**
 * Detects that the files of an open storage were deleted, renamed or replaced. Writes and fsyncs to such a file still
 * succeed, but a restart would not find the data. Polling adds no work to a write and, unlike `fs.watch`, also sees a
 * renamed parent directory, a mount over the directory, and changes on a network file system.
 */
export async function watchDirectory(options: DirectoryWatchOptions): Promise<DirectoryWatch> {
  const watch = new Watch({ ...options, directory: resolve(options.directory) });
  await watch.check();
  return watch;
}

class Watch implements DirectoryWatch {
  readonly #options: DirectoryWatchOptions;
  /** Device and inode of each open file. */
  #identities = new Map<string, string | undefined>();
  #checking: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #hasWarned = false;
  #isClosed = false;

  constructor(options: DirectoryWatchOptions) {
    this.#options = options;
  }

  check(): Promise<void> {
    return (this.#checking = this.#checking.then(() => this.#check()));
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #check(): Promise<void> {
    if (this.#isClosed) return;
    this.#timer?.cancel();
    const { directory, onLost, warn } = this.#options;
    let loss: string | undefined;
    try {
      loss = await this.#findLoss();
      this.#hasWarned = false;
    } catch (error) {
      // An error such as EMFILE says nothing about the files, so the storage keeps running.
      if (!this.#hasWarned && !this.#isClosed) warn(`cannot check the files in ${directory}: ${String(error)}`, error);
      this.#hasWarned = true;
    }
    if (this.#isClosed) return;
    if (loss === undefined) {
      this.#timer = realTime.setTimeout(() => void this.check(), intervalMs, { ref: false });
      return;
    }
    this.close();
    const message = `${loss} while the storage was open, so further writes would be lost. ${advice}`;
    onLost(new StorageError('RAFT_STORAGE_IO', message));
  }

  async #findLoss(): Promise<string | undefined> {
    const { directory, files } = this.#options;
    const { open, closed } = await files();
    this.#identities = new Map(open.map((name) => [name, this.#identities.get(name)]));
    for (const name of [...open, ...closed]) {
      const path = join(directory, name);
      const found = await identify(path, this.#options);
      if (found !== undefined && found === (this.#identities.get(name) ?? found)) {
        if (this.#identities.has(name)) this.#identities.set(name, found);
        continue;
      }
      // The storage itself may have removed the file since it was listed.
      const current = await files();
      if (!current.open.includes(name) && !current.closed.includes(name)) continue;
      if (found !== undefined) return `${path} was replaced`;
      const what = (await identify(directory, this.#options)) === undefined ? `the data directory ${directory}` : path;
      return `${what} was deleted or moved`;
    }
    return undefined;
  }
}

/** Returns undefined if nothing exists at the path. */
async function identify(path: string, options: DirectoryWatchOptions): Promise<string | undefined> {
  try {
    const { dev, ino } = await (options.stat?.(path) ?? stat(path, { bigint: true }));
    return `${dev}:${ino}`;
  } catch (error) {
    if (missingCodes.has((error as NodeJS.ErrnoException).code)) return undefined;
    throw error;
  }
}
