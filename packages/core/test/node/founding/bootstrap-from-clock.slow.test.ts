import { afterEach, describe, expect, test } from 'vitest';
import { defineStateMachine } from '../../../src/index.js';
import type { NodeId } from '../../../src/index.js';
import { clusterKinds, testCluster as defaultCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const epochMs = 1.8e12;
const clockIndex = epochMs * 1000;

const counter = defineStateMachine({ initial: { count: 0 }, commands: {}, queries: {} });

test.each([
  ['a definition', counter, {}, true],
  ['a definition with isNew', counter, { isNew: true }, false],
  ['a definition with a groupId', counter, { groupId: 'g' }, false],
  ['a definition without snapshots', counter, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 }, false],
  ['a handwritten state machine', recorder, {}, false],
])('the default for %s', async (_, create, options, isFromClock) => {
  cluster = defaultCluster({
    options: (_id, clock) => ({
      ...options,
      bootstrapFromClock: undefined,
      stateMachine: create() as never,
      clock: { ...clock, wallNow: () => epochMs },
    }),
  });
  const { node } = await cluster.elect();
  expect(node.status().lastIndex >= clockIndex).toBe(isFromClock);
});

describe.each(clusterKinds)('with $name', ({ isVersioned, testCluster }) => {
  /** The members' clocks differ by a second each. */
  function create(ids: NodeId[], without?: NodeId, isNew = false): void {
    cluster = testCluster({
      ids,
      options: (id, clock) => ({
        bootstrapFromClock: id !== without,
        isNew,
        clock: { ...clock, wallNow: () => epochMs + Number(id) * 1000 + clock.now() },
      }),
    });
  }

  async function start(...ids: NodeId[]): Promise<void> {
    for (const id of ids) {
      await cluster.transport(id).start();
      await cluster.member(id).node.start();
    }
  }

  async function startJoining(id: NodeId): Promise<void> {
    await (await cluster.recreate(id, { bootstrap: undefined })).node.start();
  }

  async function wipe(...ids: NodeId[]): Promise<void> {
    for (const id of ids) await cluster.recreate(id, { isNew: false }, tappedStorage());
    for (const id of ids) await cluster.member(id).node.start();
  }

  /** Commits a command on all the given members, and returns its index. */
  async function write(...ids: NodeId[]): Promise<number> {
    const nodes = ids.map((id) => cluster.member(id).node);
    await cluster.clock.until(() => nodes.some((node) => node.status().role === 'leader'), 'a leader is elected');
    const proposal = watch(nodes.find((node) => node.status().role === 'leader')!.propose('a'));
    await cluster.clock.advance(2000);
    const index = Number(String(proposal.value).slice('a@'.length));
    for (const node of nodes) expect(node.status().appliedIndex).toBeGreaterThanOrEqual(index);
    expect(new Set(nodes.map((node) => node.status().clusterUuid)).size).toBe(1);
    return index;
  }

  test.each([['1'], ['1', '2', '3'], ['3', '2', '1'], ['2', '5', '1', '4', '3']])(
    'a cluster that restarts empty does not reuse indexes (%#)',
    async (...ids) => {
      create(ids);
      await start(...ids);
      const before = await write(...ids);
      await wipe(...ids);
      expect(before).toBeGreaterThan(clockIndex);
      expect(await write(...ids)).toBeGreaterThan(before + 1000);
    },
  );

  test.each(['1', '2', '3'])('the log starts at 1 if node %s lacks the option', async (without) => {
    create(['1', '2', '3'], without);
    await start('1', '2', '3');
    expect(await write('1', '2', '3')).toBe(isVersioned ? 5 : 3);
  });

  test('the first founder names a node whose list omits it', async () => {
    create(['1', '2', '3']);
    await cluster.recreate('3', { bootstrap: { 2: '127.0.0.1:7002', 3: '127.0.0.1:7003', 4: '127.0.0.1:7004' } });
    await start('1', '2');
    await cluster.member('3').node.start();
    await cluster.clock.advance(10_000);
    expect(cluster.member('1').log.at(-1)!.message).toMatch(/no request to form it from 3 .*the same list/);
  });

  test.each(['1', '3'])('with isNew, a majority bootstraps without node %s, which joins later', async (late) => {
    const ids = ['1', '2', '3'];
    const early = ids.filter((id) => id !== late);
    create(ids, undefined, true);
    await start(...early);
    await write(...early);
    await start(late);
    expect(await write(...ids)).toBeLessThan(100);
  });

  test.each(['1', '2', '3'])('waits for node %s, and then starts from the clock', async (late) => {
    const ids = ['1', '2', '3'];
    create(ids);
    await start(...ids.filter((id) => id !== late));
    await cluster.clock.advance(301 * 400);
    expect(cluster.members.map(({ node }) => node.status().lastIndex)).toEqual([0, 0, 0]);
    await start(late);
    expect(await write(...ids)).toBeGreaterThan(clockIndex);
  });

  test.each([['1'], ['3'], ['1', '2']])('starts from the clock with empty joining nodes (%#)', async (...joining) => {
    create(['1', '2', '3']);
    for (const id of ['1', '2', '3']) await (joining.includes(id) ? startJoining(id) : start(id));
    expect(await write('1', '2', '3')).toBeGreaterThan(clockIndex);
  });

  test('starts from the clock after the first founder has restarted as a joining node', async () => {
    create(['1', '2', '3']);
    await start('1', '2');
    await cluster.clock.advance(1000);
    await startJoining('1');
    await start('3');
    expect(await write('1', '2', '3')).toBeGreaterThan(clockIndex);
  });

  test('a founder whose polls are delayed is not taken for a joining node', async () => {
    create(['1', '2', '3']);
    const deliver = cluster.network.block(({ from, type }) => from === '1' && type === 'requestVote');
    await start('1', '2', '3');
    await cluster.clock.advance(5000);
    expect(cluster.member('2').node.status().lastIndex).toBe(0);
    deliver();
    expect(await write('1', '2', '3')).toBeGreaterThan(clockIndex);
  });

  test('the first voter rejoins its cluster after it has lost its storage', async () => {
    create(['1', '2', '3']);
    await start('1', '2', '3');
    const before = await write('1', '2', '3');
    await wipe('1');
    await cluster.clock.advance(2000);
    expect(await write('1', '2', '3')).toBeLessThan(before + 100);
  });

  test('a founder that has lost its storage rejoins the cluster that has grown from it', async () => {
    create(['1'], undefined, true);
    await start('1');
    const before = await write('1');
    for (const id of ['2', '3']) {
      await cluster.join(id, { isNew: false });
      const added = watch(
        cluster.member('1').node.changeMembership({ add: [id], addresses: { [id]: `127.0.0.1:700${id}` } }),
      );
      await cluster.clock.until(() => added.end === 'done', `node ${id} is added`);
    }
    watch(cluster.member('1').node.transferLeadership('2'));
    await cluster.clock.advance(1000);
    await wipe('1');
    await cluster.clock.advance(2000);
    expect(await write('1', '2', '3')).toBeLessThan(before + 100);
  });

  test.each([['1'], ['1', '2', '3']])(
    'the first voter starts over after a crash before its snapshot (%#)',
    async (...ids) => {
      create(ids);
      const { storage } = cluster.member('1');
      await storage.open({ clusterId: 'raft', nodeId: '1', groupId: 'default' }, () => {});
      await storage.append({ hardState: { term: 1, votedFor: undefined, commitIndex: 0 }, entries: [] });
      await storage.close();
      await start(...ids);
      expect(await write(...ids)).toBeGreaterThan(clockIndex);
    },
  );
});
