import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { progressOn, showWait } from '../src/internal.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('shows progress on one terminal line and clears it before the result', () => {
  const written: string[] = [];
  const progress = progressOn({ isTTY: true, columns: 30, write: (text) => written.push(text) });
  progress?.clear();
  const stop = showWait('members', (line) => progress?.show(line));
  vi.advanceTimersByTime(2500);
  stop();
  vi.advanceTimersByTime(5000);
  progress?.show('x'.repeat(100));
  progress?.clear();
  progress?.clear();
  const clear = '\r\u001b[K';
  expect(written).toEqual([
    ...[`${clear}members: in progress for 1 s`, `${clear}members: in progress for 2 s`],
    ...[`${clear}${'x'.repeat(29)}`, clear],
  ]);
});

it('shows no progress if the output is not a terminal', () => {
  expect(progressOn({ write: () => expect.unreachable() })).toBeUndefined();
});
