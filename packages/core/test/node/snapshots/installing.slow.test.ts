import { memoryStorage } from '@raft/storage-memory';
import { afterEach, expect, test } from 'vitest';
import { EntryType, StorageError } from '../../../src/index.js';
import type { Storage } from '../../../src/index.js';
import { membershipControlOf } from '../../../src/internal.js';
import { frameSnapshot } from '../../../src/node/snapshots/format/framing.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Takes frequent snapshots, sends them in small chunks, and retains no entries. */
const options = { snapshotThresholdEntries: 10, retainedEntries: 0, snapshotChunkBytes: 100 };

const texts = (member: Member): string[] => member.machine.applied.map((entry) => entry.command);
const named = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, i) => `c${from + i}`);

async function propose(member: Member, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const outcome = watch(member.node.propose(command));
    await cluster.clock.settle();
    expect(outcome.end).toBe('done');
  }
}

/** Partitions node 3 and writes until the leader has compacted entries that node 3 needs. Returns the leader. */
async function lagging(entries = 25, more: Partial<Options> = {}): Promise<Member> {
  cluster = testCluster({ options: { ...options, ...more } });
  const leader = await cluster.elect();
  cluster.network.isolate('3');
  await propose(leader, named(0, entries));
  return leader;
}

test('a follower that lags behind the compacted log gets a snapshot and then entries', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  await propose(leader, named(0, 3));
  cluster.network.isolate('3');
  await propose(leader, named(3, 25));
  expect(leader.node.status().firstIndex).toBeGreaterThan(20);
  const follower = cluster.member('3');
  const events: unknown[] = [];
  follower.node.on('snapshot', (event) => void events.push(event));
  cluster.network.heal();
  await cluster.clock.advance(1000);
  expect(texts(follower)).toEqual(named(0, 25));
  // Snapshots are staggered, so the follower takes its own at 27, before the leader's next one at 30.
  expect(events).toEqual([
    { index: 20, term: 2, source: 'installed' },
    { index: 27, term: 2, source: 'taken' },
  ]);
  // Only the entries after the snapshot were applied individually.
  expect(follower.machine.batches.reduce((sum, batch) => sum + batch, 0)).toBeLessThan(20);
  await propose(leader, ['more']);
  await cluster.clock.advance(100);
  expect(texts(follower).at(-1)).toBe('more');
  const { peers } = leader.node.status();
  expect(peers.find((peer) => peer.id === '3')).toMatchObject({ state: 'replicate', snapshotBytes: undefined });
});

test('the current configuration is part of the snapshot, and is restored from it after a restart', async () => {
  const leader = await lagging();
  cluster.network.heal();
  await cluster.clock.advance(1000);
  const { membership } = leader.node.status();
  expect(cluster.member('3').node.status().membership).toEqual(membership);
  const again = await cluster.recreate('3', { bootstrap: undefined });
  await again.node.start();
  expect(again.node.status().membership).toEqual(membership);
  expect(texts(again).length).toBeGreaterThan(10);
  await cluster.clock.advance(1000);
  expect(texts(again)).toEqual(named(0, 25));
});

test('while a snapshot is sent the leader sends heartbeats and accepts writes, and other followers are not delayed', async () => {
  const leader = await lagging(25, { maxSnapshotBytesPerSecond: 300 });
  cluster.network.heal();
  for (let i = 0; i < 20; i++) {
    await cluster.clock.advance(100);
    await propose(leader, [`d${i}`]);
  }
  expect(leader.node.status()).toMatchObject({ role: 'leader', term: 2 });
  const peer = leader.node.status().peers.find(({ id }) => id === '3');
  expect(peer?.state).toBe('snapshot');
  expect(peer?.snapshotBytes).toBeGreaterThan(100);
});

test('the leader retains the entries after a snapshot until the follower has them, so that one install is enough', async () => {
  // The transfer is so slow that the leader takes several more snapshots while it runs.
  const leader = await lagging(25, { maxSnapshotBytesPerSecond: 2000 });
  cluster.network.heal();
  const installed: unknown[] = [];
  cluster.member('3').node.on('snapshot', ({ source }) => void (source === 'installed' && installed.push(source)));
  let count = 25;
  for (; count < 85; count++) {
    await cluster.clock.advance(50);
    await propose(leader, [`c${count}`]);
  }
  await cluster.clock.advance(3000);
  expect(texts(cluster.member('3'))).toEqual(named(0, count));
  expect(installed.length).toBe(1);
  // Compaction resumes once the follower has caught up.
  await propose(leader, named(count, count + 12));
  await cluster.clock.advance(500);
  expect(leader.node.status().firstIndex).toBeGreaterThan(80);
});

