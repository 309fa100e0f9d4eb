import { expect, it } from 'vitest';
import { simulate } from '../../src/index.js';
import { bank } from './bank.js';

it.each([
  ['the key-value store', undefined],
  ['a state machine under test', bank],
])('%s passes under faults with its state persisted on disk', async (_, stateMachine) => {
  const counts = { snapshotsInstalled: 0, startsFromSnapshot: 0, commandsRepeated: 0 };
  // Any change to the node code changes what each seed does, so keep going until every situation has occurred. Every
  // run must pass.
  for (let seed = 1; seed <= 40 && Object.values(counts).includes(0); seed++) {
    const result = await simulate({ seed, stateMachine, stateOnDisk: true });
    if (result.failure !== undefined) throw new Error(`seed ${seed} failed`, { cause: result.failure });
    for (const name of Object.keys(counts) as (keyof typeof counts)[]) counts[name] += result.counts[name];
  }
  expect(Object.entries(counts).filter(([, count]) => count === 0)).toEqual([]);
});

it('checkpoints survive power cuts and lost databases', async () => {
  let losses = 0;
  const log = (line: string): void => void (losses += Number(line.includes('its data was lost')));
  for (let seed = 1; seed <= 40 && losses === 0; seed++) {
    const result = await simulate({ seed, checkpoints: true, log });
    if (result.failure !== undefined) throw new Error(`seed ${seed} failed`, { cause: result.failure });
  }
  expect(losses).toBeGreaterThan(0);
});
