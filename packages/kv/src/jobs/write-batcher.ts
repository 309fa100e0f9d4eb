import { type LogIndex, RaftError } from '@raft/core';
import type { kvV1 } from '@raft/proto';
import type { Dispatcher } from '@raft/service/internal';
import { idempotentWrite } from '../client/leases/lease-requests.js';
import type { HeldLease } from '../client/leases/lease.js';
import { maxListItems } from '../limits.js';
import type { KeyValueResponse } from '../wire/response.js';

/** A conditional write with at most two comparisons and two operations. It is safe to send twice. */
export interface GuardedWrite {
  readonly compare: readonly kvV1.Comparison.$Properties[];
  readonly success: readonly kvV1.Operation.$Properties[];
  readonly bytes: number;
  readonly lease: HeldLease;
}

interface Pending extends GuardedWrite {
  resolve(revision: LogIndex | undefined): void;
  reject(error: unknown): void;
}

const maxWrites = maxListItems / 2;
const maxBytes = 256 * 1024;

/** Combines the writes of jobs that are due together into one transaction, and so into one log entry. */
export class WriteBatcher {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  #pending: Pending[] = [];

  constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
  }

  /**
   * Resolves with the revision of the write. If it was the only one, or the batch failed, resolves with undefined:
   * the caller then sends the write alone, which reveals its own outcome or error.
   */
  tryWrite(write: GuardedWrite): Promise<LogIndex | undefined> {
    if (this.#pending.length === 0) this.#dispatcher.options.clock.defer(() => this.#flush());
    return new Promise((resolve, reject) => this.#pending.push({ ...write, resolve, reject }));
  }

  #flush(): void {
    let batch: Pending[] = [];
    let bytes = 0;
    for (const write of this.#pending.splice(0)) {
      const [first] = batch;
      const isFull = batch.length === maxWrites || bytes + write.bytes > maxBytes;
      if (first !== undefined && (isFull || first.lease.history !== write.lease.history)) {
        void this.#send(batch);
        batch = [];
        bytes = 0;
      }
      batch.push(write);
      bytes += write.bytes;
    }
    void this.#send(batch);
  }

  async #send(batch: readonly Pending[]): Promise<void> {
    let revision: LogIndex | undefined;
    if (batch.length > 1) {
      const ttlMs = Math.min(...batch.map(({ lease }) => lease.ttlMs));
      const body = { compare: batch.flatMap((one) => one.compare), success: batch.flatMap((one) => one.success) };
      const request = idempotentWrite('transaction', body, { history: batch[0]!.lease.history, ttlMs });
      try {
        const response = await this.#dispatcher.call(request, {}, 'own');
        if (response.succeeded) revision = response.revision;
      } catch (error) {
        if (!(error instanceof RaftError)) for (const write of batch) write.reject(error);
      }
    }
    for (const write of batch) write.resolve(revision);
  }
}
