import { expect, onTestFinished, test } from 'vitest';
import { resolveOptions } from '../../../src/node/options/resolve-options.js';
import { nextSnapshot } from '../../../src/node/snapshots/taking/policy.js';
import type { SnapshotFacts } from '../../../src/node/snapshots/taking/policy.js';
import { startShop } from '../support/shop.js';

const NOW = 60_000;
const options = { ...resolveOptions({ id: '1' } as never).snapshots, allowsEarly: true };
const full = { bytes: 1, stateIndex: undefined };
const synced = { canSync: true, stateIndex: 7 };
const idle: SnapshotFacts = {
  options,
  canSync: false,
  stateIndex: 0,
  stored: undefined,
  storedAt: 0,
  isKept: false,
  previous: undefined,
  logEntries: 0,
  logBytes: 0,
  newEntries: 0,
  attemptedAt: 0,
  stateBytes: 0,
  thresholdShare: 1,
  earlyShare: 1,
  notBefore: 0,
  isDiskFull: false,
  isOpening: false,
  isSending: false,
  isStopping: false,
  logHasMigration: false,
};
/** The limit on the rate allows the next early snapshot 128 s after the last. */
const tables = { isCheap: true, stateBytes: 128e6, stored: { ...full, pauseMs: 0 }, notBefore: 128_000 };
const busy = { ...tables, newEntries: 125_000 };
const stoppingRows = { isStopping: true, keepsLogAtStop: true, options: { ...options, isTakenAtStop: true } };
const due = (reason: string, kind = 'full', compacts = true) => ({ reason, kind, compacts });

test.each<[string, Partial<SnapshotFacts>, unknown]>([
  ['a short log', { logEntries: 99_999 }, undefined],
  ['a long log', { logEntries: 100_000 }, due('threshold')],
  ['a long log without commands', { logEntries: 100_000, canSync: true }, due('threshold')],
  ['a full disk', { logEntries: 10_001, isDiskFull: true }, due('disk_full')],
  ['the first command on disk', synced, due('first_checkpoint', 'checkpoint')],
  ['a recent full snapshot', { ...synced, stored: full, storedAt: NOW - 1 }, NOW + 4999],
  ['an old full snapshot', { ...synced, stored: full }, due('expired', 'checkpoint')],
  ['one that is being sent', { ...synced, stored: full, isSending: true }, NOW + 5000],
  ['one whose transfer was just interrupted', { ...synced, stored: full, notBefore: NOW + 9 }, NOW + 9],
  ['one that is being opened', { ...synced, stored: full, isOpening: true }, undefined],
  ['one that was requested', { ...synced, stored: full, isKept: true }, undefined],
  ['a checkpoint without sync', { stored: { bytes: 1, stateIndex: 7 } }, due('expired')],
  ['a slow replay', { newEntries: 10_000 }, due('early', 'full', false)],
  ['a slow replay during a transfer', { newEntries: 10_000, isSending: true }, NOW + 10_000],
  ['a moderate replay of tables', { ...tables, stateBytes: 64e6, newEntries: 99_999 }, 128_000],
  ['a short replay of large tables', { ...tables, newEntries: 124_999 }, undefined],
  ['a long replay of tables', busy, due('early', 'full', false)],
  ['one of few entries', { ...tables, newEntries: 200, newWrites: 125_000 }, due('early', 'full', false)],
  ['one next to large rows', { ...busy, reencodedBytes: 32e6, newEntries: 249_999 }, 128_000],
  ['a longer one next to them', { ...busy, reencodedBytes: 32e6, newEntries: 250_000 }, due('early', 'full', false)],
  ['one soon after a snapshot', { ...busy, attemptedAt: NOW - 1 }, NOW + 9999],
  ['one during a transfer', { ...busy, isSending: true, sentAt: NOW }, 128_000],
  ['one after an interrupted transfer', { ...busy, sentAt: NOW - 1 }, NOW + 9999],
  ['one with a full disk', { ...busy, isDiskFull: true }, undefined],
  ['one with snapshotThresholdBytes', { ...busy, options: { ...options, adaptsBytes: false } }, 128_000],
  ['one with snapshotThresholdEntries', { ...busy, options: { ...options, allowsEarly: false } }, undefined],
  ['a long replay of the store', { ...busy, isCheap: false }, 128_000],
  ['a stop', { isStopping: true, logEntries: 100_000 }, undefined],
  ['a stop before a slow replay', { isStopping: true, newEntries: 10_000 }, due('stop', 'full', false)],
  ['a stop of a definition', { isStopping: true, options: { ...options, isTakenAtStop: true } }, due('stop')],
  ['a stop with rows', { ...stoppingRows, logEntries: 99_999 }, { ...due('stop', 'full', false), isRequired: true }],
  ['one that has interrupted a snapshot at the threshold', { ...stoppingRows, logEntries: 100_000 }, due('stop')],
  ['one with rows and a full disk', { ...stoppingRows, logEntries: 10_001, isDiskFull: true }, due('stop')],
])('decides on %s', (_, facts, decision) => {
  expect(nextSnapshot({ ...idle, ...facts }, NOW)).toEqual(decision);
});

test('the log of a snapshot names its reason', async () => {
  const shop = await startShop({ snapshotThresholdEntries: 20 });
  onTestFinished(() => shop.cluster.end());
  const node = shop.node('1');
  while (node.status().snapshotIndex === 0) await shop.order();
  for (const action of [
    () => node.snapshot(),
    async () => {
      for await (const chunk of node.backup()) void chunk;
    },
    () => shop.restart('3', 'wiped').then(() => shop.node('3').barrier()),
    () => node.stop(),
  ]) {
    await shop.order();
    await shop.run<unknown>(action());
  }
  const reasons = shop
    .logged('snapshot')
    .flatMap(({ id, message }) => (id === '1' ? /reason: (\w+)/.exec(message)![1] : []));
  expect(reasons).toEqual(['threshold', 'manual', 'backup', 'follower', 'stop']);
});
