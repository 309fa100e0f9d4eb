import { beforeEach, describe, expect, it } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { builtRelease } from '../../support/releases.js';
import { shareOf } from '../../support/tier.js';
import { apis, dormantAccount, ids, LedgerCluster } from '../support/ledger-cluster.js';
import type { AppRelease, Id } from '../support/ledger-cluster.js';

/** The last release that proposes an alarm without trying it, and switches without comparing the migrations. */
const commit = 'bde1ed08';
/** The last release that tries every alarm, and in which a stack overflow in a table command can stop a member. */
const laterCommit = '8c03929e';
const patient = { timeout: 60_000 };

beforeEach((context) => {
  for (const each of [commit, laterCommit])
    if (!knowsCommit(each)) context.skip(`this clone does not contain commit ${each}`);
});

describe.for(apis)('%s', (api) => {
  it.for(shareOf(api, apis, ['objectsWithFees', 'stateWithFees']))(
    `%s: replicas agree on an alarm that throws, during an upgrade from ${commit} and a rollback`,
    async (application) => {
      const current: AppRelease = { application, version: 1 };
      const earlier: AppRelease = { ...current, checkout: await builtRelease(commit) };
      const cluster = await LedgerCluster.start(api, earlier);
      await cluster.waitForVersion(1);
      // The earlier release can reject the first commands of a new cluster.
      cluster.failedWrites.length = 0;
      await cluster.pay('1', dormantAccount, 'overdraft');
      await expectRepeatedFees(cluster, '1');

      for (const [from, to] of [
        [earlier, current],
        [current, earlier],
      ] as const) {
        for (const id of ids) {
          // A clean stop would take a snapshot. After SIGKILL, one release replays the alarms that the other applied.
          await cluster.kill(id);
          await cluster.start(id, to);
          await (to === current ? expectNoMoreFees : expectRepeatedFees)(cluster, id);
          if (id !== '3') await (from === current ? expectNoMoreFees : expectRepeatedFees)(cluster, '3');
        }
      }

      await cluster.pay('1', dormantAccount, 'deposit');
      await cluster.verify(new Map(), { alarmsMayFail: true });
      expect(cluster.failedWrites).toEqual([]);
    },
  );

  it.for(shareOf(api, apis, ['tablesWithFees', 'objectsWithFees']))(
    `%s: replicas agree on failing alarms and rejected commands, during an upgrade from ${laterCommit} and a rollback`,
    async (application) => {
      const current: AppRelease = { application, version: 1 };
      const earlier: AppRelease = { ...current, checkout: await builtRelease(laterCommit) };
      const cluster = await LedgerCluster.start(api, earlier);
      await cluster.waitForVersion(1);
      await failUnder(cluster, '1');

      for (const id of ids) {
        // After SIGKILL, this release replays what the earlier one applied.
        await cluster.kill(id);
        await cluster.start(id, current);
        await failUnder(cluster, id);
        if (id === '1') await failUnder(cluster, '3');
      }
      for (const id of ids) await expect(cluster.pay(id, dormantAccount, 'endless')).rejects.toThrow('call stack');
      await expectAgreement(cluster, '3');
      for (const id of ids) {
        // A clean stop takes a snapshot, so the earlier release does not replay the overflow.
        await cluster.replace(id, earlier);
        await failUnder(cluster, id);
        if (id === '1') await failUnder(cluster, '3');
      }

      await cluster.verify(new Map(), { alarmsMayFail: true });
      expect(cluster.failedWrites).toEqual([]);
      // An object keeps one fee for each of the four rounds that this release led, and every declined payment.
      const payments = await cluster.member('1').call('payments', dormantAccount);
      const count = (prefix: string): number => payments.filter(({ id }) => id.startsWith(prefix)).length;
      const kept = application === 'objectsWithFees' ? [4, 9] : [0, 0];
      expect([count('fee'), count('declined')]).toEqual(kept);
    },
  );

  it.for(shareOf(api, apis, ['leader', 'follower']))(`switches versions with a %s on ${commit}`, async (role) => {
    const checkout = await builtRelease(commit);
    const cluster = await LedgerCluster.start(api, { application: 'ledger', version: 0, checkout });
    const leader = role === 'leader' ? '1' : '2';
    for (const version of [1, 2]) {
      const release: AppRelease = { application: 'ledger', version };
      await cluster.replace('1', { ...release, checkout });
      await cluster.replace('2', release);
      await cluster.member(leader).call('lead');
      const { term } = await cluster.member(leader).call('status');
      await cluster.replace('3', release);
      await cluster.waitForVersion(version);
      expect(await cluster.member(leader).call('status')).toMatchObject({ role: 'leader', term });
    }
    await cluster.verify();
    expect(cluster.log.filter(({ event }) => event === 'migration_failed')).toEqual([]);
    expect(cluster.failedWrites).toEqual([]);
  });
});

/** Has a command rejected, makes an alarm throw, and repairs it. */
async function failUnder(cluster: LedgerCluster, leader: Id): Promise<void> {
  const pay = (kind: string) => cluster.pay(leader, dormantAccount, `${kind}-${crypto.randomUUID()}`);
  const failingAlarms = async () => (await cluster.versionOn(leader))?.failingAlarms;
  await cluster.member(leader).call('lead');
  await pay('overdraft');
  await expect(pay('declined')).rejects.toThrow('declined');
  await expect.poll(failingAlarms, patient).toBe(1);
  await expectAgreement(cluster, leader);
  await pay('deposit');
  // An unsettled payment would be due under the next leader.
  const last = async () => (await cluster.member(leader).call('payments', dormantAccount)).at(-1);
  await expect.poll(last, patient).toHaveProperty('settledAt');
}

async function feesOn(cluster: LedgerCluster, id: Id): Promise<number> {
  const payments = await cluster.member(id).call('payments', dormantAccount);
  return payments.filter((payment) => payment.id.startsWith('fee-')).length;
}

async function expectRepeatedFees(cluster: LedgerCluster, leader: Id): Promise<void> {
  await cluster.member(leader).call('lead');
  const fees = await feesOn(cluster, leader);
  await expect.poll(() => feesOn(cluster, leader), patient).toBeGreaterThanOrEqual(fees + 2);
  await expectAgreement(cluster, leader);
}

async function expectNoMoreFees(cluster: LedgerCluster, leader: Id): Promise<void> {
  const member = cluster.member(leader);
  await member.call('lead');
  // The previous leader may still forward an alarm, and the first throw keeps its changes.
  await expect.poll(() => cluster.versionOn(leader), patient).toMatchObject({ failingAlarms: 1 });
  await cluster.waitForWrites();
  const fees = await feesOn(cluster, leader);
  const throws = await member.call('alarmThrows');
  await expect.poll(() => member.call('alarmThrows'), patient).toBeGreaterThanOrEqual(throws + 2);
  await expectAgreement(cluster, leader);
  for (const id of ids) expect(await feesOn(cluster, id)).toBe(fees);
}

async function expectAgreement(cluster: LedgerCluster, leader: Id): Promise<void> {
  await cluster.waitForWrites();
  expect(await cluster.member(leader).call('check')).toMatchObject({ ok: true });
}
