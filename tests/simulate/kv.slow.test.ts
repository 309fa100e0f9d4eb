import { expect, test } from 'vitest';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { simulateKv } from './kv/simulation.js';
import { drawProfile } from './node/profile.js';

test('locks, transactions, watches and repairs keep their guarantees under faults', async () => {
  const missing = new Set(['locksAcquired', 'transactionsSucceeded', 'changesWatched', 'differencesPlanted']);
  for (let seed = 1; seed <= 100 && missing.size > 0; seed++) {
    const { features, plantsDifferences } = drawProfile(new Rng(seed), 3);
    if (!features.coordination || !plantsDifferences) continue;
    const { failure, counts } = await simulateKv({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level kv --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
