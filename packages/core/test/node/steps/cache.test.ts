import { afterEach, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

async function proposeMegabyte({ node }: Member): Promise<void> {
  for (let i = 0; i < 10; i++) {
    watch(node.propose('x'.repeat(100_000)));
    await cluster.clock.advance(10);
  }
}

/** Drops a member's messages without closing its connections. */
const hang = (id: string) => cluster.network.block(({ from, to }) => from === id || to === id);

test('entries stay cached while a follower still needs them', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const reads = leader.storage.reads.length;
  const resume = hang('3');
  await proposeMegabyte(leader);
  resume();
  await cluster.clock.advance(1000);
  expect(cluster.member('3').node.status().appliedIndex).toBe(leader.node.status().lastIndex);
  expect(leader.storage.reads).toHaveLength(reads);
});

test('entries that every member has are evicted from the cache, and are read from storage for a new member', async () => {
  cluster = testCluster({ options: { maxMessageBytes: 150_000 } });
  const leader = await cluster.elect();
  const before = leader.node.status().lastIndex;
  await proposeMegabyte(leader);
  const joined = await cluster.join('4');
  watch(leader.node.changeMembership({ learners: ['4'], addresses: { 4: '127.0.0.1:7004' } }));
  await cluster.clock.advance(1000);
  expect(joined.node.status().appliedIndex).toBe(leader.node.status().lastIndex);
  // The last two entries are not read, because the tail of the log always stays cached.
  expect(leader.storage.reads.at(-1)?.from).toBe(before + 8);
});

test.each([
  { fault: 'disconnected', quiesce: false, waitMs: 0 },
  { fault: 'hung', quiesce: false, waitMs: 5000 },
  { fault: 'hung', quiesce: true, waitMs: 5000 },
])('entries are not cached for a $fault follower (quiesce: $quiesce)', async ({ fault, quiesce, waitMs }) => {
  cluster = testCluster({ options: { quiesce } });
  const leader = await cluster.elect();
  const reads = leader.storage.reads.length;
  const resume = hang('3');
  if (fault === 'disconnected') cluster.network.isolate('3');
  await proposeMegabyte(leader);
  await cluster.clock.advance(waitMs);
  resume();
  cluster.network.heal();
  await cluster.clock.advance(5000);
  expect(cluster.member('3').node.status().appliedIndex).toBe(leader.node.status().lastIndex);
  expect(leader.storage.reads.length).toBeGreaterThan(reads);
});
