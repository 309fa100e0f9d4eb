import { afterEach, expect, test } from 'vitest';
import { seededRandom } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { slowDisk } from '../support/slow-disk.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const leaders = (): Member[] => cluster.members.filter(({ node }) => node.status().role === 'leader');

/** Starts three nodes with the default timeouts. Each node's writes take `writeMs(id)` milliseconds, ±10%. */
async function start(writeMs: (id: string) => number): Promise<void> {
  const random = seededRandom(7);
  cluster = testCluster({
    options: (id) => ({
      heartbeatIntervalMs: 100,
      electionTimeoutMs: { min: 500, max: 1000 },
      random: seededRandom(Number(id)),
    }),
    storage: (id, clock) => tappedStorage(slowDisk(clock, () => writeMs(id) * (0.9 + 0.2 * random()), 1)),
  });
  const started = cluster.members.map(async ({ id, node }) => {
    await cluster.transport(id).start();
    await node.start();
  });
  await Promise.all([...started, cluster.clock.advance(4000)]);
}

test.each([
  [1000, ['1', '2', '3']],
  [2500, ['2', '3']],
])('elects a stable leader that commits writes when appends take %i ms on nodes %j', async (ms, slow) => {
  await start((id) => (slow.includes(id) ? ms : 1));
  await cluster.clock.until(() => leaders().length === 1, 'a leader is elected', 15_000);
  const [leader] = leaders() as [Member];
  const { term } = leader.node.status();
  for (let writes = 0; writes < 20; writes++) {
    const written = watch(leader.node.propose(`c${writes}`));
    await cluster.clock.advance(3000);
    expect(written.end).toBe('done');
  }
  for (const { id, node, log } of cluster.members) {
    expect(node.status()).toMatchObject({ term, leaderId: leader.id, healthy: true });
    const logged = log.filter(({ message }) =>
      message.startsWith('the disk is slow or the CPU is busy: a synced write takes'),
    );
    const figures = logged.map(({ message }) => Number(/takes (\d+)/.exec(message)![1]));
    // Each logged latency is about 25% or more above the previous one, and the last is close to the real latency.
    expect(figures.filter((figure, at) => figure < 1.24 * (figures[at - 1] ?? 0))).toEqual([]);
    if (slow.includes(id)) expect(Math.abs(figures.at(-1)! - ms)).toBeLessThan(ms / 5);
    else expect(figures).toEqual([]);
    const writeMs = node.status().writeMs ?? 0;
    expect(slow.includes(id) ? Math.abs(writeMs - ms) < ms / 10 : writeMs < 2).toBe(true);
  }
});

test('a leader whose disk becomes slow transfers leadership to a node with a faster disk', async () => {
  const slow = new Set<string>();
  await start((id) => (slow.has(id) ? 1500 : 1));
  const [first] = leaders() as [Member];
  slow.add(first.id);
  const written = watch(first.node.propose('a'));
  await cluster.clock.advance(5000);
  const [next] = leaders() as [Member];
  expect([written.end, next.id === first.id]).toEqual(['done', false]);
  await cluster.clock.advance(60_000);
  expect(leaders()).toEqual([next]);
});
