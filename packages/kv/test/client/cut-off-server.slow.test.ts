import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { watch as follow } from '../support/outcome.js';
import { type VirtualCluster, virtualCluster } from '../support/virtual-cluster.js';

const ids = ['1', '2', '3'];
/** Far below the 10 s of a long poll. It allows for a learner, which needs 600 ms to call its leader silent. */
const leaveMs = 1200;

const first = (client: KvClient, key: string, from?: number) =>
  client.watch({ key }, { from })[Symbol.asyncIterator]().next();

function cutOff({ network }: VirtualCluster, server: string): () => void {
  return network.block(({ from, to }) => from === server || to === server);
}

/** The client starts at a server with the given role. The other client never uses that server. */
async function setUp(role: string, maxHistoryChanges?: number) {
  const cluster = await virtualCluster(undefined, undefined, maxHistoryChanges);
  const server = ids.find((id) => (id === cluster.leaderId()) === (role === 'leader'))!;
  const others = ids.filter((id) => id !== server);
  const other = cluster.connect({ peers: others, refreshMs: 0 }).client;
  if (role === 'learner') await cluster.run(other.changeMembers({ learners: [server] }));
  const { revision } = await cluster.run(other.set('k', 'old'));
  const connection = cluster.connect({ peers: [server, ...others] });
  await cluster.run(connection.client.get('k'));
  return { cluster, server, other, revision, ...connection };
}

describe.each(['leader', 'follower', 'learner'])('at a %s that is cut off', (role) => {
  it('watches and mirrors move to another server', async () => {
    const { cluster, server, client, other } = await setUp(role);
    const changes = ['k', 'k', 'l'].map((key) => follow(first(client, key)));
    const mirror = await cluster.run(client.mirror('k'));
    await cluster.advance(100);
    cutOff(cluster, server);
    await cluster.advance(leaveMs);
    await cluster.run(Promise.all([other.set('k', 'new'), other.set('l', 'new')]));
    await cluster.advance(50);
    expect(changes.map(({ code }) => code)).toEqual(['done', 'done', 'done']);
    expect(new TextDecoder().decode(mirror.get('k')?.value)).toBe('new');
  });

  it('a new watch finds its first revision at another server', async () => {
    const { cluster, server, client } = await setUp(role);
    cutOff(cluster, server);
    const watch = client.watch({ key: 'k' });
    await cluster.advance(leaveMs);
    expect(watch.next).toBeGreaterThan(0);
  });

  it('a watch from a revision that the server lacks moves to another server', async () => {
    const { cluster, server, client, revision } = await setUp(role);
    cutOff(cluster, server);
    const change = follow(first(client, 'k', revision + 4));
    await cluster.advance(leaveMs);
    expect(change.code).toBe('RAFT_HISTORY_GONE');
  });

  it.each(['has', 'lacks'])('a lock request ends if the server %s its lease', async (state) => {
    const { cluster, server, other } = await setUp(role);
    await cluster.run(other.lock('a', { ttlMs: 60_000 }));
    follow(other.lock('a', { ttlMs: 60_000 }));
    await cluster.advance(100);
    const lease = Math.max(...(await cluster.leases()).map(({ id }) => id)) + (state === 'has' ? 0 : 1);
    const channel = cluster.network.connector().connect(server);
    cutOff(cluster, server);
    const request = kvV1.Request.encode({ timeoutMs: 20_000, waitForLock: { lease, waitMs: 10_000 } }).finish();
    const response = follow(channel.request(request, { timeoutMs: 20_000 }));
    await cluster.advance(leaveMs);
    expect(response.value && kvV1.Response.decode(response.value).error?.code).toBe('RAFT_NOT_LEADER');
    channel.close();
  });
});

it('a watch takes its progress along, so it needs no old history at the next server', async () => {
  const { cluster, server, client, other } = await setUp('leader', 4);
  const change = follow(first(client, 'k'));
  await cluster.advance(100);
  // The server reports progress only after 500 ms. The deletion rules out a check that the gap is empty.
  await cluster.run(other.set('x', ''));
  await cluster.run(other.delete('x'));
  for (let count = 0; count < 20; count++) await cluster.run(other.set('y', ''));
  cutOff(cluster, server);
  await cluster.advance(leaveMs);
  await cluster.run(other.set('k', 'new'));
  await cluster.advance(50);
  expect(change.code).toBe('done');
});

it("an election does not end the polls at a follower, or change a lock's queue", async () => {
  const { cluster, client, other } = await setUp('follower');
  const held = await cluster.run(other.lock('a', { ttlMs: 60_000 }));
  const waiters = [follow(client.lock('a', { ttlMs: 60_000 }))];
  await cluster.advance(100);
  waiters.push(follow(other.lock('a', { ttlMs: 60_000 })));
  const follower = ids.find((id) => id !== cluster.leaderId())!;
  const watcher = cluster.connect({ peers: [follower] });
  const changes = Array.from({ length: 20 }, (_, at) => follow(first(watcher.client, `${at}`)));
  await cluster.advance(100);
  watcher.sent.length = 0;
  const heal = cutOff(cluster, cluster.leaderId());
  await cluster.advance(leaveMs);
  heal();
  expect(watcher.sent.filter(({ watch }) => watch)).toEqual([]);
  const [{ revision }] = await cluster.run(Promise.all([other.set('0', 'new'), held.release()]));
  await cluster.advance(100);
  expect(changes[0]!.value?.value).toMatchObject({ revision });
  expect(waiters.map(({ settled }) => settled)).toEqual([true, false]);
});

it('watches do not each try every server when the cluster loses its quorum', async () => {
  const { cluster, client, other, sent } = await setUp('follower');
  const changes = Array.from({ length: 100 }, (_, at) => follow(first(client, `${at}`)));
  await cluster.advance(100);
  sent.length = 0;
  const heal = cluster.network.block(() => true);
  await cluster.advance(leaveMs);
  expect(sent.length).toBeLessThan(changes.length / 2);
  heal();
  await cluster.run(other.set('99', 'new'));
  await cluster.advance(300);
  expect(changes.filter(({ settled }) => settled).map(({ code }) => code)).toEqual(['done']);
});
