import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { read } from '../repo/files.js';
import { freeBasePort } from '../support/ports.js';
import { ServerCluster } from './support/cluster.js';
import { Ledger, verifyLedger, writeLoad } from './support/load.js';
import { buildEarlier, knowsCommit } from '../../scripts/earlier.mjs';

/** Each release must be compatible with the data and the nodes of all earlier ones. */
const releases = read('tests/process/releases.txt').match(/^\w+/gm) ?? [];
const earliest = releases[0] ?? '';
const latest = releases.at(-1) ?? '';
const tried = process.env['RAFT_RELEASES'] === 'all' ? releases : [...new Set([earliest, latest])];
const valueBytes = 100;
const moreWrites = 200;

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-upgrade-'));
  for (const commit of tried) if (knowsCommit(commit)) buildEarlier(commit, join(directory, commit));
}, 120_000 * tried.length);
afterAll(async () => rm(directory, { recursive: true, force: true }));

describe.each(tried)('three servers of %s with data', (release) => {
  it.for([
    { transport: 'tcp', storage: 'simplefile', connector: tcpConnector },
    { transport: 'grpc', storage: 'level', connector: grpcConnector },
  ] as const)(
    'can be upgraded with --command-version 0 and rolled back one by one under load, over $transport with $storage',
    { timeout: 120_000 },
    async ({ transport, storage, connector }, context) => {
      if (!knowsCommit(release)) context.skip(`this clone does not contain commit ${release}`);
      const old = join(directory, release);
      const place = { transport, storage, directory: `${old}-${storage}`, basePort: await freeBasePort() };
      // Use a low threshold so that every version takes snapshots.
      const cluster = new ServerCluster({
        ...place,
        flags: ['--snapshot-threshold', '300', '--retained-entries', '10'],
      });
      const peers = Object.fromEntries(cluster.ids.map((id, at) => [id, cluster.addresses[at] ?? '']));
      const client = new KvClient({ peers, connector: connector(), timeoutMs: 20_000 });
      const ledger = new Ledger();
      const load = writeLoad(client, ledger, { callers: 8, valueBytes, pauseMs: 2 });
      try {
        for (const id of cluster.ids) cluster.start(id, old);
        await cluster.leader();
        await ledger.moreAcknowledged(moreWrites);
        ledger.longestGap();
        const replaceAll = async (root?: string, flags?: string[]): Promise<void> => {
          for (const id of cluster.ids) {
            await cluster.stop(id);
            cluster.start(id, root, flags);
            await cluster.leader();
            await ledger.moreAcknowledged(moreWrites);
          }
        };
        await replaceAll(undefined, ['--command-version', '0']);
        await expect(client.increment('counter')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
        const uuids = async (): Promise<Set<unknown>> =>
          new Set(await Promise.all(cluster.ids.map(async (id) => (await cluster.status(id))?.clusterUuid)));
        // The cluster gets its UUID once all members are upgraded.
        await expect.poll(uuids, { timeout: 20_000 }).toEqual(new Set([expect.stringMatching(/^[0-9a-f-]{36}$/)]));
        await replaceAll(old);
        const gapMs = Math.round(ledger.longestGap());
        await load.stop();
        await cluster.converged();
        await verifyLedger(client, ledger, valueBytes);
        console.log(
          `${release}, ${transport}, ${storage}: ${ledger.acknowledged.size} writes acknowledged, none lost; longest gap ${gapMs} ms`,
        );
      } finally {
        await load.stop().catch(() => 'already reported by the assertions above');
        await client[Symbol.asyncDispose]();
        await cluster.killAll();
      }
    },
  );
});

/** Runs the body of an async function with the `client` of another checkout, in a separate process. */
async function runClient(root: string, peers: readonly string[], body: string): Promise<unknown> {
  const script = `
    import { KvClient } from './packages/kv/dist/index.js';
    import { tcpConnector } from './packages/transport-tcp/dist/index.js';
    const client = new KvClient({ peers: ${JSON.stringify(peers)}, connector: tcpConnector(), timeoutMs: 20_000 });
    console.log(JSON.stringify((await (async () => { ${body} })()) ?? null));
    client.close();`;
  const options = { cwd: root, timeout: 60_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], options);
  return JSON.parse(stdout);
}

