// Feeds valid and mutated requests through the decoder and the validator to three replicas, and mutated commands straight
// to the replicas.
import assert from 'node:assert/strict';
import { resolveLimits } from '@raft/kv/internal';
import type { StoreQuery, StoreResult } from '@raft/kv/internal';
import { expect, test } from 'vitest';
import { mutate } from '../../../tests/fuzz/mutate.js';
import { seed } from '../../../tests/support/seed.js';
import { isLong } from '../../../tests/support/tier.js';
import { applyCommand } from '../../kv/src/state-machine/commands.js';
import { startLargeRead } from '../../kv/src/state-machine/etcd/evaluation.js';
import { finish } from '../../core/src/serializer/slices.js';
import { runQuery } from '../../kv/src/state-machine/queries.js';
import { KvStore } from '../../kv/src/state-machine/store.js';
import { encodeCommand, readable, Store } from '../../kv/test/store/store.js';
import { Rng } from '../../testkit/src/simulator/shared/rng.js';
import type { EtcdContext } from '../src/context.js';
import { toEtcdError } from '../src/errors.js';
import { kvService } from '../src/kv/methods.js';
import type { EtcdCall } from '../src/method.js';
import { parseJson, toJson } from '../src/wire/json.js';
import { decode, encode } from '../src/wire/protobuf.js';
import { Requests } from './differential/requests.js';
import { encodeRequest } from './differential/schema.js';
import type { Message } from './differential/schema.js';

const count = isLong ? 20_000 : 1500;

const call: EtcdCall = { timeoutMs: 1000, signal: new AbortController().signal, authorize() {}, async whenRoom() {} };

/**
 * The replicas differ in what is not replicated. The second has a short history and restarts from snapshots, and the
 * third leaves tombstones after every range delete.
 */
class Replicas {
  readonly stores = [new Store(), new Store({ maxHistoryChanges: 3 })] as const;
  readonly #lazy = new KvStore({ maxChanges: 100, maxBytes: 2 ** 20 }, 0);
  readonly leases: number[] = [];
  revision = 1;
  compacted = 0;
  #index = 1;

  constructor() {
    for (const { machine } of this.stores) machine.upgraded(2);
    this.#lazy.upgrade(2);
  }

