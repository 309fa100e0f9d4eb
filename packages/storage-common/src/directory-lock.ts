import { spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { StorageError } from '@raft/core';
import { isError } from '@raft/core/internal';
import { checkSocketFiles, inUse, lockWithAbstractSocket, lockWithSocketFile } from './socket-lock.js';
import type { Release } from './socket-lock.js';
import { isDenied, isUnsupported } from './system-errors.js';

// The kernel releases these locks when the process exits for any reason, so a lock is never stale. A PID file cannot
// guarantee that, because PIDs are reused and differ between containers.
//
// Node.js does not expose flock(2). macOS, the BSDs and Windows can lock a file when opening it. Linux uses two locks.
// The first is a socket in the abstract namespace, named after the directory's device and inode. It needs no external
// command, but only excludes processes in the same network namespace. The second is flock(2), acquired by running
// flock(1) with an inherited descriptor. That lock belongs to the open file, so it lasts while this process keeps the
// file open. Without flock(1), `node:ffi` makes the call. That is the second choice, because it prints a warning.
//
// Bun and Deno lack `node:ffi`, so every process without flock(1) also listens on a socket file in the directory. The
// others do not, because a crash leaves the file behind, and some tools refuse to copy a directory with a socket.

const exclusiveOpen: Readonly<Partial<Record<NodeJS.Platform, number>>> = {
  // O_EXLOCK | O_NONBLOCK
  darwin: 0x20 | 0x04,
  freebsd: 0x20 | 0x04,
  openbsd: 0x20 | 0x04,
  // UV_FS_O_EXLOCK
  win32: 0x10000000,
};

/** Keeps the files of a lock whose caller never releases it. Collecting them would end the lock, and throw an uncaught exception. */
const held = new Set<Release>();

/**
 * Locks an existing directory until the returned function is called or the process exits. Calls `warn` if the lock
 * cannot exclude all other processes. Throws {@link StorageError} `RAFT_STORAGE_IN_USE` if this or another process has
 * already locked the directory.
 *
 * On Linux, it calls flock(2) through the `flock` command or `node:ffi`. It warns without Unix sockets, or without both
 * flock(2) and socket files. Without Unix sockets and flock(2), it fails. A socket file locks the directory only within
 * one machine, and stays after a crash until the next start.
 */
export async function lockDirectory(directory: string, warn: (message: string) => void): Promise<Release> {
  const unlock = await (process.platform === 'linux' ? lockOnLinux(directory, warn) : lockByOpening(directory, warn));
  const release: Release = () => {
    held.delete(release);
    return unlock();
  };
  held.add(release);
  return release;
}

async function lockByOpening(directory: string, warn: (message: string) => void): Promise<Release> {
  const exclusive = exclusiveOpen[process.platform];
  if (exclusive === undefined) {
    throw new StorageError(
      'RAFT_STORAGE_IO',
      `cannot lock ${directory}: directory locking is not supported on ${process.platform}`,
    );
  }
  const { O_CREAT, O_RDWR } = fs.constants;
  const lock = (): Promise<FileHandle> => open(join(directory, 'LOCK'), O_RDWR | O_CREAT | exclusive, 0o600);
  const handle = await lock().catch((error: NodeJS.ErrnoException) => {
    throw isLocked(error) ? inUse(directory, error) : error;
  });
  // A runtime or a file system may ignore the flag, so verify that a second attempt fails.
  const second = await lock().catch(async (error: NodeJS.ErrnoException) => {
    if (isLocked(error)) return undefined;
    await handle.close();
    throw error;
  });
  if (second === undefined) return () => handle.close();
  warn(
    `this runtime or file system ignores file locks, so another process could also open ${directory} and corrupt it; use Node.js and a local disk`,
  );
  // Keep both open. Where a lock belongs to the process, closing either descriptor would release it.
  return async () => void (await Promise.all([handle.close(), second.close()]));
}

function isLocked({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EAGAIN' || code === 'EWOULDBLOCK' || code === 'EBUSY';
}

async function lockOnLinux(directory: string, warn: (message: string) => void): Promise<Release> {
  const socket = await lockWithAbstractSocket(directory).catch((error: Error) => {
    if (!isDenied(error) && !isUnsupported(error)) throw error;
    return error;
  });
  const releaseSocket = isError(socket) ? undefined : socket;
  try {
    const handle = await open(join(directory, 'LOCK'), fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600);
    let releaseFile: Release | undefined;
    try {
      const missing = await flock(directory, handle.fd).catch(explainMissingFlock);
      const hasFlock = !missing || flockWithFfi(directory, handle.fd);
      if (isError(socket)) {
        const problem = `Unix sockets are unavailable (${socket.message})`;
        if (!hasFlock) throw new Error(`${problem}, and ${missing.problem}; ${missing.fix}`, { cause: socket });
        warn(`${problem}, so a process without the flock command could also open ${directory}`);
      }
      if (missing) releaseFile = await replaceFlock(directory, missing, hasFlock ? undefined : warn);
      else await checkSocketFiles(directory);
    } catch (error) {
      await handle.close();
      throw error;
    }
    return async () => {
      await releaseFile?.();
      await handle.close();
      await releaseSocket?.();
    };
  } catch (error) {
    await releaseSocket?.();
    throw error;
  }
}

/** Resolves with undefined, after a warning, if the file system or the runtime does not support socket files. */
function replaceFlock(
  directory: string,
  missing: MissingFlock,
  warn: ((message: string) => void) | undefined,
): Promise<Release | undefined> {
  return lockWithSocketFile(directory).catch((error: Error) => {
    if (error instanceof StorageError) throw error;
    const problem = `${missing.problem}, and a socket file does not work (${error.message})`;
    warn?.(`${problem}, so a process in another container could also open ${directory}; ${missing.fix}`);
    return undefined;
  });
}

interface MissingFlock {
  readonly problem: string;
  readonly fix: string;
}

/** Rethrows the error unless it means that this process can never run flock(1). */
function explainMissingFlock(error: NodeJS.ErrnoException): MissingFlock {
  if (error.code === 'ENOENT') return { problem: 'the flock command is not installed', fix: 'install util-linux' };
  if (isDenied(error)) return { problem: 'running the flock command is not permitted', fix: 'allow child processes' };
  throw error;
}

/** Locks `fd` with flock(2). Returns false if the runtime cannot call it, or the file system does not support it. */
function flockWithFfi(directory: string, fd: number): boolean {
  let errno: number;
  try {
    // Unlike an import, this does not break bundlers and runtimes that lack the module.
    const ffi = process.getBuiltinModule('node:ffi');
    const libc = ffi.dlopen(null, {
      flock: { arguments: ['int32', 'int32'], return: 'int32' },
      __errno_location: { return: 'pointer' },
    });
    const errnoAddress = libc.functions['__errno_location']();
    // LOCK_EX | LOCK_NB
    if (libc.functions.flock(fd, 2 | 4) === 0) return true;
    errno = ffi.getInt32(errnoAddress);
  } catch {
    // The module is missing, disabled or not permitted, or the executable is linked statically.
    return false;
  }
  // The runtime may have overwritten errno since the call, so any other value counts as a conflict.
  const { ENOLCK, ENOSYS, EOPNOTSUPP } = constants.errno;
  if ([ENOLCK, ENOSYS, EOPNOTSUPP].includes(errno)) return false;
  throw inUse(directory);
}

/** Locks `fd` with flock(1). */
function flock(directory: string, fd: number): Promise<undefined> {
  return new Promise((resolve, reject) => {
    const child = spawn('flock', ['-n', '-x', '3'], { stdio: ['ignore', 'ignore', 'pipe', fd] });
    let output = '';
    child.stderr?.on('data', (text: Buffer) => {
      output += text.toString();
    });
    child.once('error', reject);
    child.once('close', (code, signal) => {
      if (code === 0) resolve(undefined);
      else if (code === 1 && output === '') reject(inUse(directory));
      else
        reject(
          new Error(`flock exited with ${signal ?? code}: ${output.trim()}; the file system must support file locks`),
        );
    });
  });
}
