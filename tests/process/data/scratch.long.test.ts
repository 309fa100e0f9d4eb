import { join } from 'node:path';
import * as current from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { describe, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { previousCommandVersion, previousRelease } from '../../support/releases.js';
import { isExhaustive, shareOf } from '../../support/tier.js';
import { previous } from '../../../packages/embedded/test/contract/modes.js';

const patiently = { timeoutMs: 30_000 };
const indexes = [0, 1, 2];

async function platform(context: TestContext, common: JoinOptions = {}) {
  const [root, port] = [temporaryDirectory(context), await freeBasePort()];
  const discover = indexes.map((index) => `127.0.0.1:${port + index}`);
  const started: current.Cluster[] = [];
  const events: unknown[] = [];
  const lines: string[] = [];
  const loggerOf =
    (index: number): JoinOptions['logger'] =>
    (_level, message, fields) => {
      events.push(fields?.['event']);
      lines.push(`${new Date().toISOString()} ${discover[index]} ${message}`);
    };
  context.onTestFailed(() => console.error(lines.join('\n')));
  const stopAll = async (): Promise<void> => void (await Promise.all(started.map(({ close }) => close())));
  context.onTestFinished(stopAll);
  async function start(index: number, options: JoinOptions, release = current): Promise<current.Cluster> {
    const all: JoinOptions = {
      ephemeral: true,
      ...common,
      ...options,
      discover,
      listen: discover[index],
      logger: loggerOf(index),
    };
    const cluster = await release.joinCluster(all);
    started.push(cluster);
    await cluster.ready(patiently);
    return cluster;
  }
  const newHistories = (): unknown[] =>
    events.splice(0).filter((event) => event === 'cluster_formed' || event === 'cluster_healed');
  return { root, start, stopAll, newHistories };
}

const unmixed = [
  { name: 'plain', shared: false, thread: false, other: current },
  { name: 'thread', shared: false, thread: true, other: current },
  { name: 'shared', shared: true, thread: false, other: current },
  { name: 'shared, thread', shared: true, thread: true, other: current },
];
// Every scenario runs next to the previous release, and starting a thread costs more than the rest of a deploy.
const mixed = previous && {
  name: `shared, next to ${previousRelease}`,
  shared: true,
  thread: isExhaustive,
  other: previous,
};
const scenarios = ['restart', 'permanent', 'memory'] as const;

// The cases mostly wait, but all their instances share one event loop, and must respond to probes within a second.
vi.setConfig({ maxConcurrency: 4 });

describe.concurrent.each(mixed ? [...unmixed, mixed] : unmixed)('$name', (mode) => {
  const { shared, thread, other } = mode;
  const share = mode === mixed ? scenarios : shareOf(mode, unmixed, scenarios);
  // The deploys return to the previous release, which needs the pin of the release notes.
  const pin = other === current ? {} : { commandVersion: previousCommandVersion };

  if (share.includes('restart'))
    it('a restart of all instances in place keeps the data and the history', async (context) => {
      const { expect } = context;
      const { root, start, stopAll, newHistories } = await platform(context);
      const stateMachine = new URL('../../../packages/embedded/test/thread-machine.mjs', import.meta.url);
      const startAll = () =>
        Promise.all(
          indexes.map((index) =>
            start(
              index,
              { shared, thread, stateMachine, directory: join(root, `${index}`) },
              index === 0 ? other : current,
            ),
          ),
        );
      const { revision } = await (await startAll())[0]!.kv.set('key', 'kept', patiently);
      expect(newHistories()).toContain('cluster_formed');
      await stopAll();
      for (const { kv } of await startAll()) expect(await kv.get('key', patiently)).toMatchObject({ revision });
      expect(newHistories()).toEqual([]);
    });

  if (share.includes('permanent'))
    it('rolling deploys switch from scratch to permanent directories and back, and lose no write', async (context) => {
      const { expect } = context;
      const { root, start, newHistories } = await platform(context, pin);
      const deploy = (index: number, ephemeral: boolean) =>
        start(index, { shared, thread, ephemeral, directory: join(root, `${index}`) }, ephemeral ? other : current);
      const instances = await Promise.all(indexes.map((index) => deploy(index, true)));
      expect(newHistories()).toContain('cluster_formed');
      let writes = 0;
      const write = async (index: number): Promise<void> =>
        expect((await instances[index % 3]!.kv.increment('writes', 1, patiently)).value).toBe(++writes);
      for (const ephemeral of [false, true, false]) {
        for (const index of indexes) {
          await Promise.all([instances[index]!.close(), write(index + 1)]);
          await write(index + 2);
          instances[index] = await deploy(index, ephemeral);
          await write(index);
        }
      }
      await Promise.all(instances.map(({ close }) => close()));
      instances.splice(0, 2, ...(await Promise.all([deploy(0, false), deploy(1, false)])));
      await write(0);
      expect(newHistories()).toEqual([]);
    });

  if (share.includes('memory'))
    it('rolling deploys switch from memory to scratch directories and back', async (context) => {
      const { expect } = context;
      const { root, start, newHistories } = await platform(context, pin);
      const inMemory = (index: number) => start(index, {}, other);
      const onDisk = (index: number) => start(index, { shared, thread, directory: join(root, `${index}`) });
      const instances = await Promise.all(indexes.map(inMemory));
      const { revision } = await instances[0]!.kv.set('key', 'kept', patiently);
      expect(newHistories()).toContain('cluster_formed');
      // The last deploy finds the outdated directories of the first.
      for (const release of [onDisk, inMemory, onDisk]) {
        for (const index of indexes) {
          await instances[index]!.close();
          instances[index] = await release(index);
          expect(await instances[index].kv.get('key', patiently)).toMatchObject({ revision });
        }
      }
      expect(newHistories()).toEqual([]);
    });
});

it.concurrent.for(['one', 'all'])(
  'after a clean stop of %s, two of three scratch directories serve without the leader',
  async (who, context) => {
    const { expect } = context;
    const { root, start, stopAll } = await platform(context);
    const startOn = (index: number) => start(index, { directory: join(root, `${index}`) });
    const instances = await Promise.all(indexes.map(startOn));
    const { revision } = await instances[0]!.kv.set('key', 'kept', patiently);
    const leader = instances.find(({ node }) => node.status().role === 'leader')!;
    const stopped = indexes.filter((index) => instances[index] !== leader).slice(who === 'one' ? 1 : 0);
    await (who === 'all' ? stopAll() : instances[stopped[0]!]!.close());
    await leader.node.stop();
    for (const { kv } of await Promise.all(stopped.map(startOn)))
      expect(await kv.get('key', patiently)).toMatchObject({ revision });
  },
);
