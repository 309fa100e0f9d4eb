import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { run, start } from '../support/programs.js';

const patiently = { timeoutMs: 60_000 };

// The cases mostly wait for discovery and healing.
vi.setConfig({ maxConcurrency: 7 });

/** Follows the steps in the log, and returns the options that they give for the restored instance. */
async function recover(context: TestContext, log: string): Promise<{ directory: string; clusterId: string }> {
  const [, path, command, clusterId] =
    /kept a copy in (.+?)\. To recover.*?`raft-server (.+?)`.*?cluster id (\S+)/.exec(log)!;
  const directory = join(temporaryDirectory(context), 'moved');
  renameSync(path!, directory);
  const args = command!.split(' ').map((word) => (word === 'DIR' ? directory : word));
  context.expect(await run('server', args)).toMatchObject({ code: 0 });
  return { directory, clusterId: clusterId! };
}

async function platform(context: TestContext, common: JoinOptions = {}) {
  const { expect, onTestFinished } = context;
  const [root, port] = [temporaryDirectory(context), await freeBasePort()];
  const address = (index: number): string => `127.0.0.1:${port + index}`;
  const dns = { listed: [0] };
  const lines: string[] = [];
  async function launch(index: number, options: JoinOptions = {}) {
    const cluster = await joinCluster({
      ephemeral: true,
      directory: join(root, `${index}`),
      listen: address(index),
      discover: async () => dns.listed.map(address),
      bootstrapExpect: 1,
      logger: (_level, message) => void lines.push(message),
      ...common,
      ...options,
    });
    onTestFinished(cluster.close);
    return cluster;
  }
  const logged = (text: string) => expect.poll(() => lines.join('\n'), { timeout: 90_000 }).toContain(text);
  async function expectRecovery(revision: number): Promise<void> {
    const options = await recover(context, lines.join('\n'));
    const { kv } = await launch(9, { ...options, ephemeral: false, discover: address(9) });
    expect(await kv.get('key', patiently)).toMatchObject({ revision });
  }
  const copyOf = (index: number): string => join(root, `${index}`, 'raft-set-aside-v1');
  return { address, copyOf, dns, expectRecovery, launch, logged, root };
}

it.concurrent.for([{}, { thread: true }, { shared: true }])(
  'recovers data that an empty cluster has replaced (%j)',
  async (mode, context) => {
    const { expect } = context;
    const { copyOf, dns, expectRecovery, launch, logged } = await platform(context, mode);
    const first = await launch(0);
    const { revision } = await first.kv.set('key', 'kept', patiently);
    await first.close();
    dns.listed = [1];
    await (await launch(1)).ready(patiently);
    dns.listed = [0, 1];
    await launch(0);
    await logged('which has replaced cluster');
    await expect(launch(9, { directory: copyOf(0) })).rejects.toThrow('rename it');
    await expectRecovery(revision);
  },
);

it.concurrent('recovers the data of an instance that has started over to join an older cluster', async (context) => {
  const { expect } = context;
  const { address, dns, expectRecovery, launch } = await platform(context);
  await (await launch(0)).ready(patiently);
  const newer = await launch(1, { discover: address(1) });
  const { revision } = await newer.kv.set('key', 'kept', patiently);
  await newer.close();
  dns.listed = [0, 1];
  const onFatal = vi.fn();
  const failing = await launch(1, { onFatal });
  await expect.poll(() => onFatal).toHaveBeenCalled();
  await failing.close();
  expect(await (await launch(1)).kv.get('key', patiently)).toBeUndefined();
  await expectRecovery(revision);
});

it.concurrent('of two survivors, only the one that does not heal the cluster keeps a copy', async (context) => {
  const { expect } = context;
  const { copyOf, dns, expectRecovery, launch, logged } = await platform(context, { voters: 5, bootstrapExpect: 2 });
  dns.listed = [0, 1, 2, 3, 4];
  const all = await Promise.all(dns.listed.map((index) => launch(index)));
  await expect.poll(() => all[0]!.node.status().membership).toMatchObject({ voters: { length: 5 }, outgoing: [] });
  const { revision } = await all[0]!.kv.set('key', 'kept', patiently);
  await Promise.all(all.map(({ node }) => node.barrier(patiently)));
  await Promise.all(all.slice(2).map(({ node }) => node.stop()));
  dns.listed = [0, 1];
  await logged('kept a copy');
  const origins = dns.listed.map((index) => join(copyOf(index), 'origin.json')).filter(existsSync);
  expect(origins.map((path): unknown => JSON.parse(readFileSync(path, 'utf8')))).toMatchObject([{ isHealed: true }]);
  await expectRecovery(revision);
});

it.concurrent.for(['simplefile', 'level'])(
  'raft-server sets %s data aside, but only with --ephemeral',
  async (storage, context) => {
    const { expect, onTestFinished } = context;
    const { address, root } = await platform(context);
    function serve(index: number, listed: number[], ...flags: string[]) {
      const network = ['--transport', 'tcp', '--listen', address(index), '--discover', listed.map(address).join()];
      const server = start('server', [...network, '--bootstrap-expect', '1', '--storage', storage, ...flags], {
        cwd: root,
      });
      const crash = async (): Promise<void> => {
        server.kill('SIGKILL');
        await server.ended;
      };
      onTestFinished(crash);
      return { server, crash };
    }
    const client = async (index: number, ...args: string[]): Promise<string> =>
      (await run('client', [...args, '--transport', 'tcp', '--peers', address(index), '--timeout', '60s'])).stdout;

    const first = serve(0, [0], '--data', 'first', '--ephemeral');
    await client(0, 'set', 'key', 'kept');
    await first.crash();
    const empty = serve(1, [1], '--data', 'empty', '--ephemeral');
    await client(1, 'set', 'key', 'replaced');
    await empty.crash();
    serve(1, [0, 1], '--data', 'empty');
    expect(await client(1, 'get', 'key')).toContain('replaced');

    const permanent = serve(0, [0, 1], '--data', 'first');
    expect(await client(0, 'get', 'key')).toContain('kept');
    await permanent.crash();

    const { server } = serve(0, [0, 1], '--data', 'first', '--ephemeral');
    await server.says(/which has replaced cluster/, 60_000);
    const { directory, clusterId } = await recover(context, server.output());
    serve(9, [9], '--data', directory, '--cluster-id', clusterId);
    expect(await client(9, 'get', 'key')).toContain('kept');
  },
);