describe(`servers and clients of ${latest}`, () => {
  it('get the new commands after the last upgrade, and keep their data', { timeout: 120_000 }, async (context) => {
    if (!knowsCommit(latest)) context.skip(`this clone does not contain commit ${latest}`);
    const old = join(directory, latest);
    const place = { directory: `${old}-commands`, basePort: await freeBasePort() };
    const flags = ['--snapshot-threshold', '5', '--retained-entries', '0'];
    const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', flags, ...place });
    const oldClient = (code: string): Promise<unknown> => runClient(old, cluster.addresses, code);
    const client = new KvClient({ peers: [...cluster.addresses], connector: tcpConnector(), timeoutMs: 20_000 });
    const replace = async (id: string): Promise<void> => {
      await cluster.stop(id);
      cluster.start(id);
      await cluster.converged();
    };
    try {
      for (const id of cluster.ids) cluster.start(id, old);
      await cluster.leader();
      await oldClient(`for (let n = 0; n < 12; n++) await client.set('counter', String(n));`);
      for (const id of ['1', '2']) await replace(id);
      await expect(client.increment('counter')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
      const revision = await oldClient(`return (await client.set('counter', '41')).revision;`);

      await replace('3');
      expect(await client.increment('counter')).toMatchObject({ value: 42 });
      expect(await client.get('counter')).toMatchObject({ createRevision: revision, version: 2 });
      await client.set('brief', 'a', { ttlMs: 300 });
      await expect.poll(() => client.get('brief'), { timeout: 20_000 }).toBeUndefined();
      await oldClient(`for (let n = 0; n < 12; n++) await client.set('other', String(n));`);
      await cluster.killAll();
      cluster.startAll();
      await cluster.converged();
      expect(await oldClient(`return Buffer.from((await client.get('counter')).value).toString();`)).toBe('42');
      expect(await client.get('other')).toMatchObject({ version: 12 });

      await cluster.stop('3');
      const held = await cluster.start('3', undefined, ['--command-version', '0']).ended;
      expect(held).toMatchObject({ code: 2, stderr: expect.stringContaining('cannot be lowered; remove the flag') });
      await cluster.stop('3');
      const rolledBack = await cluster.start('3', old).ended;
      expect(rolledBack.code).not.toBe(0);
      expect(rolledBack.stdout + rolledBack.stderr).toMatch(/version 1/);
    } finally {
      client.close();
      await cluster.killAll();
    }
  });
});

describe(`servers of ${earliest}`, () => {
  it.for(['tcp', 'grpc'] as const)(
    'cannot be added to another cluster over %s, because they do not report which cluster their data belongs to',
    { timeout: 120_000 },
    async (transport, context) => {
      if (!knowsCommit(earliest)) context.skip(`this clone does not contain commit ${earliest}`);
      const made = async (name: string, size: number): Promise<ServerCluster> => {
        const place = { directory: join(directory, `${name}-${transport}`), basePort: await freeBasePort() };
        return new ServerCluster({ transport, storage: 'simplefile', size, ...place });
      };
      const theirs = await made('theirs', 4);
      const ours = await made('ours', 3);
      const connector = transport === 'tcp' ? tcpConnector() : grpcConnector();
      const client = new KvClient({ peers: [...ours.addresses], connector, timeoutMs: 20_000 });
      try {
        for (const id of theirs.ids) theirs.start(id, join(directory, earliest));
        await theirs.leader();
        await theirs.converged();
        for (const id of ['1', '2', '3']) await theirs.stop(id);
        ours.startAll();
        await ours.leader();
        await expect.poll(async () => (await ours.status('1'))?.clusterUuid, { timeout: 20_000 }).toBeTruthy();
        const change = { add: ['4'], addresses: { 4: theirs.addresses[3] ?? '' } };
        await expect(client.changeMembers(change)).rejects.toThrow(/did not report which cluster its data belongs to/);
        expect((await client.members()).voters).toEqual(ours.ids);
      } finally {
        await client[Symbol.asyncDispose]();
        await Promise.all([theirs.killAll(), ours.killAll()]);
      }
    },
  );
});
