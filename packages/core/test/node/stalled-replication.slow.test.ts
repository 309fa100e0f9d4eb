import { afterEach, expect, test } from 'vitest';
import { isBulk } from '../../src/internal.js';
import type { Message } from '../../src/index.js';
import { testCluster } from './support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from './support/cluster.js';
import { watch } from './support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const defaults = { heartbeatIntervalMs: undefined, electionTimeoutMs: undefined };
const hasEntries = (message: Message): boolean => message.type === 'appendEntries' && message.entries.length > 0;
const reports = ({ logEvents }: Member): unknown[] =>
  logEvents.filter((event) => String(event).startsWith('replication_'));

function start(options: ClusterOptions = {}): Promise<Member> {
  cluster = testCluster({ options: defaults, ...options });
  return cluster.elect();
}

/** Queues the leader's entries and snapshots on a link of 64 kbit/s to each follower. Heartbeats overtake them. */
function slowLinks(): NonNullable<ClusterOptions['transport']> {
  const freeAt = new Map<string, number>();
  return (id) => ({
    send(group, messages) {
      for (const message of messages) {
        const send = (): void => cluster.transport(id).send(group, [message]);
        const parts =
          message.type === 'appendEntries' ? message.entries : message.type === 'installSnapshot' ? [message] : [];
        const ms = parts.reduce((sum, { data }) => sum + data.length / 8, 0);
        freeAt.set(message.to, Math.max(freeAt.get(message.to) ?? 0, cluster.clock.now()) + ms);
        if (isBulk(message)) cluster.clock.setTimer(freeAt.get(message.to)!, send);
        else send();
      }
    },
  });
}

function holdDisks(): () => void {
  const followers = cluster.members.slice(1);
  for (const { storage } of followers) storage.hold();
  return () => followers.forEach(({ storage }) => storage.release());
}

test.each([
  { fault: 'large entries get lost', bytes: 1e6, begin: () => cluster.network.block(hasEntries) },
  { fault: 'the connection for entries is silent', bytes: 2000, begin: () => cluster.network.block(isBulk) },
  { fault: 'the disks of the followers hang', bytes: 10, begin: holdDisks },
])('a leader reports that it commits nothing if $fault', async ({ bytes, begin }) => {
  const leader = await start();
  // The time without entries must not count.
  await cluster.clock.advance(3000);
  const end = begin();
  const write = watch(leader.node.propose('x'.repeat(bytes), { timeoutMs: 60_000 }));
  await cluster.clock.advance(9900);
  const before = leader.node.status();
  await cluster.clock.advance(2000);
  const during = leader.node.status();
  end();
  await cluster.clock.advance(1000);
  expect(before.healthy).toBe(true);
  expect(during).toMatchObject({ role: 'leader', healthy: false, replicationStalled: true });
  expect(leader.log.find(({ level }) => level === 'error')?.message).toMatch(/entries: 2, 3; .*MTU/);
  expect([write.end, leader.node.status().healthy]).toEqual(['done', true]);
  expect(reports(leader)).toEqual(['replication_stalled', 'replication_resumed']);
});

test.each([
  [['2'], ['replication_stalled']],
  [['2', '3'], []],
])('with five voters, of which %j get the entries, the leader logs %j', async (reached, events) => {
  const leader = await start({ ids: ['1', '2', '3', '4', '5'] });
  cluster.network.block((message) => hasEntries(message) && !reached.includes(message.to));
  for (let second = 0; second < 12; second++) {
    watch(leader.node.propose('a'));
    await cluster.clock.advance(1000);
  }
  expect(reports(leader)).toEqual(events);
});

test.each([0, 1])('an entry that takes 25 s on a slow link is not a stall, after %i losses', async (losses) => {
  const leader = await start({ transport: slowLinks() });
  let left = 2 * losses;
  cluster.network.block((message) => hasEntries(message) && left-- > 0);
  const write = watch(leader.node.propose('x'.repeat(losses === 0 ? 200_000 : 120_000), { timeoutMs: 60_000 }));
  await cluster.clock.advance(24_000);
  expect(write.end).toBe('hanging');
  await cluster.clock.advance(8000);
  expect([write.end, reports(leader)]).toEqual(['done', []]);
});

test.each(['entries', 'a snapshot'])('waiting for a voter that slowly receives %s is not a stall', async (what) => {
  const small = { maxMessageBytes: 2000, maxInflightBytes: 4000, snapshotChunkBytes: 2000, retainedEntries: 0 };
  const leader = await start({ options: { ...defaults, ...small }, transport: slowLinks() });
  cluster.network.isolate('3');
  for (let count = 0; count < 80; count++) watch(leader.node.propose('x'.repeat(1500), { timeoutMs: 60_000 }));
  await cluster.clock.advance(16_000);
  if (what === 'a snapshot') watch(leader.node.snapshot());
  await cluster.clock.advance(100);
  cluster.network.rejoin('3');
  cluster.network.isolate('2');
  const write = watch(leader.node.propose('a', { timeoutMs: 60_000 }));
  await cluster.clock.advance(13_000);
  expect([write.end, leader.node.status().peers[1]?.state]).toEqual([
    'hanging',
    what === 'entries' ? 'replicate' : 'snapshot',
  ]);
  cluster.network.heal();
  await cluster.clock.advance(5000);
  expect([write.end, reports(leader)]).toEqual(['done', []]);
});
