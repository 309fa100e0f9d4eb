import { expect, it } from 'vitest';
import { longestGap, recoveredAt, steadySince, waitsBetween } from '../../bench/harness/recovery-time.mjs';

const observation = { slowMs: 10, until: 100 };
const ok = (startedAt: number, endedAt = startedAt + 1) => ({ startedAt, endedAt });
const failed = (startedAt: number) => ({ ...ok(startedAt), error: 'timeout' });

it.each([
  ['no disruption', [ok(0), ok(50), { startedAt: 95 }], -Infinity],
  ['the first success after the last failure', [failed(0), ok(10), failed(20), ok(30), ok(40)], 31],
  ['the end of the last slow call', [ok(0, 60), ok(10, 55), ok(58), ok(70)], 60],
  ['no recovery if the last call failed', [ok(0), ok(10), failed(20)], Infinity],
  ['no recovery after a single success', [failed(0), ok(10)], Infinity],
  ['no recovery while a call hangs', [{ startedAt: 0 }, ok(50), ok(60)], Infinity],
  ['no recovery without calls', [], Infinity],
  ['the run of a cron job that ends a gap', waitsBetween([ok(95), ok(5), ok(80), ok(88)], 0), 80],
  ['no recovery of a cron job that has stopped', waitsBetween([ok(5), ok(10)], 0), Infinity],
])('the recovery benchmark reports %s', (_, calls, expected) => {
  expect(recoveredAt(calls, observation)).toBe(expected);
});

it('measures an outage from the start of the fault, and up to the end of the observation', () => {
  expect(longestGap([0, 50, 51, 60], { from: 48, until: 61 })).toBe(9);
  expect(longestGap([0, 50], { from: 0, until: 200 })).toBe(150);
  expect(longestGap([90, 91], { from: 0, until: 92 })).toBe(1);
});

it('counts work as steady only after its last long gap', () => {
  const observation = { from: 10, until: 22, slowMs: 2 };
  expect(steadySince([9, 11, 20, 21], observation)).toBe(20);
  expect(steadySince([9, 11, 12], observation)).toBe(Infinity);
  expect(steadySince([], observation)).toBe(Infinity);
});
