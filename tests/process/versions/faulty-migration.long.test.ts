import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { shareOf, swept } from '../../support/tier.js';
import { apis, dormantAccount, ids, LedgerCluster } from '../support/ledger-cluster.js';
import type { Api, AppRelease } from '../support/ledger-cluster.js';

const released: AppRelease = { application: 'accounts', version: 0 };
const fixed: AppRelease = { application: 'accounts', version: 1 };
const versionKeyAndCause = new RegExp(`(?=.*version 1\\b)(?=.*"${dormantAccount}").*unsupported payment id`);

/** Starts the released application, with one object that a faulty migration rejects. */
async function startCluster(api: Api, release = released): Promise<LedgerCluster> {
  const cluster = await LedgerCluster.start(api, release);
  await cluster.pay('1', dormantAccount, 'legacy');
  await cluster.waitForWrites();
  return cluster;
}

const waysToStop: Record<string, (cluster: LedgerCluster) => Promise<void>> = {
  'after a clean stop': (cluster) => cluster.stop('1'),
  async 'after a crash without a snapshot'(cluster) {
    // The log begins right after the cluster's first snapshot. A later one would have retained entries before it.
    const { firstIndex, snapshotIndex } = await cluster.member('1').call('status');
    expect(snapshotIndex).toBe(firstIndex - 1);
    await cluster.kill('1');
  },
  async 'with an empty directory'(cluster) {
    await cluster.stop('1');
    rmSync(join(cluster.directory, '1'), { recursive: true });
  },
};

describe.for(apis)('%s', (api) => {
  it.for(shareOf(api, apis, Object.keys(waysToStop)))(
    'a faulty migration stops the deploy at its first member %s',
    async (way) => {
      const cluster = await startCluster(api);
      await waysToStop[way]!(cluster);
      // A supervisor restarts the process, and the second attempt must not get further than the first.
      for (let attempt = 0; attempt < 2; attempt++) {
        await expect(cluster.start('1', { ...fixed, fault: 'always' })).rejects.toThrow(versionKeyAndCause);
        await cluster.waitForWrites();
      }

      await cluster.start('1', released);
      for (const id of ids) await cluster.replace(id, fixed);
      await cluster.waitForVersion(1);
      await cluster.verify();
      expect(cluster.failedWrites).toEqual([]);
    },
  );
});

describe.for(swept(apis.toReversed()))('%s', (api) => {
  it('a migration that fails only after the switch loses nothing once a fixed release starts', async () => {
    // With logged commands, every member migrates the object when it applies the command.
    const replicate = 'commands';
    const cluster = await startCluster(api, { ...released, replicate });
    const faulty: AppRelease = { ...fixed, replicate, fault: 'after the switch' };
    for (const id of ids) await cluster.replace(id, faulty);
    await cluster.waitForVersion(1);

    await expect(cluster.pay('1', dormantAccount, 'fatal')).rejects.toThrow('pay failed');
    // Member 1 has tried to apply the command. The last member may never learn that it is committed.
    for (const ending of [
      cluster.member('1').ended,
      Promise.race([cluster.member('2').ended, cluster.member('3').ended]),
    ])
      expect(await ending).toEqual({ code: 1, stderr: expect.stringMatching(versionKeyAndCause) });
    await cluster.killAll();

    await Promise.all(ids.map((id) => cluster.start(id, { ...fixed, replicate })));
    await cluster.waitForWrites();
    await cluster.verify();
    expect(await cluster.member('1').call('payments', dormantAccount)).toEqual([
      { id: 'legacy', version: 0 },
      { id: 'fatal', version: 1 },
    ]);
  });
});
