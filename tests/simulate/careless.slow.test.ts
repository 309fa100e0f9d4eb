import { expect, test } from 'vitest';
import { seed as firstSeed } from '../support/seed.js';
import { simulateCareless } from './careless/node.js';
import type { Delay, Shape } from './careless/shape.js';
import { simulateDeployment } from './deployment/simulation.js';

const delays = (delay: Delay, others: Partial<Shape['delays']> = {}): Shape['delays'] => ({
  apply: delay,
  query: delay,
  snapshot: delay,
  digest: delay,
  restore: delay,
  upgraded: delay,
  ...others,
});

/** Takes no precaution at all. The cases below detect the bugs in tests/mutants/careless-machines.json. */
const worst: Shape = {
  delays: delays('long'),
  isolation: 'none',
  isOnDisk: false,
  streams: true,
  sharesBuffer: true,
  hasCommandCodec: false,
  hasDigest: true,
  hasVersions: true,
  returnsLiveObjects: false,
  changesCommands: true,
  reusesCommands: true,
  hasStuckQueries: true,
  catchesRestoreErrors: true,
  stopsRestoreEarly: true,
};

const cases: { name: string; shape: Partial<Shape>; situations: string[] }[] = [
  {
    name: 'in memory',
    shape: {},
    situations: ['asyncUpgrades', 'checksCompared', 'queriesAbandoned', 'restoreErrorsCaught', 'restoresRefused'],
  },
  {
    name: 'on disk, with live results',
    shape: {
      isOnDisk: true,
      returnsLiveObjects: true,
      hasCommandCodec: true,
      delays: delays('short', { query: 'none' }),
    },
    situations: ['startsFromDatabase', 'restoresRefused'],
  },
  { name: 'with isolated snapshots', shape: { isolation: 'snapshots' }, situations: ['commandsDuringSnapshots'] },
  { name: 'with isolated reads', shape: { isolation: 'reads' }, situations: ['commandsDuringSnapshots', 'restores'] },
];

test.for(cases)('a careless state machine matches its model: $name', async ({ shape, situations }) => {
  const missing = new Set([...situations, 'progressVerified']);
  // Any change to the node code changes what each seed does, so keep going until every situation has occurred.
  for (let seed = 1; seed <= 30 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateCareless({ seed, nodes: 3 }, { ...worst, ...shape });
    expect(failure, `seed ${seed}`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('a careless state machine matches its model next to the key-value store', async () => {
  const { failure, counts } = await simulateDeployment(
    { seed: 1, nodes: 3 },
    { app: 'careless', shape: worst, family: 'outages', scenarios: [], roundTripMs: 2, gapMs: 200 },
  );
  expect(failure).toBeUndefined();
  expect(Object.keys(counts)).toEqual(
    expect.arrayContaining(['remoteBursts', 'checksCompared', 'restoresStopped', 'progressVerified']),
  );
});

test('a seed generates the same state machine and the same run', async () => {
  const [first, second] = [
    await simulateCareless({ seed: 4, nodes: 1 }),
    await simulateCareless({ seed: 4, nodes: 1 }),
  ];
  expect(second).toMatchObject({ hash: first.hash, counts: first.counts, failure: undefined });
});

test(`a random careless state machine matches its model (seed ${firstSeed})`, async () => {
  const { failure } = await simulateCareless({ seed: firstSeed });
  expect(failure, `pnpm simulate --level node-careless --from ${firstSeed} --seeds 1`).toBeUndefined();
});
