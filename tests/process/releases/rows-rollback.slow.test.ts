import { expect, it } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { builtRelease, previousRelease as commit } from '../../support/releases.js';
import { BillingLoad, makeLeader } from '../support/billing-load.js';
import { ids, LedgerCluster } from '../support/ledger-cluster.js';
import type { AppRelease, Id } from '../support/ledger-cluster.js';

it(
  `tables with rows are upgraded from ${commit} and rolled back under load`,
  { timeout: 360_000 },
  async ({ skip }) => {
    skip(!knowsCommit(commit), `this clone does not contain commit ${commit}`);
    const current: AppRelease = { application: 'billing', version: 2, hasService: true };
    const previous: AppRelease = { ...current, checkout: await builtRelease(commit) };
    const cluster = await LedgerCluster.start('startNode', previous);
    await cluster.waitForVersion(2);
    expect(await cluster.versionOn('1')).toMatchObject({ replicate: 'rows' });
    // The clients use sessions, and every seventh charge throws.
    const load = new BillingLoad(cluster);
    await load.addClient(previous);
    await load.addClient(current);

    async function leadAndCheck(id: Id): Promise<void> {
      await makeLeader(cluster, id);
      await load.waitForCharges();
      const result = await cluster.member(id).call('check');
      expect(result).toMatchObject({ ok: true, members: ids.map(() => ({ status: 'agrees' })) });
    }

    /** The other release finds a snapshot after a clean stop, and also a log after a crash. */
    async function restart(id: Id, release: AppRelease, how: 'stop' | 'kill'): Promise<void> {
      await cluster[how](id);
      await load.reduceUntil(cluster.start(id, release));
    }

    await load.waitForCharges();
    for (const release of [current, previous]) {
      await restart('1', release, 'stop');
      await leadAndCheck('1');
      await restart('2', release, 'kill');
      await leadAndCheck('3');
      await restart('3', release, 'stop');
    }
    await leadAndCheck('1');

    await load.verify();
    const rejectedInSessions = load.outcomes
      .values()
      .filter(({ role, error }) => role === undefined && error?.code === 'RAFT_COMMAND_REJECTED');
    expect(rejectedInSessions.toArray()).not.toEqual([]);
    expect(cluster.log.filter(({ event }) => event === 'node_failed')).toEqual([]);
  },
);
