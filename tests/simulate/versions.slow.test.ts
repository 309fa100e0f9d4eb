import { expect, test } from 'vitest';
import { simulateRows, simulateTables, simulateVersions } from './deploys.js';

test('nodes agree on versions, times and alarms through deploys, rollbacks and faults', async () => {
  const missing = new Set(['switchesInFaultPhase', 'rollbacks', 'rollbacksRefused', 'alarmsFired']);
  // Any change to the node code changes what each seed does, so keep going until every situation has occurred.
  for (let seed = 7; seed <= 23 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateVersions({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-versions --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('tables match their model while members build indexes at different speeds', async () => {
  const missing = new Set([
    'writesDuringBuild',
    'commandsWaited',
    'snapshotsDuringBuild',
    'commandsRolledBack',
    'alarmsFired',
  ]);
  for (let seed = 23; seed <= 40 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateTables({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-tables --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('logged rows match their model on members whose code differs', async () => {
  const missing = new Set([
    'switchesToRows',
    'switchesToCommands',
    'runsOnUncommittedRows',
    'runsLost',
    'runsSkipped',
    'slowRunsCommitted',
    'oversizedChanges',
  ]);
  for (let seed = 12; seed <= 30 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateRows({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level rows --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
