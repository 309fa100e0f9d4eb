import { expect, it } from 'vitest';
import { comparisonOf, differenceOf, rotated } from '../../bench/harness/compare.mjs';
import { warmUp } from '../../bench/harness/warm-up.mjs';
import { runClosedLoop } from '../../bench/workers/closed-loop.mjs';

// The machine is half as fast in the second round. The control differs by up to 10%, in the third round.
const own = [1000, 500, 1000];
const control = [980, 500, 1100];

it.each([
  [1.09, 'noise'],
  [1 / 1.09, 'noise'],
  [1.11, 'higher'],
  [1 / 1.11, 'lower'],
])('reports a ratio of %f as %s when the control differs by a tenth', (ratio, expected) => {
  const other = own.map((value) => value / ratio);
  expect(differenceOf(own, control, other)).toBe(expected);
});

it('reports the medians, the spread and the difference of a figure', () => {
  expect(comparisonOf({ this: own })).toEqual({ this: 1000 });
  expect(comparisonOf({ this: own, control, old: [500, 250, 500] })).toEqual({
    this: 1000,
    control: 980,
    spread: '±10%',
    old: 500,
    ratio: 2,
    difference: 'higher',
  });
});

it('reports no difference between counts of zero', () => {
  expect(comparisonOf({ this: [0], control: [0], old: [0] })).toMatchObject({ ratio: 1, difference: 'noise' });
});

it('gives each build each position in the order of the rounds', () => {
  expect([0, 1, 2].map((round) => rotated(['a', 'b', 'c'], round).join(''))).toEqual(['abc', 'bca', 'cab']);
});

it('warms up with 30,000 concurrent calls and then with one caller, however slow the calls are', async () => {
  const phases: { callers: number; calls: number }[] = [];
  await warmUp({ 'warm-up': undefined, 'warm-up-calls': undefined }, async (load) => {
    const phase = { callers: load.callers, calls: 0 };
    phases.push(phase);
    await runClosedLoop(load, () => new Promise((resolve) => setImmediate(resolve, phase.calls++)));
  });
  expect(phases.map(({ callers }) => callers)).toEqual([32, 1]);
  expect(phases[0]?.calls).toBeGreaterThanOrEqual(30_000);
  expect(phases[1]?.calls).toBeGreaterThanOrEqual(3000);
});

it('warms up by time if only --warm-up is given', async () => {
  const loads: object[] = [];
  await warmUp({ 'warm-up': 4, 'warm-up-calls': undefined }, async (load) => loads.push(load));
  expect(loads).toMatchObject([
    { calls: 0, seconds: 2 },
    { calls: 0, seconds: 2 },
  ]);
});
