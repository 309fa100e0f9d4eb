import { type CallOptions, InvalidArgumentError, type LogIndex } from '@raft/core';
import { type Dispatcher, type PreparedRequest, protoRequest } from '@raft/service/internal';
import { toBinary } from '../bytes.js';
import { attemptMsFor, callWhileHeld, idempotentWrite } from '../client/lease-requests.js';
import type { HeldLease } from '../client/lease.js';
import type { LockRequest } from '../client/lock-queue.js';
import { LeaseLostError } from '../errors.js';
import type { KvValue } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { cronPrefix, type CronRecord, decodeCronRecord, encodeRecord } from './records.js';

/** Reads and writes the record of one cron job. Its key has the same name as the job's lock. */
export class CronStore {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #key: Uint8Array;
  readonly #name: string;
  readonly #ttlMs: number;
  readonly #read: PreparedRequest<'get'>;
  /** The revision that this instance last loaded or saved. */
  #revision: LogIndex = 0;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, { lock: key, ttlMs }: LockRequest, name: string) {
    this.#dispatcher = dispatcher;
    this.#key = key;
    this.#name = name;
    this.#ttlMs = ttlMs;
    const encode = protoRequest({ get: { key } });
    this.#read = { type: 'get', encode, kind: 'read', scope: key, attemptMs: attemptMsFor(ttlMs) };
  }

  /** Reads the record without the lock. */
  async peek(limits: CallOptions): Promise<CronRecord | undefined> {
    return this.#decode((await this.#dispatcher.call(this.#read, limits, 'own')).found);
  }

  async load(lease: HeldLease): Promise<CronRecord | undefined> {
    const request = { ...this.#read, history: lease.history };
    const { found } = await callWhileHeld(this.#dispatcher, lease, request, lease.signal);
    this.#revision = found?.revision ?? 0;
    return this.#decode(found);
  }

  /** Throws {@link LeaseLostError} if the lock was lost, or if someone changed the key without it. */
  async save(lease: HeldLease, record: CronRecord): Promise<void> {
    const key = this.#key;
    const value = encodeRecord(record);
    // The token excludes earlier holders. The revision excludes delayed duplicates of this holder's earlier writes.
    const compare = [
      { key, token: lease.id },
      { key, revision: this.#revision },
    ];
    const body = { compare, success: [{ set: { key, value } }], failure: [{ get: key }] };
    const request = idempotentWrite('transaction', body, lease);
    const { succeeded, revision, results } = await callWhileHeld(this.#dispatcher, lease, request);
    const found = results[0]?.type === 'get' ? results[0].found : undefined;
    if (succeeded) this.#revision = revision;
    // An earlier attempt was applied, and its response was lost.
    else if (found !== undefined && toBinary(found.value) === toBinary(value)) this.#revision = found.revision;
    else throw new LeaseLostError(`the lock of cron job "${this.#name}" was lost, or its record was changed`);
  }

  /**
   * Changes the record without the lock, unless `change` returns the record that it got. Resolves with false if someone
   * else wrote first. A holder saves before it starts an attempt, so either that save fails or this write does.
   */
  async amend(change: (record: CronRecord) => CronRecord): Promise<boolean> {
    const key = this.#key;
    // The revision means nothing in another history.
    const history = this.#dispatcher.history.current;
    const { found } = await this.#dispatcher.call({ ...this.#read, history }, {}, 'own');
    const record = this.#decode(found);
    const changed = record && change(record);
    if (changed === record) return true;
    const compare = [{ key, revision: found!.revision }];
    const body = { compare, success: [{ set: { key, value: encodeRecord(changed!) } }] };
    const request = idempotentWrite('transaction', body, { history, ttlMs: this.#ttlMs });
    return (await this.#dispatcher.call(request, {}, 'own')).succeeded;
  }

  #decode(found: KvValue | undefined): CronRecord | undefined {
    if (found === undefined) return undefined;
    const record = decodeCronRecord(found.value);
    if (record !== undefined) return record;
    throw new InvalidArgumentError(
      `the key ${cronPrefix}${this.#name} is not a cron record; delete it to reset the job`,
    );
  }
}
