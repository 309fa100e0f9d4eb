import assert from 'node:assert/strict';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { encodeDelete, encodeSet } from '@raft/kv';
import type { EtcdCompare, EtcdOperation } from '@raft/kv/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Budget } from '../../kv/src/state-machine/etcd/budget.js';
import { applyCommand } from '../../kv/src/state-machine/commands.js';
import { startLargeRead } from '../../kv/src/state-machine/etcd/evaluation.js';
import { finish } from '../../core/src/serializer/slices.js';
import { KvStore } from '../../kv/src/state-machine/store.js';
import { encodeEtcd } from '../src/kv/commands.js';
import { LargeJobs } from '../src/large-jobs.js';
import { toJson } from '../src/wire/json.js';
import { encodeInSteps, encodeJsonInSteps } from '../src/wire/large.js';
import { encode } from '../src/wire/protobuf.js';
import { type RangeRequest, type RangeResponse, schema } from '../src/wire/schema.js';
import { Client, frame, messages, post, serve, startStore } from './port-support.js';

const none = Buffer.alloc(0);
const all = { key: Buffer.from('\0'), rangeEnd: Buffer.from('\0') };
const keyOf = (n: number): Buffer => Buffer.from(`k${String(n).padStart(6, '0')}`);
const range = (request: Partial<RangeRequest> = {}): EtcdOperation => ({
  range: { ...schema.RangeRequest.create(), ...all, ...request },
});
const putAll = (first: number, count: number): Uint8Array => {
  const put = (n: number) => ({ ...schema.PutRequest.create(), key: keyOf(n), value: Buffer.from(`${n % 97}`) });
  const success = Array.from({ length: count }, (_, n) => ({ put: put(first + n) }));
  return encodeEtcd({ txn: { compare: [], success, failure: [] } });
};

describe('a large read', () => {
  const keys = 6000;
  const exists: EtcdCompare = { ...all, target: 0, result: 1, value: none, number: 0 };
  const single = (n: number) => range({ key: keyOf(n), rangeEnd: none });
  const success = [range({ limit: 3 }), range({ key: keyOf(700), countOnly: true }), single(1), single(5999)];

  it.each<[string, EtcdOperation]>([
    ['in key order', range()],
    ['in descending order', range({ sortOrder: 2, keysOnly: true, limit: 500 })],
    ['sorted by revision', range({ sortTarget: 3, sortOrder: 2, limit: 500 })],
    ['sorted by value', range({ sortTarget: 4, sortOrder: 1, limit: 500 })],
    ['with a filter', range({ minModRevision: 12 })],
    ['at a past revision', range({ revision: 3 })],
    ['that counts at a past revision', range({ revision: 3, countOnly: true })],
    ['in a transaction', { txn: { compare: [exists, exists], success, failure: [] } }],
  ])('%s pauses, and does not see the writes between its steps', (_, operation) => {
    const store = new KvStore({ maxChanges: 7000, maxBytes: 2 ** 24 });
    store.upgrade(2);
    let index = 1;
    const apply = (command: Uint8Array) => applyCommand(store, command, ++index);
    const remove = (from: number, to: number) =>
      apply(encodeEtcd({ deleteRange: { key: keyOf(from), rangeEnd: keyOf(to), prevKv: false } }));
    for (let first = 0; first < keys; first += 500) apply(putAll(first, 500));
    remove(100, 400);
    const undisturbed = startLargeRead(store, operation);
    const expected = finish(undisturbed.steps);
    undisturbed.close();
    expect(expected).toMatchObject({ type: 'etcd' });

    const read = startLargeRead(store, operation);
    for (let round = 0; ; round++) {
      // These move, overwrite, hide and free records on both sides of the cursor, reuse handles and evict history.
      for (let n = round; n < keys; n += 61) apply(encodeSet(keyOf(n), 'x'.repeat(round % 50)));
      for (let n = round + 30; n < keys; n += 61) apply(encodeDelete(keyOf(n)));
      remove((round * 1700) % keys, ((round * 1700) % keys) + 400);
      store.purge(350, Infinity);
      if (round === 2) remove(0, 2 * keys);
      if (round === 3) store.purge(Infinity, Infinity);
      apply(putAll(round * 150, 100));
      const step = read.steps.next();
      if (step.done !== true) continue;
      expect(round).toBeGreaterThan(0);
      assert.deepEqual(step.value, expected);
      break;
    }
    const { allocatedBytes } = store.map;
    read.close();
    expect(store.map.allocatedBytes).toBeLessThan(allocatedBytes);
  });
});