test('a log that conflicts with the snapshot is dropped (paper, figure 13), and pending calls end with a correct outcome', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  cluster.network.isolate('1');
  const lost = named(100, 140).map((text) => watch(leader.node.propose(text, { timeoutMs: 60_000 })));
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads');
  const second = cluster.member('2');
  await propose(second, named(0, 30));
  cluster.network.heal();
  await cluster.clock.advance(2000);
  expect(texts(leader)).toEqual(named(0, 30));
  expect(leader.node.status()).toMatchObject({ lastIndex: second.node.status().lastIndex, role: 'follower' });
  expect(new Set(lost.map(({ end }) => end))).toEqual(new Set(['RAFT_UNKNOWN_OUTCOME']));
});

test('after a broken connection the transfer resumes at the last intact chunk', async () => {
  const leader = await lagging(40, { maxSnapshotBytesPerSecond: 1000 });
  cluster.network.heal();
  await cluster.clock.advance(1200);
  const before = leader.node.status().peers.find(({ id }) => id === '3')?.snapshotBytes ?? 0;
  expect(before).toBeGreaterThan(500);
  cluster.network.isolate('3');
  await cluster.clock.advance(1500);
  cluster.network.heal();
  await cluster.clock.advance(10_000);
  expect(texts(cluster.member('3'))).toEqual(named(0, 40));
  const offsets = leader.sends.flat().flatMap((message) => (message.type === 'installSnapshot' ? message.offset : []));
  expect(offsets.filter((offset) => offset === 0).length).toBe(1);
});

test('when the leader changes during a transfer, it ends and the new leader sends its own snapshot', async () => {
  const leader = await lagging(40, { maxSnapshotBytesPerSecond: 1000 });
  cluster.network.heal();
  await cluster.clock.advance(1000);
  await leader.node.stop();
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads');
  await cluster.clock.advance(10_000);
  expect(texts(cluster.member('3'))).toEqual(named(0, 40));
  const sent = cluster.member('2').sends.flat();
  expect(sent.some((message) => message.type === 'installSnapshot' && message.offset === 0)).toBe(true);
});

test('a partial snapshot is discarded when the term changes, even before a new leader is elected', async () => {
  const leader = await lagging(40, { maxSnapshotBytesPerSecond: 1000, preVote: false });
  const follower = cluster.member('3');
  const create = follower.storage.createSnapshot.bind(follower.storage);
  const ends: string[] = [];
  follower.storage.createSnapshot = async (meta) => {
    const writer = await create(meta);
    const abort = async (): Promise<void> => {
      ends.push('aborted');
      await writer.abort();
    };
    return { write: (chunk) => writer.write(chunk), commit: () => writer.commit(), abort };
  };
  cluster.network.heal();
  await cluster.clock.advance(1000);
  const { term } = follower.node.status();
  expect(ends).toEqual([]);
  await leader.node.stop();
  // Node 3 votes for node 2, but node 2 never receives the vote.
  cluster.network.cutOneWay('3', '2');
  await cluster.clock.until(() => follower.node.status().term > term, 'node 3 sees a later term');
  await cluster.clock.settle();
  expect(cluster.member('2').node.status().role).not.toBe('leader');
  expect(ends).toEqual(['aborted']);
});

test('a read on a follower waits while its state machine is restored', async () => {
  await lagging();
  const follower = cluster.member('3');
  let open = (): void => {};
  const wait = new Promise<void>((resolve) => (open = resolve));
  const restore = follower.machine.restore.bind(follower.machine);
  follower.machine.restore = async (chunks) => {
    follower.machine.applied.length = 0;
    await wait;
    await restore(chunks);
  };
  cluster.network.heal();
  await cluster.clock.advance(1000);
  const read = watch(follower.node.read('all', { level: 'local', timeoutMs: 20_000 }));
  await cluster.clock.settle();
  expect(read.end).toBe('hanging');
  open();
  await cluster.clock.settle();
  expect(read.value?.length).toBeGreaterThan(10);
});

