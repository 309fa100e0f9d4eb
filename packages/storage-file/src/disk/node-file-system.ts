import { constants } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { dirname, normalize, resolve } from 'node:path';
import { lockDirectory, syncName, watchDirectory } from '@raft/storage-common';
import {
  availableBytes,
  retryWhileBusy,
  retryWhileOutOfDescriptors,
  syncDirectory,
  syncFile,
} from '@raft/storage-common/internal';
import type { FileSystem, Lane, OpenMode } from './file-system.js';
import { IoThread } from './io-thread.js';
import { canCloseInPool, closeDescriptor, NodeFile, writesThrough } from './node-file.js';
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
 * Creates the real file system. Everything that an open storage does runs on threads that `startThread` provides, one
 * per lane, or in the thread pool if the first cannot start. The background thread starts with its first call, because
 * it costs CPU time and memory. Creating and locking a directory, and copying files, always use the pool.
 */
export function createNodeFileSystem(startThread: () => Promise<IoThread>): FileSystem {
  let current: Promise<IoThread | Error> | undefined;
  let second: Promise<IoThread | Error> | undefined;
  /** The `warn` callbacks of the locked directories. */
  const warners = new Set<(message: string, error?: Error) => void>();
  const start = (): Promise<IoThread | Error> => startThread().catch((error: Error) => error);

  async function system(): Promise<SystemCalls> {
    const thread = await (current ??= start());
    return thread instanceof IoThread ? thread : threadPool;
  }

  /** Shares the log's thread if it is the only one that can use the descriptors, or if no other thread can start. */
  async function background(): Promise<SystemCalls> {
    const first = await system();
    if (first === threadPool || !first.sharesDescriptors) return first;
    const thread = await (second ??= startBackground());
    return thread instanceof IoThread ? thread : first;
  }

  async function startBackground(): Promise<IoThread | Error> {
    const thread = await start();
    if (thread instanceof IoThread) return thread;
    const message = `cannot start the background I/O thread, so snapshots will delay log writes: ${thread.message}`;
    for (const warn of warners) warn(message, thread);
    return thread;
  }

  /** Lets the next background call replace a thread that has stopped or could not start. */
  async function resetBackground(): Promise<void> {
    const started = second;
    const thread = await started;
    if (second === started && (!(thread instanceof IoThread) || thread.isStopped)) second = undefined;
  }

  const systemOf = (lane: Lane | undefined): Promise<SystemCalls> => (lane === 'background' ? background() : system());

  /** Replaces a thread that has stopped or could not start, so that a storage can be opened again. */
  function restart(): Promise<IoThread | Error> {
    const keepIfRunning = async (thread: IoThread | Error): Promise<IoThread | Error> =>
      thread instanceof IoThread && !thread.isStopped ? thread : start();
    return (current = current?.then(keepIfRunning) ?? start());
  }

  async function open(path: string, mode: OpenMode, lane?: Lane): Promise<NodeFile> {
    const calls = await systemOf(lane);
    const fd = await retryWhileOutOfDescriptors(() => calls.call('open', path, flags[mode], 0o600));
    return new NodeFile(await system(), background, path, fd, mode, calls);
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
    async rename(from, to, lane) {
      const calls = await systemOf(lane);
      await retryWhileBusy(() => calls.call('rename', from, to));
    },
    async remove(path, lane) {
      const calls = await systemOf(lane);
      // While the file is open, unlink only removes its name, and the slow part is left to `close`. This is only an
      // optimization, so it is skipped if the file cannot be opened.
      const fd = canCloseInPool(calls) ? await calls.call('open', path, O_RDONLY, 0).catch(() => undefined) : undefined;
      try {
        await retryWhileBusy(() => calls.call('unlink', path));
      } finally {
        if (fd !== undefined) await closeDescriptor(calls, fd, 'read');
      }
    },
    async copy(from, to) {
      await retryWhileOutOfDescriptors(() => copyFile(from, to, COPYFILE_EXCL | COPYFILE_FICLONE));
      await syncFile(to);
    },
    syncDirectory: (path, lane) =>
      syncDirectory(path, async () => {
        const calls = await systemOf(lane);
        const fd = await calls.call('open', path, O_RDONLY, 0);
        return { sync: () => calls.call('fsync', fd), close: () => calls.call('close', fd) };
      }),
    async lock(directory, warn) {
      const starting = restart();
      const release = await lockDirectory(directory, warn);
      const thread = await starting;
      if (!(thread instanceof IoThread)) {
        warn(`cannot start the I/O thread, so a busy thread pool will delay log writes: ${thread.message}`, thread);
      }
      await resetBackground();
      warners.add(warn);
      return () => {
        warners.delete(warn);
        return release();
      };
    },
    async freeBytes(directory, lane) {
      const calls = await systemOf(lane);
      // The call may be unsupported or forbidden. If the disk has failed, the write that follows reports it.
      const space = await calls.call('statfs', directory).catch(() => undefined);
      return space && availableBytes(space);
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
    await syncName(made);
    if (resolve(made) === resolve(first)) return;
  }
}

/** Shared by all storage instances, so that they share the I/O threads. */
export const nodeFileSystem: FileSystem = createNodeFileSystem(async () => {
  // A worker with its own flags would not be subject to the application's file system permissions.
  if (process.permission !== undefined) throw new Error('the permission model is enabled');
  return IoThread.start();
});

/** Makes a path independent of `process.chdir`. A custom file system interprets paths itself. */
export function pinPath(path: string, fileSystem: FileSystem = nodeFileSystem): string {
  return fileSystem === nodeFileSystem ? resolve(path) : path;
}