it('encodes in steps to the same bytes as in one', () => {
  const kv = (n: number, bytes: number) => ({ key: keyOf(n), value: Buffer.alloc(bytes, n), version: 1 });
  const kvs = Array.from({ length: 8000 }, (_, n) => kv(n, n === 0 || n === 5000 ? 1_600_001 : n % 5));
  const inner = { responses: [{ responseRange: { kvs, count: 8000 } }, { responsePut: {} }] };
  const message = { header: { revision: 1 }, responses: [{ responseTxn: {} }, { responseTxn: inner }] };
  const type = schema.TxnResponse;
  expect(Buffer.concat(finish(encodeInSteps(type, message))).equals(encode(type, message as object))).toBe(true);
  const json = Buffer.concat(finish(encodeJsonInSteps(type, message))).toString();
  expect(json === JSON.stringify(toJson(type, message))).toBe(true);
});

it('runs large jobs one at a time, and encodes a result before the next read', async () => {
  const jobs = new LargeJobs();
  const log: string[] = [];
  const run = (kind: 'read' | 'encode', name: string) =>
    jobs.run(kind, async () => {
      log.push(name);
      await nextIteration();
      log.push(name);
      if (name === 'b') throw new Error('failed');
    });
  await Promise.allSettled([run('read', 'a').then(() => run('encode', 'A')), run('read', 'b'), run('read', 'c')]);
  expect(log.join('')).toBe('aaAAbbcc');
});

it('copies and encodes a bounded number of keys per event-loop iteration', async () => {
  const keys = 20_000;
  const node = await startStore();
  const server = await serve({}, node);
  await post(server, '/v3/kv/range', { key: 'AA==' });
  for (let first = 0; first < keys; first += 1000) await node.propose(putAll(first, 1000));

  // The store charges for each key that it copies, and both encoders read the schema of each key.
  const counts = { copied: 0, encoded: 0 };
  const most = { ...counts };
  const { copy } = Object.getOwnPropertyDescriptors(Budget.prototype);
  const spy = vi.spyOn(Budget.prototype, 'copy').mockImplementation(function (this: Budget, bytes) {
    most.copied = Math.max(most.copied, ++counts.copied);
    copy.value!.call(this, bytes);
  });
  const { fields } = schema.KeyValue;
  const get = () => ((most.encoded = Math.max(most.encoded, ++counts.encoded)), fields);
  Object.defineProperty(schema.KeyValue, 'fields', { get });
  let timer = setImmediate(function reset() {
    counts.copied = counts.encoded = 0;
    timer = setImmediate(reset);
  });
  onTestFinished(() => {
    clearImmediate(timer);
    spy.mockRestore();
    Object.defineProperty(schema.KeyValue, 'fields', { value: fields });
  });

  const { stream } = new Client(server).open('KV/Range');
  stream.end(frame(schema.RangeRequest, all));
  const { value: overGrpc } = await messages(stream, schema.RangeResponse).next();
  const { body } = await post(server, '/v3/kv/range', { key: 'AA==', range_end: 'AA==' });
  expect([(overGrpc as RangeResponse).kvs.length, (body['kvs'] as unknown[]).length]).toEqual([keys, keys]);
  expect(most.copied).toBeLessThan(keys / 4);
  expect(most.encoded).toBeLessThan(keys);
});
