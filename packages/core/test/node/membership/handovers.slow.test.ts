import { afterEach, expect, test } from 'vitest';
import { seededRandom } from '../../../src/index.js';
import type { NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import { slowDisk } from '../support/slow-disk.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
let writeMs: (id: NodeId) => number;
/** The winner of each election since the first. */
let successors: NodeId[];
afterEach(() => cluster.end());

const leader = (): Member | undefined => cluster.members.find(({ node }) => node.status().role === 'leader');
const prefer = (preferred: NodeId) => (id: NodeId) => ({ priority: id === preferred ? 9 : 1 });

/** Elects node 1, with the default timeouts and fast disks. */
async function start(options: (id: NodeId) => Partial<Options> = () => ({}), ids = ['1', '2', '3']): Promise<void> {
  writeMs = () => 0;
  cluster = testCluster({
    ids,
    options: (id) => ({ heartbeatIntervalMs: undefined, electionTimeoutMs: undefined, ...options(id) }),
    storage: (id, clock) => tappedStorage(slowDisk(clock, () => writeMs(id), 1)),
  });
  await cluster.elect();
  successors = [];
  for (const { id, node } of cluster.members)
    node.on('role', ({ role }) => void (role === 'leader' && successors.push(id)));
}

/** Writes and reads on the leader. Returns the outcomes of the writes. */
async function load(ms: number, gapMs = 250): Promise<{ end: string }[]> {
  const writes = [];
  for (let passed = 0; passed < ms; passed += gapMs) {
    const { node } = leader() ?? cluster.member('2');
    writes.push(watch(node.propose('a')));
    watch(node.barrier());
    await cluster.clock.advance(gapMs);
  }
  return writes;
}

test('the voter with the highest priority takes over under steady reads', async () => {
  await start(prefer('3'));
  await load(4500, 25);
  expect(successors).toEqual(['3']);
});

test('a leader whose apply hangs hands over under steady reads', async () => {
  let resume = (): void => {};
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  await start((id) => (id === '1' ? { stateMachine: recorder(() => resumed) } : {}));
  await load(1500, 25);
  resume();
  expect(successors).toEqual(['2']);
});

test.each([
  { gapMs: 25, withinMs: 4000, quiesce: false },
  { gapMs: 2000, withinMs: 26_000, quiesce: true },
])('a leader with a slow disk hands over, and no write fails (%j)', async ({ gapMs, withinMs, quiesce }) => {
  await start(() => ({ quiesce }));
  writeMs = (id) => (id === '1' ? 300 : 5);
  const writes = await load(withinMs, gapMs);
  expect(successors).toEqual(['2']);
  await cluster.clock.advance(1000);
  expect(new Set(writes.map(({ end }) => end))).toEqual(new Set(['done']));
  expect(cluster.member('1').log.filter(({ level }) => level === 'warn')).toMatchObject([
    { message: expect.stringMatching(/to node 2 .* takes 300 ms, but the followers commit it in 5 ms/) as string },
  ]);
});

test('a leader with a slow disk hands over although its group quiesces after every write', async () => {
  await start(() => ({ quiesce: true }));
  // The write is durable before the deferred heartbeat round is due.
  writeMs = (id) => (id === '1' ? 90 : 5);
  for (let writes = 0; writes < 40; writes++) {
    await cluster.clock.advance(500);
    await Promise.all([leader()!.node.propose('a'), cluster.clock.advance(200)]);
  }
  expect(successors).toEqual(['2']);
});

test('the successor is not another voter with a slow disk', async () => {
  await start(undefined, ['1', '2', '3', '4', '5']);
  writeMs = (id) => ({ 1: 300, 2: 80 })[id] ?? 5;
  await load(30_000, 500);
  expect(successors).toEqual(['3']);
});

const jitter = seededRandom(7);
test.each<[string, (id: NodeId) => number]>([
  ['all disks are slow', () => 50 + 500 * jitter()],
  ['every quorum has a slow disk', (id) => (id === '3' ? 5 : 300)],
  ['its disk is only twice as slow', (id) => (id === '1' ? 300 : 150)],
  ['its disk is only a few milliseconds slower', (id) => (id === '1' ? 45 : 1)],
  ['its disk is slow only now and then', (id) => (id === '1' && cluster.clock.now() % 3000 < 500 ? 400 : 5)],
])('the leader stays if %s', async (_, latency) => {
  await start();
  writeMs = latency;
  await load(40_000, 230);
  expect(successors).toEqual([]);
});

test('a slow voter with the highest priority leads again only after its disk has recovered', async () => {
  await start(prefer('1'));
  writeMs = (id) => (id === '1' ? 150 : 5);
  await load(90_000, 500);
  // Without writes, nothing shows that the disk has recovered.
  await cluster.clock.advance(10_000);
  await load(1000);
  expect(successors).toEqual(['2']);
  writeMs = () => 5;
  await load(5000);
  expect(successors).toEqual(['2', '1']);
});

test('handovers back off if every disk is slow only while its node leads', async () => {
  await start();
  writeMs = (id) => (id === leader()?.id ? 300 : 5);
  await load(60_000, 500);
  expect(successors).toEqual(['2', '3']);
  await load(120_000, 500);
  expect(successors).toEqual(['2', '3', '1', '2', '3']);
});

test('a failed handover is not retried immediately, because it blocks writes', async () => {
  await start();
  cluster.network.block(({ type }) => type === 'timeoutNow');
  writeMs = (id) => (id === '1' ? 300 : 5);
  await load(20_000);
  expect(cluster.member('1').logEvents.filter((event) => event === 'leader_disk_slow')).toHaveLength(1);
});
