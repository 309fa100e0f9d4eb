import { constants } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { dirname, normalize, resolve } from 'node:path';
import { lockDirectory, watchDirectory } from '@raft/storage-common';
import { retryWhileOutOfDescriptors, syncDirectory, syncFile } from '@raft/storage-common/internal';
import type { FileSystem, OpenMode } from './file-system.js';
import { IoThread } from './io-thread.js';
import { canCloseInPool, NodeFile, writesThrough } from './node-file.js';
import type { SystemCalls } from './system-calls.js';
import { threadPool } from './thread-pool.js';

const { COPYFILE_EXCL, COPYFILE_FICLONE, O_CREAT, O_DSYNC, O_EXCL, O_RDONLY, O_RDWR } = constants;

const flags: Readonly<Record<OpenMode, number>> = {
  read: O_RDONLY,
  create: O_RDWR | O_CREAT | O_EXCL,
  write: O_RDWR,
  durable: writesThrough ? O_RDWR | O_DSYNC : O_RDWR,
};

/**
 * Creates the real file system. Everything that an open storage does runs on the thread that `startThread` provides, or
 * in the thread pool if that rejects. Creating and locking a directory, and copying files, always use the pool.
 */
export function createNodeFileSystem(startThread: () => Promise<IoThread>): FileSystem {
  let current: Promise<IoThread | Error> | undefined;
  const start = (): Promise<IoThread | Error> => startThread().catch((error: Error) => error);

  async function system(): Promise<SystemCalls> {
    const thread = await (current ??= start());
    return thread instanceof IoThread ? thread : threadPool;
  }

  /** Replaces a thread that has stopped or could not start, so that a storage can be opened again. */
  function restart(): Promise<IoThread | Error> {
    const keepIfRunning = async (thread: IoThread | Error): Promise<IoThread | Error> =>
      thread instanceof IoThread && !thread.isStopped ? thread : start();
    return (current = current?.then(keepIfRunning) ?? start());
  }

  async function open(path: string, mode: OpenMode): Promise<NodeFile> {
    const calls = await system();
    const fd = await retryWhileOutOfDescriptors(() => calls.call('open', path, flags[mode], 0o600));
    return new NodeFile(calls, path, fd, mode);
  }

  return {
    open,
    makeDirectory(path) {
      // This is the first step of opening a storage. Let the thread start in the meantime.
      current ??= start();
      return makeDirectory(path);
    },
    async list(directory) {
      const calls = await system();
      return retryWhileOutOfDescriptors(() => calls.call('readdir', directory));
    },
    async rename(from, to) {
      await (await system()).call('rename', from, to);
    },
    async remove(path) {
      const calls = await system();
      // While the file is open, unlink only removes its name, and the slow part is left to `close`. This is only an
      // optimization, so it is skipped if the file cannot be opened.
      const fd = canCloseInPool(calls) ? await calls.call('open', path, O_RDONLY, 0).catch(() => undefined) : undefined;
      try {
        await calls.call('unlink', path);
      } finally {
        if (fd !== undefined) await new NodeFile(calls, path, fd, 'read').close();
      }
    },
    async copy(from, to) {
      await retryWhileOutOfDescriptors(() => copyFile(from, to, COPYFILE_EXCL | COPYFILE_FICLONE));
      await syncFile(to);
    },
    async syncDirectory(path) {
      // Windows cannot open a directory. NTFS journals directory entries itself.
      if (process.platform === 'win32') return;
      const calls = await system();
      const fd = await retryWhileOutOfDescriptors(() => calls.call('open', path, O_RDONLY, 0));
      try {
        await calls.call('fsync', fd);
      } finally {
        await calls.call('close', fd);
      }
    },
    async lock(directory, warn) {
      const starting = restart();
      const release = await lockDirectory(directory, warn);
      const thread = await starting;
      if (!(thread instanceof IoThread)) {
        warn(`cannot start the I/O thread, so a busy thread pool will delay log writes: ${thread.message}`, thread);
      }
      return release;
    },
    watch: (options) =>
      watchDirectory({ ...options, stat: async (path) => (await system()).call('stat', path, { bigint: true }) }),
  };
}

async function makeDirectory(path: string): Promise<void> {
  const whole = normalize(path);
  const first = await mkdir(whole, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  // Keep relative paths relative, because the process may lack permission to read the ancestor directories.
  for (let made = whole; made !== dirname(made); made = dirname(made)) {
    await syncDirectory(dirname(made));
    if (resolve(made) === resolve(first)) return;
  }
}

/** Shared by all storage instances, so that they share one I/O thread. */
export const nodeFileSystem: FileSystem = createNodeFileSystem(async () => {
  // A worker with its own flags would not be subject to the application's file system permissions.
  if (process.permission !== undefined) throw new Error('the permission model is enabled');
  return IoThread.start();
});

/** Makes a path independent of `process.chdir`. A custom file system interprets paths itself. */
export function pinPath(path: string, fileSystem: FileSystem = nodeFileSystem): string {
  return fileSystem === nodeFileSystem ? resolve(path) : path;
}
