import { expect, test } from 'vitest';
import { virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { StepScheduler } from '../../../src/node/steps/step-scheduler.js';

/** A scheduler whose steps each request a deadline `delayMs` later. */
function scheduler(delayMs: number): { steps: StepScheduler; ranAt: number[]; advanceTo: (to: number) => void } {
  const clock = virtualClock();
  const ranAt: number[] = [];
  const steps: StepScheduler = new StepScheduler({ ...clock, defer: (task) => task() }, () => {
    ranAt.push(clock.now());
    steps.scheduleBy(clock.now() + delayMs);
  });
  return { steps, ranAt, advanceTo: (to) => clock.advanceSync(to - clock.now()) };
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
