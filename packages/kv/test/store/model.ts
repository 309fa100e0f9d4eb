// A naive model of the store: plain data, linear scans, and a deep copy to undo a transaction. Keys and values are
// strings here, and `Store` converts the real results to match.

export type Compare = { readonly key: string } & (
  | { readonly absent: boolean }
  | { readonly value: string }
  | { readonly revision: number }
  | { readonly createRevision: number }
  | { readonly version: number }
  | { readonly token: number }
);

export type Operation =
  | { readonly get: string }
  | { readonly set: { readonly key: string; readonly value: string; readonly ttlMs?: number; readonly lease?: number } }
  | { readonly delete: string }
  | { readonly deletePrefix: string }
  | { readonly increment: { readonly key: string; readonly by: number } };

export interface Transaction {
  readonly compare?: readonly Compare[];
  readonly success?: readonly Operation[];
  readonly failure?: readonly Operation[];
}

/** A Command of kv.proto with strings in place of bytes. */
export type Command =
  | { readonly set: { readonly key: string; readonly value: string } }
  | { readonly delete: { readonly key: string } }
  | { readonly compareAndSet: { readonly key: string; readonly expectedValue: string; readonly value: string } }
  | { readonly transaction: Transaction }
  | { readonly grantLease: { readonly ttlMs: number; readonly lock?: string; readonly ifFree?: boolean } }
  | { readonly renewLeases: { readonly ids: readonly number[] } }
  | { readonly revokeLease: { readonly id: number } }
  | { readonly tick: { readonly previousIndex: number; readonly elapsedMs: number } }
  | {
      readonly expire: {
        readonly leases?: readonly { readonly id: number; readonly renewedIndex: number }[];
        readonly keys?: readonly { readonly key: string; readonly ttlIndex: number }[];
      };
    };

interface Lifetime {
  ttlMs: number;
  renewedIndex: number;
  stamp?: number | undefined;
}

interface Item {
  value: string;
  revision: number;
  createRevision: number;
  version: number;
  lease?: number | undefined;
  ttl?: Lifetime | undefined;
}

interface Lease extends Lifetime {
  id: number;
  lock?: string | undefined;
  role: 'ordinary' | 'restored' | 'barrier';
}

class Rejected extends Error {}

export class Model {
  isUpgraded = false;
  items: Map<string, Item> = new Map();
  leases: Lease[] = [];
  changes: object[] = [];
  clock = 0;
  tickIndex = 0;
  #longestLockTtlMs = 0;
  #index = 0;

