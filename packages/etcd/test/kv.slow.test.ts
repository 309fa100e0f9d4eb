import assert from 'node:assert/strict';
import { encodeSet, KvStateMachine, type KvStateMachineOptions } from '@raft/kv';
import type { StoreQuery, StoreResult } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { defaultLimits } from '../../kv/src/limits.js';
import type { EtcdContext } from '../src/context.js';
import { kvService } from '../src/kv/methods.js';
import { LargeJobs } from '../src/large-jobs.js';
import type { EtcdCall } from '../src/method.js';
import { decode, encode } from '../src/wire/protobuf.js';
import { type RangeResponse, schema, type TxnResponse } from '../src/wire/schema.js';
import { encodeEtcd, etcdNoop } from '../src/kv/commands.js';

function withBytes(value: unknown): unknown {
  if (typeof value === 'string') return Buffer.from(value, 'latin1');
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withBytes);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withBytes(part)]));
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const pairsOf = (response: unknown): string[] =>
  (response as RangeResponse).kvs.map(({ key, value }) => `${text(key)}=${text(value)}`);

const all = { key: '\0', rangeEnd: '\0' };
const put = (key: string, value = '', more: object = {}): object => ({ requestPut: { key, value, ...more } });
const remove = (key: string, rangeEnd = ''): object => ({ requestDeleteRange: { key, rangeEnd } });
const nested = (success: object[], failure: object[] = []): object => ({ requestTxn: { success, failure } });

/** The KV handlers on a state machine, without a node. */
class Member {
  readonly machine: KvStateMachine;
  /** What the handlers have asked of the node and of the call. */
  log: string[] = [];
  index = 1;
  readonly #methods;

  constructor(options: KvStateMachineOptions = {}) {
    this.machine = new KvStateMachine(options);
    this.machine.upgraded(2);
    this.#methods = kvService({
      limits: defaultLimits,
      largeJobs: new LargeJobs(),
      header: (revision: number) => ({ revision }),
      read: (query: StoreQuery, level: string) => {
        this.log.push(level);
        return Promise.resolve(this.machine.query(query as never));
      },
      propose: (command: Uint8Array, growthBytes: number) => {
        this.log.push(growthBytes > 0 ? 'propose growth' : 'propose');
        return Promise.resolve(this.apply(command));
      },
    } as unknown as EtcdContext).methods;
  }

  apply(command: Uint8Array): StoreResult {
    return this.machine.apply([{ index: ++this.index, term: 1, command }])[0]!;
  }

  async call<Response = RangeResponse>(name: string, request: object): Promise<Response> {
    const method = this.#methods.find((one) => one.name === `KV/${name}`);
    assert(method !== undefined && 'handle' in method);
    const call = {
      signal: new AbortController().signal,
      authorize: (role: string) => void this.log.push(`role ${role}`),
      whenRoom: () => Promise.resolve(void this.log.push('wait')),
    } as unknown as EtcdCall;
    const response = await method.handle(
      decode(method.request, encode(method.request, withBytes(request) as object)),
      call,
    );
    return decode(method.response, encode(method.response, response)) as Response;
  }

  txn(...success: object[]): Promise<TxnResponse> {
    return this.call('Txn', { success });
  }

  async pairs(request: object = {}): Promise<string[]> {
    return pairsOf(await this.call('Range', { ...all, ...request }));
  }

  /** Sets each `key=value` in a separate revision. */
  set(...pairs: string[]): this {
    for (const pair of pairs) this.apply(encodeSet(...(pair.split('=') as [string, string])));
    return this;
  }

  fill(count: number, value = ''): this {
    for (let n = 0; n < count; n++) this.apply(encodeSet(numbered(n), value));
    return this;
  }
}

const numbered = (n: number): string => `k${String(n).padStart(6, '0')}`;

