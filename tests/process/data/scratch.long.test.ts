import { join } from 'node:path';
import * as current from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { previousCommandVersion } from '../../support/releases.js';
import { modes } from '../../../packages/embedded/test/contract/modes.js';

const patiently = { timeoutMs: 30_000 };
const indexes = [0, 1, 2];

async function platform(common: JoinOptions = {}) {
  const [root, port] = [temporaryDirectory(), await freeBasePort()];
  const discover = indexes.map((index) => `127.0.0.1:${port + index}`);
  const started: current.Cluster[] = [];
  const events: unknown[] = [];
  const logger: JoinOptions['logger'] = (_level, _message, fields) => void events.push(fields?.['event']);
  const stopAll = async (): Promise<void> => void (await Promise.all(started.map(({ close }) => close())));
  onTestFinished(stopAll);
  async function start(index: number, options: JoinOptions, release = current): Promise<current.Cluster> {
    const all: JoinOptions = { ephemeral: true, ...common, ...options, discover, listen: discover[index], logger };
    const cluster = await release.joinCluster(all);
    started.push(cluster);
    await cluster.ready(patiently);
    return cluster;
  }
  const newHistories = (): unknown[] =>
    events.splice(0).filter((event) => event === 'cluster_formed' || event === 'cluster_healed');
  return { root, start, stopAll, newHistories };
}

// A client has no directory, and these cases bring their own state machine.
const applicable = modes({ alone: 'shared, thread', mixed: 'plain' }).filter(
  ({ isClient, hasRows }) => !isClient && !hasRows,
);

describe.each(applicable)('$name', ({ shared, thread, other }) => {
  // The deploys return to the previous release, which needs the pin of the release notes.
  const pin = other === current ? {} : { commandVersion: previousCommandVersion };

  it('a restart of all instances in place keeps the data and the history', async () => {
    const { root, start, stopAll, newHistories } = await platform();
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

  it('rolling deploys switch from scratch to permanent directories and back, and lose no write', async () => {
    const { root, start, newHistories } = await platform(pin);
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

  it('rolling deploys switch from memory to scratch directories and back', async () => {
    const { root, start, newHistories } = await platform(pin);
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

it.each(['one', 'all'])(
  'after a clean stop of %s, two of three scratch directories serve without the leader',
  async (who) => {
    const { root, start, stopAll } = await platform();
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
