import { expect, it, vi } from 'vitest';
import { followFakeTimers } from '../../../tests/support/timers.js';
import { JobRunner } from '../src/thread/job-runner.js';
import { clearTime, newSharedTime, setFromNow } from '../src/thread/shared-time.js';

it("aborts a leader job when its lease ends, even if the member's thread sends nothing", async ({ onTestFinished }) => {
  followFakeTimers();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const runner = new JobRunner({ notify() {} } as never);
  const heldUntil = newSharedTime();
  setFromNow(heldUntil, 600_000);
  const signal = await new Promise<AbortSignal>((resolve) => {
    runner.add((context) => resolve(context.signal), []);
    void runner.run({ job: 1, run: 1, token: 1, heldUntil });
  });
  clearTime(heldUntil);
  vi.advanceTimersByTime(601_000);
  expect(signal.reason).toMatchObject({ code: 'RAFT_LEASE_LOST' });
});