describe('Range', () => {
  it('sorts, filters and limits, and counts the whole range', async () => {
    const member = new Member().set('c=1', 'a=3', 'b=2', 'c=0');
    expect(await member.pairs({ sortOrder: 2 })).toEqual(['c=0', 'b=2', 'a=3']);
    expect(await member.pairs({ sortTarget: 1, sortOrder: 2 })).toEqual(['c=0', 'a=3', 'b=2']);
    expect(await member.pairs({ sortTarget: 2, sortOrder: 1, limit: 1 })).toEqual(['c=0']);
    expect(await member.pairs({ sortTarget: 3 })).toEqual(['a=3', 'b=2', 'c=0']);
    expect(await member.pairs({ sortTarget: 4, keysOnly: true })).toEqual(['c=', 'b=', 'a=']);
    expect(await member.pairs({ minModRevision: 4, maxCreateRevision: 3 })).toEqual(['c=0']);
    expect(await member.pairs({ key: 'c', rangeEnd: 'a' })).toEqual([]);
    expect(await member.call('Range', { ...all, limit: 1 })).toMatchObject({ count: 3, more: true });
    expect(await member.call('Range', { ...all, limit: 1, minModRevision: 5 })).toMatchObject({
      count: 3,
      more: false,
    });
  });

  it('does not count keys that have tombstones', async () => {
    const member = new Member().fill(5000);
    const live = new Set(Array.from({ length: 5000 }, (_, n) => n));
    for (let round = 0; round < 12; round++) {
      const first = (round * 1237) % 4600;
      await member.call('DeleteRange', { key: numbered(first), rangeEnd: numbered(first + 300) });
      for (let n = first; n < first + 300; n++) live.delete(n);
      // Each new key purges a tombstone, and may split or merge leaves.
      for (const added of [undefined, first + 7, first + 150]) {
        if (added !== undefined) member.set(`${numbered(added)}=`);
        if (added !== undefined) live.add(added);
        const from = round * 97;
        const { count } = await member.call('Range', {
          key: numbered(from),
          rangeEnd: numbered(4900),
          countOnly: true,
        });
        expect(count).toBe([...live].filter((n) => n >= from && n < 4900).length);
      }
    }
  });

  it('reads past revisions until they are compacted or evicted', async () => {
    const member = new Member({ maxHistoryChanges: 5 }).set('a=1', 'b=1', 'a=2');
    await member.txn(remove('b'), put('c', '1'));
    expect(await member.pairs({ revision: 1 })).toEqual([]);
    expect(await member.pairs({ revision: 3 })).toEqual(['a=1', 'b=1']);
    expect(await member.call('Range', { ...all, revision: 4, limit: 1 })).toMatchObject({
      header: { revision: 5 },
      count: 2,
      kvs: [{ createRevision: 2, modRevision: 4, version: 2 }],
    });
    await expect(member.pairs({ revision: 6 })).rejects.toThrow('is a future revision');
    member.set('d=1');
    await expect(member.pairs({ revision: 1 })).rejects.toThrow('has been compacted');
    await member.call('Compact', { revision: 4 });
    await expect(member.pairs({ revision: 3 })).rejects.toThrow('has been compacted');
    expect(await member.pairs({ revision: 4 })).toEqual(['a=2', 'b=1']);
    await expect(member.call('Compact', { revision: 4 })).rejects.toThrow('has been compacted');
    await expect(member.call('Compact', { revision: 7 })).rejects.toThrow('is a future revision');
  });

  it('waits for capacity before it copies a large result, and rejects one that is too large', async () => {
    const member = new Member().fill(65, 'v'.repeat(1024 * 1024));
    await member.call('Range', { key: numbered(0) });
    expect(member.log).toEqual(['linearizable', 'wait', 'local']);
    await expect(member.call('Range', all)).rejects.toThrow('the response would be too large');
  });
});

describe('writes', () => {
  it('reports the revision of the latest change, and at least 1', async () => {
    const member = new Member();
    expect(member.apply(etcdNoop).type).toBe('etcd');
    expect(await member.call('DeleteRange', all)).toMatchObject({ header: { revision: 1 }, deleted: 0 });
    expect(await member.call('Put', { key: 'a' })).toMatchObject({ header: { revision: 4 } });
    expect(await member.txn(remove('b'))).toMatchObject({ header: { revision: 4 } });
  });

  it("keeps a key's value, lease or TTL on request", async () => {
    const member = new Member();
    const command = (body: object): Uint8Array => kvV1.Command.encode(withBytes(body) as object).finish();
    member.apply(command({ grantLease: { ttlMs: 1000 } }));
    member.apply(command({ transaction: { success: [{ set: { key: 't', value: '1', ttlMs: 500 } }] } }));
    await member.call('Put', { key: 'a', value: '1', lease: 2 });
    await member.txn(put('a', '2', { ignoreLease: true }), put('t', '2', { ignoreLease: true }));
    expect(await member.call('Range', all)).toMatchObject({ kvs: [{ lease: 2 }, { lease: 0 }] });
    expect(member.machine.query({ type: 'list', prefix: Buffer.from('t') })).toMatchObject({ items: [{ ttlMs: 500 }] });
    expect(await member.call('Put', { key: 'a', ignoreValue: true, prevKv: true })).toMatchObject({
      prevKv: { lease: 2 },
    });
    member.apply(command({ revokeLease: { id: 2 } }));
    expect(await member.pairs()).toEqual(['a=2', 't=2']);
  });

  it.each([
    [put('z', '', { lease: 99 }), 'requested lease not found'],
    [put('z', '', { ignoreValue: true }), 'key not found'],
    [{ requestRange: all }, 'the response would be too large'],
  ])('applies nothing if an operation fails: %j', async (failing, message) => {
    const member = new Member().fill(6, 'v'.repeat(1024 * 1024));
    await expect(member.txn(put('a'), remove(numbered(0)), nested([failing]))).rejects.toThrow(message);
    expect(await member.call('Range', { ...all, countOnly: true })).toMatchObject({
      header: { revision: 7 },
      count: 6,
    });
  });

  it.each([
    ['Txn', { success: [put('a')], failure: [nested([{ requestRange: all }])] }],
    ['Put', { key: numbered(0), prevKv: true }],
    ['DeleteRange', { ...all, prevKv: true }],
  ])('waits for capacity before a %s only if its result may be large', async (name, request) => {
    for (const bytes of [100, 100_000]) {
      const member = new Member().fill(1, 'v'.repeat(bytes));
      await member.call(name, request);
      expect(member.log.at(-2)).toBe(bytes === 100 ? 'local' : 'wait');
    }
  });

  it('bounds the keys that one command examines', async () => {
    const member = new Member().fill(1000);
    const compare = Array.from({ length: 101 }, () => ({ ...all, version: 1 }));
    await expect(member.call('Txn', { compare, success: [put('a')] })).rejects.toThrow('examines too many keys');
  });

  it('rejects unvalidated commands that read the history or lack a key', () => {
    const member = new Member().set('a=1');
    const range = { ...schema.RangeRequest.create(), key: Buffer.from('a'), revision: 1 };
    for (const command of [
      encodeEtcd({ range }),
      encodeEtcd({}),
      kvV1.Command.encode({ etcd: { put: {} } }).finish(),
    ]) {
      expect(member.apply(command)).toEqual({ type: 'etcdFailure', reason: 'malformed' });
    }
  });

  it.each([
    [0.5, 1],
    [1.5, 2],
    [-0.5, 3],
    [Number.NaN, 3],
    [Infinity, 3],
  ])('applies an unvalidated command with limit %d', (limit, length) => {
    const member = new Member().set('a=1', 'b=1', 'c=1');
    const range = { ...schema.RangeRequest.create(), key: Buffer.from('a'), rangeEnd: Buffer.from('z'), limit };
    expect(member.apply(encodeEtcd({ range }))).toMatchObject({
      response: { kvs: Array.from({ length }, () => ({})) },
    });
  });
});

