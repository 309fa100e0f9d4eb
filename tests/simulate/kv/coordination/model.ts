import type { LogIndex } from '@raft/core';
import type { KvValue, LeaseInfo, OperationResult } from '@raft/kv';
import type { StoreResult } from '@raft/kv/internal';
import type { kvV1 } from '@raft/proto';

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export const textOf = (bytes: Uint8Array | null | undefined): string => decoder.decode(bytes ?? undefined);
export const bytesOf = (text: string): Uint8Array => encoder.encode(text);

/** A lease, or the TTL of one key. */
export interface Lifetime {
  readonly ttlMs: number;
  /** The log index of the command that started or last renewed it. */
  readonly renewedIndex: LogIndex;
}

interface ModelLease extends Lifetime {
  readonly lock: string | undefined;
  readonly permits: number;
}

interface ModelKey extends KvValue {
  readonly ttl?: Lifetime | undefined;
}

export type ModelKeys = ReadonlyMap<string, ModelKey>;

/** A change as a watch reports it. */
export interface ModelChange {
  readonly revision: LogIndex;
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

type Command = kvV1.Command.$Properties;
type Rejection = Extract<StoreResult, { type: 'rejected' }>['code'];

/**
 * The specification of keys, leases, locks and transactions, written for clarity instead of speed. It shares no code
 * with the state machine, and has no indexes or queues: a lock belongs to the oldest leases that name it.
 */
export class Model {
  /** Replaced on every change, so that callers can keep earlier states. */
  keys: ModelKeys = new Map();
  /** In the order of their grants. */
  readonly leases: Map<LogIndex, ModelLease> = new Map();
  /** The leases and TTLs that the last command expired. */
  expired: Lifetime[] = [];
  /** The changes that the last command made. */
  changes: ModelChange[] = [];
  /** The log index of the last tick that counted. */
  tickIndex: LogIndex = 0;

  holderOf(lock: string): LogIndex | undefined {
    return this.holdersOf(lock)[0];
  }

  /** The workload uses the same number of permits for all calls on one lock. */
  holdersOf(lock: string): LogIndex[] {
    const queue = [...this.leases].filter(([, lease]) => lease.lock === lock);
    return queue.filter(([, { permits }], position) => position < permits).map(([id]) => id);
  }

  get lifetimes(): Lifetime[] {
    return [...this.leases.values(), ...[...this.keys.values()].flatMap(({ ttl }) => ttl ?? [])];
  }

  listLeases(): LeaseInfo[] {
    return [...this.leases].map(([id, { ttlMs, lock }]) => ({
      id,
      ttlMs,
      keys: [...this.keys.values()].filter(({ lease }) => lease === id).length,
      lock: lock === undefined ? undefined : bytesOf(lock),
      holdsLock: lock !== undefined && this.holdersOf(lock).includes(id),
    }));
  }

  /** Returns the result that the state machine must give, except for the message of a rejection. */
  apply(index: LogIndex, command: Command): StoreResult {
    const before = this.keys;
    this.expired = [];
    this.changes = [];
    const result = this.#execute(index, command);
    if (command.expire || command.revokeLease) this.changes = changesBetween(before, this.keys, index);
    return result;
  }

  #execute(index: LogIndex, command: Command): StoreResult {
    const { set, transaction, grantLease, grantPermit, renewLeases, revokeLease, expire, tick } = command;
    if (transaction) return this.#transact(index, transaction);
    if (grantLease) return this.#grant(index, grantLease, 1);
    if (grantPermit) return this.#grant(index, grantPermit, grantPermit.permits ?? 0);
    if (renewLeases) return this.#renew(index, renewLeases.ids ?? []);
    if (revokeLease) return { type: 'revokeLease', existed: this.#end(revokeLease.id ?? 0), revision: index };
    if (set) {
      this.#transact(index, { success: [{ set: { key: set.key ?? null, value: set.value ?? null } }] });
      return { type: 'set', revision: index };
    }
    if (expire) this.#expire(expire);
    if (tick && (tick.previousIndex ?? 0) === this.tickIndex) this.tickIndex = index;
    return { type: 'done' };
  }

  #grant(
    index: LogIndex,
    { ttlMs, lock: name, ifFree }: kvV1.GrantLeaseRequest.$Properties,
    permits: number,
  ): StoreResult {
    const lock = textOf(name) || undefined;
    const isFree = lock !== undefined && this.holdersOf(lock).length < permits;
    if (ifFree && !isFree) return { type: 'grantLease', id: 0, holdsLock: false };
    this.leases.set(index, { ttlMs: ttlMs ?? 0, renewedIndex: index, lock, permits });
    return { type: 'grantLease', id: index, holdsLock: isFree };
  }

