import { describe, expect, it, vi } from 'vitest';
import { modes } from './modes.js';
import { everySecond, forever } from './support.js';

const full = { code: 'RAFT_MEMORY_FULL' };

// The leader enforces the limit, so a mixed cluster would test only the previous release.
const applicable = modes({ alone: 'plain', long: 'plain, with rows' }).filter(({ isMixed }) => !isMixed);

describe.each(applicable)('$name', ({ start }) => {
  it('keeps overwrites, leases, locks, once and cron working when application data fills the store', async () => {
    await using cluster = await start({ maxMemoryBytes: 8 * 2 ** 20 });
    const { a, b } = cluster;
    let keys = 0;
    const fill = async (bytes: number): Promise<void> => {
      while (keys < 1000) await b.kv.set(`cache/${keys++}`, 'x'.repeat(bytes), { ttlMs: forever });
    };
    for (const bytes of [200_000, 20_000, 2000, 0]) await expect(fill(bytes)).rejects.toMatchObject(full);

    for (const { kv } of [a, b]) {
      await kv.set('cache/1', 'y'.repeat(200_000), { ttlMs: forever });
      expect(await kv.expire('cache/1', forever)).toMatchObject({ existed: true });
    }
    expect(await a.kv.withLock('lock', () => 'held')).toBe('held');
    expect(await a.kv.withLock('semaphore', () => 'held', { permits: 2 })).toBe('held');
    expect(await a.kv.once('migrate', () => {}, { rememberMs: Infinity })).toMatchObject({ ran: true });
    expect(await b.kv.once('migrate', () => {}, { rememberMs: Infinity })).toEqual({ ran: false });

    // Jobs that are due together write their records in one transaction.
    const runs = [0, 0, 0];
    for (const at of runs.keys()) a.cron(`job-${at}`, everySecond, () => void runs[at]!++);
    await vi.waitFor(() => expect(Math.min(...runs)).toBeGreaterThan(1));

    const lease = await a.kv.lease({ ttlMs: forever });
    await expect(a.kv.set('leased', 'x'.repeat(200_000), { lease })).rejects.toMatchObject(full);
    // This write opens a session.
    expect(await cluster.c.kv.delete('cache/0')).toMatchObject({ existed: true });
  });
});
