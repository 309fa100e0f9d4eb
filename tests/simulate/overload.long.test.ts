import { expect, test } from 'vitest';
import { seed } from '../support/seed.js';
import { isExhaustive } from '../support/tier.js';
import { compare } from './overload/compare.js';
import type { Comparison } from './overload/compare.js';
import { drawRecoverable, recoveryOf } from './overload/recovery.js';
import { drawWorkload } from './overload/workload.js';

const WORKLOADS = isExhaustive ? 200 : 40;
const RECOVERIES = isExhaustive ? 300 : 30;
// Chance has a larger effect on the shares of a smaller sample.
const limits = isExhaustive
  ? { maxWorse: 18, maxMuchWorse: 10, minMuchBetter: 12, minRecovered: 150 }
  : { maxWorse: 8, maxMuchWorse: 5, minMuchBetter: 1, minRecovered: 10 };

// Some callers lose by chance, and some because a refusal gives their share to a competitor. So this judges how often that happens.
// The limits leave room for chance, because the search runs new seeds every night.
test(`the overload rule rarely harms a caller of a random application, and often helps (seed ${seed})`, async () => {
  const results: (Comparison & { json: string })[] = [];
  for (let number = 0; number < WORKLOADS; number++) {
    const workload = drawWorkload((seed * WORKLOADS + number) % 2 ** 32);
    results.push({ ...(await compare(workload)), json: JSON.stringify(workload) });
  }
  const worse = results.filter(({ isWorse }) => isWorse);
  const muchWorse = results.filter(({ isMuchWorse }) => isMuchWorse).length;
  const muchBetter = results.filter(({ isMuchBetter }) => isMuchBetter).length;
  console.log(`of ${WORKLOADS}: ${worse.length} worse, ${muchWorse} much worse, ${muchBetter} much better`);
  for (const { withoutRule, withRule, json } of worse)
    console.log(`${withoutRule.join()} -> ${withRule.join()}: ${json}`);
  expect(worse.length).toBeLessThanOrEqual(limits.maxWorse);
  expect(muchWorse).toBeLessThanOrEqual(limits.maxMuchWorse);
  expect(muchBetter).toBeGreaterThanOrEqual(limits.minMuchBetter);
});

test(`an application below 70% of the capacity is back at its full rate 30 s after a disturbance (seed ${seed})`, async () => {
  const counts = { recovered: 0, degraded: 0, neverHealthy: 0 };
  for (let number = 0; number < RECOVERIES; number++) {
    const workload = await drawRecoverable((seed * RECOVERIES + number) % 2 ** 32);
    const recovery = await recoveryOf(workload);
    counts[recovery]++;
    if (recovery === 'degraded') console.log(`degraded: ${JSON.stringify(workload)}`);
  }
  console.log(`of ${RECOVERIES}: ${JSON.stringify(counts)}`);
  expect(counts.degraded).toBe(0);
  expect(counts.recovered).toBeGreaterThanOrEqual(limits.minRecovered);
});
