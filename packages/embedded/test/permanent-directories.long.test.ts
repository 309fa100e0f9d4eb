// Situations in which an ephemeral cluster loses its data. Each directory follows its instance, as in a StatefulSet.
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { joinCluster } from '../src/index.js';
import type { Cluster, JoinOptions } from '../src/index.js';
import { freePeers } from './support.js';

const limits = { timeoutMs: 60_000 };
const patiently = { timeout: 60_000 };

/** Discovery returns the addresses of the hosts in `listed`. */
async function createPlatform(context: TestContext) {
  const [addresses, root] = [await freePeers(6), temporaryDirectory(context)];
  const platform = {
    listed: [1, 2, 3],
    events: [] as unknown[],
    async run(disk: number, { host = disk, ...options }: JoinOptions & { host?: number } = {}): Promise<Cluster> {
      const cluster = await joinCluster({
        directory: `${root}/${disk}`,
        listen: addresses[host],
        discover: () => platform.listed.map((each) => addresses[each]!),
        logger: (_level, _message, fields) => void platform.events.push(fields?.['event']),
        ...options,
      });
      // The client would wait for a quorum to close its session.
      context.onTestFinished(() => (cluster.kv.close(), cluster.close()));
      return cluster;
    },
  };
  return platform;
}

/** Stops the node without a handover. */
const crash = ({ node }: Cluster): Promise<void> => node.stop();

/** The timeout is several times what a formation takes. */
const expectWaiting = ({ ready }: Cluster): Promise<void> =>
  expect(ready({ timeoutMs: 4000 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });

/** Returns a function that checks that instances have the write, and belong to the same cluster as before. */
async function write(instances: Cluster[]): Promise<(later: Cluster[]) => Promise<void>> {
  await Promise.all(instances.map(({ ready }) => ready(limits)));
  const { revision } = await instances[0]!.kv.set('key', 'kept', limits);
  const { clusterUuid } = instances[0]!.node.status();
  return async (later) => {
    for (const { kv, node, ready } of later) {
      await ready(limits);
      expect(await kv.get('key', limits)).toMatchObject({ revision });
      expect(node.status().clusterUuid).toBe(clusterUuid);
    }
  };
}

it.concurrent('keeps the data through a crash loop and the rollout of its fix to new addresses', async (context) => {
  const platform = await createPlatform(context);
  const old = await Promise.all([1, 2, 3].map((disk) => platform.run(disk)));
  const expectKept = await write(old);
  await Promise.all(old.map(crash));
  // With a long backoff, no two instances run at the same time.
  for (const disk of [1, 2, 3]) {
    const alone = await platform.run(disk);
    await expectWaiting(alone);
    await crash(alone);
  }

  const replace = (disk: number): Promise<Cluster> => {
    platform.listed[disk - 1] = disk + 3;
    return platform.run(disk, { host: disk + 3 });
  };
  const first = await replace(3);
  await expectWaiting(first);
  await expectKept([first, await replace(2)]);
  await expectKept([await replace(1)]);
});

describe.concurrent('an empty instance that starts before those with the data', () => {
  it('waits for them with the default bootstrapExpect', async (context) => {
    const platform = await createPlatform(context);
    const old = await Promise.all([1, 2, 3].map((disk) => platform.run(disk)));
    const expectKept = await write(old);
    for (const { close } of old) await close();
    platform.listed = [4];
    const added = await platform.run(4);
    await expectWaiting(added);
    platform.listed = [1, 2, 3, 4];
    await expectKept([added, ...(await Promise.all([1, 2, 3].map((disk) => platform.run(disk))))]);
  });

  async function stoppedSingleInstance(context: TestContext) {
    const platform = await createPlatform(context);
    platform.listed = [1];
    const only = await platform.run(1, { bootstrapExpect: 1 });
    const expectKept = await write([only]);
    await only.close();
    return { platform, expectKept };
  }

  it.for([
    { bootstrapExpect: undefined, listed: [2] },
    { bootstrapExpect: 0, listed: [2] },
    { bootstrapExpect: 1, listed: [1, 2] },
  ])('waits for a cluster of one with %j', async ({ bootstrapExpect, listed }, context) => {
    const { platform, expectKept } = await stoppedSingleInstance(context);
    platform.listed = listed;
    const added = await platform.run(2, { bootstrapExpect });
    await expectWaiting(added);
    platform.listed = [1, 2];
    await expectKept([added, await platform.run(1, { bootstrapExpect })]);
  });

  it('forms a second cluster if it discovers only itself with bootstrapExpect 1, and both keep their data', async (context) => {
    const { platform, expectKept } = await stoppedSingleInstance(context);
    platform.listed = [2];
    const added = await platform.run(2, { bootstrapExpect: 1 });
    const expectSecondKept = await write([added]);
    platform.listed = [1, 2];
    const first = await platform.run(1, { bootstrapExpect: 1 });
    await context.expect.poll(() => platform.events, patiently).toContain('other_cluster');
    await expectKept([first]);
    await expectSecondKept([added]);
    expect(first.node.status().clusterUuid).not.toBe(added.node.status().clusterUuid);
  });
});