test('a query never sees the state of a snapshot that the status does not include yet', async () => {
  await lagging();
  const follower = cluster.member('3');
  const { machine, node } = follower;
  const [restore, query] = [machine.restore.bind(machine), machine.query.bind(machine)];
  const reads: Promise<unknown>[] = [];
  machine.restore = (chunks) => {
    reads.push(node.read('all', { level: 'local' }));
    return restore(chunks);
  };
  const seen: unknown[] = [];
  machine.query = (asked) => {
    const { appliedIndex, commitIndex } = node.status();
    seen.push({ appliedIndex, isCommitted: commitIndex >= 20 });
    return query(asked);
  };
  cluster.network.heal();
  await cluster.clock.advance(1000);
  await Promise.all(reads);
  expect(seen).toEqual([{ appliedIndex: 20, isCommitted: true }]);
});

test('a query never sees the state that a node carries over to a new cluster before the node is in it', async () => {
  cluster = testCluster({ options, storage: () => tappedStorage(undefined, { hasIdentity: true }) });
  await propose(await cluster.elect(), ['a']);
  await cluster.clock.advance(100);
  cluster.network.isolate('3');
  const { machine, node } = cluster.member('3');
  const query = machine.query.bind(machine);
  const reads: Promise<unknown>[] = [];
  Object.assign(machine, { recovered: () => void reads.push(node.read('all', { level: 'local' })) });
  const seen: unknown[] = [];
  machine.query = (asked) => {
    seen.push(node.status().clusterUuid);
    return query(asked);
  };
  const control = membershipControlOf(node)!;
  control.expectCluster('new');
  await cluster.clock.advance(100);
  const configuration = { ...control.raft.configuration, voters: ['3'], clusterUuid: 'new' };
  void control.found(1000, configuration, { hasPredecessor: true });
  await cluster.clock.advance(100);
  await Promise.all(reads);
  expect(seen).toEqual(['new']);
});

test('a survivor heals with an acknowledged command that it does not know to be committed', async () => {
  cluster = testCluster({ options, storage: () => tappedStorage(undefined, { hasIdentity: true }) });
  const leader = await cluster.elect();
  const survivor = cluster.member('3');
  // The survivor receives the command, but is cut off before the other two nodes commit it.
  cluster.network.cutOneWay('3', '1');
  cluster.member('2').storage.hold();
  const write = watch(leader.node.propose('a'));
  await cluster.clock.settle();
  cluster.network.isolate('3');
  cluster.member('2').storage.release();
  await cluster.clock.settle();
  expect([write.end, texts(survivor)]).toEqual(['done', []]);

  const control = membershipControlOf(survivor.node)!;
  control.expectCluster('new');
  await cluster.clock.advance(100);
  const configuration = { ...control.raft.configuration, voters: ['3'], clusterUuid: 'new' };
  void control.found(1000, configuration, { hasPredecessor: true });
  await cluster.clock.advance(100);
  expect([survivor.node.status().clusterUuid, texts(survivor)]).toEqual(['new', ['a']]);
});

test.each(['recovered', 'snapshot', 'restore'])(
  'a survivor keeps its data and can retry healing if %s throws',
  async (method) => {
    cluster = testCluster({ options, storage: () => tappedStorage(undefined, { hasIdentity: true }) });
    await propose(await cluster.elect(), ['a']);
    await cluster.clock.advance(100);
    cluster.network.isolate('3');
    const survivor = cluster.member('3');
    const { machine, node } = survivor;
    const working: unknown = Reflect.get(machine, method);
    Reflect.set(machine, method, () => {
      throw new Error('broken');
    });
    const control = membershipControlOf(node)!;
    control.expectCluster('new');
    await cluster.clock.advance(100);
    const configuration = { ...control.raft.configuration, voters: ['3'], clusterUuid: 'new' };
    const failure = control.found(1000, configuration, { hasPredecessor: true }).catch(String);
    await cluster.clock.advance(100);
    expect(await failure).toContain('broken');
    const read = watch(node.read('all', { level: 'local' }));
    await cluster.clock.advance(100);
    expect(read.end === 'done').toBe(method !== 'restore');

    Reflect.set(machine, method, working);
    void control.found(1000, configuration, { hasPredecessor: true });
    await cluster.clock.advance(100);
    expect([node.status().clusterUuid, texts(survivor)]).toEqual(['new', ['a']]);
  },
);

