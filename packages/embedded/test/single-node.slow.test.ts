import { readdir } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { joinCluster } from '../src/index.js';
import { clusterToken, freePeers, listeners, start, temporaryDirectory } from './support.js';

skipStalls();

it('runs without peers, an id or a port, and keeps its data across a restart', async () => {
  const directory = await temporaryDirectory();
  const before = listeners();
  const first = await start({ directory });
  expect(await first.kv.once('job', () => 'done', { rememberMs: Infinity })).toEqual({ ran: true, result: 'done' });
  expect(listeners()).toBeLessThanOrEqual(before);
  await first.close();
  const second = await start({ directory });
  expect(await second.kv.once('job', () => 'done', { rememberMs: Infinity })).toEqual({ ran: false });
});

it("refuses a single node's directory with peers, and leaves the data usable", async () => {
  const directory = await temporaryDirectory();
  const single = await start({ id: '1', directory });
  await single.kv.set('key', 'value');
  await single.close();
  await expect(start({ id: '1', peers: await freePeers(3), directory })).rejects.toMatchObject({
    code: 'RAFT_STORAGE_IDENTITY',
    message: expect.stringContaining('created without peers'),
  });
  expect(await (await start({ directory })).kv.get('key')).toBeDefined();
});

it("refuses a member's directory without peers", async () => {
  const directory = await temporaryDirectory();
  await (await start({ id: '1', peers: await freePeers(3), directory })).close();
  await expect(start({ id: '1', directory })).rejects.toMatchObject({ code: 'RAFT_STORAGE_IDENTITY' });
});

it('refuses to add a member to a single node', async () => {
  const { kv, node } = await start();
  await kv.set('key', 'value');
  const change = { add: ['2'], addresses: await freePeers(2).then((peers) => ({ 2: peers['2']! })) };
  await expect(node.changeMembership(change)).rejects.toThrow('started without peers');
  expect(node.status().membership).toMatchObject({ voters: ['1'], learners: [] });
});

it('warns when peers is not set in production', async () => {
  vi.stubEnv('NODE_ENV', 'production');
  onTestFinished(() => void vi.unstubAllEnvs());
  const logger = vi.fn();
  await start({ logger });
  expect(logger).toHaveBeenCalledWith('warn', expect.any(String), { event: 'single_node' });
});

it('lets timers run during a loop of local reads', async () => {
  const { kv } = await start();
  await kv.set('key', 'value');
  let hasFired = false;
  setTimeout(() => (hasFired = true), 1);
  for (let reads = 0; reads < 20_000; reads++) {
    await kv.get('key', { level: 'local' });
    if (hasFired) break;
  }
  expect(hasFired).toBe(true);
});

const peers = '1=127.0.0.1:1,2=127.0.0.1:2';

it.each<[object, string]>([
  [{ peer: peers }, 'unknown option "peer"'],
  [{ directory: undefined }, 'invalid directory'],
  [{ peers }, 'invalid id undefined: must be one of peers ("1", "2")'],
  [{ id: 1.5, peers }, 'invalid id 1.5'],
  [{ id: '3', peers }, 'invalid id "3"'],
  [{ id: '1', peers: '' }, 'invalid peers'],
  [{ id: '1', peers: {} }, 'no members'],
  [{ id: '1', peers: ['127.0.0.1:1'] }, 'invalid peers'],
  [{ id: '1', peers: '1=127.0.0.1' }, '"1=127.0.0.1" is not id=host:port'],
  [{ id: '1', peers: `${peers},1=127.0.0.1:3` }, 'ID 1 is listed twice'],
  [{ id: '1', peers: `${peers},3=127.0.0.1:2` }, 'address 127.0.0.1:2 is listed twice'],
  [{ id: '1', peers, clusterId: 'single-node' }, 'reserved'],
  [{ closeGraceMs: -1 }, 'invalid closeGraceMs'],
  [{ closeGraceMs: 2 ** 31 }, 'invalid closeGraceMs'],
  [{ join: true }, 'without peers'],
  [{ join: 'false' }, 'invalid join'],
  [{ clusterToken: 'short' }, 'invalid clusterToken'],
  [{ clusterToken: [undefined] }, 'invalid clusterToken'],
  [{ clusterToken: [] }, 'invalid clusterToken'],
  [{ id: '1', peers, clusterToken, clientTokens: { admin: '' } }, 'invalid clientTokens.admin'],
  [{ id: '1', peers, clusterToken, clientTokens: { root: clusterToken } }, 'the keys must be roles'],
  [{ id: '1', peers, clusterToken, clientTokens: { read: clusterToken, admin: clusterToken } }, 'listed twice'],
  [{ id: '1', peers, clientTokens: { read: undefined } }, 'clientTokens requires clusterToken or tls'],
])('rejects %j before writing anything', async (options, message) => {
  const directory = await temporaryDirectory();
  await expect(joinCluster({ directory, ...options })).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
    message: expect.stringContaining(message),
  });
  expect(await readdir(directory)).toEqual([]);
});

it('accepts its first write without waiting for an election timeout', async () => {
  const { kv, node } = await start({ electionTimeoutMs: { min: 60_000, max: 120_000 } });
  await kv.set('key', 'value', { timeoutMs: 10_000 });
  expect(node.status().role).toBe('leader');
});
