import { beforeAll, describe, expect, it, vi } from 'vitest';
import { aborted, manualJob } from '../../../../tests/support/jobs.js';
import { type Instance, modes } from './modes.js';
import { forever, increasing, lockInfo, lost, read, take, untilLogged, untilWaiting } from './support.js';

describe.each(modes({ alone: 'thread', mixed: 'shared', long: 'connectCluster, with rows' }))('$name', ({ start }) => {
  let a: Instance, b: Instance, c: Instance;
  beforeAll(async () => ({ a, b, c } = await start()).close);

  describe.concurrent('locks', () => {
    it('have one holder, are fair, and have increasing tokens', async () => {
      const first = await b.kv.lock('fair');
      const [events, tokens, calls] = [[] as string[], [first.token], [] as Promise<void>[]];
      for (const { kv, id } of [a, c, b, a]) {
        const call = kv.withLock('fair', async ({ token, signal }) => {
          events.push(id);
          tokens.push(token);
          signal.addEventListener('abort', () => events.push('.'));
          await kv.increment('fair');
        });
        await untilWaiting(b, 'fair', calls.push(call));
      }
      expect(await lockInfo(a, 'fair')).toMatchObject({ holders: [{ owner: 'b', token: first.token }] });
      await Promise.all([first.release(), ...calls]);
      expect([events.join(''), tokens]).toEqual(['a.c.b.a.', increasing(tokens)]);
    });

    it("withLock passes on the job's result or error, and releases the lock", async () => {
      const error = new Error('broken');
      expect(await a.kv.withLock('result', () => error)).toBe(error);
      await expect(a.kv.withLock('result', () => Promise.reject(error))).rejects.toBe(error);
      expect(await lockInfo(b, 'result')).toBeUndefined();
    });

    it('tryWithLock runs the job only if the lock is free', async () => {
      const outcome = await a.kv.tryWithLock('try', () => b.kv.tryWithLock('try', () => 7));
      expect([outcome, await lockInfo(c, 'try')]).toEqual([{ acquired: true, result: { acquired: false } }, undefined]);
    });

    for (const method of ['withLock', 'tryWithLock'] as const) {
      it(`${method} rejects if its lock was revoked during the job`, async () => {
        const call = a.kv[method](method, ({ token }) => c.kv.revokeLease(token), { ttlMs: forever });
        await expect(call).rejects.toMatchObject(lost);
      });
    }

    it('a revoked handle aborts its signal, logs the loss, and cannot write with its token', async () => {
      const lock = await a.kv.lock('fenced', { ttlMs: 4000 });
      const compare = [{ lock: 'fenced', token: lock.token }];
      const write = async () => (await a.kv.transaction({ compare, success: [{ increment: 'fenced' }] })).succeeded;
      expect(await write()).toBe(true);
      await b.kv.revokeLease(lock.token);
      expect([await write(), await read(b, 'fenced')]).toEqual([false, '1']);
      await aborted(lock.signal);
      expect([lock.isHeld(), lock.signal.reason]).toMatchObject([false, lost]);
      await lock.release();
      await untilLogged(a, 'lock_lost', 'revoked');
    });

    it('a wait that times out or is aborted leaves nothing behind', async () => {
      await using lock = await b.kv.lock('wait');
      const wait = (options: object) => a.kv.lock('wait', { ttlMs: forever, ...options });
      await expect(wait({ timeoutMs: 100 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
      await expect(wait({ signal: AbortSignal.timeout(100) })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
      await untilWaiting(a, 'wait', 0);
      expect(lock.isHeld()).toBe(true);
    });

    it("the caller's signal aborts the job's signal, but the lock is held until the job ends", async () => {
      const [manual, controller] = [manualJob(), new AbortController()];
      const call = a.kv.withLock('signal', manual.job, { signal: controller.signal });
      const { signal, isHeld } = await manual.started;
      controller.abort();
      expect([signal.aborted, isHeld()]).toEqual([true, false]);
      expect(await a.kv.tryWithLock('signal', () => {})).toEqual({ acquired: false });
      manual.finish();
      expect(await call).toBe('finished');
    });

    it('release takes effect immediately, and a second release does not affect the next holder', async () => {
      const { release, isHeld, signal } = await a.kv.lock('release');
      void release();
      expect([isHeld(), signal.aborted]).toEqual([false, true]);
      const { token } = await a.kv.lock('release');
      await release();
      expect(await lockInfo(b, 'release')).toMatchObject({ holders: [{ token }] });
    });

    it('a semaphore admits as many holders as it has permits, and the next when any of them leaves', async () => {
      const acquire = ({ kv }: Instance) => kv.lock('permits', { permits: 2 });
      const [first, second] = [await acquire(a), await acquire(c)];
      expect(await b.kv.tryWithLock('permits', () => {}, { permits: 2 })).toEqual({ acquired: false });
      const third = acquire(b);
      await untilWaiting(a, 'permits', 1);
      await second.release();
      expect([first.isHeld(), (await third).isHeld()]).toEqual([true, true]);
    });

    it('a lease and its keys disappear in one revision, and the lease takes no more keys', async () => {
      const lease = await a.kv.lease({ ttlMs: forever });
      await a.kv.set('leased/1', '', { lease });
      const from = (await a.kv.set('leased/2', '', { lease })).revision + 1;
      expect(await take(b.kv.leases())).toContainEqual(expect.objectContaining({ id: lease.id, owner: 'a', keys: 2 }));
      await lease.revoke();
      expect([lease.isHeld(), lease.signal.aborted]).toEqual([false, true]);
      const [first, second] = await take(b.kv.watch({ prefix: 'leased/' }, { from }), 2);
      expect(second).toMatchObject({ type: 'delete', revision: first!.revision });
      const late = b.kv.set('leased/3', '', { lease: lease.id });
      await expect(late).rejects.toMatchObject({ code: 'RAFT_LEASE_NOT_FOUND' });
    });
  });

  it('fake timers neither expire a lock nor stop a timeout', async ({ onTestFinished }) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    await a.kv.withLock('fake', async ({ isHeld }) => {
      vi.advanceTimersByTime(forever);
      await expect(b.kv.lock('fake', { timeoutMs: 50 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
      expect(isHeld()).toBe(true);
    });
  });
});
