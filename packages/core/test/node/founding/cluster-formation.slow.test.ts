import { memoryStorage } from '@raft/storage-memory';
import { afterEach, describe, expect, test } from 'vitest';
import { EntryType } from '../../../src/index.js';
import { decodeConfiguration } from '../../../src/consensus/index.js';
import { clusterKinds } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

const clusters: TestCluster[] = [];
afterEach(async () => {
  for (const cluster of clusters.splice(0)) await cluster.end();
});

describe.each(clusterKinds)('with $name', ({ testCluster }) => {
  /** Creates a cluster whose storage backends report a storage id, like the built-in ones. */
  function make(ids: readonly string[] = ['1', '2', '3'], chance = 0): TestCluster {
    const storage = () => tappedStorage(undefined, { hasIdentity: true });
    // The cluster UUID is derived from the random source.
    const options = (id: string) => ({ random: () => chance + ids.indexOf(id) / ids.length });
    const cluster = testCluster({ ids, storage, options });
    clusters.push(cluster);
    return cluster;
  }

  const textOf = (member: Member): string => member.log.map(({ message }) => message).join('\n');

  async function uuidOf(member: Member): Promise<string | undefined> {
    const entries = await member.storage.entries(1, member.node.status().lastIndex, 1e6);
    const last = entries.findLast((entry) => entry.type === EntryType.configuration);
    return last && decodeConfiguration(last.data).clusterUuid;
  }

  const orders = ['123', '132', '213', '231', '312', '321'];

  test.each(orders)(
    'a single node restarted with more bootstrap peers keeps its data (start order %s)',
    async (order) => {
      const cluster = make(['1']);
      const first = await cluster.elect();
      await Promise.all([first.node.propose('kept'), cluster.clock.advance(10)]);
      await cluster.recreate('1');
      const bootstrap = { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' };
      for (const id of order) {
        if (id === '1') await (await cluster.recreate('1', { bootstrap })).node.start();
        else await cluster.join(id, { bootstrap });
        await cluster.clock.advance(3000);
      }
      await cluster.clock.advance(20_000);
      const { node } = cluster.member('1');
      expect(node.status()).toMatchObject({ role: 'leader', membership: { voters: ['1'] } });
      for (const id of ['2', '3']) {
        expect(cluster.member(id).node.status()).toMatchObject({ role: 'follower', lastIndex: 0, leaderId: undefined });
        expect(textOf(cluster.member(id))).toContain(
          `not bootstrapping a new cluster: node 1 (127.0.0.1:7001) already belongs to one; waiting for its leader; if this node is not a member of that cluster, run "raft-client members add ${id}=127.0.0.1:700${id}"`,
        );
      }
      const addresses = { 2: bootstrap[2], 3: bootstrap[3] };
      const added = watch(node.changeMembership({ add: ['2', '3'], addresses }));
      await cluster.clock.advance(2000);
      expect(added.end).toBe('done');
      const read = watch(cluster.member('3').node.read('all'));
      await cluster.clock.advance(100);
      expect(read.value).toEqual(['kept']);
    },
  );

  test('founders say which nodes they wait for, and form the cluster only once all have responded', async () => {
    const cluster = make();
    const { log, node } = cluster.member('1');
    const notices = () => log.flatMap(({ message }) => /^cannot bootstrap.* from (.*), which/.exec(message)?.[1] ?? []);
    for (const id of ['1', '2']) {
      await cluster.transport(id).start();
      await cluster.member(id).node.start();
      await cluster.clock.advance(301 * 400);
    }
    expect(node.status()).toMatchObject({ lastIndex: 0, membership: { voters: ['1', '2', '3'] } });
    expect([...new Set(notices())]).toEqual(['2 (127.0.0.1:7002), 3 (127.0.0.1:7003)', '3 (127.0.0.1:7003)']);
    expect((await cluster.elect()).node.status()).toMatchObject({ role: 'leader', term: 2 });
  });

  test('a node that voted for the first leader bootstraps the cluster with the others when that leader is lost', async () => {
    const cluster = make();
    for (const { id, node } of cluster.members) {
      await cluster.transport(id).start();
      await node.start();
    }
    await cluster.clock.until(() => cluster.member('1').node.status().role === 'leader', 'node 1 leads');
    cluster.network.isolate('1');
    await cluster.clock.advance(3000);
    const roles = ['2', '3'].map((id) => cluster.member(id).node.status().role);
    expect(roles.toSorted()).toEqual(['follower', 'leader']);
  });

  test('ignores messages from another cluster that has the same node ids, addresses and cluster id', async () => {
    const [ours, theirs] = [make(), make(undefined, 0.1)];
    for (const cluster of [ours, theirs]) await cluster.elect();
    const { node } = ours.member('1');
    await Promise.all([node.propose('ours'), ours.clock.advance(10)]);
    // Give the other cluster a longer log and a later term.
    for (const text of ['a', 'b', 'c'])
      await Promise.all([theirs.member('1').node.propose(text), theirs.clock.advance(10)]);
    await theirs.member('1').node.stop();
    await theirs.clock.advance(3000);
    await theirs.member('3').node.stop();

    const outsider = await ours.recreate('3', {}, theirs.member('3').storage);
    await outsider.node.start();
    const { term } = node.status();
    await ours.clock.advance(10_000);
    expect(node.status()).toMatchObject({ role: 'leader', term });
    expect(outsider.node.status().leaderId).toBeUndefined();
    const read = watch(outsider.node.read('all'));
    await ours.clock.advance(6000);
    expect(read.end).toBe('RAFT_TIMEOUT');
    const [own, other] = [await uuidOf(ours.member('1')), await uuidOf(outsider)];
    expect(own).not.toBe(other);
    expect(textOf(outsider)).toContain(`dropping messages from node 1: it belongs to another cluster (${own})`);
    expect(textOf(outsider)).toMatch(/decide which cluster to keep.*deleteGroup\("default"\)/);
  });

  test('a cluster without a UUID gets one only after all members support UUIDs', async () => {
    const inner = new Map(['1', '2', '3'].map((id) => [id, memoryStorage()]));
    const cluster = testCluster({ storage: (id) => tappedStorage(inner.get(id)) });
    clusters.push(cluster);
    await cluster.elect();
    for (const id of ['1', '2', '3'])
      await cluster.recreate(id, {}, tappedStorage(inner.get(id), { hasIdentity: true }));
    // Strip the UUID from node 3's messages to simulate a version without UUID support.
    const upgrade = cluster.network.block((message) => {
      if (message.from === '3') delete (message as { clusterUuid?: string }).clusterUuid;
      return false;
    });
    for (const { node } of cluster.members) await node.start();
    await cluster.clock.advance(5000);
    expect(await uuidOf(cluster.member('1'))).toBeUndefined();
    upgrade();
    await cluster.clock.advance(1000);
    const uuid = await uuidOf(cluster.member('1'));
    expect(uuid).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
    for (const { node } of cluster.members) expect(node.status()).toMatchObject({ clusterUuid: uuid });
  });

  test('a call that times out waiting for a leader reports why there is none', async () => {
    const cluster = make();
    for (const id of ['1', '2']) {
      await cluster.transport(id).start();
      await cluster.member(id).node.start();
    }
    const { node } = cluster.member('1');
    const early = [watch(node.propose('a', { timeoutMs: 5000 })), watch(node.read('all', { timeoutMs: 5000 }))];
    await cluster.clock.advance(6000);
    const why = expect.stringMatching(
      /: cannot bootstrap the cluster yet: no response from 3 \(.*\), which may already belong/,
    ) as string;
    expect(early.map(({ error }) => error)).toEqual([
      expect.objectContaining({ code: 'RAFT_TIMEOUT', message: why }),
      expect.objectContaining({ code: 'RAFT_TIMEOUT', message: why }),
    ]);

    const old = make();
    const leader = await old.elect();
    for (const id of ['2', '3']) await old.member(id).node.stop();
    await old.clock.advance(5000);
    const late = watch(leader.node.propose('b', { timeoutMs: 1000 }));
    await old.clock.advance(2000);
    expect((late.error as Error).message).toBe(
      'the deadline passed before the command was proposed: cannot elect a leader: 2 is not responding, 3 is not responding',
    );
  });
});
