import { cp, mkdtemp, readdir, rm, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from '../support/cluster.js';
import { Ledger, writeLoad } from '../support/load.js';
import { run, start } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

let directory: string;
let source: ServerCluster;
let client: KvClient;
let restored: RunningProgram | undefined;
/** No key is written twice. */
const ledger = new Ledger();
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-backup-'));
  const basePort = await freeBasePort();
  source = new ServerCluster({ transport: 'tcp', storage: 'simplefile', directory, basePort });
  source.startAll();
  await source.leader();
  client = clientOf(source.addresses);
});
afterEach(async () => {
  restored?.kill('SIGKILL');
  await restored?.ended;
});
afterAll(async () => {
  client.close();
  await source.killAll();
  await rm(directory, { recursive: true, force: true });
});

const clientOf = (peers: readonly string[]): KvClient =>
  new KvClient({ peers, connector: tcpConnector(), timeoutMs: 60_000 });

interface Item {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
}

/** Returns the keys that the load has written, up to a revision. */
async function contents(of: KvClient, upTo = Number.POSITIVE_INFINITY): Promise<Item[]> {
  const items: Item[] = [];
  for await (const { key, value, revision } of of.list('k/'))
    if (revision <= upTo) items.push({ key: String(Buffer.from(key)), value: String(Buffer.from(value)), revision });
  return items;
}

/** Writes new keys continuously before, during and after the backup that `take` makes. */
async function underLoad<T>(take: () => Promise<T>): Promise<T> {
  const load = writeLoad(client, ledger, { callers: 16, valueBytes: 300 });
  await ledger.moreAcknowledged(800);
  const taken = await take();
  await ledger.moreAcknowledged(100);
  await load.stop();
  return taken;
}

/** Starts the only node of a new cluster, and returns its address. */
async function startOther(id: string, ...flags: string[]): Promise<string> {
  const address = `127.0.0.1:${await freeBasePort()}`;
  const place = ['--id', id, '--cluster-id', 'restored', '--peers', `${id}=${address}`, '--transport', 'tcp'];
  restored = start('server', [...place, '--stop-on-stdin-end', ...flags]);
  return address;
}

test('a directory copied under load can start a new cluster, with every key up to its last entry', async () => {
  const leader = await source.leader();
  const node = source.ids.find((id) => id !== leader) ?? '';
  const copy = join(directory, 'copy');
  const applied = await underLoad(async () => {
    // A status request times out after one second, which may be too short under load, so retry.
    const status = await vi.waitUntil(() => source.status(node), 60_000);
    await source.stop(node);
    await cp(join(directory, node), copy, { recursive: true });
    source.start(node);
    return status.appliedIndex;
  });
  expect(await run('server', ['storage', 'verify', '--data', copy])).toMatchObject({ code: 0, stderr: '' });
  const recover = ['storage', 'recover', '--data', copy, '--new-cluster-id', 'restored', '--apply'];
  expect(await run('server', recover)).toMatchObject({ code: 0, stderr: '' });
  await using other = clientOf([await startOther(node, '--storage', 'simplefile', '--data', copy)]);
  const found = await contents(other);
  const last = found.reduce((latest, { revision }) => Math.max(latest, revision), 0);
  expect(last).toBeGreaterThanOrEqual(applied);
  expect(found).toEqual(await contents(client, last));
});

test('an export taken under load contains every key up to its revision, and imports into a new cluster', async () => {
  const call = async (peers: readonly string[], args: readonly string[], input = '') =>
    run('client', args, { input, env: { RAFT_PEERS: peers.join(), RAFT_TRANSPORT: 'tcp' } });
  const [acknowledged, exported] = await underLoad(async () => {
    const { revision } = await client.set('before', 'the export');
    return [revision, await call(source.addresses, ['export', 'k/'])];
  });
  expect(exported).toMatchObject({ code: 0, stderr: '' });
  const { revision } = JSON.parse(exported.stdout.trim().split('\n').at(-1) ?? '') as { revision: number };
  // The export's revision matches the latest change, and the load kept writing.
  expect(revision).toBeGreaterThan(acknowledged);
  const expected = await contents(client, revision);
  expect(expected.length).toBeGreaterThanOrEqual(800);
  const address = await startOther('1');
  expect(await call([address], ['import', '--output', 'json'], exported.stdout)).toMatchObject({ code: 0, stderr: '' });
  await using other = clientOf([address]);
  const found = await contents(other);
  expect(found.map(({ key, value }) => [key, value])).toEqual(expected.map(({ key, value }) => [key, value]));
});

test('raft-client backup saves a file that servers with another backend restore', async () => {
  const folder = await mkdtemp(join(directory, 'files-'));
  const file = join(folder, 'backup');
  const save = (path: string, peers: string) => run('client', ['backup', path, '--peers', peers, '--transport', 'tcp']);
  for (const key of ['k/a', 'k/b']) await client.set(key, 'v'.repeat(700_000));
  const expected = await contents(client);
  expect(await save(file, source.addresses.join())).toMatchObject({ code: 0, stdout: expect.stringMatching(/^saved/) });

  const basePort = await freeBasePort();
  expect((await save(file, `127.0.0.1:${basePort}`)).code).toBe(1);
  expect((await save(join(folder, 'absent/backup'), source.addresses.join())).code).toBe(6);
  expect(await readdir(folder)).toEqual(['backup']);

  const target = new ServerCluster({ transport: 'tcp', storage: 'level', directory: folder, basePort });
  const reader = clientOf(target.addresses);
  try {
    await cp(file, `${file}.short`);
    await truncate(`${file}.short`, 1_000_000);
    const refused = await target.start('1', undefined, ['--restore-from', `${file}.short`]).ended;
    expect(refused.stderr).toContain('invalid backup: it is truncated');
    expect(refused.stderr).not.toContain('storage repair');
    await target.kill('1');

    for (const id of target.ids) target.start(id, undefined, ['--restore-from', file]);
    expect(await contents(reader)).toEqual(expected);
  } finally {
    reader.close();
    await target.killAll();
  }
});
