import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError } from 'etcd3';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startEtcdServers } from '../support/etcd.js';
import type { EtcdServers } from '../support/etcd.js';
import { launch } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const hasEtcdctl = spawnSync('etcdctl', ['version']).status === 0;
/** Only catches hangs. */
const snapshotThreshold = 50;

let servers: EtcdServers;
beforeAll(async () => {
  servers = await startEtcdServers({ flags: ['--snapshot-threshold', `${snapshotThreshold}`] });
});
afterAll(async () => servers.close());

/** Starts etcdctl against one node. It is killed when the test ends. */
function startEtcdctl(id: string, args: readonly string[], input = ''): RunningProgram {
  const flags = [`--endpoints=${servers.endpoint(id)}`, '--dial-timeout=30s', '--command-timeout=30s'];
  const program = launch('etcdctl', [...flags, ...args], { input, env: { ETCDCTL_API: '3' } });
  onTestFinished(async () => {
    program.kill('SIGKILL');
    await program.ended;
  });
  return program;
}

/** Runs an etcdctl command that must succeed, and returns its output. */
async function etcdctl(id: string, line: string, input?: string): Promise<string> {
  const { code, stdout, stderr } = await startEtcdctl(id, line.split(' '), input).ended;
  assert.equal(code, 0, `etcdctl ${line}: ${stderr}`);
  return stdout;
}

interface Backoff {
  readonly duration: number;
  next(): Backoff;
}

/** Connects the npm client to one node, until the test ends. */
function connect(id: string): Etcd3 {
  // The default backoff grows to 30 seconds.
  const watchBackoff: Backoff = { duration: 200, next: () => watchBackoff };
  const client = new Etcd3({ hosts: servers.endpoint(id), faultHandling: { watchBackoff } });
  onTestFinished(() => client.close());
  return client;
}

/** Waits until a lock or an election has this many participants. */
async function queued(client: Etcd3, name: string, count: number): Promise<void> {
  await vi.waitUntil(async () => (await client.getAll().prefix(`${name}/`).count()) === count, 60_000);
}

// Each test spreads its requests over the nodes, so both the leader and the followers serve some.
describe('etcdctl', () => {
  beforeEach((context) => context.skip(!hasEtcdctl, 'needs etcdctl (Debian: etcd-client)'));

  it('puts, gets and deletes keys, and reads a past revision', async () => {
    const { header } = JSON.parse(await etcdctl('1', 'put fruit/a apple -w json')) as { header: { revision: number } };
    expect(await etcdctl('2', 'put fruit/a apricot --prev-kv')).toBe('OK\nfruit/a\napple\n');
    expect(await etcdctl('3', 'put fruit/b banana')).toBe('OK\n');
    expect(await etcdctl('1', 'get fruit/ --prefix')).toBe('fruit/a\napricot\nfruit/b\nbanana\n');
    expect(await etcdctl('2', 'get fruit/ --prefix --order=DESCEND --limit=1')).toBe('fruit/b\nbanana\n');
    expect(await etcdctl('3', 'del fruit/ --prefix')).toBe('2\n');
    expect(await etcdctl('1', 'get fruit/ --prefix')).toBe('');
    expect(await etcdctl('2', `get fruit/ --prefix --rev=${header.revision}`)).toBe('fruit/a\napple\n');
  });

  it('runs either branch of a transaction', async () => {
    const claim = (by: string): string => `create("owner") = "0"\n\nput owner ${by}\n\nget owner\n\n`;
    expect(await etcdctl('1', 'txn', claim('ann'))).toBe('SUCCESS\n\nOK\n');
    expect(await etcdctl('2', 'txn', claim('bob'))).toBe('FAILURE\n\nowner\nann\n');
  });

  it('watches past and new changes, with previous values', async () => {
    const { header } = await connect('1').put('color/sky').value('blue');
    const watch = startEtcdctl('2', ['watch', 'color/', '--prefix', '--prev-kv', `--rev=${header.revision}`]);
    await watch.says(/blue\n/);
    await etcdctl('3', 'put color/sky gray');
    await etcdctl('1', 'del color/sky');
    const events = [
      'PUT\ncolor/sky\nblue\n',
      'PUT\ncolor/sky\nblue\ncolor/sky\ngray\n',
      'DELETE\ncolor/sky\ngray\ncolor/sky\n\n',
    ];
    await expect.poll(() => watch.output()).toBe(events.join(''));
  });

  it('grants, renews, lists and revokes a lease', async () => {
    const [, id] = (await etcdctl('1', 'lease grant 300')).split(' ');
    await etcdctl('2', `put session alive --lease=${id}`);
    expect(await etcdctl('3', `lease keep-alive --once ${id}`)).toBe(`lease ${id} keepalived with TTL(300)\n`);
    expect(await etcdctl('1', `lease timetolive --keys ${id}`)).toMatch(
      /granted with TTL\(300s\), remaining\((2\d\d|300)s\), attached keys\(\[session\]\)/,
    );
    expect(await etcdctl('2', 'lease list')).toContain(`${id}\n`);
    expect(await etcdctl('3', `lease revoke ${id}`)).toBe(`lease ${id} revoked\n`);
    expect(await etcdctl('1', 'get session')).toBe('');
    expect(await etcdctl('2', `lease timetolive ${id}`)).toBe(`lease ${id} already expired\n`);
  });

  it('elects the next candidate when the first resigns', async () => {
    const first = startEtcdctl('1', ['elect', 'mayor', 'ann']);
    await first.says(/^ann$/m);
    const second = startEtcdctl('2', ['elect', 'mayor', 'bob']);
    const observer = startEtcdctl('3', ['elect', '--listen', 'mayor']);
    await observer.says(/^ann$/m);
    await queued(connect('3'), 'mayor', 2);
    expect(second.output()).toBe('');
    first.kill('SIGINT');
    await second.says(/^bob$/m);
    await observer.says(/^bob$/m);
  });
});

