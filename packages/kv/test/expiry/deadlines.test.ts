import { expect, test } from 'vitest';
import { Deadlines } from '../../src/expiry/deadlines.js';
import { Expirations } from '../../src/state-machine/expirations.js';
import { KvMap } from '../../src/state-machine/map.js';

test('the time that a tick waited to enter the log does not count against a renewal that overtook it', () => {
  let now = 0;
  const expirations = new Expirations(new KvMap());
  const deadlines = (expirations.listener = new Deadlines(expirations, { now: () => now } as never));
  deadlines.appended = { lastIndex: 0, at: 500 };
  now = 3000;
  expirations.renewLease(1, 10_000, 1);
  expirations.tick(0, 500, 2);
  // The expirer waits for 40 ms after a deadline.
  expect(deadlines.remainingMs(expirations.get(1)!)).toBeGreaterThan(10_000 - 40);
});