test('a local snapshot in progress is replaced by one from the leader, which its callers get', async () => {
  cluster = testCluster({ options: { ...options, snapshotThresholdEntries: 0 } });
  const leader = await cluster.elect();
  const follower = cluster.member('3');
  await propose(leader, ['a']);
  await cluster.clock.advance(100);
  follower.machine.snapshot = () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) });
  const asked = watch(follower.node.snapshot({ timeoutMs: 60_000 }));
  await cluster.clock.settle();
  cluster.network.isolate('3');
  await propose(leader, named(0, 20));
  void leader.node.snapshot();
  await cluster.clock.settle();
  cluster.network.heal();
  await cluster.clock.advance(2000);
  expect(texts(follower)).toEqual(['a', ...named(0, 20)]);
  expect(asked.value).toEqual({ index: leader.node.status().snapshotIndex, term: 2 });
});

test('a restore that never ends does not keep the node from stopping', async () => {
  await lagging();
  const follower = cluster.member('3');
  let asked = false;
  follower.machine.restore = () => {
    asked = true;
    return new Promise(() => {});
  };
  cluster.network.heal();
  await cluster.clock.advance(1000);
  expect(asked).toBe(true);
  const stopped = watch(follower.node.stop());
  await cluster.clock.settle();
  expect([stopped.end, follower.storage.isOpen]).toEqual(['done', false]);
});

// Startup

async function withSnapshot(storage: Storage, index: number, term: number): Promise<void> {
  const writer = await storage.createSnapshot({
    index,
    term,
    configurationIndex: 1,
    configuration: { voters: ['1'], outgoing: [], learners: [], addresses: { '1': 'a' }, stores: {}, returning: [] },
  });
  // Write a framed snapshot with no sessions and an empty state.
  async function* machine(): AsyncGenerator<Uint8Array> {}
  for await (const chunk of frameSnapshot([].values(), machine())) await writer.write(chunk);
  await writer.commit();
}

async function stored(...terms: readonly number[]): Promise<Storage> {
  const storage = memoryStorage();
  await storage.open({ clusterId: 'raft', groupId: 'default', nodeId: '1' });
  const data = new Uint8Array(0);
  const entries = terms.map((term, i) => ({ index: i + 1, term, type: EntryType.empty, data }));
  await storage.append({ hardState: { term: 9, votedFor: undefined, commitIndex: 0 }, entries });
  return storage;
}

test.each([
  ['ends before the snapshot', [1, 1], [{ index: 5, term: 3 }]],
  ['conflicts with the snapshot', [1, 1, 2, 2, 2, 2], [{ index: 5, term: 3 }]],
  ["contains the snapshot's last entry", [1, 1, 2, 2, 3, 4], []],
])(
  'startup recovers from a crash between writing a snapshot and resetting the log, when the log %s',
  async (_, terms, resets) => {
    const inner = await stored(...terms);
    await withSnapshot(inner, 5, 3);
    await inner.close();
    cluster = testCluster({ ids: ['1'], storage: () => tappedStorage(inner) });
    const member = cluster.member('1');
    await member.node.start();
    const found = member.storage.appends.flatMap(({ resetTo }) => resetTo ?? []);
    expect(found).toEqual(resets);
    expect(member.node.status()).toMatchObject({ snapshotIndex: 5, appliedIndex: 5, commitIndex: 5 });
    await cluster.clock.advance(1000);
    expect(member.node.status()).toMatchObject({ role: 'leader', state: 'running' });
  },
);

test('startup fails if there is a gap between the snapshot and the log', async () => {
  const inner = await stored(1, 1, 1, 1);
  await withSnapshot(inner, 2, 1);
  await inner.compact(3);
  await inner.close();
  cluster = testCluster({ ids: ['1'], storage: () => tappedStorage(inner) });
  await expect(cluster.member('1').node.start()).rejects.toThrow('log entries are missing');
});

// Corruption

const corruption = new StorageError('RAFT_STORAGE_CORRUPT', 'snapshot-11 is corrupt at offset 4096');

/** Makes the current snapshot unreadable if `next` is 0, and otherwise the next `next` snapshots that are committed. */
function corrupt(storage: Storage, next = 0): Storage {
  const { createSnapshot, openSnapshot } = storage;
  let isCorrupt = next === 0;
  let left = next;
  storage.createSnapshot = async (meta) => {
    const writer = await createSnapshot.call(storage, meta);
    return { ...writer, commit: () => writer.commit().then(() => void (isCorrupt = left-- > 0)) };
  };
  storage.openSnapshot = async () => {
    const reader = await openSnapshot.call(storage);
    if (reader === undefined || !isCorrupt) return reader;
    return {
      meta: reader.meta,
      size: reader.size,
      async *chunks(offset) {
        for await (const chunk of reader.chunks(offset)) {
          yield chunk.subarray(0, chunk.length - 1);
          throw corruption;
        }
      },
      close: () => reader.close(),
    };
  };
  return storage;
}

