import {
  AbortedError,
  type CallOptions,
  InvalidArgumentError,
  OverloadedError,
  systemClock,
  type Timer,
  TimeoutError,
} from '@raft/core';
import { realTime } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import type { ResponseBody } from '../wire/response.js';
import type { ServiceContext } from './context.js';

/** An open backup keeps its snapshot on disk, even after a newer snapshot has replaced it. */
const maxOpen = 4;
const maxIdleMs = 60_000;
/** A server cannot tell a dead client from a slow one. At the limit, a new backup replaces one that is idle this long. */
const evictAfterMs = 3000;
/** A slow link must deliver a response within `maxIdleMs`, whatever the size of the node's chunks. */
const maxChunkBytes = 512 * 1024;

interface OpenBackup {
  readonly chunks: AsyncIterator<Uint8Array>;
  timer?: Timer;
  /** Infinity during a request. */
  idleSince: number;
  requests: number;
}

/** Limits the size of chunks without copying. As a generator, it also serves concurrent calls of `next` in order. */
async function* split(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += maxChunkBytes) yield chunk.subarray(at, at + maxChunkBytes);
  }
}

/** Serves backups, one chunk per request, so that the client's speed limits the server's. */
export class Backups {
  readonly #context: ServiceContext;
  readonly #open = new Map<number, OpenBackup>();
  #lastId = 0;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  async respond(body: Uint8Array, options: CallOptions): Promise<ResponseBody> {
    const request = decodeMessage(kvV1.BackupRequest, body, 'backup request');
    if (request.id === 0 && !this.#evictIfFull()) {
      await new Promise<void>((resolve) => systemClock().setTimer(realTime.now() + evictAfterMs, resolve));
      if (options.signal?.aborted === true) throw new AbortedError('the backup was aborted');
      if (!this.#evictIfFull()) throw new OverloadedError(`${maxOpen} backups are already in progress`);
    }
    const id = request.id || this.#start(options, request.stale);
    const backup = this.#open.get(id);
    if (backup === undefined)
      throw new TimeoutError(
        `the backup has ended: the server restarted, or no chunk was read for ${maxIdleMs} ms (${evictAfterMs} ms if another backup is waiting)`,
      );
    backup.timer?.cancel();
    backup.idleSince = Infinity;
    const sequence = ++backup.requests;
    let next: IteratorResult<Uint8Array> | undefined;
    try {
      if (!request.cancel) next = await backup.chunks.next();
    } finally {
      if (next?.done !== false) this.#close(id);
      // Requests finish in order, so the backup is idle after the latest one.
      else if (sequence === backup.requests) {
        backup.idleSince = realTime.now();
        backup.timer = realTime.setTimeout(() => this.#close(id), maxIdleMs, { ref: false });
      }
    }
    return { backup: next?.done === false ? { id, sequence, data: next.value } : { id, sequence, done: true } };
  }

  /** Returns whether another backup can start. */
  #evictIfFull(): boolean {
    if (this.#open.size < maxOpen) return true;
    const [id, { idleSince, timer }] = [...this.#open].reduce((a, b) => (b[1].idleSince < a[1].idleSince ? b : a));
    if (realTime.now() - idleSince < evictAfterMs) return false;
    timer?.cancel();
    this.#close(id);
    return true;
  }

  #start({ timeoutMs, signal }: CallOptions, stale: boolean): number {
    const { node } = this.#context;
    if (node.backup === undefined)
      throw new InvalidArgumentError('this server does not support backups: its node has no backup() method');
    // The signal belongs to the first request. Once that has its response, the signal must not end the backup.
    const preparing = new AbortController();
    const abort = (): void => preparing.abort();
    signal?.addEventListener('abort', abort);
    const onProgress = (): void => signal?.removeEventListener('abort', abort);
    const stream = node.backup({ timeoutMs, signal: preparing.signal, onProgress, ...(stale && { stale }) });
    this.#open.set(++this.#lastId, { chunks: split(stream), idleSince: Infinity, requests: 0 });
    return this.#lastId;
  }

  #close(id: number): void {
    const closing = this.#open.get(id)?.chunks.return?.();
    this.#open.delete(id);
    closing?.catch((error: unknown) =>
      this.#context.logger('warn', 'failed to close a backup', { event: 'snapshot_cleanup_failed', error }),
    );
  }
}