  apply(command: Uint8Array): StoreResult {
    const entry = { index: ++this.#index, term: 1, command };
    const [first, second] = this.stores.map(({ machine }) => machine.apply([entry])[0] as StoreResult);
    for (const other of [second, applyCommand(this.#lazy, command, entry.index)])
      assert.deepEqual(
        readable(other),
        readable(first),
        `different results for ${Buffer.from(command).toString('hex')}`,
      );
    if (first!.type === 'grantLease') this.leases.push(entry.index);
    if (first!.type === 'etcd') {
      this.revision = first!.response.revision;
      if (first!.response.type === 'compact') this.compacted = this.revision;
    }
    return first!;
  }

  /** Also checks that a large read, which uses a frozen view of the store, has the same result. */
  query(query: StoreQuery): unknown {
    if (query.type === 'etcd') {
      const large = startLargeRead(this.#lazy, query.operation);
      const expected = runQuery(this.#lazy, { type: 'etcd', operation: query.operation });
      assert.deepEqual(finish(large.steps), expected);
      large.close();
    }
    return this.stores[0].query(query);
  }

  async compareAfterRestart(): Promise<void> {
    const [first, second] = this.stores;
    assert.deepEqual(second.contents(), first.contents(), 'the replicas diverged');
    const list = { type: 'list', prefix: new Uint8Array(0) } as const;
    assert.deepEqual(readable(runQuery(this.#lazy, list)), readable(first.query(list)), 'tombstones are visible');
    this.#lazy.purge(3, Infinity);
    await second.restart();
    assert.deepEqual(second.contents(), first.contents(), 'a snapshot changed the state');
  }
}

test(
  `no request or command makes apply throw or replicas diverge (seed ${seed})`,
  { timeout: 180_000 + 50 * count },
  async () => {
    const rng = new Rng(seed);
    const replicas = new Replicas();
    const requests = new Requests(rng, replicas);
    const seen = { accepted: 0, rejected: 0, mutatedAccepted: 0, mutatedCommands: 0 };
    let [lastRequest, lastCommand]: Uint8Array[] = [new Uint8Array(0), new Uint8Array(0)];

    const context = {
      limits: resolveLimits({}),
      options: {},
      header: (revision: number) => ({ revision }),
      read: async (query: StoreQuery) => replicas.query(query),
      async propose(command: Uint8Array) {
        const result = replicas.apply(command);
        const isMalformed =
          result.type === 'malformed' || (result.type === 'etcdFailure' && result.reason === 'malformed');
        assert(!isMalformed, 'the validator let a malformed command into the log');
        // A command can also come from node.propose, without any validation.
        const mutated = mutate(command, rng, lastCommand!, []);
        lastCommand = command;
        if (replicas.apply(mutated).type === 'etcd') seen.mutatedCommands++;
        return result;
      },
    };
    const { methods } = kvService(context as unknown as EtcdContext);

    async function send(name: string, bytes: Uint8Array, isJson: boolean): Promise<boolean> {
      // The gateway passes only objects to the parser.
      if (isJson && bytes[0] !== '{'.charCodeAt(0)) return false;
      const method = methods.find((each) => each.name === `KV/${name}`);
      assert(method && 'handle' in method);
      try {
        const request = isJson ? parseJson(method.request, Buffer.from(bytes)) : decode(method.request, bytes);
        const response = await method.handle(request, call);
        if (isJson) JSON.stringify(toJson(method.response, response));
        else encode(method.response, response);
        return true;
      } catch (error) {
        if (toEtcdError(error) !== undefined) return false;
        throw new Error(`${name} ${Buffer.from(bytes).toString('hex')} failed`, { cause: error });
      }
    }

    const generators: [string, () => Message][] = [
      ['Range', () => requests.range()],
      ['Put', () => requests.put()],
      ['DeleteRange', () => requests.deleteRange()],
      ['Txn', () => requests.txn()],
      ['Txn', () => ({ success: [{ request_txn: requests.txn() }, { request_txn: requests.txn() }] })],
      ['Txn', () => nested(requests.txn(), Math.floor(rng.spread(1, 40)))],
      ['Compact', () => ({ revision: requests.revision() })],
    ];
    for (let sent = 0; sent < count; sent++) {
      const [name, generate] = rng.pick(generators);
      const [request, isJson] = [generate(), rng.chance(0.3)];
      const valid = isJson ? Buffer.from(JSON.stringify(request)) : encodeRequest(name, request);
      const isMutated = rng.chance(0.6);
      const mutated = isJson && rng.chance(0.7) ? withOddValue(request, rng) : mutate(valid, rng, lastRequest!, []);
      const isAccepted = await send(name, isMutated ? mutated : valid, isJson);
      seen[isAccepted ? (isMutated ? 'mutatedAccepted' : 'accepted') : 'rejected']++;
      lastRequest = valid;
      if (rng.chance(0.05)) replicas.apply(ownCommand(rng, requests));
      if (rng.chance(0.02)) await replicas.compareAfterRestart();
    }
    await replicas.compareAfterRestart();
    // Each path must have been taken often enough for the run to mean something.
    expect(Object.entries(seen).filter(([, times]) => times < count / 100)).toEqual([]);
  },
);

/** Returns valid JSON in which some values have a wrong type or an extreme size. */
function withOddValue(request: Message, rng: Rng): Buffer {
  const odd = [null, true, [], [null], {}, '', '=', -1, 0.5, 7, 2 ** 53, -(2 ** 63), 1e300, '9223372036854775807'];
  // The replacer also visits the values that it returns. Without a copy, `[null]` could become its own element.
  const replace = (_: string, value: unknown): unknown => (rng.chance(0.05) ? structuredClone(rng.pick(odd)) : value);
  return Buffer.from(JSON.stringify(request, replace));
}

function nested(txn: Message, depth: number): Message {
  return depth === 0 ? txn : { success: [{ request_txn: nested(txn, depth - 1) }] };
}

/** KvClient shares the store, and adds leases, keys with a TTL, and enough keys to split the index. */
function ownCommand(rng: Rng, requests: Requests): Uint8Array {
  const choice = rng.random();
  if (choice < 0.4) return encodeCommand({ grantLease: { ttlMs: 1000 } });
  if (choice < 0.6) return encodeCommand({ revokeLease: { id: requests.lease() } });
  if (choice < 0.9)
    return encodeCommand({
      transaction: { success: [{ set: { key: rng.pick(['a', 'b', 'c']), value: '', ttlMs: 1000 } }] },
    });
  const success = Array.from({ length: 128 }, () => ({ set: { key: `b/${rng.whole(0, 999)}`, value: '' } }));
  return encodeCommand({ transaction: { success } });
}