describe('the etcd3 package', () => {
  it('reads, writes and compares', async () => {
    const [one, two] = [connect('1').namespace('app/'), connect('2').namespace('app/')];
    await one.put('a').value('1');
    const swap = async () => two.if('a', 'Value', '==', '1').then(two.put('a').value('2')).commit();
    expect(await swap()).toMatchObject({ succeeded: true });
    expect(await swap()).toMatchObject({ succeeded: false });
    await two.put('b').value('3');
    expect(await one.getAll().strings()).toEqual({ a: '2', b: '3' });
    expect(await one.delete().all()).toMatchObject({ deleted: '2' });
    expect(await two.get('a').string()).toBeNull();
  });

  it('loses no update when software transactions conflict', async () => {
    const increments = servers.cluster.ids.map(connect).map(async (client) => {
      for (let round = 0; round < 3; round++)
        await client.stm({ retries: 100 }).transact(async (tx) => {
          await tx.put('counter').value(((await tx.get('counter').number()) ?? 0) + 1);
        });
    });
    await Promise.all(increments);
    expect(await connect('1').get('counter').number()).toBe(9);
  });

  it('reports the deletion of a key when its lease expires', async () => {
    const client = connect('1');
    const watcher = await connect('2').watch().key('ephemeral').withPreviousKV().create();
    const deleted = once(watcher, 'delete');
    const lease = client.lease(3, { autoKeepAlive: false });
    await lease.put('ephemeral').value('here');
    expect(await deleted).toMatchObject([{ key: Buffer.from('ephemeral') }, { value: Buffer.from('here') }]);
    // The client recognizes this error by its text.
    const late = client.put('ephemeral').value('again').lease(lease.grant());
    await expect(late.exec()).rejects.toThrow(EtcdLeaseInvalidError);
  });

  it('grants a lock to one client at a time', async () => {
    const held = await connect('1').lock('printer').acquire();
    const other = connect('2');
    await expect(other.lock('printer').acquire()).rejects.toThrow(EtcdLockFailedError);
    await held.release();
    expect(await other.lock('printer').do(() => 'printed')).toBe('printed');
  });

  it('elects the next candidate when the first resigns', async () => {
    const first = await connect('1').election('chair').campaign('ann').wait();
    const second = connect('2').election('chair').campaign('bob');
    const elected = second.wait();
    const client = connect('3');
    await queued(client, 'election/chair', 2);
    expect(await client.election('chair').leader()).toBe('ann');
    await first.resign();
    await elected;
    expect(await client.election('chair').leader()).toBe('bob');
    await second.resign();
  });
});

