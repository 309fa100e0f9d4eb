import { expect, it } from 'vitest';
import { Alarms } from '../../src/autopilot/warnings.js';
import { fakeContext } from './context.js';

it('does not count a suspension as time without a majority', () => {
  const { context, events } = fakeContext();
  const alarms = new Alarms(context);
  // While it is suspended, the autopilot passes the current time as `ledAt`.
  for (let now = 0; now < 40_000; now += 1000) alarms.checkLeader(now <= 30_000 ? now : 0, 'a leader', now);
  expect(events).toEqual([]);
  alarms.checkLeader(0, 'a leader', 40_000);
  expect(events).toEqual(['majority_lost']);
});

it('logs each reason for waiting once, after it has lasted 3 s', () => {
  const { context, events } = fakeContext();
  const alarms = new Alarms(context);
  for (const now of [0, 2999]) alarms.checkProgress('DNS', now);
  expect(events).toEqual([]);
  for (const now of [3000, 9000]) alarms.checkProgress('DNS', now);
  expect(events).toEqual(['discovery_waiting']);
});
