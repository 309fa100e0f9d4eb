import dns from 'node:dns';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { defineStateMachine } from '@raft/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { startDnsServer } from '../../../tests/support/dns-server.js';
import { certify } from '../../../tests/support/pki.js';
import * as autopilot from '../../member/src/autopilot/autopilot.js';
import { connectCluster, joinCluster } from '../src/index.js';
import type { Cluster, ConnectOptions, JoinOptions } from '../src/index.js';
import { aborted } from '../../../tests/support/jobs.js';
import { clusterToken, freePeers, listeners, start, temporaryDirectory } from './support.js';

skipStalls();

const limits = { timeoutMs: 30_000 };

async function freeAddresses(count: number): Promise<string[]> {
  return Object.values(await freePeers(count));
}

async function startEphemeral(options: JoinOptions): Promise<Cluster> {
  const cluster = await joinCluster({ ephemeral: true, logger() {}, ...options });
  onTestFinished(() => cluster.close());
  return cluster;
}

async function connect(options: ConnectOptions): Promise<Cluster['kv']> {
  const { kv, close } = await connectCluster(options);
  onTestFinished(close);
  return kv;
}

const membersOf = ({ node }: Cluster): string[] => Object.keys(node.status().membership.addresses).toSorted();

it('ephemeral alone is a node without files or ports', async () => {
  const [previous, empty] = [process.cwd(), await temporaryDirectory()];
  const before = listeners();
  process.chdir(empty);
  onTestFinished(() => process.chdir(previous));
  const [one, other] = [await startEphemeral({}), await startEphemeral({ discover: undefined, voters: 5 })];
  await one.ready();
  expect(await one.kv.withLock('lock', () => one.kv.set('k', 'v'))).toHaveProperty('revision');
  expect(await other.kv.get('k')).toBeUndefined();
  expect(await readdir(empty)).toEqual([]);
  expect(listeners()).toBeLessThanOrEqual(before);
});

