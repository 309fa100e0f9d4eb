// Sessions, revisions and indexes that a client obtained in one history of a cluster must not be valid in the next. A
// new history starts after a restore from a backup, or after a restart with empty storage.

import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createNode } from '@raft/core';
import type { Configuration, Connector, RaftNode, Storage, StorageInspector } from '@raft/core';
import { encodeSet, KvClient, kvService, KvStateMachine } from '@raft/kv';
import type { KvAnswer, KvQuery, KvResult } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

type Node = RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>;

let root: string;
let network: ReturnType<typeof memoryNetwork>;
/** While set, servers apply requests but their responses are lost. */
let isMuted: boolean;
const running = new Map<string, () => Promise<void>>();
const clients: KvClient[] = [];

beforeEach(() => {
  root = temporaryDirectory();
  network = memoryNetwork();
  isMuted = false;
});
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await stopAll();
});

async function start(
  storage: Storage,
  {
    id = '1',
    clusterId = 'first',
    joins = false,
    voters = [id],
  }: { id?: string; clusterId?: string; joins?: boolean; voters?: string[] } = {},
): Promise<Node> {
  const transport = network.transport({
    nodeId: id,
    onCall: (call) =>
      serve(isMuted ? { payload: call.payload, respond: () => {}, fail: () => {}, oncancel: undefined } : call),
  });
  const node = createNode({
    id,
    clusterId,
    storage,
    transport,
    stateMachine: new KvStateMachine(),
    // An empty restart must reuse the indexes.
    bootstrapFromClock: false,
    heartbeatIntervalMs: 20,
    electionTimeoutMs: joins ? { min: 1000, max: 2000 } : { min: 100, max: 150 },
    ...(joins ? {} : { bootstrap: Object.fromEntries(voters.map((each) => [each, each])) }),
  });
  const serve = kvService(node);
  running.set(id, async () => {
    await transport.close();
    await node.stop();
  });
  await node.start();
  await transport.start();
  return node;
}

async function stopAll(): Promise<void> {
  for (const stop of running.values()) await stop();
  running.clear();
}

/** Sends requests without a history id, as clients did before the field existed. */
function withoutHistory(connector: Connector): Connector {
  return {
    connect(address, options) {
      const channel = connector.connect(address, options);
      const request = channel.request.bind(channel);
      channel.request = (payload, requestOptions) => {
        const fields = { ...(kvV1.Request.decode(payload) as kvV1.Request.$Properties), historyId: null };
        return request(kvV1.Request.encode(fields).finish(), requestOptions);
      };
      return channel;
    },
  };
}

function connect(kind = 'current', peers = ['1']): KvClient {
  const connector = kind === 'older' ? withoutHistory(network.connector()) : network.connector();
  const client = new KvClient({ peers, connector, timeoutMs: 20_000, backoffMs: { min: 5, max: 20 } });
  clients.push(client);
  return client;
}

const changed = { code: 'RAFT_HISTORY_CHANGED', maybeDone: false };
const gone = { code: 'RAFT_HISTORY_GONE' };
const members = (...voters: string[]): Configuration => ({
  voters,
  outgoing: [],
  learners: [],
  addresses: Object.fromEntries(voters.map((id) => [id, id])),
  stores: {},
  returning: [],
});

async function valueOf(client: KvClient, key: string): Promise<string | undefined> {
  const found = await client.get(key);
  return found && Buffer.from(found.value).toString();
}

/** Returns a node that has committed its first entries, so that equal requests get equal indexes in each history. */
async function settled(node: Node): Promise<Node> {
  await vi.waitUntil(() => node.status().clusterUuid !== '', { timeout: 60_000, interval: 5 });
  return node;
}

