import { expect, test } from 'vitest';
import { virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { TimeoutError } from '../../../src/index.js';
import { PendingCalls } from '../../../src/node/calls/pending-calls.js';

const late = (): TimeoutError => new TimeoutError('too late');

/** Adds one call per timeout. Returns an array that collects the timeouts in the order in which they expire. */
function wait(calls: PendingCalls, timeouts: readonly number[]): number[] {
  const passed: number[] = [];
  for (const timeoutMs of timeouts) {
    calls.add({ resolve() {}, reject: () => void passed.push(timeoutMs) }, { timeoutMs }, late);
  }
  return passed;
}

test('calls expire on time and in deadline order, regardless of the order in which they were added', async () => {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const calls = new PendingCalls(clock);
  const timeouts = Array.from({ length: 100 }, (_, n) => 1 + ((n * 37) % 100));
  const passed = wait(calls, timeouts);
  for (let ms = 1; ms <= 100; ms++) {
    await clock.advance(1);
    expect(passed.length).toBe(ms);
  }
  expect(passed).toEqual(timeouts.toSorted((a, b) => a - b));
  expect([calls.size, clock.timers]).toEqual([0, 0]);
});

test('a resolved or aborted call does not expire and is not retained until its deadline', async () => {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const calls = new PendingCalls(clock);
  const ends: string[] = [];
  const giveUp = new AbortController();
  const caller = {
    resolve: (value: string) => void ends.push(value),
    reject: (error: unknown) => void ends.push(String(error)),
  };
  const answered = calls.add(caller, { timeoutMs: 10 }, late);
  calls.add(caller, { timeoutMs: 10, signal: giveUp.signal }, (why) => new TimeoutError(why));
  answered.resolve('answer');
  giveUp.abort();
  answered.resolve('again');
  expect([ends, calls.size]).toEqual([['answer', 'TimeoutError: abort'], 0]);
  await clock.advance(20);
  expect([ends.length, clock.timers]).toEqual([2, 0]);
});

test('thousands of calls that expire together yield to the event loop in between', () => {
  let now = 0;
  const alarms: (() => void)[] = [];
  const setTimer = (_: number, task: () => void): { cancel(): void } => {
    alarms.push(task);
    return { cancel() {} };
  };
  const calls = new PendingCalls({ now: () => now, setTimer, defer() {} });
  const passed = wait(calls, Array<number>(2500).fill(5));
  now = 5;
  const left: number[] = [];
  for (let alarm = alarms.shift(); alarm !== undefined; alarm = alarms.shift()) {
    alarm();
    left.push(2500 - passed.length);
  }
  expect(left).toEqual([1500, 500, 0]);
});

test('a call added after stop is rejected immediately', async () => {
  const calls = new PendingCalls(virtualClock({ startMs: 1000, holdDeferred: true }));
  calls.stop(late);
  await expect(calls.sleep({ timeoutMs: 1 })).rejects.toThrow('too late');
  expect(calls.size).toBe(0);
});
