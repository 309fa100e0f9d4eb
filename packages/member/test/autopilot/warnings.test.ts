import { expect, it } from 'vitest';
import { Warnings } from '../../src/autopilot/warnings.js';
import { fakeContext } from './context.js';

it('does not count a suspension as time without a majority', () => {
  const { context, events } = fakeContext();
  const warnings = new Warnings(context);
  // While it is suspended, the autopilot passes the current time as `ledAt`.
  for (let now = 0; now < 40_000; now += 1000) warnings.checkLeader(now <= 30_000 ? now : 0, 'a leader', now);
  expect(events).toEqual([]);
  warnings.checkLeader(0, 'a leader', 40_000);
  expect(events).toEqual(['majority_lost']);
});

it('logs each reason for waiting once, after it has lasted 3 s', () => {
  const { context, events } = fakeContext();
  const warnings = new Warnings(context);
  for (const now of [0, 2999]) warnings.checkProgress('DNS', now);
  expect(events).toEqual([]);
  for (const now of [3000, 9000]) warnings.checkProgress('DNS', now);
  expect(events).toEqual(['discovery_waiting']);
});
