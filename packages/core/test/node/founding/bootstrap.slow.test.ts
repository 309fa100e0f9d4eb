import { afterEach, describe, expect, test } from 'vitest';
import { EntryType, StorageError } from '../../../src/index.js';
import { clusterKinds } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const text = (data: Uint8Array | undefined): string => new TextDecoder().decode(data);

describe.each(clusterKinds)('with $name', ({ isVersioned, testCluster }) => {
  // A switch and a time entry precede the first command of a version.
  const firstIndex = isVersioned ? 5 : 3;

  test('the first entry is the same configuration on every node, regardless of the order of the bootstrap members', async () => {
    const ids = ['a', 'b', 'c'];
    cluster = testCluster({
      ids,
      options: (id) => ({
        bootstrap: Object.fromEntries(
          ids.toSorted(() => (id === 'b' ? -1 : 1)).map((each) => [each, `host-${each}:1`]),
        ),
      }),
    });
    await cluster.elect();
    const firsts = cluster.members.map((member) => member.storage.appends[0]);
    expect(firsts[0]).toMatchObject({
      hardState: { term: 1, votedFor: undefined, commitIndex: 0 },
      entries: [{ index: 1, term: 1, type: EntryType.configuration }],
    });
    expect(new Set(firsts.map((batch) => text(batch?.entries[0]?.data))).size).toBe(1);
    expect(
      cluster.members.map((member) => member.storage.appends.filter((batch) => batch.entries.length > 0).length),
    ).toEqual(isVersioned ? [3, 3, 3] : [2, 2, 2]);
  });

  test('a single voter elects itself, commits and reads', async () => {
    cluster = testCluster({ ids: ['only'] });
    const { node } = await cluster.elect();
    const write = watch(node.propose('a'));
    await cluster.clock.settle();
    const read = watch(node.read('all'));
    await cluster.clock.settle();
    expect([write.value, read.value]).toEqual([`a@${firstIndex}`, ['a']]);
  });

  test('a node without bootstrap never campaigns, and joins when a leader contacts it', async () => {
    cluster = testCluster({ options: (id) => (id === '3' ? { bootstrap: undefined } : {}) });
    const third = cluster.member('3');
    await cluster.transport('3').start();
    await third.node.start();
    await cluster.clock.advance(10_000);
    expect(third.sends).toEqual([]);
    expect(third.storage.appends).toEqual([]);
    expect(third.node.status()).toMatchObject({ role: 'follower', term: 0, lastIndex: 0, membership: { voters: [] } });

    const leader = await cluster.elect();
    const write = watch(leader.node.propose('a'));
    await cluster.clock.advance(100);
    expect(write.end).toBe('done');
    expect(third.node.status()).toMatchObject({
      leaderId: '1',
      lastIndex: firstIndex,
      membership: { voters: ['1', '2', '3'] },
    });
    expect(third.machine.applied.map((entry) => entry.command)).toEqual(['a']);
  });

  test('a node with an empty log but a nonzero term does not bootstrap, because it may have lost its log', async () => {
    const storage = tappedStorage();
    await storage.open({ clusterId: 'raft', nodeId: '1', groupId: 'default' });
    await storage.append({ hardState: { term: 1, votedFor: undefined, commitIndex: 0 }, entries: [] });
    await storage.close();
    cluster = testCluster({ ids: ['1'], storage: () => storage });
    const { node, log } = cluster.member('1');
    await cluster.transport('1').start();
    await node.start();
    await cluster.clock.advance(10_000);
    expect(node.status()).toMatchObject({ role: 'follower', lastIndex: 0, membership: { voters: [] } });
    expect(log.map(({ message }) => message).join('\n')).toMatch(/the log is empty but the storage is not new/);
  });

  /** Makes the disk reject entries but accept terms and votes, as the disk backends do when they are full. */
  function fillDisk({ storage }: Member): void {
    storage.failAppend = (call) =>
      storage.appends[call - 1]!.entries.length > 0 ? new StorageError('RAFT_STORAGE_FULL', 'full') : undefined;
  }

  async function startAndWait(): Promise<void> {
    for (const { node } of cluster.members) await cluster.transport(node.id).start();
    await Promise.all(cluster.members.map(({ node }) => node.start()));
    await cluster.clock.advance(5000);
  }

  test.for([['1'], ['1', '2', '3']])(
    'founders with full disks store no term without the first entry (%#)',
    async (ids) => {
      cluster = testCluster({ ids });
      cluster.members.forEach(fillDisk);
      await startAndWait();
      for (const { storage } of cluster.members) {
        expect(storage.appends.filter(({ entries }) => entries.length === 0)).toEqual([]);
        storage.failAppend = undefined;
      }
      await cluster.clock.advance(5000);
      for (const { node } of cluster.members) expect(node.status().commitIndex).toBeGreaterThan(1);
    },
  );

  test('a founder with a full disk responds to polls, so that the others can bootstrap', async () => {
    cluster = testCluster({ ids: ['1', '2', '3'] });
    fillDisk(cluster.member('3'));
    await startAndWait();
    expect(cluster.member('1').node.status().commitIndex).toBeGreaterThan(1);
  });

  async function write(leader: Member, from: number, to: number): Promise<void> {
    for (let i = from; i <= to; i++) {
      const outcome = watch(leader.node.propose(`c${i}`));
      await cluster.clock.settle();
      expect(outcome.end).toBe('done');
    }
  }

  const applied = (member: Member): number[] => member.machine.applied.map((entry) => entry.index);

  test('a restarted node applies every entry once, in order, and continues', async () => {
    cluster = testCluster();
    const leader = await cluster.elect();
    await write(leader, 1, 10);
    cluster.network.isolate('3');
    const again = await cluster.recreate('3');
    await again.node.start();
    await cluster.clock.settle();
    // The node applies the entries up to its stored commit index before it hears from a leader.
    expect(applied(again)).toEqual(Array.from({ length: 9 }, (_, i) => i + firstIndex));
    cluster.network.heal();
    await write(leader, 11, 12);
    await cluster.clock.advance(200);
    expect(applied(again)).toEqual(Array.from({ length: 12 }, (_, i) => i + firstIndex));
  });

  test('restarting all nodes loses no acknowledged write and applies nothing twice', async () => {
    cluster = testCluster();
    await write(await cluster.elect(), 1, 10);
    for (const { id } of cluster.members) await cluster.recreate(id);
    for (const { node } of cluster.members) await node.start();
    await cluster.clock.until(() => cluster.member('1').node.status().role === 'leader', 'node 1 leads again');
    await cluster.clock.advance(200);
    await write(cluster.member('1'), 11, 11);
    await cluster.clock.advance(200);
    const commands = Array.from({ length: 11 }, (_, i) => `c${i + 1}`);
    for (const { machine } of cluster.members) {
      expect(machine.applied.map((entry) => entry.command)).toEqual(commands);
      expect(new Set(machine.applied.map((entry) => entry.index)).size).toBe(11);
    }
  });

  test('term and vote survive a restart: no node votes twice in a term', async () => {
    cluster = testCluster();
    await cluster.elect();
    const { term } = cluster.member('2').node.status();
    await cluster.member('1').node.stop();
    await cluster.member('3').node.stop();
    const again = await cluster.recreate('2');
    await again.node.start();
    expect(again.node.status().term).toBe(term);
    cluster.transport('1').send('default', [
      {
        type: 'requestVote',
        from: '3',
        to: '2',
        term,
        preVote: false,
        transfer: false,
        lastLogIndex: 100,
        lastLogTerm: term,
        storeId: '',
      },
    ]);
    await cluster.clock.settle();
    expect(again.sends.flat()).toEqual([
      { type: 'requestVoteResponse', from: '2', to: '3', term, preVote: false, granted: false, storeId: '' },
    ]);
  });

  test('after a restart, addresses come from the log and the bootstrap addresses are fallbacks', async () => {
    cluster = testCluster();
    await cluster.elect();
    const moved = { 1: 'moved:1', 2: 'moved:2', 3: 'moved:3' };
    const reported: unknown[] = [];
    const again = await cluster.recreate('3', { bootstrap: moved, forward: false }, undefined, {
      setPeers: (_, addresses, others) => void reported.push([addresses.get('1'), others?.get('1')]),
      reachedAt: (id) => (id === '1' ? 'moved:1' : undefined),
    });
    await again.node.start();
    await cluster.clock.advance(200);
    expect(reported.at(-1)).toEqual(['127.0.0.1:7001', ['moved:1']]);
    const refused = watch(again.node.propose('a'));
    await cluster.clock.settle();
    expect(refused.error).toMatchObject({ leaderId: '1', leaderAddress: 'moved:1' });
  });

  test('bootstrap members passed on a restart do not change the configuration in the log', async () => {
    cluster = testCluster();
    await cluster.elect();
    const again = await cluster.recreate('3', { bootstrap: { 3: 'other:3', 4: 'other:4' }, forward: false });
    await again.node.start();
    await cluster.clock.advance(3000);
    const status = again.node.status();
    expect(status).toMatchObject({ role: 'follower', leaderId: '1', membership: { voters: ['1', '2', '3'] } });
    const refused = watch(again.node.propose('a'));
    await cluster.clock.settle();
    expect(refused.error).toMatchObject({ leaderAddress: '127.0.0.1:7001' });
  });

  test('a sole founder warns once when it adds a learner, and at each start until bootstrap lists the members', async () => {
    const warnings = ({ log }: Member) =>
      log.filter(({ message }) => message.endsWith('list all members in bootstrap'));
    cluster = testCluster({ ids: ['1'] });
    const founder = await cluster.elect();
    expect(warnings(founder)).toEqual([]);
    const added = await cluster.join('2');
    const change = watch(founder.node.changeMembership({ learners: ['2'], addresses: { 2: '127.0.0.1:7002' } }));
    await cluster.clock.until(() => change.value !== undefined, 'node 2 is added');
    expect([warnings(founder), warnings(added)]).toMatchObject([[{ level: 'warn' }], []]);

    const unchanged = await cluster.recreate('1');
    await unchanged.node.start();
    expect(warnings(unchanged)).toHaveLength(1);
    const corrected = await cluster.recreate('1', { bootstrap: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002' } });
    await corrected.node.start();
    expect(warnings(corrected)).toEqual([]);
  });
});
