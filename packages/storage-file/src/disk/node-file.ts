import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { StorageError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { File, Lane, OpenMode } from './file-system.js';
import type { SystemCalls } from './system-calls.js';
import { threadPool } from './thread-pool.js';

/**
 * On Linux, O_DSYNC combines write and fdatasync in one system call. On other platforms the flag is unavailable or, as
 * on macOS, does not flush the drive's cache as fdatasync does.
 */
export const writesThrough: boolean = process.platform === 'linux';

/**
 * Non-durable writes up to this size are synchronous. They take about 10 microseconds, compared with about 100 for a
 * round trip to another thread. Snapshots, which name a lane, do not need that, and must not block on a hung disk.
 */
const shortWriteBytes = 512;

export class NodeFile implements File {
  readonly #system: SystemCalls;
  readonly #background: () => Promise<SystemCalls>;
  readonly #closer: SystemCalls;
  readonly #path: string;
  #fd: number | undefined;
  readonly #mode: OpenMode;
  #inFlight = 0;
  /** Called when the last operation in flight ends. */
  #idle: (() => void) | undefined;

  /** `background` provides the system calls for the background lane, which must accept the descriptors of `system`. */
  constructor(
    system: SystemCalls,
    background: () => Promise<SystemCalls>,
    path: string,
    fd: number,
    mode: OpenMode,
    opener: SystemCalls,
  ) {
    // A thread that a worker starts tracks its descriptors despite `trackUnmanagedFds: false`. When it exits, it closes each
    // one that it has not closed itself, and by then the number may belong to a file or socket of the application.
    this.#closer = isMainThread ? system : opener;
    this.#background = background;
    this.#system = system;
    this.#path = path;
    this.#fd = fd;
    this.#mode = mode;
  }

  async read(target: Uint8Array, position: number, lane?: Lane): Promise<number> {
    let done = 0;
    while (done < target.length) {
      const at = done;
      const count = await this.#run((system, fd) => system.read(fd, target.subarray(at), position + at), lane);
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  write(source: Uint8Array, position: number, lane?: Lane): Promise<number> {
    const isDurable = this.#mode === 'durable';
    if (!isDurable && lane === undefined && source.length <= shortWriteBytes && this.#system.sharesDescriptors) {
      return new Promise((resolve) => resolve(writeSync(this.#openFd(), source, 0, source.length, position)));
    }
    return this.#run((system, fd) => system.write(fd, source, position, isDurable && !writesThrough), lane);
  }

  async sync(lane?: Lane): Promise<void> {
    await this.#run((system, fd) => system.call('fdatasync', fd), lane);
  }

  async size(): Promise<number> {
    return Number((await this.#run((system, fd) => system.call('fstat', fd, { bigint: true }))).size);
  }

  /** Waits for in-flight operations before closing, because the next opened file may reuse the descriptor number. */
  async close(): Promise<void> {
    const fd = this.#openFd();
    this.#fd = undefined;
    if (this.#inFlight > 0) await new Promise<void>((resolve) => (this.#idle = resolve));
    await closeDescriptor(this.#closer, fd, this.#mode);
  }

  #openFd(): number {
    if (this.#fd === undefined) throw new StorageError('RAFT_STORAGE_CLOSED', `${this.#path} is closed; open it again`);
    return this.#fd;
  }

  async #run<T>(operation: (system: SystemCalls, fd: number) => Promise<T>, lane?: Lane): Promise<T> {
    const fd = this.#openFd();
    this.#inFlight++;
    try {
      return await operation(lane === 'background' ? await this.#background() : this.#system, fd);
    } finally {
      if (--this.#inFlight === 0) this.#idle?.();
    }
  }
}

// The last close of a deleted file frees its blocks, which can take hundreds of milliseconds for a large snapshot. That
// would delay commits on the I/O thread, so it runs in the thread pool. The caller waits for it only briefly, because
// the pool may be saturated.

const largeFileBytes = 1024 * 1024;
const poolWaitMs = 100;
/** Limits the descriptors and disk space that a saturated pool can hold. Further files are closed on the I/O thread. */
const maxPoolCloses = 16;
let poolCloses = 0;

/** Whether the pool can close the descriptors of `system`. A worker warns if it closes one that it did not open. */
export function canCloseInPool(system: SystemCalls): boolean {
  return system !== threadPool && system.sharesDescriptors && isMainThread && process.platform !== 'win32';
}

export async function closeDescriptor(system: SystemCalls, fd: number, mode: OpenMode): Promise<void> {
  if (mode === 'read' && (await freesMuchSpace(system, fd))) await closeInPool(fd);
  else await system.call('close', fd);
}

async function freesMuchSpace(system: SystemCalls, fd: number): Promise<boolean> {
  if (!canCloseInPool(system)) return false;
  // The descriptor must be closed even if this fails.
  const status = await system.call('fstat', fd, { bigint: true }).catch(() => undefined);
  return status?.nlink === 0n && status.size > largeFileBytes && poolCloses < maxPoolCloses;
}

function closeInPool(fd: number): Promise<void> {
  poolCloses++;
  return new Promise((resolve, reject) => {
    const timer = realTime.setTimeout(resolve, poolWaitMs);
    const ended = (): void => {
      poolCloses--;
      timer.cancel();
    };
    threadPool.call('close', fd).finally(ended).then(resolve, reject);
  });
}
