// Follows "Restore a copy of a directory" in docs/operations/backups.md for each documented platform that has a directory.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { defineStateMachine } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { test } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { run } from '../support/programs.js';

const stateMachine = defineStateMachine({
  initial: { n: 0 },
  commands: { add: (state) => ++state.n },
  queries: { n: (state) => state.n },
});
const limits = { timeoutMs: 60_000 };
const clusterId = 'restored';

const joinWith = (options: Partial<JoinOptions>) => joinCluster({ ...options, stateMachine, logger() {} });
type Instance = Awaited<ReturnType<typeof joinWith>>;

function platform(context: TestContext) {
  const { expect, onTestFinished } = context;
  const root = temporaryDirectory(context);

  async function start(name: string, options: Partial<JoinOptions>): Promise<Instance> {
    const cluster = await joinWith({ ...options, directory: join(root, name) });
    onTestFinished(() => cluster.close());
    return cluster;
  }

  /** Writes to both state machines, stops the instances, and restores the directory `from` as `backup`. */
  async function backUpAndRestore(instances: readonly Instance[], from: string): Promise<string> {
    const [first] = instances;
    await Promise.all(instances.map(async ({ ready }) => ready(limits)));
    await first!.kv.set('key', 'value', limits);
    await first!.app.propose(['add'], limits);
    await Promise.all(instances.map(async ({ close }) => close()));
    const data = join(root, 'backup');
    await cp(join(root, from), data, { recursive: true });
    expect(await run('server', ['storage', 'verify', '--data', data])).toMatchObject({ code: 0 });
    const recovered = await run('server', [
      'storage',
      'recover',
      '--data',
      data,
      '--new-cluster-id',
      clusterId,
      '--apply',
    ]);
    expect(recovered).toMatchObject({ code: 0 });
    return recovered.stdout;
  }

  /** Every instance must have the data, and accept writes. */
  async function expectRestored(instances: readonly Instance[]): Promise<void> {
    for (const [at, { ready, kv, app }] of instances.entries()) {
      await ready(limits);
      expect(new TextDecoder().decode((await kv.get('key', limits))?.value)).toBe('value');
      expect(await app.propose(['add'], limits)).toBe(at + 2);
    }
  }

  return { start, backUpAndRestore, expectRestored };
}

async function freeAddresses(): Promise<string[]> {
  const port = await freeBasePort();
  return [0, 1, 2].map((at) => `127.0.0.1:${port + at}`);
}

test.concurrent.for<[string, object, number]>([
  ['a laptop', {}, 1],
  ['pm2 or node:cluster', { shared: true }, 2],
])('%s', async ([, options, count], context) => {
  const { expect } = context;
  const { start, backUpAndRestore, expectRestored } = platform(context);
  const startAll = (name: string, more = {}): Promise<Instance[]> =>
    Promise.all(Array.from({ length: count }, async () => start(name, { ...options, ...more })));
  expect(await backUpAndRestore(await startAll('data'), 'data')).toContain('option clusterId: "restored"');
  // The second start finds the membership in the snapshot that the first one wrote.
  await Promise.all(
    (await startAll('backup', { clusterId })).map(async ({ ready, close }) => ready(limits).then(() => close())),
  );
  await expectRestored(await startAll('backup', { clusterId }));
});

test.concurrent.for<[string, object]>([
  ['fixed machines with discover', {}],
  ['pm2 on several machines', { shared: true }],
])('%s', async ([, options], context) => {
  const { expect } = context;
  const { start, backUpAndRestore, expectRestored } = platform(context);
  const discover = await freeAddresses();
  const old = await Promise.all(
    discover.map(async (listen, at) => start(`old-${at}`, { ...options, discover, listen })),
  );
  await backUpAndRestore(old, 'old-0');
  const startNew = (name: string, at: number): Promise<Instance> =>
    start(name, { ...options, discover, listen: discover[at], clusterId });
  const restored = await startNew('backup', 0);
  await restored.ready(limits);
  await expectRestored([restored, await startNew('new-1', 1), await startNew('new-2', 2)]);
  await expect.poll(async () => (await restored.kv.members()).voters).toHaveLength(3);
});

test.concurrent('fixed machines with peers', async (context) => {
  const { expect } = context;
  const { start, backUpAndRestore, expectRestored } = platform(context);
  const addresses = await freeAddresses();
  const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]));
  const client = (...args: string[]) => run('client', [...args, '--transport', 'tcp', '--peers', addresses[0]!]);
  await backUpAndRestore(await Promise.all([1, 2, 3].map(async (id) => start(`old-${id}`, { id, peers }))), 'old-1');
  const instances = [await start('backup', { id: 1, peers, clusterId })];
  await instances[0]!.ready(limits);
  for (const id of [2, 3]) {
    instances.push(await start(`new-${id}`, { id, peers, clusterId, join: true }));
    expect(await client('members', 'add', `${id}=${peers[id]}`)).toMatchObject({ code: 0 });
  }
  await expectRestored(instances);
  expect(await client('export')).toMatchObject({ code: 0, stderr: expect.stringContaining('omits the state') });
});
