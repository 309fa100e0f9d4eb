import { expect, test } from 'vitest';
import type { Clock } from '../../src/clock.js';
import { StepScheduler } from '../../src/node/steps/step-scheduler.js';

/** A scheduler whose steps each request a deadline `delayMs` later. Time advances in whole milliseconds. */
function scheduler(delayMs: number): { steps: StepScheduler; ranAt: number[]; advanceTo: (to: number) => void } {
  let now = 0;
  const timers = new Set<{ at: number; task: () => void }>();
  const clock: Clock = {
    now: () => now,
    defer: (task) => task(),
    setTimer(at, task) {
      const timer = { at, task };
      timers.add(timer);
      return { cancel: () => void timers.delete(timer) };
    },
  };
  const ranAt: number[] = [];
  const steps: StepScheduler = new StepScheduler(clock, () => {
    ranAt.push(now);
    steps.scheduleBy(now + delayMs);
  });
  const advanceTo = (to: number): void => {
    while (now < to) {
      now++;
      for (const timer of timers) if (timer.at <= now && timers.delete(timer)) timer.task();
    }
  };
  return { steps, ranAt, advanceTo };
}

test('runs no step for a deadline that a later step has postponed', () => {
  const { steps, ranAt, advanceTo } = scheduler(5);
  steps.schedule();
  advanceTo(3);
  steps.schedule();
  advanceTo(9);
  expect(ranAt).toEqual([0, 3, 8]);
});

test('meets the earliest deadline requested between two steps', () => {
  const { steps, ranAt, advanceTo } = scheduler(5);
  steps.schedule();
  advanceTo(3);
  steps.schedule();
  steps.scheduleBy(6);
  steps.scheduleBy(7);
  advanceTo(9);
  expect(ranAt).toEqual([0, 3, 6]);
});
