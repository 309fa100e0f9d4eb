import type { Clock } from '../../clock.js';
import { StorageError } from '../../errors.js';
import type { InstallSnapshotResponse } from '../../messages.js';
import type { SnapshotReader } from '../../storage.js';
import { resized } from './chunks.js';
import type { RateLimit } from './rate-limit.js';

/** Chunks in flight. */
const WINDOW = 4;
/** Times in a row that a chunk is sent again without progress before the stream ends. */
const MAX_REPEATS = 10;

export interface StreamOptions {
  readonly clock: Clock;
  readonly reader: SnapshotReader;
  readonly chunkBytes: number;
  /** Milliseconds without an answer after which unacknowledged chunks are sent again. */
  readonly silenceMs: number;
  readonly rateLimit: RateLimit;
  send(chunk: StreamChunk): void;
}

export interface StreamChunk {
  readonly offset: number;
  readonly data: Uint8Array;
  readonly done: boolean;
}

export type StreamEnd = 'installed' | 'refused' | 'damaged' | 'silent' | 'cancelled';

export type StreamAnswer = Pick<InstallSnapshotResponse, 'offset' | 'outcome'>;

/**
 * Sends one snapshot to one follower, with a few chunks in flight. Each answer names the byte that the follower wants
 * next. So lost chunks, and those that a follower lost in a restart, are sent again from there and from nowhere
 * earlier.
 */
export class SnapshotStream {
  readonly #options: StreamOptions;
  /** Offset of the next byte to send. */
  sent = 0;
  /** Offset of the next byte that the follower wants. */
  acked = 0;
  /** Whether reading has to start again, at `acked`. */
  #mustGoBack = false;
  /**
   * The offset that it last went back to. Chunks in flight at that moment are answered with it too, which shows no
   * new loss.
   */
  #wentBackTo = -1;
  /** Chunks that were sent again although they may only have been late. As many answers show no loss. */
  #sentTwice = 0;
  #repeats = 0;
  /** The highest offset that the follower has ever acknowledged. */
  #furthest = 0;
  #answeredAt = 0;
  #advancedAt = 0;
  /** Milliseconds between the latest two advances: on a slow link, an answer is not overdue before twice that time. */
  #stepMs = 0;
  #end: StreamEnd | undefined;
  #wake: () => void = () => {};

  constructor(options: StreamOptions) {
    this.#options = options;
  }

  /** The follower has acknowledged every byte. It may still be restoring the snapshot. */
  get isDelivered(): boolean {
    return this.acked === this.#options.reader.size;
  }

  /**
   * Resolves when the follower has installed the snapshot, or the stream has ended otherwise. Throws what the reader
   * throws.
   */
  async run(): Promise<StreamEnd> {
    while (this.#end === undefined) {
      this.#mustGoBack = false;
      await this.#sendFrom(this.acked);
      while (this.#end === undefined && !this.#mustGoBack) await this.#pause(Number.POSITIVE_INFINITY);
    }
    return this.#end;
  }

  answered({ offset, outcome }: StreamAnswer): void {
    const { clock, reader } = this.#options;
    if (offset > reader.size) return;
    this.#answeredAt = clock.now();
    if (outcome !== 'continue') this.#finish(outcome);
    else if (offset > this.acked) this.#advance(offset);
    else if (offset < this.acked) this.#goBack(offset);
    else if (this.sent > offset && this.#wentBackTo !== offset) {
      if (this.#sentTwice > 0) this.#sentTwice--;
      else this.#goBack(offset);
    }
    // A follower answers so while it installs the whole snapshot, however long that takes.
    else if (offset === reader.size) this.#repeats = 0;
    this.#wake();
  }

  cancel(): void {
    this.#finish('cancelled');
    this.#wake();
  }

  #advance(offset: number): void {
    const now = this.#options.clock.now();
    this.#stepMs = now - this.#advancedAt;
    this.#advancedAt = now;
    // A follower that keeps restarting and losing its partial snapshot makes no progress, and its stream has to end.
    if (offset > this.#furthest) this.#repeats = 0;
    this.#furthest = Math.max(this.#furthest, offset);
    this.acked = offset;
    // The follower has these bytes from an earlier attempt, so they need not be sent.
    if (offset > this.sent) this.#mustGoBack = true;
  }

  #goBack(offset: number): void {
    this.acked = offset;
    this.#mustGoBack = true;
    this.#wentBackTo = offset;
    if (++this.#repeats > MAX_REPEATS) this.#finish('silent');
  }

  #finish(end: StreamEnd): void {
    this.#end ??= end;
  }

  async #sendFrom(offset: number): Promise<void> {
    const { clock, reader, chunkBytes, rateLimit, send } = this.#options;
    // A follower that has all bytes is sent the last one again, to ask whether it has installed them.
    this.sent = Math.min(offset, reader.size - 1);
    for await (const data of resized(reader.chunks(this.sent), chunkBytes)) {
      if (!(await this.#hasRoom())) return;
      const start = this.sent;
      this.sent += data.length;
      if (start <= this.acked) this.#answeredAt = clock.now();
      this.#advancedAt ||= clock.now();
      rateLimit.spend(data.length, clock.now());
      send({ offset: start, data, done: this.sent === reader.size });
    }
    if (this.sent === reader.size) return;
    throw new StorageError('RAFT_STORAGE_CORRUPT', `the snapshot has ${this.sent} bytes instead of ${reader.size}`);
  }

  /** Waits until the next chunk may be sent. Resolves with false if the stream has ended, or goes back. */
  async #hasRoom(): Promise<boolean> {
    const { clock, chunkBytes, rateLimit } = this.#options;
    while (this.#end === undefined && !this.#mustGoBack) {
      const windowIsOpen = this.sent - this.acked < WINDOW * chunkBytes;
      if (windowIsOpen && rateLimit.freeAt <= clock.now()) return true;
      await this.#pause(windowIsOpen ? rateLimit.freeAt : Number.POSITIVE_INFINITY);
    }
    return false;
  }

  /** Resolves at the next answer, or at `until`. Goes back when an answer is overdue. */
  async #pause(until: number): Promise<void> {
    const { clock } = this.#options;
    const at = Math.min(until, this.#overdueAt);
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        timer?.cancel();
        this.#wake = () => {};
        resolve();
      };
      const timer = at === Number.POSITIVE_INFINITY ? undefined : clock.setTimer(at, wake);
      this.#wake = wake;
    });
    if (this.#end !== undefined || this.#mustGoBack || clock.now() < this.#overdueAt) return;
    this.#answeredAt = clock.now();
    this.#sentTwice += Math.ceil((this.sent - this.acked) / this.#options.chunkBytes);
    this.#goBack(this.acked);
  }

  /** Infinity while no answer is awaited. */
  get #overdueAt(): number {
    const { reader, silenceMs } = this.#options;
    const waits = this.sent > this.acked || this.sent === reader.size;
    return waits ? this.#answeredAt + Math.max(silenceMs, 2 * this.#stepMs) : Number.POSITIVE_INFINITY;
  }
}