it.each(['peers', 'discover'])('ready with %s ends at its timeout, its signal or close', async (option) => {
  const peers = await freePeers(3);
  const cluster = await start(
    option === 'peers' ? { id: 1, peers } : { discover: Object.values(peers), listen: peers[1] },
  );
  await expect(cluster.ready({ timeoutMs: 50 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  await expect(cluster.ready({ signal: AbortSignal.timeout(10) })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
  const waiting = cluster.ready().catch((error: unknown) => error);
  if (option === 'peers') await expect(cluster.close({ leave: true })).rejects.toThrow('leave requires discover');
  // An application exits when `close` resolves, and would crash if `ready` rejected before that.
  expect(await Promise.race([waiting, cluster.close().then(() => 'closed')])).toBe('closed');
  expect(await waiting).toMatchObject({ code: 'RAFT_NODE_STOPPED' });
});

it('releases the directory and the port if the autopilot cannot start', async () => {
  const [[listen], directory] = await Promise.all([freeAddresses(1), temporaryDirectory()]);
  const options = { discover: listen, listen, directory };
  const load = vi.spyOn(autopilot, 'startAutopilot').mockImplementationOnce(() => {
    throw new Error('cannot start');
  });
  onTestFinished(() => load.mockRestore());
  await expect(start(options)).rejects.toThrow('cannot start');
  await expect(start(options)).resolves.toHaveProperty('node');
});

it('an ephemeral instance passes both states on to its successor', async () => {
  const stateMachine = defineStateMachine({
    initial: { total: 0 },
    commands: { add: (state, amount: number) => (state.total += amount) },
    queries: { total: (state) => state.total },
  });
  const discover = await freeAddresses(2);
  const options = { ephemeral: true, stateMachine, logger() {} };
  await using first = await joinCluster({ ...options, discover: discover[0], listen: discover[0], bootstrapExpect: 1 });
  await first.ready(limits);
  await first.app.propose(['add', 1], limits);
  await first.kv.set('k', 'v', limits);
  await first.node.snapshot();
  await first.app.propose(['add', 2], limits);

  await using second = await joinCluster({ ...options, discover, listen: discover[1], bootstrapExpect: 0 });
  await second.ready(limits);
  await first.close();
  expect(await second.app.propose(['add', 4], limits)).toBe(7);
  expect(await second.kv.get('k', limits)).toBeDefined();
});

it('an id lives as long as its directory', async () => {
  const [[listen], directory] = await Promise.all([freeAddresses(1), temporaryDirectory()]);
  const idWith = async (options: JoinOptions): Promise<string> => {
    await using cluster = await start({ discover: listen, listen, ...options });
    return cluster.node.id;
  };
  const id = await idWith({ directory });
  expect([await idWith({ directory }), await idWith({ directory, id })]).toEqual([id, id]);
  expect(await idWith({})).not.toBe(id);
  await expect(idWith({ directory, id: 1 })).rejects.toThrow('remove the id option');
  await expect(idWith({ directory, clusterId: 'other' })).rejects.toMatchObject({ code: 'RAFT_STORAGE_IDENTITY' });
});

it('a removed instance joins again with the same kv and jobs, and one that leaves is gone', async () => {
  const discover = await freeAddresses(2);
  const options = { discover, voters: 1, bootstrapExpect: 2 };
  const both = await Promise.all(discover.map((listen) => start({ ...options, listen })));
  await Promise.all(both.map((cluster) => cluster.ready(limits)));
  const leader = both.find(({ node }) => node.status().role === 'leader')!;
  const other = both.find((cluster) => cluster !== leader)!;
  const job = vi.fn(({ signal }: { signal: AbortSignal }) => aborted(signal));
  other.whileLeader(job);
  await other.kv.set('k', 'before');

  const removed = await leader.node.changeMembership({ remove: [other.node.id] });
  expect(removed.addresses).not.toHaveProperty(other.node.id);
  await other.kv.set('k', 'after', limits);
  await other.ready(limits);
  await leader.close({ leave: true });
  await expect.poll(() => membersOf(other)).toEqual([other.node.id]);
  await expect.poll(() => job.mock.calls.length).toBe(1);
  expect(await other.kv.get('k')).toMatchObject({ version: 2 });
});

it('instances share a certificate for the discovered name', async () => {
  const server = await startDnsServer();
  const usualServers = dns.getServers();
  dns.setServers([server.address]);
  onTestFinished(() => {
    dns.setServers(usualServers);
    server.close();
  });
  server.names.set('app.test', ['127.0.0.1']);
  const ports = (await freeAddresses(2)).map((address) => address.split(':')[1]);
  const issuer = certify({ name: 'CA', isCa: true });
  const { cert, key } = certify({ name: 'app', issuer, names: ['DNS:app.test'] });
  const options = { discover: ports.map((port) => `app.test:${port}`), tls: { ca: issuer.cert, cert, key } };
  const both = await Promise.all(
    ports.map((port) => startEphemeral({ ...options, listen: `127.0.0.1:${port}`, bootstrapExpect: 2 })),
  );
  await Promise.all(both.map((cluster) => cluster.ready(limits)));
  await (await connect(options)).set('k', 'v', limits);

  server.names.set('other.test', ['127.0.0.1']);
  const misnamed = await connect({ ...options, discover: `other.test:${ports[0]}`, timeoutMs: 1000 });
  // The error names the cause only once a handshake has failed, which can take longer than one call.
  await expect.poll(() => misnamed.get('k').catch(String)).toMatch(/altnames|not in the cert/);
});

it('an instance with the wrong cluster token cannot join', async () => {
  const [first, second] = (await freeAddresses(2)) as [string, string];
  const member = await startEphemeral({ discover: first, listen: first, bootstrapExpect: 1, clusterToken });
  await member.ready(limits);
  const logger = vi.fn();
  const outsider = await startEphemeral({
    discover: first,
    listen: second,
    clusterToken: `not-${clusterToken}`,
    logger,
  });
  await expect.poll(() => outsider.ready({ timeoutMs: 500 }).catch(String)).toMatch(/token/);
  expect(membersOf(member)).toEqual([member.node.id]);
});

it('connectCluster reports a failed lookup, and finds the cluster behind many stale addresses', async () => {
  const [listen, ...stale] = (await freeAddresses(10)).toSorted().toReversed() as [string, ...string[]];
  // Like the address of a deleted container, these never respond.
  for (const address of stale) {
    const server = createServer((socket) => void socket.resume().on('error', () => {}));
    await once(server.listen(Number(address.split(':')[1]), '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
  }
  // A server without a leader would make the client fail over to the stale addresses.
  await (await start({ id: 1, peers: { 1: listen } })).ready(limits);
  const discover = vi.fn<() => Promise<string[]>>().mockRejectedValue(new Error('denied'));
  const kv = await connect({ discover });
  await expect(kv.get('k', { timeoutMs: 300 })).rejects.toThrow('the discover function failed: denied');

  discover.mockResolvedValueOnce(stale).mockResolvedValue([...stale, listen]);
  // Trying the stale addresses first would take a second each.
  await kv.set('k', 'v', { timeoutMs: 4000 });
  expect(await (await connect({ peers: listen })).get('k')).toBeDefined();
});

it.each<[string, (address: string) => JoinOptions, string[]]>([
  ['only itself in peers', (address) => ({ id: 1, peers: { 1: address } }), ['list all members in peers']],
  ['bootstrapExpect 1', (address) => ({ discover: [address], bootstrapExpect: 1 }), ['set bootstrapExpect to 0']],
  ['ephemeral data', (address) => ({ discover: [address], bootstrapExpect: 1, ephemeral: true }), []],
])('a sole founder with %s names any setting to change when its cluster grows', async (_, optionsOf, remedies) => {
  const [listen, other] = (await freeAddresses(2)) as [string, string];
  const warnings: string[] = [];
  const logger: JoinOptions['logger'] = (_level, message, fields) =>
    void (fields?.['event'] === 'bootstrap_unsafe' && warnings.push(message));
  const founder = await start({ ...optionsOf(listen), listen, logger });
  await start({ id: 2, peers: { 2: other }, join: true, logger });
  await founder.ready(limits);
  expect(warnings).toEqual([]);
  await founder.node.changeMembership({ learners: ['2'], addresses: { 2: other } }, limits);
  expect(warnings).toEqual(remedies.map((remedy) => expect.stringContaining(remedy)));
});
