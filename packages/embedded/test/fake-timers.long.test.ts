import { mock } from 'node:test';
import { systemClock } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { shareOf } from '../../../tests/support/tier.js';
import { joinCluster } from '../src/index.js';
import type { Cluster } from '../src/index.js';
import { freePeers, temporaryDirectory } from './support.js';

const { setTimeout } = globalThis;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const fakes = {
  vitest: { enable: () => void vi.useFakeTimers(), advance: (ms: number) => void vi.advanceTimersByTime(ms) },
  'node:test': { enable: () => mock.timers.enable(), advance: (ms: number) => mock.timers.tick(ms) },
};

/** Only this module looks up timers when it is loaded. Reloading all packages would take seconds. */
async function reloadRealTime(): Promise<void> {
  const original = { ...realTime };
  onTestFinished(() => void Object.assign(realTime, original));
  vi.resetModules();
  Object.assign(realTime, (await import('../../core/src/util/real-time.js')).realTime);
}

afterEach(() => {
  vi.useRealTimers();
  mock.timers.reset();
});

const names = ['vitest', 'node:test'] as const;

describe.for(names)('with the fake timers of %s', (name) => {
  const { enable, advance } = fakes[name];

  const cases = [
    [1, 'before the import'],
    [3, 'before the import'],
    [3, 'before the start'],
    [1, 'after the start'],
    [3, 'after the start'],
  ] as const;

  it.for(shareOf(name, names, cases))('a cluster of %i works if they are enabled %s', async ([size, when]) => {
    const peers = size === 1 ? undefined : await freePeers(size);
    const ids = Object.keys(peers ?? { 1: '' });
    const directories = await Promise.all(ids.map(() => temporaryDirectory()));
    if (when === 'before the import') {
      enable();
      await reloadRealTime();
    }
    if (when === 'before the start') enable();
    const all = await Promise.all(
      ids.map((id, at) => joinCluster({ id, peers, directory: directories[at]!, logger() {} })),
    );
    try {
      if (when === 'after the start') enable();
      const [first, last] = [all[0], all.at(-1)] as [Cluster, Cluster];
      await first.kv.set('key', 'value', { timeoutMs: 30_000 });

      // A jump of the fake clock must not expire the lock, and the waiter's timeout must pass without one.
      await first.kv.withLock('report', async ({ isHeld }) => {
        const before = [systemClock().now(), systemClock().wallNow!()];
        advance(3_600_000);
        expect(systemClock().now() - before[0]!).toBeLessThan(60_000);
        expect(systemClock().wallNow!() - before[1]!).toBeLessThan(60_000);
        await expect(last.kv.withLock('report', () => {}, { timeoutMs: 100 })).rejects.toMatchObject({
          code: 'RAFT_TIMEOUT',
        });
        expect(isHeld()).toBe(true);
      });
      expect(await last.kv.once('job', () => 'done', { rememberMs: Infinity })).toEqual({ ran: true, result: 'done' });

      await last.kv.set('short-lived', '', { ttlMs: 100 });
      while ((await first.kv.get('short-lived')) !== undefined) await sleep(20);
    } finally {
      await Promise.all(all.map(({ close }) => close()));
    }
  });
});
