import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { shareOf } from '../../support/tier.js';
import { ServerCluster } from '../support/cluster.js';
import { repairUnderWrites, startFeeCluster } from '../support/fee-cluster.js';
import type { FeeMode } from '../support/fee-cluster.js';
import { run } from '../support/programs.js';
import { waitForCheck } from '../support/repair.js';

/** The first automatic check is due at most 15 seconds after the first write. */
const afterFirstCheckMs = 17_000;

const client = (peers: readonly string[], ...args: string[]) =>
  run('client', [...args, '--peers', peers.join(), '--transport', 'tcp', '--output', 'json']);

async function expectNoCheck(peers: readonly string[]): Promise<void> {
  await sleep(afterFirstCheckMs);
  const { code, stdout } = await client(peers, 'status');
  expect([code, stdout]).toEqual([0, expect.not.stringContaining('lastCheck')]);
}

const modes: [string, Omit<FeeMode, 'machine'>][] = [
  ['plain', {}],
  ['thread', { thread: true }],
  ['shared', { shared: true }],
  ['shared, thread', { shared: true, thread: true }],
  ['discover', { discover: true }],
  ['discover, in memory', { discover: true, ephemeral: true, inMemory: true }],
  ['discover, scratch directory', { discover: true, ephemeral: true }],
];
const names = modes.map(([name]) => name);

const cases: [string, (mode: Omit<FeeMode, 'machine'>, context: TestContext) => Promise<void>][] = [
  [
    'detects and repairs a difference in defineStateMachine under writes',
    (mode, context) => repairUnderWrites({ ...mode, machine: 'defineStateMachine' }, context),
  ],
  [
    'checks the store by default',
    async (mode, context) => {
      const { addresses } = await startFeeCluster({ ...mode, machine: 'store' }, context);
      await waitForCheck(addresses, []);
    },
  ],
  [
    'detects and repairs a difference in defineObjects under writes',
    (mode, context) => repairUnderWrites({ ...mode, machine: 'defineObjects' }, context),
  ],
  [
    'does not check with autoCheck: false',
    async (mode, context) => {
      const { addresses } = await startFeeCluster({ ...mode, machine: 'store', autoCheck: false }, context);
      await expectNoCheck(addresses);
    },
  ],
];

// The tests mostly wait for the first automatic check.
describe.concurrent.each(modes)('joinCluster (%s)', (name, mode) => {
  test.for(shareOf(name, names, cases))('%s', ([, check], context) => check(mode, context));
});

test.concurrent.for([true, false])(
  'raft-server checks unless --auto-check=false (default: %s)',
  async (isDefault, { onTestFinished }) => {
    const basePort = await freeBasePort();
    const cluster = new ServerCluster({ transport: 'tcp', storage: 'inmemory', directory: '', basePort });
    onTestFinished(() => cluster.killAll());
    for (const id of cluster.ids) cluster.start(id, undefined, isDefault ? [] : ['--auto-check=false']);
    await cluster.leader();
    expect(await client(cluster.addresses, 'set', 'key', 'value')).toMatchObject({ code: 0 });
    await (isDefault ? waitForCheck(cluster.addresses, []) : expectNoCheck(cluster.addresses));
  },
);
