import { expect, test } from 'vitest';
import { joinCluster } from '../src/index.js';
import { temporaryDirectory } from './support.js';

const patient = { timeoutMs: 60_000 };

/** Starts a cluster without data, writes a key, and takes a lock. */
async function runOnce(owner: string, earlier?: { revision: number }) {
  const { kv, close } = await joinCluster({ directory: await temporaryDirectory(), logger() {} });
  try {
    const { revision } = await kv.set('owner', owner, patient);
    const token = await kv.withLock('report', (lock) => lock.token, patient);
    const stale = earlier && (await kv.compareAndSet('owner', { revision: earlier.revision }, 'eve', patient));
    return { revision, token, swapped: stale?.swapped };
  } finally {
    await close();
  }
}

test('a cluster that has lost its data reuses no revision or fencing token', async () => {
  const first = await runOnce('ada');
  const second = await runOnce('bob', first);
  expect(second.revision).toBeGreaterThan(first.token);
  expect(second.token).toBeGreaterThan(first.token);
  expect(second.swapped).toBe(false);
});
