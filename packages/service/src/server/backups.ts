import { type CallOptions, InvalidArgumentError, OverloadedError, type Timer, TimeoutError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { decodeMessage, kvV1 } from '@raft/proto';
import type { ResponseBody } from '../wire/response.js';
import type { ServiceContext } from './context.js';

/** An open backup keeps its snapshot on disk, even after a newer snapshot has replaced it. */
const maxOpen = 4;
const maxIdleMs = 60_000;

interface OpenBackup {
  readonly chunks: AsyncIterator<Uint8Array>;
  timer?: Timer;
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
    const id = request.id || this.#start(options);
    const backup = this.#open.get(id);
    if (backup === undefined)
      throw new TimeoutError(`the backup has ended: the server restarted, or no chunk was read for ${maxIdleMs} ms`);
    backup.timer?.cancel();
    let next: IteratorResult<Uint8Array> | undefined;
    try {
      if (!request.cancel) next = await backup.chunks.next();
    } finally {
      if (next?.done === false) backup.timer = realTime.setTimeout(() => this.#close(id), maxIdleMs, { ref: false });
      else this.#close(id);
    }
    return { backup: next?.done === false ? { id, data: next.value } : { id, done: true } };
  }

  #start({ timeoutMs, signal }: CallOptions): number {
    const { node } = this.#context;
    if (node.backup === undefined)
      throw new InvalidArgumentError('this server does not support backups: its node has no backup() method');
    if (this.#open.size >= maxOpen) throw new OverloadedError(`${maxOpen} backups are already in progress`);
    // The signal belongs to the first request. Once that has its response, the signal must not end the backup.
    const preparing = new AbortController();
    const abort = (): void => preparing.abort();
    signal?.addEventListener('abort', abort);
    const onProgress = (): void => signal?.removeEventListener('abort', abort);
    const chunks = node.backup({ timeoutMs, signal: preparing.signal, onProgress })[Symbol.asyncIterator]();
    this.#open.set(++this.#lastId, { chunks });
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