test('a single-node cluster with a corrupt snapshot fails to start and reports the location of the corruption', async () => {
  cluster = testCluster({ ids: ['1'], options });
  const member = await cluster.elect();
  await propose(member, named(0, 12));
  const again = await cluster.recreate('1');
  corrupt(again.storage);
  await expect(again.node.start()).rejects.toThrow('snapshot-11 is corrupt at offset 4096');
});

test('a node with a corrupt snapshot fetches one from another replica and keeps its log and vote', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  await propose(leader, named(0, 25));
  await cluster.clock.advance(100);
  cluster.network.isolate('3');
  const again = await cluster.recreate('3');
  const { lastIndex } = leader.node.status();
  corrupt(again.storage);
  await again.node.start();
  expect(again.log.find(({ level }) => level === 'error')?.message).toContain('snapshot-11 is corrupt at offset 4096');
  const early = watch(again.node.read('all', { level: 'local', timeoutMs: 20_000 }));
  await cluster.clock.settle();
  expect([early.end, again.node.status().appliedIndex, again.node.status().lastIndex]).toEqual([
    'hanging',
    0,
    lastIndex,
  ]);
  cluster.network.heal();
  await cluster.clock.advance(2000);
  expect(texts(again)).toEqual(named(0, 25));
  expect(early.value?.length).toBeGreaterThan(10);
  expect(again.node.status().state).toBe('running');
  await propose(leader, ['more']);
  await cluster.clock.advance(100);
  expect(texts(again).at(-1)).toBe('more');
  const installs = leader.sends.flat().filter((message) => message.type === 'installSnapshot' && message.done);
  expect(installs.length).toBeLessThan(4);
});

test('a node with a corrupt snapshot votes and stores entries, but does not lead', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  await propose(leader, named(0, 25));
  await cluster.clock.advance(100);
  const again = await cluster.recreate('3');
  corrupt(again.storage);
  // Stop the leader before it can send node 3 a replacement snapshot.
  await leader.node.stop();
  await again.node.start();
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads with its vote');
  await cluster.clock.advance(3000);
  expect(texts(again)).toEqual(named(0, 25));
  await propose(cluster.member('2'), ['more']);
});

/** Leaves node 2, which has missed the last `missed` commands, and node 3, which has them but has a corrupt snapshot. */
async function loseLeaderAndSnapshot(missed: number, more: Partial<Options> = {}): Promise<Member> {
  cluster = testCluster({ options: { ...options, ...more } });
  const leader = await cluster.elect();
  await propose(leader, named(0, 25));
  await cluster.clock.advance(100);
  cluster.network.isolate('2');
  await propose(leader, named(25, 25 + missed));
  await leader.node.stop();
  const again = await cluster.recreate('3');
  corrupt(again.storage);
  await again.node.start();
  cluster.network.heal();
  await cluster.clock.advance(5000);
  return again;
}

test.each([1, 300])('a node with a corrupt snapshot passes on %i commands that only it has', async (missed) => {
  const again = await loseLeaderAndSnapshot(missed, { retainedEntries: 1000 });
  const successor = cluster.member('2');
  await propose(successor, ['more']);
  await cluster.clock.advance(100);
  for (const member of [successor, again]) expect(texts(member)).toEqual([...named(0, 25 + missed), 'more']);
});

test('a node with a corrupt snapshot does not campaign if the candidate needs entries that it has compacted', async () => {
  const again = await loseLeaderAndSnapshot(30);
  expect(again.sends.flat().filter(({ type }) => type === 'requestVote')).toEqual([]);
  expect(cluster.member('2').node.status().role).not.toBe('leader');
});

test('a node with a corrupt snapshot does not campaign', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  await propose(leader, named(0, 25));
  await cluster.clock.advance(100);
  const again = await cluster.recreate('3', { random: () => 0 });
  corrupt(again.storage);
  cluster.network.isolate('1');
  cluster.network.isolate('2');
  await again.node.start();
  await cluster.clock.advance(3000);
  expect(again.node.status()).toMatchObject({ role: 'follower' });
  expect(again.sends.flat()).toEqual([]);
});

