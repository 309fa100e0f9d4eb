import { expect, test } from 'vitest';
import { failureOf } from './deployment-cases.js';

test.each([
  ['stopsWithRightClocks', 1, 1, 1],
  ['stopsWithRightClocks', 2, 1, 2],
  ['stopsWithClocksSetAhead', 1, 1, 5],
  ['stopsWithClocksSetBack', 1, 1, 1],
  ['stopsWithClocksSetAhead', 3, 3, 1],
])('keys and leases end on time in %s, with %i instances and %i voters', async (name, instances, voters, seed) => {
  expect(await failureOf(name, seed, { instances, voters, platform: 'exact', gapMs: 2000 })).toBeUndefined();
});
