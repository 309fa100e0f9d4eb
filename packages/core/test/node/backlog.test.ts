import { expect, test } from 'vitest';
import { Backlog, CLIENT_SHARE } from '../../src/util/backlog.js';
import { OverloadReport } from '../../src/util/overload-report.js';

test('an outage does not extend an overload of calls with short timeouts to the others', () => {
  let now = 0;
  const clock = { now: () => now } as never;
  const backlog = new Backlog({ clock, share: CLIENT_SHARE, overload: new OverloadReport(clock, () => {}) });
  const miss = (timeoutMs: number): void => backlog.failed({ timeoutMs, startedAt: now - timeoutMs });
  /** Ten calls per second, of which one always stays pending. */
  function run(calls: number, latencyMs: (call: number) => number): void {
    for (let call = 0; call < calls; call++) {
      now += 100;
      backlog.ran(backlog.start(1), 1, now - latencyMs(call));
    }
  }
  backlog.start(1);
  run(30, (call) => 100 + 50 * call);
  miss(300);
  run(50, () => 200);

  for (let call = 0; call < 50; call++) backlog.start(1);
  now += 500;
  miss(300);
  expect(backlog.check(1, 300)?.code).toBe('RAFT_OVERLOADED');
  miss(5000);
  expect(backlog.check(1, 5000)).toBeUndefined();
});