describe('a restart with empty storage', () => {
  const restart = async (): Promise<Node> => {
    await stopAll();
    return settled(await start(memoryStorage()));
  };
  beforeEach(async () => void (await restart()));

  test.for(['current', 'older'])('does not mistake a write from the %s client for a duplicate', async (kind) => {
    const before = connect(kind);
    const { revision } = await before.set('a', '1');
    await restart();
    const after = connect(kind);
    expect(await after.set('b', '1')).toEqual({ revision });
    await after.set('b', '2');
    await before.set('c', 'kept');
    expect(await valueOf(after, 'c')).toBe('kept');
    expect(revision).toBeLessThan(10);
  });

  test('does not use a session from a server without history ids for a new write', async () => {
    const node = await restart();
    const id = await node.registerSession();
    // An older server ignores the history id and hands out a bare index, which now belongs to someone else.
    let isOlder = true;
    const connector: Connector = {
      connect(address, options) {
        const channel = network.connector().connect(address, options);
        const request = channel.request.bind(channel);
        channel.request = async (payload, requestOptions) => {
          if (!isOlder) return request(payload, requestOptions);
          const { openSession } = kvV1.Request.decode(payload);
          return kvV1.Response.encode(openSession ? { openSession: { id } } : { set: { revision: 1 } }).finish();
        };
        return channel;
      },
    };
    await using client = new KvClient({ peers: ['1'], connector, refreshMs: 0 });
    await client.set('a', '1');
    for (const sequence of [1, 2])
      await node.propose(encodeSet('b', '1'), { session: { id, sequence, firstUnacknowledged: 1 } });
    isOlder = false;
    await client.set('c', 'kept');
    expect(await valueOf(client, 'c')).toBe('kept');
  });

  test('accepts the bare session index of an older server, unless it has opened that session itself', async () => {
    const node = await restart();
    const send = async (id: number): Promise<kvV1.Response.$Properties> => {
      const set = { key: Uint8Array.of(1), value: Uint8Array.of(1) };
      const channel = network.connector().connect('1');
      const payload = kvV1.Request.encode({ set, session: { id, sequence: 1 } }).finish();
      return kvV1.Response.decode(await channel.request(payload, { timeoutMs: 20_000 }).finally(() => channel.close()));
    };
    expect((await send(await node.registerSession())).set).toBeTruthy();
    const { revision } = await connect().set('a', '1');
    expect((await send(revision - 1)).error?.code).toBe('RAFT_SESSION_EXPIRED');
  });

  test('rejects an earlier revision until it is read again, even if another call noticed the restart', async () => {
    const client = connect();
    const { revision } = await client.set('lock', 'mine');
    await restart();
    expect(await connect().set('lock', 'theirs')).toEqual({ revision });
    await expect(client.compareAndSet('lock', { revision }, 'stolen')).rejects.toMatchObject(changed);
    await client.set('other', 'x');
    await expect(client.compareAndSet('lock', { revision }, 'stolen')).rejects.toMatchObject(changed);
    await expect(client.get('lock', { level: { atLeast: revision } })).rejects.toMatchObject(changed);
    await expect(client.listPage('', { level: { atLeast: revision } })).rejects.toMatchObject(changed);
    await expect(client.changes({ prefix: '' }, revision + 1)).rejects.toMatchObject(gone);
    expect(await valueOf(client, 'lock')).toBe('theirs');
    expect(await client.compareAndSet('lock', { revision }, 'next')).toMatchObject({ swapped: true });
  });

  test('does not treat an equal revision of another key as confirming a stale one', async () => {
    const client = connect();
    // Takes the log index that the new cluster uses to record that it has a predecessor.
    await client.set('padding', 'x');
    const { revision } = await client.set('lock', 'mine');
    await restart();
    expect(await client.set('other', 'x')).toEqual({ revision });
    await expect(client.compareAndSet('lock', { revision }, 'y')).rejects.toMatchObject(changed);
  });

  test('ends a watch instead of skipping changes, and lets the next one start at `oldest`', async () => {
    const client = connect();
    const { revision } = await client.set('a', '1');
    const changes = client.watch({ prefix: '' }, { from: revision })[Symbol.asyncIterator]();
    await changes.next();
    await restart();
    const other = connect();
    for (const key of ['b', 'c', 'd']) await other.set(key, '1');
    const error = (await changes.next().catch((error: unknown) => error)) as { oldest: number };
    expect(error).toMatchObject(gone);
    const written = await other.set('e', '1');
    expect((await client.changes({ prefix: '' }, error.oldest)).changes).toMatchObject([written]);
  });

  test('does not join pages of two histories into one listing', async () => {
    const client = connect();
    await Promise.all(Array.from({ length: 1001 }, (_, i) => client.set(`k${i}`, '')));
    const items = client.list('');
    for (let i = 0; i < 1000; i++) await items.next();
    await restart();
    await expect(items.next()).rejects.toMatchObject(changed);
  });

  test('rejects an earlier membership index until it is read again', async () => {
    const client = connect();
    const { index: expected } = await client.members();
    expect((await restart()).status().membership.index).toBe(expected);
    const change = { learners: ['2'], addresses: { 2: '2' } };
    await expect(client.changeMembers(change, { expected, allowUnreachable: true })).rejects.toMatchObject(changed);
    await expect(client.previewMembers(change, { expected })).rejects.toMatchObject(changed);
    await client.members();
    expect((await client.previewMembers(change, { expected })).after.learners).toEqual(['2']);
  });

  test('learns the addresses of a membership with a lower index', async () => {
    const client = connect();
    await client.changeMembers({ learners: ['2'], addresses: { 2: '2' } }, { allowUnreachable: true });
    await client.changeMembers({ remove: ['2'] });
    await restart();
    await start(memoryStorage(), { id: '3', joins: true });
    await client.changeMembers({ learners: ['3'], addresses: { 3: 'elsewhere' } }, { allowUnreachable: true });
    await expect(client.status('3')).rejects.toThrow(/elsewhere/);
  });

  test('rejects revisions from the future for an older client', async () => {
    const client = connect('older');
    await client.set('a', '1');
    const { revision } = await client.set('a', '2');
    await restart();
    await expect(client.changes({ prefix: '' }, revision + 1)).rejects.toMatchObject(gone);
    await expect(client.get('a', { level: { atLeast: revision }, timeoutMs: 2000 })).rejects.toMatchObject(changed);
  });

  test.for(['current', 'older'])('leaves the outcome of an unanswered write of the %s client unknown', async (kind) => {
    const node = await restart();
    const client = connect(kind);
    const { revision } = await client.set('a', '1');
    isMuted = true;
    const outcome = client.set('b', '1').catch((error: unknown) => error);
    await vi.waitUntil(() => node.status().appliedIndex > revision, { timeout: 60_000 });
    isMuted = false;
    await restart();
    expect(await outcome).toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME' });
    expect(await valueOf(client, 'b')).toBeUndefined();
  });
});

