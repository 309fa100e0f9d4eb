import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { builtRelease } from '../../support/releases.js';
import { isLong, shareOf, variants } from '../../support/tier.js';
import { dormantAccount, ids, LedgerCluster } from '../support/ledger-cluster.js';
import type { AppRelease, Id } from '../support/ledger-cluster.js';

/** The last release without receipts. It rejects the field `stopIfResultsDiffer`. */
const commit = '3c39d89d';
const current: AppRelease = { application: 'tablesWithFees', version: 1, fields: { stopIfResultsDiffer: true } };
const apis = ['startNode', 'joinCluster'] as const;
/** Each restart costs a process, so the gate deploys to one member only. */
const deployed = isLong ? ids : ids.slice(0, 1);

describe.for(variants(apis))('%s', (api) => {
  // A clean stop takes a snapshot. After SIGKILL, one release replays what the other has written.
  it.for(shareOf(api, apis, ['kill', 'stop']))(
    `tables report no difference during an upgrade from ${commit} and a rollback, with %s`,
    async (end, { skip }) => {
      skip(!knowsCommit(commit), `this clone does not contain commit ${commit}`);
      const earlier: AppRelease = { application: 'tablesWithFees', version: 1, checkout: await builtRelease(commit) };
      const cluster = await LedgerCluster.start(api, earlier);
      // A payment costs as much as its row is large, so with few accounts, the replay time is quadratic in the test's duration.
      cluster.busyAccounts.push(...Array.from({ length: 30 }, (_, at) => `account-${at}`));
      await cluster.waitForVersion(1);

      const deploy = async (release: AppRelease): Promise<void> => {
        for (const id of deployed) {
          await cluster[end](id);
          await cluster.start(id, release);
          // Until member 3 is replaced, both releases lead in turn.
          for (const leader of new Set([id, '3'] as const)) await writeUnder(cluster, leader);
        }
      };
      await deploy(current);
      // Without receipts, nothing could be reported.
      for (const id of ids) await expect.poll(() => storesReceipt(cluster, id), { timeout: 60_000 }).toBe(true);
      await deploy(earlier);
      // This release now replays commands with and without receipts.
      if (isLong) await deploy(current);

      await cluster.verify();
      expect(cluster.log.filter(({ event }) => event === 'results_differ' || event === 'node_failed')).toEqual([]);
      for (const id of ids) expect(await cluster.member(id).call('status')).not.toHaveProperty('resultsDiffer');
      expect(cluster.failedWrites).toEqual([]);
    },
  );
});

/** Has the leader commit accepted and rejected payments. The alarms of the steady writes fire meanwhile. */
async function writeUnder(cluster: LedgerCluster, leader: Id): Promise<void> {
  await cluster.member(leader).call('lead');
  await expect(cluster.pay(leader, dormantAccount, 'declined')).rejects.toThrow('declined');
  await cluster.waitForWrites();
}

function storesReceipt({ directory }: LedgerCluster, id: Id): boolean {
  return readdirSync(join(directory, id), { recursive: true, withFileTypes: true }).some(
    (file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes('receipt\x01'),
  );
}
