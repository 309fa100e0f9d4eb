import { type CallOptions, InvalidArgumentError, type LogIndex } from '@raft/core';
import type { kvV1 } from '@raft/proto';
import { type Dispatcher, protoRequest } from '@raft/service/internal';
import { toBinary, toBytes } from '../bytes.js';
import { attemptMsFor, callWhileHeld, idempotentWrite, readRequest } from '../client/leases/lease-requests.js';
import type { HeldLease } from '../client/leases/lease.js';
import { LeaseLostError } from '../errors.js';
import type { KvValue } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import type { Registration } from './cron-registration.js';
import { cronPrefix, type CronRecord, decodeCronRecord, encodeRecord, markerPrefix, removedTtlMs } from './records.js';
import type { WriteBatcher } from './write-batcher.js';

export interface Loaded {
  /** The record as the cluster stores it. */
  readonly stored: CronRecord | undefined;
  /** `stored`, plus any state that the cluster has lost and this instance remembers. */
  readonly record: CronRecord | undefined;
}

/** Reads and writes the record of one cron job during one visit. Its key has the same name as the job's lock. */
export class CronStore {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #batcher: WriteBatcher;
  readonly #job: Registration;
  readonly #key: Uint8Array;
  readonly #marker: Uint8Array;
  readonly #attemptMs: number;
  /** The revision of the record when the holder last loaded or saved it. */
  #revision: LogIndex = 0;
  #isMarked = false;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, batcher: WriteBatcher, job: Registration) {
    const { lock, ttlMs } = job.settings.request;
    this.#dispatcher = dispatcher;
    this.#batcher = batcher;
    this.#job = job;
    this.#key = lock;
    this.#marker = Uint8Array.from(lock);
    this.#marker.set(toBytes(markerPrefix));
    this.#attemptMs = attemptMsFor(ttlMs);
  }

  /** Updates the job's registration from the record and the marker, without the lock. */
  async peek(limits: CallOptions): Promise<void> {
    const job = this.#job;
    const scopes = [this.#key, this.#marker];
    const encode = protoRequest({ getMany: { keys: scopes } });
    const request = { type: 'getMany', encode, kind: 'read', scopes, attemptMs: this.#attemptMs } as const;
    const { items, revision } = await this.#dispatcher.call({ ...request, needsUpgrade: true }, limits, 'own');
    const [found, marker] = items;
    job.revision = revision;
    job.isLocked = marker?.lease !== undefined;
    if (found?.revision !== job.savedRevision) job.savedRevision = 0;
    this.#see(found);
  }

  /** Writes the first record, unless another instance is faster. That needs no lock, because it claims no run. */
  async create(record: CronRecord, limits: CallOptions): Promise<void> {
    const job = this.#job;
    const key = this.#key;
    const body = { compare: [{ key, revision: 0 }], success: [{ set: this.#set(record) }], failure: [{ get: key }] };
    const lifetime = { history: this.#dispatcher.history.current, ttlMs: job.settings.request.ttlMs };
    const request = idempotentWrite('transaction', body, lifetime);
    const { succeeded, revision, results } = await this.#dispatcher.call(request, limits, 'own');
    if (!succeeded) return void this.#see(results[0]?.type === 'get' ? results[0].found : undefined);
    job.revision = job.savedRevision = revision;
    job.see(record);
  }

  /** Whether someone else has changed the record since the holder loaded or saved it. */
  get isStale(): boolean {
    return this.#job.changedAt > this.#revision;
  }

  async load(lease: HeldLease): Promise<Loaded> {
    this.#job.changedAt = 0;
    const { found } = await callWhileHeld(this.#dispatcher, lease, readRequest(this.#key, lease), lease.signal);
    this.#revision = found?.revision ?? 0;
    return this.#see(found);
  }

  /** Resolves with the current state instead of saving, if someone else has changed it. Throws {@link LeaseLostError}. */
  async save(lease: HeldLease, record: CronRecord): Promise<Loaded | undefined> {
    const key = this.#key;
    const set = this.#set(record);
    // The token excludes earlier holders. The revision excludes delayed duplicates of this holder's earlier writes.
    const compare = [
      { key, token: lease.id },
      { key, revision: this.#revision },
    ];
    const success: kvV1.Operation.$Properties[] = [{ set }];
    if (!this.#isMarked) success.push({ set: { key: this.#marker, lease: lease.id } });
    let revision = await this.#batcher.tryWrite({ compare, success, bytes: set.value.length + 4 * key.length, lease });
    if (revision === undefined) {
      const request = idempotentWrite('transaction', { compare, success, failure: [{ get: key }] }, lease);
      const response = await callWhileHeld(this.#dispatcher, lease, request);
      const found = response.results[0]?.type === 'get' ? response.results[0].found : undefined;
      if (response.succeeded) revision = response.revision;
      // An earlier attempt was applied, and its response was lost.
      else if (found !== undefined && toBinary(found.value) === toBinary(set.value)) revision = found.revision;
      else return this.#conflict(found);
    }
    this.#isMarked = true;
    this.#revision = this.#job.revision = this.#job.savedRevision = revision;
    this.#job.see(record);
    return undefined;
  }

  #conflict(found: KvValue | undefined): Loaded {
    const revision = found?.revision ?? 0;
    if (revision === this.#revision) throw new LeaseLostError(`cron job "${this.#job.settings.name}" lost its lock`);
    this.#revision = revision;
    return this.#see(found);
  }

  #set(record: CronRecord): { key: Uint8Array; value: Uint8Array; ttlMs: number | null } {
    return { key: this.#key, value: encodeRecord(record), ttlMs: record.removed === true ? removedTtlMs : null };
  }

  #see(found: KvValue | undefined): Loaded {
    const stored = found && decodeCronRecord(found.value);
    if (found !== undefined && stored === undefined) {
      const key = cronPrefix + this.#job.settings.name;
      throw new InvalidArgumentError(`the key ${key} is not a cron record; delete it to reset the job`);
    }
    return { stored, record: this.#job.see(stored) };
  }
}