it('keeps a lock waiter and a watch through a leader kill and a restart from a snapshot', async (context) => {
  context.skip(!hasEtcdctl, 'needs etcdctl (Debian: etcd-client)');
  const { cluster } = servers;
  const leader = await cluster.leader();
  const follower = leader === '1' ? '2' : '1';
  const client = connect(follower);
  const holder = startEtcdctl(follower, ['lock', '--ttl=120', 'deploy']);
  const [held] = await holder.says(/^deploy\/\w+$/m);
  // These two know only the leader, so they must resume on the node that restarts, at a revision before its snapshot.
  const waiter = startEtcdctl(leader, ['lock', '--ttl=120', 'deploy']);
  await queued(client, 'deploy', 2);
  const seen: string[] = [];
  const watcher = await connect(leader).watch().key('phase').create();
  watcher.on('put', ({ value }) => seen.push(String(value)));
  watcher.on('error', (error) => seen.push(String(error)));
  await client.put('phase').value('before');
  await expect.poll(() => seen).toEqual(['before']);

  // Two more changes put the revisions at which both resume strictly before the snapshot.
  await client.put('filler').value('a');
  const { header } = await client.put('filler').value('b');
  const snapshotAfterWrite = async (): Promise<number | undefined> => {
    await client.put('filler').value('c');
    return (await cluster.status(leader))?.snapshotIndex;
  };
  await expect.poll(snapshotAfterWrite, { interval: 1 }).toBeGreaterThan(Number(header.revision));

  await cluster.kill(leader);
  await expect.poll(async () => cluster.leader()).not.toBe(leader);
  await client.put('phase').value('during');
  servers.restart(leader);
  await cluster.converged();
  await client.put('phase').value('after');
  await expect.poll(() => seen).toEqual(['before', 'during', 'after']);

  const queue = await client.getAll().prefix('deploy/').sort('Create', 'Ascend').keys();
  expect(queue).toEqual([held, expect.any(String)]);
  expect(waiter.output()).not.toMatch(/^deploy\//m);
  holder.kill('SIGINT');
  const [acquired] = await waiter.says(/^deploy\/\w+$/m);
  expect(acquired).toBe(queue[1]);
});

it("the Lock service excludes etcdctl's lock, and keeps its waiters through a leader kill", async (context) => {
  context.skip(!hasEtcdctl, 'needs etcdctl (Debian: etcd-client)');
  const { cluster } = servers;
  const leader = await cluster.leader();
  const follower = leader === '1' ? '2' : '1';
  const client = connect(follower);
  const call = async (id: string, path: string, body: object) => {
    const url = `http://${servers.endpoint(id)}/v3/${path}`;
    return (await (await fetch(url, { method: 'POST', body: JSON.stringify(body) })).json()) as Record<string, string>;
  };
  const grant = async (TTL: number) => (await call(follower, 'lease/grant', { TTL }))['ID'];
  const lock = async (id: string, lease: string | undefined) => call(id, 'lock/lock', { name: btoa('build'), lease });
  const turns: string[] = [];

  const holder = startEtcdctl(follower, ['lock', '--ttl=120', 'build']);
  await holder.says(/^build\/\w+$/m);
  const movedLease = await grant(120);
  const interrupted = lock(leader, movedLease).catch(() => 'the connection broke');
  await queued(client, 'build', 2);
  const stayed = lock(follower, await grant(120)).finally(() => turns.push('stayed'));
  await queued(client, 'build', 3);
  const expired = lock(follower, await grant(2));

  expect(await expired).toMatchObject({ message: 'mutex: session is expired' });
  await cluster.kill(leader);
  expect(await interrupted).toBe('the connection broke');
  await expect.poll(async () => cluster.leader()).not.toBe(leader);
  const moved = lock(follower, movedLease).finally(() => turns.push('moved'));
  const last = startEtcdctl(follower, ['lock', '--ttl=120', 'build']);
  await queued(client, 'build', 4);
  expect(turns).toEqual([]);

  holder.kill('SIGINT');
  await call(follower, 'lock/unlock', { key: (await moved)['key'] });
  const { key } = await stayed;
  expect([turns, last.output()]).toEqual([['moved', 'stayed'], expect.not.stringMatching(/^build\//m)]);
  await call(follower, 'lock/unlock', { key });
  await last.says(/^build\/\w+$/m);
  servers.restart(leader);
  await cluster.converged();
});
