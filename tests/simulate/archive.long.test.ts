import { test } from 'vitest';
import { seed } from '../support/seed.js';
import { runSeed } from './archive/simulation.js';

const RUNS = 4;
const seeds = Array.from({ length: RUNS }, (_, number) => seed * RUNS + number);

test.each(seeds)(`an archive matches the model through random faults (seed ${seed}, run %i)`, async (each) => {
  await runSeed(each);
});