describe('Txn', () => {
  it('evaluates comparisons before any write, and ranges after the earlier writes', async () => {
    const member = new Member().set('a=1', 'b=1', 'c=1', 'e=1');
    const compare = [{ key: 'a', rangeEnd: 'z', target: 3, value: '1' }];
    const { responses } = await member.txn(put('a', '2'), put('d', '2'), remove('b', 'd'), {
      requestTxn: { compare, success: [{ requestRange: all }, { requestRange: { ...all, limit: 1 } }] },
    });
    const inner = responses[3]!.responseTxn!;
    expect(pairsOf(inner.responses[0]!.responseRange)).toEqual(['a=2', 'd=2', 'e=1']);
    expect(inner.responses[1]!.responseRange).toMatchObject({ count: 3 });
    expect(await member.pairs()).toEqual(['a=2', 'd=2', 'e=1']);
    expect(await member.call('Txn', { compare })).toMatchObject({ succeeded: false });
  });

  it('applies a put and an open-ended delete in order', async () => {
    const member = new Member().set('b=1', 'c=1');
    await member.txn(put('d', '1'), remove('b', '\0'), put('c', '2', { prevKv: true }));
    expect(await member.call('Range', all)).toMatchObject({ count: 1, kvs: [{ version: 1, createRevision: 4 }] });
  });

  it.each([
    ['duplicate key', [put('a'), put('a')]],
    ['duplicate key', [put('b'), remove('a', 'c')]],
    ['duplicate key', [nested([], [nested([put('a')])]), put('a')]],
    ['duplicate key', [nested([remove('a')]), nested([put('a')])]],
    ['duplicate key', [nested([], [put('a'), put('a')])]],
    ['key is not provided', [nested([], [put('')])]],
    ['value is provided', [put('a', '1', { ignoreValue: true })]],
    ['the key is too large', [nested([put('k'.repeat(4097))])]],
    ['too many operations', [nested(Array.from({ length: 128 }, () => remove('a')))]],
    ['cannot read at a revision', [put('a'), nested([], [{ requestRange: { key: 'a', revision: 1 } }])]],
  ])('rejects an invalid transaction before the log: %s (%#)', async (message, operations) => {
    const member = new Member();
    await expect(member.txn(...operations)).rejects.toThrow(message);
    expect(member.log).toEqual([]);
  });

  it('uses the log and the write role only if it writes, and reserves memory only if it puts', async () => {
    const member = new Member();
    await member.txn({ requestRange: all });
    await member.txn({ requestRange: { ...all, serializable: true } });
    await member.txn(nested([], [remove('a')]));
    await member.txn(nested([put('a')], [put('a')]));
    expect(member.log).toEqual(['linearizable', 'local', 'role write', 'propose', 'role write', 'propose growth']);
  });
});
