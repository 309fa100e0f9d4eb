import { expect, test } from 'vitest';
import { failureOf, scenarioNames } from './deployment-cases.js';

/** Scenarios that draw one of many variants need more seeds. */
const seeds: Record<string, number> = { isolations: 20, majoritiesCutOff: 16, majoritiesReplaced: 12, staleRecords: 8 };

test.each(scenarioNames)('a deployment keeps its guarantees in the variants of %s', async (name) => {
  for (let seed = 1; seed <= (seeds[name] ?? 4); seed++)
    expect(await failureOf(name, seed), `seed ${seed}`).toBeUndefined();
});
