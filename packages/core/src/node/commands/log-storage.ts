import type { Effects, LoadRequest } from '../../consensus/effects.js';
import { StorageError } from '../../errors.js';
import type { Storage } from '../../storage.js';
import type { Entry } from '../../types.js';

export interface LogStorageHost {
  readonly storage: Storage;
  persisted(sequence: number): void;
  /** Called when the disk is full. This write and all later pending writes were discarded. */
  full(sequence: number): void;
  loaded(request: LoadRequest, entries: readonly Entry[]): void;
  failed(error: unknown): void;
}

/** Performs log I/O for the Raft core: appends entries, and loads old entries for lagging followers. */
export class LogStorage {
  readonly #host: LogStorageHost;
  #written = 0;
  /**
   * Sequence number of the last write known to be lost to a full disk. Every pending write rejects, but the Raft core
   * must be notified only once.
   */
  #lost = 0;

  constructor(host: LogStorageHost) {
    this.#host = host;
  }

  write({ sequence, batch }: NonNullable<Effects['write']>): void {
    this.#written = sequence;
    this.#host.storage.append(batch).then(
      () => this.#host.persisted(sequence),
      (error: unknown) => this.#rejected(sequence, error),
    );
  }

  #rejected(sequence: number, error: unknown): void {
    if (!hasCode(error, 'RAFT_STORAGE_FULL')) return this.#host.failed(error);
    if (sequence <= this.#lost) return;
    this.#lost = this.#written;
    this.#host.full(sequence);
  }

  load(request: LoadRequest): void {
    this.#host.storage.entries(request.from, request.to, request.maxBytes).then(
      (entries) => this.#host.loaded(request, entries),
      (error: unknown) => {
        // The entries were compacted in the meantime. An empty result makes the Raft core send a snapshot.
        if (hasCode(error, 'RAFT_STORAGE_COMPACTED')) this.#host.loaded(request, []);
        else this.#host.failed(error);
      },
    );
  }
}

function hasCode(error: unknown, code: StorageError['code']): boolean {
  return error instanceof StorageError && error.code === code;
}
