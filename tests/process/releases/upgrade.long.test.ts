import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { describe, expect, it } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { sampledReleases } from '../../support/releases.js';
import { ServerCluster } from '../support/cluster.js';
import { describeRollingUpgrade, useBuilds } from '../support/upgrade.js';

const earliest = '1d222dd';
/** The last release that supports only command version 0. */
const lastOfVersion0 = '217cc00';
const builds = useBuilds();

// upgrade.slow.test.ts covers the latest release.
for (const release of sampledReleases.slice(0, -1)) describeRollingUpgrade(release, builds);

/** Runs the body of an async function with the `client` of another checkout, in a separate process. */
async function runClient(root: string, peers: readonly string[], body: string): Promise<unknown> {
  const script = `
    import { KvClient } from './packages/kv/dist/index.js';
    import { tcpConnector } from './packages/transport-tcp/dist/index.js';
    const client = new KvClient({ peers: ${JSON.stringify(peers)}, connector: tcpConnector(), timeoutMs: 60_000 });
    console.log(JSON.stringify((await (async () => { ${body} })()) ?? null));
    client.close();`;
  const options = { cwd: root, timeout: 120_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], options);
  return JSON.parse(stdout);
}

describe(`servers and clients of ${lastOfVersion0}`, () => {
  it('get the new commands after the last upgrade, and keep their data', async (context) => {
    const old = await builds.get(lastOfVersion0, context);
    const place = { directory: `${old}-commands`, basePort: await freeBasePort() };
    const flags = ['--snapshot-threshold', '5', '--retained-entries', '0'];
    const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', flags, ...place });
    const oldClient = (code: string): Promise<unknown> => runClient(old, cluster.addresses, code);
    const client = new KvClient({ peers: [...cluster.addresses], connector: tcpConnector(), timeoutMs: 60_000 });
    const replace = async (id: string): Promise<void> => {
      await cluster.stop(id);
      cluster.start(id);
      await cluster.converged();
    };
    try {
      for (const id of cluster.ids) cluster.start(id, old);
      await cluster.leader(60_000);
      await oldClient(`for (let n = 0; n < 12; n++) await client.set('counter', String(n));`);
      for (const id of ['1', '2']) await replace(id);
      await expect(client.increment('counter')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
      const revision = await oldClient(`return (await client.set('counter', '41')).revision;`);

      await replace('3');
      expect(await client.increment('counter')).toMatchObject({ value: 42 });
      expect(await client.get('counter')).toMatchObject({ createRevision: revision, version: 2 });
      await client.set('brief', 'a', { ttlMs: 300 });
      await expect.poll(() => client.get('brief')).toBeUndefined();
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
      expect(cluster.differences()).toEqual([]);
    } finally {
      client.close();
      await cluster.killAll();
    }
  });
});

describe(`servers of ${earliest}`, () => {
  it.for(['tcp', 'grpc'] as const)(
    'cannot be added to another cluster over %s, because they do not report which cluster their data belongs to',
    async (transport, context) => {
      const old = await builds.get(earliest, context);
      const made = async (name: string, size: number): Promise<ServerCluster> => {
        const place = { directory: `${old}-${name}-${transport}`, basePort: await freeBasePort() };
        return new ServerCluster({ transport, storage: 'simplefile', size, ...place });
      };
      const theirs = await made('theirs', 4);
      const ours = await made('ours', 3);
      const connector = transport === 'tcp' ? tcpConnector() : grpcConnector();
      const client = new KvClient({ peers: [...ours.addresses], connector, timeoutMs: 60_000 });
      try {
        for (const id of theirs.ids) theirs.start(id, old);
        await theirs.leader(60_000);
        await theirs.converged();
        for (const id of ['1', '2', '3']) await theirs.stop(id);
        ours.startAll();
        await ours.leader(60_000);
        await expect.poll(async () => (await ours.status('1'))?.clusterUuid).toBeTruthy();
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