  apply(command: Command, index: number): unknown {
    this.#index = index;
    if ('set' in command) {
      this.#put(command.set.key, command.set.value, {});
      return { type: 'set', revision: index };
    }
    if ('delete' in command) return { type: 'delete', existed: this.#delete(command.delete.key), revision: index };
    if ('compareAndSet' in command) {
      const { key, expectedValue, value } = command.compareAndSet;
      if (this.items.get(key)?.value !== expectedValue) {
        return { type: 'compareAndSet', swapped: false, current: this.get(key) };
      }
      this.#put(key, value, {});
      return { type: 'compareAndSet', swapped: true, revision: index };
    }
    if (!this.isUpgraded) return { type: 'malformed' };
    if ('transaction' in command) return this.#transaction(command.transaction);
    if ('grantLease' in command) {
      const { ttlMs, lock, ifFree } = command.grantLease;
      const lease: Lease = { id: index, ttlMs, renewedIndex: index, lock, role: 'ordinary' };
      this.leases.push(lease);
      const holdsLock = this.#holder(lock) === index;
      if (lock !== undefined && ifFree === true && !holdsLock) {
        this.leases.pop();
        return { type: 'grantLease', id: 0, holdsLock };
      }
      if (lock !== undefined) this.#longestLockTtlMs = Math.max(this.#longestLockTtlMs, ttlMs);
      return { type: 'grantLease', id: index, holdsLock };
    }
    if ('renewLeases' in command) {
      const { ids } = command.renewLeases;
      for (const id of ids) Object.assign(this.#usable(id) ?? {}, { renewedIndex: index, stamp: undefined });
      return { type: 'renewLeases', missing: ids.filter((id) => this.#usable(id) === undefined) };
    }
    if ('revokeLease' in command) {
      return { type: 'revokeLease', existed: this.#revoke(command.revokeLease.id), revision: index };
    }
    if ('expire' in command) {
      for (const { id, renewedIndex } of command.expire.leases ?? []) {
        if (this.leases.some((lease) => lease.id === id && lease.renewedIndex === renewedIndex)) this.#revoke(id);
      }
      for (const { key, ttlIndex } of command.expire.keys ?? []) {
        if (this.items.get(key)?.ttl?.renewedIndex === ttlIndex) this.#delete(key);
      }
    } else if (command.tick.previousIndex === this.tickIndex) {
      this.clock += command.tick.elapsedMs;
      this.tickIndex = index;
      for (const lease of this.leases) lease.stamp ??= this.clock;
      for (const { ttl } of this.items.values()) if (ttl !== undefined) ttl.stamp ??= this.clock;
    }
    return { type: 'done' };
  }

  recovered(index: number): void {
    this.changes = [];
    const restart = { renewedIndex: index, stamp: undefined };
    this.leases = this.leases.map((lease) => ({ ...lease, ...restart, role: 'restored' }));
    if (this.#longestLockTtlMs === 0) return;
    this.leases.push({ id: index, ttlMs: this.#longestLockTtlMs, ...restart, role: 'barrier' });
  }

  get(key: string): object | undefined {
    const item = this.items.get(key);
    return item && { ...item, ttl: undefined };
  }

  /** Has the same shape as `Store.contents`. */
  contents(): object {
    const keys = this.#keys();
    const lifetime = (id: unknown, { ttlMs, renewedIndex, stamp }: Lifetime) => ({ id, ttlMs, renewedIndex, stamp });
    return {
      items: keys.map((key) => ({
        key,
        ...this.get(key),
        ephemeral: this.#ephemeral(key),
        ttlMs: this.items.get(key)!.ttl?.ttlMs,
      })),
      leases: this.leases.map(({ id, ttlMs, lock }) => {
        const attached = keys.filter((key) => this.items.get(key)!.lease === id);
        return { id, ttlMs, lock, keys: attached.length, holdsLock: this.#holder(lock) === id };
      }),
      lifetimes: [
        ...this.leases.map((lease) => lifetime(lease.id, lease)),
        ...keys.filter((key) => this.items.get(key)!.ttl).map((key) => lifetime(key, this.items.get(key)!.ttl!)),
      ],
      clock: this.clock,
      tickIndex: this.tickIndex,
    };
  }

  #transaction({ compare = [], success = [], failure = [] }: Transaction): unknown {
    const before = { items: structuredClone(this.items), changes: [...this.changes] };
    const succeeded = compare.every((one) => this.#holds(one));
    try {
      const results = (succeeded ? success : failure).map((operation) => this.#run(operation));
      return { type: 'transaction', succeeded, revision: this.#index, results };
    } catch (error) {
      if (!(error instanceof Rejected)) throw error;
      Object.assign(this, before);
      return { type: 'rejected', code: error.message };
    }
  }

  #holds(compare: Compare): boolean {
    const item = this.items.get(compare.key);
    if ('token' in compare) return this.#holder(compare.key) === compare.token;
    if ('absent' in compare) return compare.absent ? item === undefined : item !== undefined;
    if ('value' in compare) return item?.value === compare.value;
    if ('revision' in compare) return (item?.revision ?? 0) === compare.revision;
    if ('version' in compare) return (item?.version ?? 0) === compare.version;
    return (item?.createRevision ?? 0) === compare.createRevision;
  }

  #run(operation: Operation): unknown {
    if ('get' in operation) return { type: 'get', found: this.get(operation.get) };
    if ('delete' in operation) return { type: 'delete', existed: this.#delete(operation.delete) };
    if ('deletePrefix' in operation) {
      const keys = this.#keys().filter((key) => key.startsWith(operation.deletePrefix));
      for (const key of keys) this.#delete(key);
      return { type: 'deletePrefix', deleted: keys.length };
    }
    if ('set' in operation) {
      const { key, value, lease, ttlMs } = operation.set;
      if (lease !== undefined && this.#usable(lease) === undefined) throw new Rejected('RAFT_LEASE_NOT_FOUND');
      this.#put(key, value, { lease, ttl: ttlMs === undefined ? undefined : { ttlMs, renewedIndex: this.#index } });
      return { type: 'set' };
    }
    const { key, by } = operation.increment;
    const { value = '0', lease, ttl } = this.items.get(key) ?? {};
    const sum = Number.parseInt(value) + by;
    if (!Number.isSafeInteger(sum)) throw new Rejected('RAFT_INVALID_ARGUMENT');
    this.#put(key, String(sum), { lease, ttl });
    return { type: 'increment', value: sum };
  }

  #put(key: string, value: string, expiry: Pick<Item, 'lease' | 'ttl'>): void {
    const revision = this.#index;
    const { createRevision = revision, version = 0 } = (this.isUpgraded ? this.items.get(key) : undefined) ?? {};
    this.items.set(key, { value, revision, createRevision, version: version + 1, ...expiry });
    this.changes.push({ type: 'put', key, value, revision, ephemeral: this.#ephemeral(key) });
  }

  #delete(key: string): boolean {
    if (this.items.has(key)) this.changes.push({ type: 'delete', key, revision: this.#index });
    return this.items.delete(key);
  }

  #revoke(id: number): boolean {
    const existed = this.leases.some((lease) => lease.id === id);
    this.leases = this.leases.filter((lease) => lease.id !== id);
    for (const key of this.#keys()) if (this.items.get(key)!.lease === id) this.#delete(key);
    return existed;
  }

  #holder(lock: string | undefined): number | undefined {
    if (lock === undefined || this.leases.some(({ role }) => role === 'barrier')) return undefined;
    return this.leases.find((lease) => lease.lock === lock && lease.role === 'ordinary')?.id;
  }

  #usable(id: number): Lease | undefined {
    return this.leases.find((lease) => lease.id === id && lease.role === 'ordinary');
  }

  #ephemeral(key: string): true | undefined {
    const { lease, ttl } = this.items.get(key)!;
    return (lease ?? ttl) === undefined ? undefined : true;
  }

  #keys(): string[] {
    return [...this.items.keys()].sort();
  }
}
