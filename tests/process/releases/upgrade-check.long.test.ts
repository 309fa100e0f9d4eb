import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Core from '@raft/core';
import type * as Kv from '@raft/kv';
import type * as Memory from '@raft/storage-memory';
import type * as Tcp from '@raft/transport-tcp';
import { describe, it } from 'vitest';
import type { TestContext } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { root } from '../../repo/files.js';
import { freeBasePort } from '../../support/ports.js';
import { builtRelease } from '../../support/releases.js';

type Library = typeof Core & typeof Kv & typeof Memory & typeof Tcp;

async function load(checkout: string): Promise<Library> {
  const modules = ['core', 'kv', 'storage-memory', 'transport-tcp'].map(
    (name) => import(pathToFileURL(join(checkout, 'packages', name, 'dist/index.js')).href),
  );
  return Object.assign({}, ...(await Promise.all(modules)));
}

const applications = [
  {
    name: 'the key-value store',
    create: ({ KvStateMachine }: Library) => new KvStateMachine(),
    command: ({ encodeSet }: Library, key: string) => encodeSet(Buffer.from(key), Buffer.from('value')),
  },
  {
    name: 'defineStateMachine',
    create: ({ defineStateMachine }: Library) =>
      defineStateMachine({
        initial: { orders: [] as object[] },
        commands: { add: (state, key: string) => state.orders.push({ key, fee: 0.1, note: null }) },
        queries: {},
      })(),
    command: (_: Library, key: string) => ['add', key],
  },
];

/** Node 1 leads. */
async function startMixed(
  { expect, onTestFinished, skip }: TestContext,
  commit: string,
  upgraded: string[],
  create: (library: Library, id: string) => object,
) {
  skip(!knowsCommit(commit), `this clone does not contain commit ${commit}`);
  const [current, old] = [await load(root), await load(await builtRelease(commit))];
  const port = await freeBasePort();
  const bootstrap = Object.fromEntries(['1', '2', '3'].map((id, at) => [id, `127.0.0.1:${port + at}`]));
  const events: unknown[] = [];
  const starting = Object.entries(bootstrap).map(async ([id, listen]) => {
    const library = upgraded.includes(id) ? current : old;
    const transport = library.tcpTransport({ nodeId: id, clusterId: 'mixed', listen, advertise: listen });
    const node = library.createNode<unknown, unknown, unknown, unknown>({
      id,
      clusterId: 'mixed',
      bootstrap,
      transport,
      storage: library.memoryStorage(),
      stateMachine: create(library, id) as never,
      priority: id === '1' ? 2 : 1,
      electionTimeoutMs: { min: 3000, max: 4000 },
      logger: (_level, _message, fields) => void events.push(fields?.['event']),
    });
    onTestFinished(() => node.stop().then(() => transport.close()));
    await transport.start();
    await node.start();
    return node;
  });
  const leader = (await Promise.all(starting))[0]!;
  await expect.poll(() => leader.status().role).toBe('leader');
  return { current, leader, events };
}

// A result needs two digests. With only one upgraded member, it therefore proves that the earlier release took part.
describe.concurrent.for([
  { commit: '3c7cd8d6', upgraded: ['1'], oldStatus: 'agrees' },
  { commit: '8f5d5e07', upgraded: ['1'], oldStatus: 'agrees' },
  { commit: '217cc00', upgraded: ['1', '2'], oldStatus: 'unsupported' },
])('next to members of $commit', ({ commit, upgraded, oldStatus }) => {
  it.for(applications)(
    'the automatic check finds no difference in $name',
    { timeout: 360_000 },
    async (application, context) => {
      const { expect } = context;
      const { current, leader, events } = await startMixed(context, commit, upgraded, application.create);
      for (const key of ['b', 'a', 'ü']) await leader.propose(application.command(current, key), { timeoutMs: 60_000 });
      const { appliedIndex } = leader.status();

      await expect.poll(() => leader.status().lastCheck?.index ?? 0).toBeGreaterThan(appliedIndex);
      expect(leader.status().lastCheck?.differing).toEqual([]);
      expect((await leader.check()).members.map(({ status }) => status)).toEqual(['agrees', 'agrees', oldStatus]);
      expect(events).not.toContain('replicas_differ');
    },
  );
});

const constant = Object.freeze({ price: 1 });

it.concurrent.for([
  { upgraded: ['3'], isReal: false },
  { upgraded: ['1', '2'], isReal: false },
  { upgraded: ['1', '3'], isReal: false },
  { upgraded: ['3'], isReal: true },
  { upgraded: ['1', '2'], isReal: true },
])(
  'next to 3c7cd8d6, only a difference in values is reported: %j',
  { timeout: 360_000 },
  async ({ upgraded, isReal }, context) => {
    const { leader, events } = await startMixed(context, '3c7cd8d6', upgraded, ({ defineStateMachine }, id) => {
      const item = () => (isReal ? id === '3' : id === '3' ? Object.freeze({ ...constant }) : constant);
      return defineStateMachine({
        initial: [] as unknown[],
        commands: { add: (list) => list.push(item(), item()) },
        queries: {},
      })();
    });
    await leader.propose(['add'], { timeoutMs: 60_000 });
    const { appliedIndex } = leader.status();
    await context.expect.poll(() => leader.status().lastCheck?.index ?? 0).toBeGreaterThan(appliedIndex);
    context.expect(leader.status().lastCheck?.differing).toEqual(isReal ? ['3'] : []);
    context.expect(events.includes('check_skipped')).toBe(!isReal && !upgraded.includes('3'));
    context.expect(events.includes('replicas_differ')).toBe(isReal);
  },
);
