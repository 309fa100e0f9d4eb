import { AbortedError, type LogIndex } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import type { KvSelection } from '@raft/kv';
import { defaultMaxWatches, type DetailedChange, type PendingWatch, WatchScans } from '@raft/kv/internal';
import type { EtcdContext } from '../context.js';
import { etcdError } from '../errors.js';

interface Wait extends PendingWatch {
  readonly found: DetailedChange[];
  resolve(changes: readonly DetailedChange[]): void;
  reject(error: unknown): void;
}

/** Lets calls wait for changes of this member's state. An idle wait costs nothing when other keys change. */
export class ChangeWaits {
  readonly #scans: WatchScans<Wait>;
  readonly #maxWaits: number;
  #size = 0;

  constructor({ node, options }: EtcdContext) {
    // A waiter watches two keys.
    this.#maxWaits = 2 * (options.maxWatches ?? defaultMaxWatches);
    this.#scans = new WatchScans<Wait>(
      node,
      {
        found: (wait) => wait.resolve(wait.found),
        caughtUp: () => true,
        goesLive: () => true,
        forgotten: (wait) => {
          this.#scans.delete(wait);
          wait.resolve([]);
        },
        failed: (wait, error) => {
          this.#scans.delete(wait);
          wait.reject(error);
        },
        advanced: () => {},
        total: () => this.#size,
      },
      'detailedChanges',
    );
  }

  /** Resolves with the first changes after `revision` to one of the selections, or with none if the history has lost them. */
  async after(
    revision: LogIndex,
    selections: readonly KvSelection[],
    signal: AbortSignal,
  ): Promise<readonly DetailedChange[]> {
    if (signal.aborted) throw new AbortedError('the call has ended');
    if (this.#size + selections.length > this.#maxWaits) throw etcdError('tooManyRequests');
    let waits: Wait[] = [];
    let stopListening = (): void => {};
    this.#size += selections.length;
    try {
      return await new Promise((resolve, reject) => {
        stopListening = onAbort(signal, () => reject(new AbortedError('the call has ended')));
        waits = selections.map((select) => ({ select, from: revision + 1, found: [], bytes: 0, resolve, reject }));
        for (const wait of waits) this.#scans.add(wait);
      });
    } finally {
      stopListening();
      this.#size -= selections.length;
      for (const wait of waits) this.#scans.delete(wait);
    }
  }
}
