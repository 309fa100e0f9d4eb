import type { Clock, Timer } from '../clock.js';
import { StorageError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { SnapshotReader, SnapshotWriter, Storage } from '../storage.js';

const warnAfterSeconds = 5;
/** Leaves half of a typical grace period for the rest of the shutdown. */
const giveUpAfterSeconds = 15;
/** Opening verifies all data, which takes long on a healthy disk too. */
const extraSecondsToOpen = 25;

interface Operation {
  /** Completes the sentence "waiting to …". */
  readonly action: string;
  readonly extraSeconds: number;
  /** Counts timer ticks, so that a blocked event loop or a paused process is not blamed on the disk. */
  seconds: number;
}

/** Whether a shutdown gave up on the disk. A thread is then stuck in a system call, and joining it would block. */
export function isDiskStall(error: unknown): boolean {
  return error instanceof StorageError && (error.cause as { code?: unknown } | undefined)?.code === 'ETIMEDOUT';
}

/**
 * Reports storage calls that do not return. They never fail for that reason, because a hung volume can come back.
 *
 * A node with a custom `clock` is not watched. A volume that also blocks writes to the page cache, as `fsfreeze` does,
 * can block the event loop, and then no warning is logged.
 */
export class StallWatch {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #pending = new Set<Operation>();
  #timer: Timer | undefined;
  #isStalled = false;
  #hasEnded = false;
  #giveUp: ((error: StorageError) => void) | undefined;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  wrap(storage: Storage): Storage {
    return {
      volatile: storage.volatile,
      open: (...args) => this.#track('open the storage', storage.open(...args), extraSecondsToOpen),
      append: (batch) => this.#track('write the log', storage.append(batch)),
      entries: (from, to, maxBytes) => this.#track('read the log', storage.entries(from, to, maxBytes)),
      compact: (through) => this.#track('compact the log', storage.compact(through)),
      createSnapshot: async (meta) =>
        this.#wrapWriter(await this.#track('create a snapshot', storage.createSnapshot(meta))),
      openSnapshot: async () => {
        const reader = await this.#track('open a snapshot', storage.openSnapshot());
        return reader && this.#wrapReader(reader);
      },
      ...(storage.markAsCopy && { markAsCopy: () => this.#track('mark the storage as a copy', storage.markAsCopy!()) }),
      // A large backup takes long on a healthy disk too.
      saveDifferingState: storage.saveDifferingState?.bind(storage),
      close: () => this.#track('close the storage', storage.close()),
    };
  }

  /**
   * Waits for the node's shutdown, or rejects if the disk hangs. The shutdown then continues in the background, so the
   * storage stays locked for as long as a write can still reach it.
   */
  async limit(closing: Promise<void>): Promise<void> {
    closing.catch((error: unknown) => {
      if (this.#hasEnded) this.#logger('error', 'closing the storage failed', { event: 'close_failed', error });
    });
    try {
      await Promise.race([closing, new Promise((_, reject) => (this.#giveUp = reject))]);
    } finally {
      this.#hasEnded = true;
      this.#timer?.cancel();
    }
  }

  #wrapWriter(writer: SnapshotWriter): SnapshotWriter {
    return {
      write: (chunk) => this.#track('write a snapshot', writer.write(chunk)),
      commit: () => this.#track('commit a snapshot', writer.commit()),
      abort: () => this.#track('discard a snapshot', writer.abort()),
    };
  }

  #wrapReader(reader: SnapshotReader): SnapshotReader {
    return {
      meta: reader.meta,
      size: reader.size,
      chunks: (...args) => this.#wrapChunks(reader.chunks(...args)),
      close: () => this.#track('close a snapshot', reader.close()),
    };
  }

  async *#wrapChunks(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    let end = this.#begin('read a snapshot');
    try {
      for await (const chunk of chunks) {
        end();
        yield chunk;
        end = this.#begin('read a snapshot');
      }
    } finally {
      end();
    }
  }

  #track<T>(action: string, result: Promise<T>, extraSeconds?: number): Promise<T> {
    const end = this.#begin(action, extraSeconds);
    Promise.resolve(result).then(end, end);
    return result;
  }

  #begin(action: string, extraSeconds = 0): () => void {
    const operation = { action, extraSeconds, seconds: 0 };
    this.#pending.add(operation);
    this.#schedule();
    return () => void this.#pending.delete(operation);
  }

  #schedule(): void {
    if (!this.#hasEnded) this.#timer ??= this.#clock.setTimer(this.#clock.now() + 1000, () => this.#tick());
  }

  #tick(): void {
    this.#timer = undefined;
    for (const operation of this.#pending) operation.seconds++;
    const [oldest] = this.#pending;
    if (oldest !== undefined) this.#schedule();
    if (oldest !== undefined && oldest.seconds >= warnAfterSeconds + oldest.extraSeconds) return this.#onStall(oldest);
    /** @event disk_resumed The disk responds again after `disk_stalled`. */
    if (this.#isStalled) this.#logger('info', 'the disk is responding again', { event: 'disk_resumed' });
    this.#isStalled = false;
  }

  #onStall({ action, seconds, extraSeconds }: Operation): void {
    const message = `the disk is not responding (waited ${seconds} s to ${action}); check the volume`;
    /** @event disk_stalled The disk is [not responding](docs/library/storage.md#hung-disks). */
    if (!this.#isStalled) this.#logger('warn', message, { event: 'disk_stalled' });
    this.#isStalled = true;
    if (this.#giveUp === undefined || seconds < giveUpAfterSeconds + extraSeconds) return;
    const cause = Object.assign(new Error(message), { code: 'ETIMEDOUT' });
    this.#giveUp(new StorageError('RAFT_STORAGE_IO', `cannot close the storage: ${message}`, { cause }));
  }
}
