import { expect, it, onTestFinished, vi } from 'vitest';
import { warnIfStalled } from '../src/slow-start.js';

it('warns only of a directory that is still not prepared after 30 s', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const logger = vi.fn();
  expect(await warnIfStalled('healthy', logger, Promise.resolve(1))).toBe(1);
  await expect(warnIfStalled('broken', logger, Promise.reject(new Error('EIO')))).rejects.toThrow('EIO');
  void warnIfStalled('hung', logger, new Promise(() => {}));
  vi.advanceTimersByTime(30_000);
  expect(logger.mock.calls).toEqual([['warn', expect.stringContaining('prepare hung'), { event: 'disk_stalled' }]]);
});
