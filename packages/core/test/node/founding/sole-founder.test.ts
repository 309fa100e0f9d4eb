import { afterEach, describe, expect, test } from 'vitest';
import type { MembershipChange } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const addresses = { 2: '127.0.0.1:7002' };
const bootstrap = { 1: '127.0.0.1:7001', ...addresses };
const alone = { 1: '127.0.0.1:7001' };

async function change(requested: MembershipChange) {
  const outcome = watch(cluster.member('1').node.changeMembership(requested));
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the change ends');
  return outcome;
}

/** Starts a cluster of node 1, and node 2 as a joining node. */
async function start(storage = () => tappedStorage()): Promise<Member> {
  cluster = testCluster({ ids: ['1'], storage });
  const founder = await cluster.elect();
  await cluster.join('2');
  return founder;
}

describe('a node with durable storage that lists only itself', () => {
  test.each([
    ['adds', { add: ['2'], addresses }],
    ['is replaced by', { add: ['2'], remove: ['1'], addresses }],
  ])('changes nothing if it %s a voter, and refuses the dry run too', async (_, requested) => {
    const { node } = await start();
    const { error } = await change(requested);
    expect(error).toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      message:
        'cannot add voter 2: node 1 lists only itself, so it would bootstrap a second cluster if it lost its disk; list all members in bootstrap, and restart node 1 with its data',
    });
    expect(node.status().membership).toMatchObject({ voters: ['1'], learners: [] });
    expect(() => node.previewMembership(requested)).toThrow('cannot add voter 2');
  });

  test('adds a learner, and promotes it only after a restart with the full list', async () => {
    await start();
    expect((await change({ learners: ['2'], addresses })).end).toBe('done');
    expect((await change({ add: ['2'] })).end).toBe('RAFT_INVALID_ARGUMENT');
    await (await cluster.recreate('1', { bootstrap })).node.start();
    expect((await change({ add: ['2'] })).value).toMatchObject({ voters: ['1', '2'] });
  });

  test('refuses to start with other voters, and keeps its data', async () => {
    cluster = testCluster({ ids: ['1', '2'] });
    watch((await cluster.elect()).node.propose('kept'));
    await cluster.clock.advance(100);
    await expect((await cluster.recreate('1', { bootstrap: alone })).node.start()).rejects.toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      message: expect.stringContaining('cannot start node 1, whose cluster has other voters (2)'),
    });
    const { machine, node } = await cluster.recreate('1');
    await node.start();
    await cluster.clock.advance(2000);
    expect(machine.applied).toMatchObject([{ command: 'kept' }]);
  });

  test('refuses to start while an emptied voter waits for its automatic promotion', async () => {
    const storage = () => tappedStorage(undefined, { hasIdentity: true });
    cluster = testCluster({ storage });
    const { node } = await cluster.elect();
    const emptied = await cluster.recreate('2', { bootstrap: undefined }, storage());
    await emptied.node.start();
    // The leader learns of the new store from a rejection. It gets no other response, so the node never catches up.
    cluster.network.block(
      (message) => message.type === 'appendEntriesResponse' && message.from === '2' && message.rejection === undefined,
    );
    await cluster.clock.until(() => node.status().membership.learners.includes('2'), 'node 2 is demoted');
    await cluster.clock.advance(100);
    expect((await change({ remove: ['3'] })).value).toMatchObject({ voters: ['1'], learners: ['2'] });
    const restarted = await cluster.recreate('1', { bootstrap: alone });
    await expect(restarted.node.start()).rejects.toThrow('other voters (2)');
  });
});

test('a node in memory adds a voter without a restart, which would lose its data, and warns', async () => {
  const { logEvents } = await start(() => Object.assign(tappedStorage(), { volatile: true }));
  expect((await change({ add: ['2'], addresses })).value).toMatchObject({ voters: ['1', '2'] });
  expect(logEvents).toContain('bootstrap_unsafe');
});
