import { afterEach, expect, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import type { LogBatch } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const storedCommit = ({ storage }: Member): number | undefined =>
  storage.appends.findLast(({ hardState }) => hardState !== undefined)?.hardState?.commitIndex;
const isCommitOnly = ({ entries }: LogBatch): boolean => entries.length === 0;
const full = (): Error => new StorageError('RAFT_STORAGE_FULL', 'the disk is full');

async function write(): Promise<number> {
  const { node } = cluster.member('1');
  watch(node.propose('a'));
  await cluster.clock.advance(100);
  return node.status().commitIndex;
}

/** Commits a command 100 ms ago, and forgets the writes up to then. */
async function startAndWrite(options?: ClusterOptions): Promise<number> {
  cluster = testCluster(options);
  await cluster.elect();
  const index = await write();
  for (const member of cluster.members) {
    expect(storedCommit(member)).toBe(index - 1);
    member.storage.appends.length = 0;
  }
  return index;
}

test.each([false, true])(
  'every member stores its commit index once, after an idle second (quiesce: %s)',
  async (quiesce) => {
    const index = await startAndWrite({ options: { quiesce } });
    await cluster.clock.advance(850);
    expect(cluster.members.map(storedCommit)).toEqual([undefined, undefined, undefined]);
    await cluster.clock.advance(100);
    expect(cluster.members.map(storedCommit)).toEqual([index, index, index]);
    await cluster.clock.advance(10_000);
    for (const { node, storage } of cluster.members) {
      await node.stop();
      expect(storage.appends).toHaveLength(1);
    }
  },
);

test('a cluster that keeps writing makes no additional write', async () => {
  await startAndWrite();
  for (let done = 0; done < 5; done++) await cluster.clock.advance(800).then(write);
  expect(cluster.members.flatMap(({ storage }) => storage.appends.filter(isCommitOnly))).toEqual([]);
});

test('a clean stop stores the commit index', async () => {
  const index = await startAndWrite();
  for (const { node } of cluster.members) await node.stop();
  expect(cluster.members.map(storedCommit)).toEqual([index, index, index]);
});

test('the only voter does not store it, but its learner does', async () => {
  await startAndWrite({ ids: ['1'] });
  const [voter, learner] = [cluster.member('1'), await cluster.join('2')];
  watch(voter.node.changeMembership({ learners: ['2'], addresses: { 2: '127.0.0.1:7002' } }));
  await cluster.clock.advance(500);
  const index = await write();
  await cluster.clock.advance(2000);
  await voter.node.stop();
  expect([storedCommit(voter), storedCommit(learner)]).toEqual([index - 1, index]);
});

test('disks that pause during that write delay no read and cause no election', async () => {
  await startAndWrite();
  const { node } = cluster.member('1');
  const { term } = node.status();
  for (const { storage } of cluster.members) storage.hold();
  await cluster.clock.advance(3000);
  const read = watch(cluster.member('2').node.read('all'));
  await cluster.clock.advance(10);
  for (const { storage } of cluster.members) storage.release();
  expect(read).toMatchObject({ value: ['a'] });
  expect(node.status()).toMatchObject({ role: 'leader', term, healthy: true });
});

test('a full disk that rejects that write does not depose the leader', async () => {
  await startAndWrite();
  const { node, storage, logEvents } = cluster.member('1');
  storage.failAppend = full;
  await cluster.clock.advance(3000);
  expect(storage.appends).toHaveLength(1);
  expect(logEvents).not.toContain('disk_full');
  storage.failAppend = undefined;
  const index = await write();
  expect(node.status()).toMatchObject({ role: 'leader', appliedIndex: index, lastIndex: index });
});

test('a member with a full disk does not store the commit index of entries that it lacks', async () => {
  await startAndWrite();
  const { node, storage } = cluster.member('2');
  storage.failAppend = (call) => (isCommitOnly(storage.appends[call - 1]!) ? undefined : full());
  const index = await write();
  await cluster.clock.advance(3000);
  expect(node.status()).toMatchObject({ commitIndex: index, diskFull: true });
  await node.stop();
  expect(storage.appends.filter(isCommitOnly)).toEqual([]);
});

test('a stop succeeds with a warning if that write fails', async () => {
  await startAndWrite();
  const { node, storage, log } = cluster.member('2');
  storage.failAppend = () => new StorageError('RAFT_STORAGE_IO', 'the disk is broken');
  await node.stop();
  expect(log).toContainEqual({ level: 'warn', message: 'stopping without storing the commit index' });
});
