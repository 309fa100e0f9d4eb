import { randomBytes } from 'node:crypto';
import { open, readdir, stat, unlink } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import type { ListenOptions } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { StorageError } from '@raft/core';
import { closeAfter, closeOnError } from './closing.js';
import { isLockSocket } from './file-names.js';

// The two ways to lock a directory with a Unix socket on Linux. `directory-lock.ts` combines them with flock(2).

/** @inline */
export type Release = () => Promise<void>;

/** Processes that start together can see each other's files. They withdraw, and retry after a random delay. */
const maxAttempts = 10;
const maxDelayMs = 50;

/** Excludes the processes of one network namespace. */
export async function lockWithAbstractSocket(directory: string): Promise<Release> {
  const { dev, ino } = await stat(directory, { bigint: true });
  return listen({ path: `\0raft-storage-${dev}-${ino}` }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EADDRINUSE' ? inUse(directory, error) : error;
  });
}

/**
 * Excludes the processes of all network namespaces. A socket file refuses connections once its process has exited.
 *
 * With one fixed name, two processes could both find a stale file, and the slower one would delete the other's new one.
 * So each process listens on a unique name, and then looks for others. Of any two, at least one sees the other.
 */
export async function lockWithSocketFile(directory: string): Promise<Release> {
  return closeOnError(await openSocketFiles(directory), async (files) => {
    for (
      let attempt = 1;
      attempt <= maxAttempts && !(await files.hasListener(await listSockets(directory)));
      attempt++
    ) {
      const unbind = await tryLock(directory, files);
      // Closing the socket deletes its file, through the directory's descriptor.
      if (unbind !== undefined) return () => unbind().then(files.close);
      await sleep(Math.random() * maxDelayMs);
    }
    throw inUse(directory);
  });
}

async function tryLock(directory: string, files: SocketFiles): Promise<Release | undefined> {
  const own = `LOCK-${randomBytes(8).toString('hex')}`;
  // The next process may run as another user, and needs write permission to connect.
  const unbind = await listen({ path: files.pathOf(own), writableAll: true });
  let isHolder = false;
  try {
    const others = (await listSockets(directory)).filter((name) => name !== own);
    // A file looks stale between bind(2) and listen(2), so a holder that has since exited may have deleted this one.
    isHolder = !(await files.hasListener(others)) && (await listSockets(directory)).includes(own);
    if (!isHolder) return undefined;
    await files.remove(others);
    return unbind;
  } finally {
    if (!isHolder) await unbind();
  }
}

/** For the holder of flock(2). Throws `RAFT_STORAGE_IN_USE` if a socket file locks the directory, and deletes stale ones. */
export async function checkSocketFiles(directory: string): Promise<void> {
  const names = await listSockets(directory);
  if (names.length === 0) return;
  await closeAfter(await openSocketFiles(directory), async (files) => {
    if (await files.hasListener(names)) throw inUse(directory);
    await files.remove(names);
  });
}

async function listSockets(directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((name) => isLockSocket(name));
}

interface SocketFiles {
  readonly pathOf: (name: string) => string;
  readonly hasListener: (names: readonly string[]) => Promise<boolean>;
  readonly remove: (names: readonly string[]) => Promise<unknown>;
  readonly close: Release;
}

async function openSocketFiles(directory: string): Promise<SocketFiles> {
  const handle = await open(directory, 'r');
  // The path of a socket is limited to 107 bytes, which the directory's own path may exceed.
  const pathOf = (name: string): string => `/proc/self/fd/${handle.fd}/${name}`;
  const probe = (name: string): Promise<boolean> =>
    isListening(pathOf(name)).catch((cause: NodeJS.ErrnoException) => {
      const message = `cannot check the lock ${join(directory, name)} (${cause.code}); if no process uses the directory, delete that file`;
      throw new StorageError('RAFT_STORAGE_IO', message, { cause });
    });
  return {
    pathOf,
    hasListener: async (names) => (await Promise.all(names.map(probe))).includes(true),
    // A stale file is harmless, because names are not reused. The next holder tries to delete it again.
    remove: (names) => Promise.allSettled(names.map((name) => unlink(pathOf(name)))),
    close: () => handle.close(),
  };
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED' || error.code === 'ENOENT') resolve(false);
      // The listener's backlog is full, or it has closed the connection already.
      else if (error.code === 'EAGAIN' || error.code === 'ECONNRESET') resolve(true);
      else reject(error);
    });
  });
}

async function listen(options: ListenOptions): Promise<Release> {
  const server = createServer((socket) => socket.destroy());
  server.unref();
  await new Promise<void>((resolve, reject) => {
    // The listener stays, because a failed accept(2) must not crash the holder.
    server.on('error', reject);
    // Without `exclusive`, the workers of a Node.js cluster would share the socket.
    server.listen({ ...options, exclusive: true }, resolve);
  });
  return () => new Promise((resolve) => server.close(() => resolve()));
}

export function inUse(directory: string, cause?: unknown): StorageError {
  const message = `${directory} is in use by this or another process; stop the node that is using it, or use a different directory`;
  return new StorageError('RAFT_STORAGE_IN_USE', message, { cause });
}