  #renew(index: LogIndex, ids: readonly LogIndex[]): StoreResult {
    for (const [id, lease] of this.leases) if (ids.includes(id)) this.leases.set(id, { ...lease, renewedIndex: index });
    return { type: 'renewLeases', missing: ids.filter((id) => !this.leases.has(id)) };
  }

  #end(id: LogIndex): boolean {
    this.keys = new Map([...this.keys].filter(([, { lease }]) => lease !== id));
    return this.leases.delete(id);
  }

  #expire({ leases, keys }: kvV1.ExpireCommand.$Properties): void {
    for (const { id, renewedIndex } of leases ?? []) {
      const lease = this.leases.get(id ?? 0);
      if (lease === undefined || lease.renewedIndex !== renewedIndex) continue;
      this.#end(id ?? 0);
      this.expired.push(lease);
    }
    for (const { key, ttlIndex } of keys ?? []) {
      const ttl = this.keys.get(textOf(key))?.ttl;
      if (ttl === undefined || ttl.renewedIndex !== ttlIndex) continue;
      this.keys = new Map([...this.keys].filter(([name]) => name !== textOf(key)));
      this.expired.push(ttl);
    }
  }

  #transact(index: LogIndex, { compare, success, failure }: kvV1.TransactionRequest.$Properties): StoreResult {
    const succeeded = (compare ?? []).every((comparison) => this.#holds(comparison as kvV1.Comparison));
    const draft = new Map(this.keys);
    const results: OperationResult[] = [];
    const changes: ModelChange[] = [];
    for (const operation of (succeeded ? success : failure) ?? []) {
      const before = new Map(draft);
      const result = this.#perform(index, operation, draft);
      if (typeof result === 'string') return { type: 'rejected', code: result, message: '' };
      results.push(result);
      changes.push(...changesBetween(before, draft, index));
    }
    this.keys = draft;
    this.changes = changes;
    return { type: 'transaction', succeeded, revision: index, results };
  }

  #holds(comparison: kvV1.Comparison): boolean {
    const { expected } = comparison;
    const key = textOf(comparison.key);
    const found = this.keys.get(key);
    if (expected === 'token') return this.holdersOf(key).includes(comparison.token ?? 0);
    if (expected === 'absent') return comparison.absent === (found === undefined);
    if (expected === 'value') return found !== undefined && textOf(found.value) === textOf(comparison.value);
    return expected !== undefined && (found?.[expected] ?? 0) === comparison[expected];
  }

  #perform(
    index: LogIndex,
    { get, set, delete: remove, deletePrefix, increment }: kvV1.Operation.$Properties,
    draft: Map<string, ModelKey>,
  ): OperationResult | Rejection {
    const key = textOf(get ?? set?.key ?? remove ?? deletePrefix ?? increment?.key);
    const found = draft.get(key);
    const metadata = {
      revision: index,
      createRevision: found?.createRevision ?? index,
      version: (found?.version ?? 0) + 1,
    };
    if (set) {
      const { lease, ttlMs } = set;
      if (lease && !this.leases.has(lease)) return 'RAFT_LEASE_NOT_FOUND';
      const ttl = ttlMs ? { ttlMs, renewedIndex: index } : undefined;
      draft.set(key, { value: bytesOf(textOf(set.value)), ...metadata, ...(lease ? { lease } : {}), ttl });
      return { type: 'set' };
    }
    if (increment) {
      const text = found === undefined ? '0' : textOf(found.value);
      if (!/^-?\d+$/.test(text)) return 'RAFT_INVALID_ARGUMENT';
      const value = Number(text) + (increment.by ?? 0);
      draft.set(key, { ...found, value: bytesOf(String(value)), ...metadata });
      return { type: 'increment', value };
    }
    if (remove) return { type: 'delete', existed: draft.delete(key) };
    if (!deletePrefix) return { type: 'get', found };
    const matches = [...draft.keys()].filter((name) => name.startsWith(key));
    for (const name of matches) draft.delete(name);
    return { type: 'deletePrefix', deleted: matches.length };
  }
}

/** Every write replaces the object of its key, even if the value stays the same. */
function changesBetween(before: ModelKeys, after: ModelKeys, revision: LogIndex): ModelChange[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((key) => before.get(key) !== after.get(key))
    .map((key) => ({ revision, key, value: after.has(key) ? textOf(after.get(key)?.value) : undefined }));
}

/** Returns equal strings for equal results, regardless of property order, messages and the model's own fields. */
export function canonical(result: unknown): string {
  return JSON.stringify(result, function (this: Record<string, unknown>, name: string) {
    // The second argument has been through `toJSON`, which a Buffer has.
    const value = this[name];
    if (name === 'ttl' || name === 'ephemeral' || name === 'message') return undefined;
    if (value instanceof Uint8Array) return textOf(value);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
