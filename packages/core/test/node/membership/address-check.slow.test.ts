import { memoryStorage } from '@raft/storage-memory';
import { afterEach, expect, test } from 'vitest';
import { ChannelError } from '../../../src/index.js';
import type { MemberIdentity, MembershipOptions, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

/** The node that responds to a probe at each address. */
let listeners: Map<
  string,
  {
    readonly id: NodeId;
    readonly storeId: string;
    readonly hasLog?: true;
    readonly isOld?: true;
    readonly commandVersion?: number;
  }
>;
let probed: string[];
/** The address at which the transport has reached each member. */
let found: Map<NodeId, string>;
let cluster: TestCluster;
afterEach(() => cluster.end());

async function start(options: Partial<Options> = {}): Promise<void> {
  listeners = new Map();
  probed = [];
  found = new Map();
  cluster = testCluster({
    options,
    storage: () => tappedStorage(memoryStorage(), { hasIdentity: true }),
    transport: () => ({
      async probe(address, id): Promise<Map<string, MemberIdentity>> {
        probed.push(address);
        const there = listeners.get(address);
        if (there === undefined) throw new ChannelError('RAFT_CHANNEL_LOST', `connection refused at ${address}`, 'no');
        if (there.id !== id) throw new ChannelError('RAFT_CHANNEL_REFUSED', `it is node ${there.id}`, 'no');
        // Earlier versions report no identity.
        if (there.isOld === true) return new Map();
        const { storeId, hasLog = false, commandVersion = 0 } = there;
        return new Map([['default', { clusterUuid: '', storeId, hasLog, commandVersion }]]);
      },
      reachedAt: (id) => found.get(id),
    }),
  });
  await cluster.elect();
  // Give the leader time to record the members' storage ids.
  await cluster.clock.advance(1000);
}

const addressesOf = (): Readonly<Record<NodeId, string>> => cluster.member('1').node.status().membership.addresses;

/** Requests a change that sets these addresses, adding non-members as voters. Returns its outcome after `forMs`. */
async function move(addresses: Record<NodeId, string>, forMs: number, options: MembershipOptions = {}) {
  const { node } = cluster.member('1');
  const { lastIndex } = node.status();
  const outcome = watch(node.changeMembership({ add: Object.keys(addresses), addresses }, options));
  await cluster.clock.advance(forMs);
  return { ...outcome, entered: node.status().lastIndex - lastIndex };
}

test('does not add a node that may hold data from another cluster', async () => {
  await start();
  listeners.set('old:4', { id: '4', storeId: 'theirs', hasLog: true });
  const { error, entered } = await move({ 4: 'old:4' }, 3000);
  expect(error).toMatchObject({ message: expect.stringMatching(/old:4 has data from a cluster .*an empty data/) });
  expect(entered).toBe(0);
});

test('does not add a node that does not support the command version in use', async () => {
  await start({ commandVersions: { latest: 2, of: () => 0 } });
  listeners.set('old:4', { id: '4', storeId: 'd', commandVersion: 1 });
  const { end, error, entered } = await move({ 4: 'old:4' }, 3000);
  expect([end, entered]).toEqual(['RAFT_COMMAND_VERSION', 0]);
  expect((error as Error).message).toMatch(/^node 4 supports commands up to version 1, .* uses version 2; upgrade it/);
  listeners.set('new:4', { id: '4', storeId: 'd', commandVersion: 2 });
  expect((await move({ 4: 'new:4' }, 100)).entered).toBeGreaterThan(0);
});

test('a node that reports no identity cannot join, but can change its address if it is already a member', async () => {
  await start();
  listeners.set('old:4', { id: '4', storeId: '', isOld: true });
  listeners.set('old:2', { id: '2', storeId: '', isOld: true });
  const { error, entered } = await move({ 4: 'old:4' }, 6000);
  expect(error).toMatchObject({
    message: expect.stringMatching(/old:4 did not report which cluster .* the same version as the/),
  });
  expect(entered).toBe(0);
  expect((await move({ 2: 'old:2' }, 100)).error).toBeUndefined();
  expect(addressesOf()['2']).toBe('old:2');
});

test('keeps the old address and reports why when a member does not respond at its new address', async () => {
  await start();
  const { error, entered } = await move({ 2: 'wrong:2', 3: 'wrong:3' }, 3000);
  expect(error).toMatchObject({
    code: 'RAFT_MEMBER_UNREACHABLE',
    message: expect.stringMatching(
      /node 2 .* connection refused at wrong:2; node 3 .* at wrong:3; nothing was changed$/,
    ),
  });
  expect([entered, addressesOf()['2']]).toEqual([0, '127.0.0.1:7002']);
});

test('fails immediately and adds no member when a different node responds at the address', async () => {
  await start();
  listeners.set('three:1', { id: '3', storeId: '' });
  expect((await move({ 4: 'three:1' }, 10)).error).toMatchObject({ message: expect.stringContaining('it is node 3') });
  // The probe of node 5 is still in flight when the change fails.
  const both = (await move({ 4: 'three:1', 5: 'five:5' }, 10)).error;
  expect(both).toMatchObject({ message: 'node 4 cannot be reached: it is node 3; nothing was changed' });
  expect(cluster.member('1').node.status().membership.learners).toEqual([]);
  expect((await move({ 4: 'A:1,5=B:2' }, 10)).end).toBe('RAFT_INVALID_ARGUMENT');
  expect((await move({ 4: '127.0.0.1:7002' }, 10)).end).toBe('RAFT_INVALID_ARGUMENT');
});

test('the leader waits for a node that starts listening a little later', async () => {
  await start();
  const { node } = cluster.member('1');
  const outcome = watch(node.changeMembership({ learners: ['4'], addresses: { 4: 'four:4' } }));
  await cluster.clock.advance(1000);
  expect([outcome.end, probed.length > 2]).toEqual(['hanging', true]);
  listeners.set('four:4', { id: '4', storeId: '' });
  await cluster.clock.advance(400);
  expect(outcome.value).toMatchObject({ learners: ['4'], addresses: { 4: 'four:4' } });
});

test('a reachable voter can only move to an address that has the same storage id', async () => {
  await start();
  const { storeId } = cluster.member('2').node.status();
  listeners.set('new:2', { id: '2', storeId: 'another' });
  found.set('2', '127.0.0.1:7002');
  expect((await move({ 2: 'new:2' }, 100)).error).toMatchObject({
    message: expect.stringContaining('new:2 has a different storage id than the existing member'),
  });
  listeners.set('new:2', { id: '2', storeId });
  expect((await move({ 2: 'new:2' }, 100)).end).toBe('done');
  expect(addressesOf()['2']).toBe('new:2');
});

test('a process with the same node id but a different storage id cannot replace the leader or a reachable voter', async () => {
  await start();
  const before = addressesOf();
  for (const id of ['1', '2']) {
    listeners.set(`new:${id}`, { id, storeId: 'another' });
    expect((await move({ [id]: `new:${id}` }, 100)).error).toMatchObject({
      message: expect.stringContaining(`a different storage id than the existing member at ${before[id]}`),
    });
  }
  expect(addressesOf()).toEqual(before);
  // A voter that is down may be replaced by one with empty storage.
  await cluster.member('3').node.stop();
  await cluster.clock.advance(1000);
  listeners.set('new:3', { id: '3', storeId: 'another' });
  expect((await move({ 3: 'new:3' }, 100)).end).toBe('done');
});

test('allowUnreachable accepts an address at which no node is listening yet', async () => {
  await start();
  expect((await move({ 2: 'later:2' }, 100, { allowUnreachable: true })).end).toBe('done');
  expect([probed, addressesOf()['2']]).toEqual([[], 'later:2']);
});

test('the leader records changed addresses, including its own, once they have been stable for an election timeout', async () => {
  await start();
  found.set('1', 'new:1').set('3', 'new:3');
  await cluster.clock.advance(350);
  expect(addressesOf()['3']).toBe('127.0.0.1:7003');
  await cluster.clock.advance(300);
  expect(addressesOf()).toEqual({ 1: 'new:1', 2: '127.0.0.1:7002', 3: 'new:3' });
  const { lastIndex } = cluster.member('1').node.status();
  await cluster.clock.advance(3000);
  expect(cluster.member('1').node.status().lastIndex).toBe(lastIndex);
});

test('a briefly unreachable member keeps its address', async () => {
  await start();
  listeners.set('127.0.0.1:7003', { id: '3', storeId: cluster.member('3').node.status().storeId });
  found.set('3', 'new:3');
  await cluster.clock.advance(3000);
  expect([probed, addressesOf()['3']]).toEqual([['127.0.0.1:7003'], '127.0.0.1:7003']);
});

test('the status lists a member at another address until its recorded address is known to work too', async () => {
  await start();
  const { node } = cluster.member('1');
  listeners.set('127.0.0.1:7003', { id: '3', storeId: cluster.member('3').node.status().storeId });
  found.set('3', 'alias:3');
  expect(node.status().reachedAt).toEqual({ 3: 'alias:3' });
  await cluster.clock.advance(1000);
  expect(node.status().reachedAt).toBeUndefined();
  found.set('3', 'new:3');
  expect(node.status().reachedAt).toEqual({ 3: 'new:3' });
});

test("a node with the same id but a different storage id does not change the member's address", async () => {
  await start({ readmitWiped: false });
  const again = await cluster.recreate('3', {}, tappedStorage(memoryStorage(), { hasIdentity: true }));
  await again.node.start();
  found.set('3', 'new:3');
  await cluster.clock.advance(3000);
  expect(addressesOf()['3']).toBe('127.0.0.1:7003');
});
