import { memoryStorage } from '@raft/storage-memory';
import { expect, onTestFinished, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

const emptyStorage = () => tappedStorage(memoryStorage(), { hasIdentity: true });

/** Stops founder 3 after `writes` writes, removes it, and restarts it with its data. */
async function removeFounder(writes: number, { crashes = false } = {}): Promise<TestCluster> {
  const cluster: TestCluster = testCluster({
    storage: emptyStorage,
    transport: () => ({
      async probe(_, id) {
        const { clusterUuid = '', storeId, lastIndex } = cluster.member(id).node.status();
        return new Map([['default', { clusterUuid, storeId, hasLog: lastIndex > 0 }]]);
      },
    }),
  });
  onTestFinished(() => cluster.end());
  const { node } = await cluster.elect();
  const { storage } = cluster.member('3');
  const { append } = storage;
  // As in a crash, the commit index reaches the disk only along with entries.
  if (crashes) storage.append = async (batch) => (batch.entries.length > 0 ? append(batch) : undefined);
  await cluster.clock.advance(1000);
  for (let count = 0; count < writes; count++) watch(node.propose('write'));
  await cluster.clock.advance(1000);
  await cluster.member('3').node.stop();
  const removal = watch(node.changeMembership({ remove: ['3'] }));
  // The leader keeps sending entries to a removed node for a while.
  await cluster.clock.advance(60_000);
  expect(removal.end).toBe('done');
  await (await cluster.recreate('3')).node.start();
  return cluster;
}

async function addAgain({ clock, member }: TestCluster) {
  const outcome = watch(member('1').node.changeMembership({ add: ['3'], addresses: { 3: '127.0.0.1:7003' } }));
  await clock.advance(3000);
  return outcome;
}

test('refuses a removed founder that crashed before the first write, and names a fix that works', async () => {
  const cluster = await removeFounder(0, { crashes: true });
  const { error } = await addAgain(cluster);
  expect(error).toMatchObject({
    code: 'RAFT_MEMBER_UNREACHABLE',
    message: expect.stringMatching(/stopped right after its cluster formed.*empty data directory.*as a joining node/),
  });

  const joining = { bootstrap: undefined } as unknown as Partial<Options>;
  await (await cluster.recreate('3', joining, emptyStorage())).node.start();
  expect((await addAgain(cluster)).value).toMatchObject({ voters: ['1', '2', '3'] });
});

test('accepts the data of a removed founder that has stored a write', async () => {
  expect((await addAgain(await removeFounder(1))).value).toMatchObject({ voters: ['1', '2', '3'] });
});

test('accepts the data of a removed founder that stopped cleanly before the first write', async () => {
  const cluster = await removeFounder(0);
  expect((await addAgain(cluster)).value).toMatchObject({ voters: ['1', '2', '3'] });
});
