import { EventEmitter } from 'node:events';
import { NotLeaderError } from '@raft/core';
import { afterEach, expect, it, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { defaultLimits } from '../../kv/src/limits.js';
import { pairOf } from '../../kv/src/state-machine/map.js';
import { runQuery } from '../../kv/src/state-machine/queries.js';
import { KvStore } from '../../kv/src/state-machine/store.js';
import type { StoreQuery } from '../../kv/src/types.js';
import type { EtcdContext } from '../src/context.js';
import type { EtcdStream } from '../src/method.js';
import { WatchHub } from '../src/watch/hub.js';
import { selectionOf } from '../src/watch/selection.js';
import { WatchStream } from '../src/watch/stream.js';
import { decode, encode } from '../src/wire/protobuf.js';
import {
  type KeyValue,
  type ResponseHeader,
  schema,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from '../src/wire/schema.js';

skipStalls();

afterEach(() => void vi.useRealTimers());

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const text = (value: Uint8Array): string => Buffer.from(value).toString('latin1');

/** Runs enough event-loop iterations for every scan in these tests. */
async function settle(): Promise<void> {
  for (let n = 0; n < 100; n++) await new Promise(setImmediate);
}

type Options = Partial<Omit<WatchCreateRequest, 'key' | 'rangeEnd'>> & { end?: string };

function createRequest(key: string, { end = '', ...options }: Options): WatchCreateRequest {
  return { ...schema.WatchCreateRequest.create(), key: bytes(key), rangeEnd: bytes(end), ...options };
}

/** A real store behind the parts of a node that watches use. */
class Member {
  readonly store: KvStore;
  readonly hub: WatchHub;
  readonly context: EtcdContext;
  readonly #events = new EventEmitter();
  index = 1;
  hasLeader = true;

  constructor({ maxChanges = 100_000, maxWatches = 1000, version = 2 } = {}) {
    this.store = new KvStore({ maxChanges, maxBytes: 2 ** 28 });
    this.store.upgrade(version);
    const read = async (query: StoreQuery, level: unknown): Promise<unknown> => {
      if (level === 'linearizable' && !this.hasLeader) throw new NotLeaderError(undefined, undefined);
      return runQuery(this.store, query);
    };
    const header = (revision: number): Partial<ResponseHeader> => ({ revision: Math.max(1, revision) });
    const localHeader = async (): Promise<unknown> => header(this.store.history.latest);
    const node = { read, on: this.#events.on.bind(this.#events) };
    const service = { role: { checkHasLeader() {} } };
    this.context = { service, node, read, header, localHeader, limits: defaultLimits } as unknown as EtcdContext;
    this.hub = new WatchHub(this.context.node, maxWatches);
  }

  apply(change: (store: KvStore, index: number) => void): void {
    change(this.store, ++this.index);
    this.#events.emit('applied');
  }

  /** Writes the keys in one revision. */
  put(keys: string | string[], value = 'v', lease = 0): void {
    this.apply((store, index) => {
      for (const key of [keys].flat()) store.put(store.map.get(key), pairOf(key, value), index, lease);
    });
  }

  delete(prefix: string): void {
    this.apply((store, index) => store.deleteKeys(bytes(prefix), index));
  }
}

class Client {
  readonly handler: WatchStream;
  #responses: WatchResponse[] = [];
  /** The number of responses that the stream accepts before it is full. */
  #window = Infinity;
  reservedBytes = 0;

  constructor(member: Member) {
    const isWritable = (): boolean => this.#window > 0;
    const stream: Partial<EtcdStream<WatchResponse>> = {
      timeoutMs: 1000,
      get isWritable() {
        return isWritable();
      },
      whenRoom: async (size) => void (this.reservedBytes = size),
      send: (response) => {
        this.#window--;
        this.reservedBytes = 0;
        this.#responses.push(decode(schema.WatchResponse, encode(schema.WatchResponse, response)));
      },
      end: (error) => {
        throw error as Error;
      },
    };
    this.handler = new WatchStream(member.context, member.hub, stream as EtcdStream<WatchResponse>);
  }

  send(request: Partial<WatchRequest>): Promise<void> {
    return this.handler.onRequest({ ...schema.WatchRequest.create(), ...request });
  }

  watch(key: string, options: Options = {}): Promise<void> {
    return this.send({ createRequest: createRequest(key, options) });
  }

  allow(responses: number): void {
    this.#window = responses;
    if (responses > 0) this.handler.onDrain();
  }

  async responses(): Promise<WatchResponse[]> {
    await settle();
    return this.#responses.splice(0);
  }

  async lines(): Promise<string[]> {
    return (await this.responses()).map(lineOf);
  }
}

function lineOf({ header, watchId, created, canceled, compactRevision, cancelReason, events }: WatchResponse): string {
  const describe = ({ key, value, createRevision, modRevision, version, lease }: KeyValue): string =>
    `${text(key)}=${text(value)} c${createRevision} m${modRevision} v${version}${lease ? ` l${lease}` : ''}`;
  const parts = events.map(({ type, kv, prevKv }) => {
    const now = kv as KeyValue;
    const event = type === 0 ? describe(now) : `delete ${text(now.key)} m${now.modRevision}`;
    return prevKv === undefined ? event : `${event} was ${describe(prevKv)}`;
  });
  if (created) parts.push('created');
  if (canceled) parts.push(compactRevision ? `compacted ${compactRevision}` : cancelReason || 'canceled');
  return `${watchId}@${(header as ResponseHeader).revision} ${parts.join(', ') || 'progress'}`;
}

it('reports metadata, previous records, filtered events and the end of a lease', async () => {
  const member = new Member();
  const client = new Client(member);
  await client.watch('a', { prevKv: true });
  await client.watch('a', { end: 'c', filters: [0] });
  expect(await client.lines()).toEqual(['0@1 created', '1@1 created']);
  member.apply((store, index) => store.grant(index, 1000, ''));
  member.put('a', '1');
  member.put(['a', 'b', 'c'], '2', 2);
  expect(await client.lines()).toEqual(['0@4 a=1 c3 m3 v1, a=2 c3 m4 v2 l2 was a=1 c3 m3 v1']);
  member.apply((store, index) => store.revoke(store.leases.get(2)!, index));
  expect(await client.lines()).toEqual(['0@5 delete a m5 was a=2 c3 m4 v2 l2', '1@5 delete a m5, delete b m5']);
});

it('selects exactly the keys of a range, and indexes a prefix under that prefix', () => {
  const letters = ['', '\0', 'a', 'b', 'c', '\xff'];
  const keys = [...new Set(letters.flatMap((first) => letters.map((second) => first + second)))].slice(1);
  const wrong: string[][] = [];
  for (const start of keys) {
    for (const end of keys) {
      const { select, accepts } = selectionOf(createRequest(start, { end })) ?? {};
      for (const key of keys) {
        const isIndexed = select !== undefined && 'prefix' in select && key.startsWith(text(select.prefix));
        const isSelected = isIndexed && accepts!({ revision: 1, key, value: '' });
        if (isSelected !== (key >= start && (end === '\0' || key < end))) wrong.push([start, end, key]);
      }
    }
  }
  expect(wrong).toEqual([]);
  expect(selectionOf(createRequest('a/', { end: 'a0' }))?.select).toEqual({ prefix: bytes('a/') });
});

it('assigns ids, rejects invalid watches, and frees a watch when it is canceled or its stream closes', async () => {
  const member = new Member({ maxWatches: 3 });
  member.hasLeader = false;
  const client = new Client(member);
  await client.watch('a', { watchId: 1 });
  await client.watch('a', { watchId: 1 });
  await client.watch('b', { end: 'a' });
  await client.watch('a'.repeat(5000));
  for (let n = 0; n < 3; n++) await client.watch('b');
  await client.send({ cancelRequest: { watchId: 1 } });
  await client.send({ cancelRequest: { watchId: 9 } });
  member.put('a');
  expect(await client.lines()).toEqual([
    '1@1 created',
    '-1@1 created, mvcc: duplicate watch ID provided on the WatchStream',
    '-1@1 created, mvcc: watcher range is empty',
    '-1@1 created, the key is too large (the limit is 4096 bytes)',
    '0@1 created',
    '2@1 created',
    '-1@1 created, too many watches on this member (the limit is 3)',
    '1@1 canceled',
  ]);
  client.allow(0);
  member.put('b');
  await settle();
  client.handler.onClose();
  expect([member.hub.watches, member.hub.queuedBytes, member.hub.scans.liveCount]).toEqual([0, 0, 0]);
});

it('treats revisions before the switch to version 2, and before Compact, as compacted', async () => {
  const member = new Member({ version: 1 });
  member.put('a', '1');
  member.put('a', '2');
  member.store.upgrade(2);
  member.put('a', '3');
  const client = new Client(member);
  await client.watch('a', { startRevision: 2 });
  expect(await client.lines()).toEqual(['0@4 created', '0@3 compacted 4']);
  await client.watch('a', { startRevision: 3, prevKv: true });
  expect(await client.lines()).toEqual(['1@4 created', '1@4 a=3 c2 m4 v3 was a=2 c2 m3 v2']);
  member.put('b');
  member.store.compactedRevision = 5;
  await client.watch('b', { startRevision: 4 });
  await client.watch('b', { startRevision: 5 });
  expect((await client.lines()).sort()).toEqual(['2@4 compacted 5', '2@5 created', '3@5 b=v c5 m5 v1', '3@5 created']);
});

it('sends a large revision in one response, and never splits one between responses', async () => {
  const member = new Member();
  const keysOf = (n: number): string[] => Array.from({ length: 700 }, (_, at) => `k${n}/${at}`);
  for (let n = 0; n < 20; n++) member.put(keysOf(n));
  member.delete('k');
  const client = new Client(member);
  await client.watch('k', { end: 'l', startRevision: 1, prevKv: true });
  const responses = (await client.responses()).slice(1);
  expect(responses.map(({ events }) => events.length)).toEqual([...Array<number>(10).fill(1400), 14_000]);
  expect(responses.at(-1)).toMatchObject({ header: { revision: 22 }, watchId: 0 });
});

it('holds bounded memory for a client that does not read, and then delivers every event', async () => {
  const member = new Member();
  const [slow, fast] = [new Client(member), new Client(member)];
  for (let n = 0; n < 100; n++) await slow.watch('a');
  await fast.watch('a');
  slow.allow(0);
  for (let n = 0; n < 2; n++) {
    member.put('a', 'v'.repeat(300_000));
    await settle();
  }
  expect((await fast.responses()).flatMap(({ events }) => events)).toHaveLength(2);
  expect(member.hub.queuedBytes).toBeLessThan(17 * 2 ** 20);
  slow.allow(Infinity);
  const revisions = Array.from({ length: 100 }, (): number[] => []);
  for (const { watchId, events } of await slow.responses()) {
    revisions[Number(watchId)]!.push(...events.map(({ kv }) => (kv as KeyValue).modRevision));
  }
  expect(new Set(revisions.map(String))).toEqual(new Set(['2,3']));
  expect(member.hub.queuedBytes).toBe(0);
});

it('cancels a watch that falls behind the history, but not an idle one', async () => {
  const member = new Member({ maxChanges: 2 });
  const client = new Client(member);
  await client.watch('a');
  await client.watch('idle');
  await client.lines();
  client.allow(0);
  for (let n = 0; n < 5; n++) {
    member.put('a');
    await settle();
  }
  client.allow(Infinity);
  expect(await client.lines()).toEqual(['0@2 a=v c2 m2 v1', '0@4 compacted 5']);
});

it('reports progress after all events up to its revision, and before all later ones', async () => {
  const member = new Member();
  const client = new Client(member);
  await client.watch('a');
  await client.watch('b');
  await client.lines();
  client.allow(0);
  member.put('a');
  await settle();
  member.put('a');
  const reported = client.send({ progressRequest: {} });
  await settle();
  member.put(['a', 'b']);
  await settle();
  client.allow(Infinity);
  await reported;
  const lines = await client.lines();
  expect(lines.slice(0, 3)).toEqual(['0@2 a=v c2 m2 v1', '0@3 a=v c2 m3 v2', '-1@3 progress']);
  expect(lines.slice(3).sort()).toEqual(['0@4 a=v c2 m4 v3', '1@4 b=v c4 m4 v1']);
});

it('notifies only quiet watches that asked for progress and have started', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const member = new Member();
  const client = new Client(member);
  await client.watch('a', { progressNotify: true });
  await client.watch('b', { progressNotify: true });
  await client.watch('b');
  await client.watch('b', { progressNotify: true, startRevision: 50 });
  member.put('a');
  await client.lines();
  vi.advanceTimersByTime(5000);
  expect(await client.lines()).toEqual(['1@2 progress']);
  await client.send({ progressRequest: {} });
  expect(await client.lines()).toEqual([]);
  expect(client.reservedBytes).toBe(0);
  client.handler.onClose();
  expect(vi.getTimerCount()).toBe(0);
});
