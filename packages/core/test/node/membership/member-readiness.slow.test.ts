import { memoryStorage } from '@raft/storage-memory';
import { afterEach, describe, expect, test } from 'vitest';
import type { Clock } from '../../../src/index.js';
import { unreadyMembers } from '../../../src/internal.js';
import type { ReadinessBaseline } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { slowDisk } from '../support/slow-disk.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const newDisk = () => tappedStorage(memoryStorage(), { hasIdentity: true });
const oldDisk = (_: string, clock: Clock) =>
  tappedStorage(
    slowDisk(clock, () => 1, 40),
    { hasIdentity: true },
  );
const leader = () => cluster.member('1').node;

async function start(options: ClusterOptions = {}): Promise<void> {
  cluster = testCluster({ storage: newDisk, ...options });
  await cluster.elect();
  await cluster.clock.advance(2000);
}

async function replaceDisk(id: string): Promise<void> {
  const { node } = await cluster.recreate(id, { bootstrap: undefined }, newDisk());
  await node.start();
}

/** Polls every 5 ms, for up to 2 s. Returns the reasons that remain. */
async function wait({ isWriting = false } = {}): Promise<string[]> {
  let earlier: ReadinessBaseline | undefined;
  for (let poll = 0; ; poll++) {
    const { unready, baseline } = unreadyMembers(
      cluster.members.map(({ node }) => node.status()),
      earlier,
    );
    if (unready.length === 0 || poll === 400) return unready.map(({ id, reason }) => `${id} ${reason}`);
    earlier = baseline;
    if (isWriting) watch(leader().propose('load'));
    await cluster.clock.advance(5);
  }
}

describe('with the statuses of running nodes', () => {
  test.each([
    { quiesce: false, isWriting: false },
    { quiesce: false, isWriting: true },
    { quiesce: true, isWriting: false },
  ])(
    'replacing the next disk as soon as all members are ready keeps the cluster (%j)',
    async ({ quiesce, isWriting }) => {
      // The old disks are slow, so the new one has caught up long before its promotion commits.
      await start({ storage: oldDisk, options: { quiesce } });
      for (const id of ['2', '3']) {
        await replaceDisk(id);
        expect(await wait({ isWriting })).toEqual([]);
        expect(leader().status().stores?.[id]).toBe(cluster.member(id).node.status().storeId);
        expect(leader().status().membership).toMatchObject({ voters: ['1', '2', '3'], outgoing: [] });
      }
      const write = watch(leader().propose('write'));
      await cluster.clock.advance(200);
      expect(write.end).toBe('done');
    },
  );

  test('an empty member that the leader cannot reach is not ready', async () => {
    await start();
    cluster.network.isolate('3');
    await replaceDisk('3');
    expect(await wait()).toEqual(['3 not_following']);
  });
});

test.each([['1'], ['1', '2']])('a cluster of few nodes is ready (%#)', async (...ids) => {
  await start({ ids });
  expect(await wait()).toEqual([]);
});

test('a group stays ready while it is quiescent', async () => {
  await start({ options: { quiesce: true } });
  await cluster.clock.advance(10_000);
  expect(leader().status().peers[0]?.lastContactMs).toBeGreaterThan(5000);
  expect(await wait()).toEqual([]);
});

test('members become ready under constant writes on slow links', async () => {
  await start();
  cluster.network.setFaults({ delayMs: { min: 60, max: 60 } });
  await replaceDisk('3');
  expect(await wait({ isWriting: true })).toEqual([]);
  expect(cluster.member('3').node.status().appliedIndex).toBeLessThan(leader().status().commitIndex);
  cluster.network.setFaults(undefined);
  await cluster.clock.advance(100);
});

test('with readmitWiped: false, a member that has lost its vote is not ready', async () => {
  await start({ options: { readmitWiped: false } });
  await replaceDisk('3');
  expect(await wait()).toEqual(['3 awaits_readmission']);
  expect(leader().status().peers).toMatchObject([{ awaitsReadmission: false }, { awaitsReadmission: true }]);
});

test('the leader reports a returning learner as awaiting readmission', async () => {
  await start({ storage: oldDisk });
  await replaceDisk('3');
  await cluster.clock.until(() => leader().status().membership.learners.length > 0, 'node 3 is demoted');
  expect(leader().status().peers).toMatchObject([{ awaitsReadmission: false }, { awaitsReadmission: true }]);
});

test('a member whose responses are lost is not ready, although it has every entry', async () => {
  await start();
  cluster.transport('3').send = () => {};
  await cluster.clock.advance(500);
  expect(await wait()).toEqual(['3 not_heard']);
});

test('the leader of a quiescent group does not report a disconnected member as responsive', async () => {
  await start({ options: { quiesce: true } });
  cluster.network.isolate('3');
  await cluster.clock.advance(10);
  expect(leader().status().peers).toMatchObject([{ responsive: true }, { responsive: false }]);
});

test.each(['1', '3'])('node %s is ready after a move only once every member has its new address', async (moved) => {
  const reached = new Map<string, string>();
  await start({ transport: () => ({ reachedAt: (id) => reached.get(id) }) });
  reached.set(moved, 'new:1');
  expect(leader().status().reachedAt).toEqual({ [moved]: 'new:1' });
  expect(await wait()).toEqual([]);
  for (const { node } of cluster.members) expect(node.status().membership.addresses[moved]).toBe('new:1');
});
