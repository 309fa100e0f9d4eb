import { test } from 'vitest';
import { seed } from '../support/seed.js';
import { runSeed } from './archive/simulation.js';

// The seed also selects the servers and the codec, so twelve consecutive seeds have every pair.
test(`an archive matches the model through random faults (seed ${seed})`, async () => {
  await runSeed(seed);
});
