import { kvV1 } from '@raft/proto';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import { KvStateMachine, type KvStateMachineOptions } from '../../src/index.js';
import type { StoreAnswer, StoreQuery, StoreResult } from '../../src/types.js';
import { chunksOf, collect } from '../support/machine.js';
import type { Command, Operation } from './model.js';

/** Recursively replaces the values that `convert` returns something for. */
function mapDeep(value: unknown, convert: (value: unknown) => unknown): unknown {
  const converted = convert(value);
  if (converted !== undefined) return converted;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => mapDeep(item, convert));
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, mapDeep(part, convert)]));
}

export function encodeCommand(command: Command): Uint8Array {
  const message = mapDeep(command, (value) => (typeof value === 'string' ? Buffer.from(value, 'latin1') : undefined));
  return kvV1.Command.encode(message as kvV1.Command.$Properties).finish();
}

/** Converts all bytes to strings. */
export function readable(result: unknown): unknown {
  return mapDeep(result, (value) => (value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : undefined));
}

/** Drives a state machine with commands that are written with strings. */
export class Store {
  readonly machine: KvStateMachine;
  index = 0;

  constructor({ isUpgraded = true, ...options }: KvStateMachineOptions & { isUpgraded?: boolean } = {}) {
    this.machine = new KvStateMachine(options);
    if (isUpgraded) this.machine.upgraded(1);
  }

  apply(command: Command): StoreResult {
    return this.machine.apply([{ index: ++this.index, term: 1, command: encodeCommand(command) }])[0]!;
  }

  run(...success: Operation[]): StoreResult {
    return this.apply({ transaction: { success } });
  }

  /** Returns the id of the lease. */
  grant(lock?: string, ttlMs: number = 1000): number {
    this.apply({ grantLease: lock === undefined ? { ttlMs } : { ttlMs, lock } });
    return this.index;
  }

  query<Type extends StoreQuery['type']>(query: StoreQuery & { type: Type }): StoreAnswer & { type: Type } {
    return this.machine.query(query as never) as StoreAnswer & { type: Type };
  }

  keys(): string[] {
    return this.query({ type: 'list', prefix: new Uint8Array(0) }).items.map(({ key }) => readable(key) as string);
  }

  /** The ids of the leases that hold a lock. */
  holders(): number[] {
    return this.query({ type: 'listLeases', after: 0 }).leases.flatMap(({ id, holdsLock }) => (holdsLock ? [id] : []));
  }

  changes(from: number): unknown {
    const answer = this.machine.query({ type: 'changes', from });
    return answer.type === 'changes' ? readable(answer.changes) : answer;
  }

  contents(): unknown {
    const expirations = expirationsOf(this.machine);
    const { items } = this.query({ type: 'list', prefix: new Uint8Array(0) });
    const { leases } = this.query({ type: 'listLeases', after: 0 });
    return readable({
      items,
      leases,
      lifetimes: [...leases.map(({ id }) => id), ...this.keys()].flatMap((id) => {
        const found = expirations.get(id);
        return found ? { id, ttlMs: found.ttlMs, renewedIndex: found.renewedIndex, stamp: found.stamp } : [];
      }),
      clock: expirations.clock,
      tickIndex: expirations.tickIndex,
    });
  }

  snapshot(): Promise<Buffer> {
    return collect(this.machine.snapshot());
  }

  async restart(): Promise<void> {
    await this.machine.restore(chunksOf(await this.snapshot(), 100));
  }

  /** Does what a node does after `storage recover`, except for the snapshot. */
  recover(index: number): void {
    this.index = index;
    this.machine.recovered(index);
  }
}