interface Backend {
  readonly name: string;
  open(directory: string): Storage;
  inspect(directory: string): Promise<StorageInspector>;
}

const backends: Backend[] = [
  {
    name: 'simplefile',
    open: (directory) => fileStorage({ directory }),
    inspect: (directory) => inspectFileStorage({ directory }),
  },
  {
    name: 'level',
    open: (directory) => levelStorage({ directory }),
    inspect: (directory) => inspectLevelStorage({ directory }),
  },
];

describe.for(backends)('a restore of $name from a backup', ({ open, inspect }) => {
  const startLive = (): Promise<Node> => start(open(join(root, 'live')));

  async function backUp(from = 'live'): Promise<void> {
    await stopAll();
    await cp(join(root, from), join(root, 'backup'), { recursive: true });
  }

  async function recover(name: string, configuration = members('1'), clusterId = 'restored'): Promise<Storage> {
    await stopAll();
    const directory = join(root, name);
    await cp(join(root, 'backup'), directory, { recursive: true });
    const inspector = await inspect(directory);
    await inspector.recover({ apply: true, copyTo: `${directory}.copy`, clusterId, configuration });
    await inspector.close();
    return open(directory);
  }

  const restore = async (name: string): Promise<Node> => start(await recover(name), { clusterId: 'restored' });

  test.for(['current', 'older'])(
    'keeps the writes of the %s client, with strictly increasing revisions',
    async (kind) => {
      const node = await startLive();
      const first = await connect().set('in snapshot', '1');
      await node.snapshot();
      await connect().set('in log', '1');
      await backUp();
      await startLive();
      const client = connect(kind);
      let { revision } = await client.set('lost', '1');
      for (const name of ['once', 'twice']) {
        await restore(name);
        const other = connect(kind);
        expect((await other.set('other', '1')).revision).toBeGreaterThan(revision);
        await other.set('other', '2');
        ({ revision } = await client.set(name, 'kept'));
        const keys = (await other.listPage('')).items.map(({ key }) => Buffer.from(key).toString());
        expect(keys).toEqual(['in log', 'in snapshot', name, 'other'].toSorted());
        expect(await other.get('in snapshot')).toMatchObject(first);
      }
    },
  );

  test('raises revisions again when the backup is of a restored cluster', async () => {
    await startLive();
    await connect().set('a', '1');
    await backUp();
    await restore('once');
    await connect().set('a', '2');
    await rm(join(root, 'backup'), { recursive: true });
    await backUp('once');
    let revision = 0;
    for (const name of ['second', 'third']) {
      await start(await recover(name, members('1'), name), { clusterId: name });
      const written = await connect().compareAndSet('a', { value: '2' }, '3');
      if (!written.swapped) throw new Error('the value of the backup is missing');
      expect(written.revision).toBeGreaterThan(revision);
      ({ revision } = written);
    }
  });

  test('ends the sessions of the backup, which may have advanced since', async () => {
    const id = await (await startLive()).registerSession();
    await backUp();
    const proposal = (node: Node): Promise<KvResult> =>
      node.propose(encodeSet('a', '1'), { session: { id, sequence: 1 } });
    await proposal(await startLive());
    await expect(proposal(await restore('once'))).rejects.toMatchObject({ code: 'RAFT_SESSION_EXPIRED' });
  });

  test('never matches a stale revision or membership index from an older client, even after a restart', async () => {
    await startLive();
    await connect().set('a', '1');
    await backUp();
    await startLive();
    const client = connect('older');
    await client.set('a', 'lost');
    const { revision } = await client.set('a', 'lost');
    const { index: expected } = await client.members();
    await restore('once');
    for (let i = 0; i < 10; i++) await client.set('b', '1');
    for (const _ of ['first start', 'restart']) {
      await expect(client.changes({ prefix: '' }, revision + 1)).rejects.toMatchObject(gone);
      expect(await client.compareAndSet('b', { revision }, '2')).toMatchObject({ swapped: false });
      const preview = client.previewMembers({ learners: ['2'], addresses: { 2: '2' } }, { expected });
      await expect(preview).rejects.toMatchObject({ code: 'RAFT_CONFIGURATION_CONFLICT' });
      await stopAll();
      await start(open(join(root, 'once')), { clusterId: 'restored' });
    }
  });

  test('rejects a read that waits for a lost write', async () => {
    await startLive();
    await connect().set('a', '1');
    await backUp();
    await startLive();
    const client = connect();
    const { revision } = await client.set('a', 'lost');
    await restore('once');
    for (let i = 0; i < 10; i++) await connect().set('b', '1');
    await expect(client.get('a', { level: { atLeast: revision } })).rejects.toMatchObject(changed);
  });

  test('brings members that start empty to the same state', async () => {
    await startLive();
    const { revision } = await connect().set('a', '1');
    await backUp();
    await start(await recover('once', members('1', '2')), { clusterId: 'restored', voters: ['1', '2'] });
    await start(memoryStorage(), { id: '2', clusterId: 'restored', joins: true });
    const written = await connect('current', ['1', '2']).set('b', '1');
    const second = connect('older', ['2']);
    expect((await second.listPage('', { level: { atLeast: written.revision } })).items).toMatchObject([
      { revision },
      written,
    ]);
    await expect(second.changes({ prefix: '' }, revision + 1)).rejects.toMatchObject(gone);
  });
});