test("a leader takes a new snapshot if its own is older than the follower's corrupt one", async () => {
  cluster = testCluster({ options: (id) => ({ ...options, snapshotThresholdEntries: id === '3' ? 10 : 0 }) });
  const leader = await cluster.elect();
  await propose(leader, named(0, 5));
  void leader.node.snapshot();
  await cluster.clock.settle();
  await propose(leader, named(5, 25));
  await cluster.clock.advance(100);
  const again = await cluster.recreate('3');
  corrupt(again.storage);
  await again.node.start();
  await cluster.clock.advance(5000);
  expect(texts(again)).toEqual(named(0, 25));
  expect(leader.node.status().snapshotIndex).toBeGreaterThan(20);
});

test('a leader retakes its corrupt snapshot before a follower installs it', async () => {
  const leader = await lagging();
  corrupt(leader.storage);
  cluster.network.heal();
  await cluster.clock.advance(3000);
  expect(leader.node.status()).toMatchObject({ state: 'running', role: 'leader' });
  expect(texts(cluster.member('3'))).toEqual(named(0, 25));
});

test('a leader that cannot replace its corrupt snapshot transfers leadership to a node with a valid one', async () => {
  const leader = await lagging();
  corrupt(leader.storage);
  leader.machine.snapshot = () => {
    throw new Error('no memory left');
  };
  cluster.network.heal();
  await cluster.clock.advance(5000);
  expect(leader.node.status()).toMatchObject({ state: 'running', role: 'follower' });
  expect(leader.log.map(({ message }) => message).join()).toContain('transferring leadership');
  expect(texts(cluster.member('3'))).toEqual(named(0, 25));
});

test('a snapshot corrupted during installation is requested again, and the partial state is never exposed', async () => {
  cluster = testCluster({ options });
  const leader = await cluster.elect();
  await propose(leader, named(0, 3));
  cluster.network.isolate('3');
  await propose(leader, named(3, 25));
  const follower = cluster.member('3');
  const before = follower.node.status();
  corrupt(follower.storage, 1);
  cluster.network.heal();
  await cluster.clock.until(() => follower.log.some(({ level }) => level === 'error'), 'the corruption is detected');
  expect(follower.log.find(({ level }) => level === 'error')?.message).toContain('snapshot-11 is corrupt');
  const read = watch(follower.node.read('all', { level: 'local', timeoutMs: 20_000 }));
  const taken = watch(follower.node.snapshot({ timeoutMs: 20_000 }));
  await cluster.clock.settle();
  // The log is unchanged, but the state machine may be partially restored.
  expect(follower.node.status()).toMatchObject({ state: 'running', lastIndex: before.lastIndex });
  expect(follower.node.status().appliedIndex).toBe(before.appliedIndex);
  expect([read.end, taken.end]).toEqual(['hanging', 'RAFT_INVALID_ARGUMENT']);
  await cluster.clock.advance(3000);
  expect(texts(follower)).toEqual(named(0, 25));
  expect(read.value?.length).toBeGreaterThan(10);
  expect(follower.node.status()).toMatchObject({ state: 'running', lastIndex: leader.node.status().lastIndex });
});

test('a follower that can never read back its snapshot is sent new ones with increasing backoff', async () => {
  const leader = await lagging();
  const follower = cluster.member('3');
  corrupt(follower.storage, 1000);
  cluster.network.heal();
  await cluster.clock.advance(60_000);
  const errors = (): number => follower.log.filter(({ level }) => level === 'error').length;
  expect(errors()).toBeGreaterThan(5);
  expect(errors()).toBeLessThan(20);
  expect(follower.node.status()).toMatchObject({ state: 'running', role: 'follower' });
  await propose(leader, ['more']);
  // The follower must not campaign without a valid state.
  cluster.network.isolate('3');
  const sent = follower.sends.length;
  await cluster.clock.advance(3000);
  const campaigns = follower.sends
    .slice(sent)
    .flatMap((messages) => messages.filter(({ type }) => type === 'requestVote'));
  expect([campaigns, follower.node.status().role]).toEqual([[], 'follower']);
});

test('a node restarted before its corrupt snapshot is replaced votes based on its log, but does not lead', async () => {
  // Node 2 still has the entries after the snapshot that node 1 sends.
  await lagging(24);
  corrupt(cluster.member('3').storage, 1000);
  cluster.network.heal();
  const { log } = cluster.member('3');
  await cluster.clock.until(() => log.some(({ level }) => level === 'error'), 'the corruption is detected');
  cluster.network.isolate('1');
  const again = await cluster.recreate('3', { random: () => 0 });
  await again.node.start();
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads with its vote');
  expect(again.node.status()).toMatchObject({ state: 'running', role: 'follower' });
  await propose(cluster.member('2'), ['more']);
});
