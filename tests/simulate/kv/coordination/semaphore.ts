import type { JobContext } from '@raft/core';
import type { ClientProcess } from './client-process.js';
import type { Holding } from './holders.js';

/** What the semaphore workload needs from the client that runs it. */
interface SemaphoreUser {
  /** Registers a holding with the checks, and returns a function that ends it. */
  hold(holding: Holding): () => void;
  /** Runs a transaction that succeeds only while the token holds the lock. */
  write(guard: { readonly lock: string; readonly token: number }): Promise<void>;
}

/**
 * Starts several concurrent calls for a lock with two or three permits, so that one client can be holder and waiter at
 * the same time. `Holders` checks the bound and the order.
 */
export async function useSemaphore(client: ClientProcess, ttlMs: number, user: SemaphoreUser): Promise<void> {
  const { kv, rng, scene } = client;
  const permits = rng.chance(0.8) ? 2 : 3;
  const lock = `${permits} permits`;

  async function acquire(): Promise<unknown> {
    await client.sleep(rng.between(0, ttlMs / 10));
    const askedAt = scene.agenda.now;
    const work = async (context: JobContext): Promise<void> => {
      const { token } = context;
      const release = user.hold({ id: token, lock, permits, askedAt, isHeld: () => context.isHeld() });
      await client.sleep(rng.spread(ttlMs / 50, ttlMs / 2));
      if (rng.chance(0.3)) await client.tolerate(user.write({ lock, token }));
      release();
    };
    // The client would hide a violation behind the loss of the lock.
    const job = (context: JobContext): Promise<void> => work(context).catch((error: unknown) => scene.violated(error));
    const kind = rng.random();
    if (kind < 0.2) return kv.tryWithLock(lock, job, { ttlMs, permits });
    const options = { ttlMs, permits, timeoutMs: Math.ceil(rng.within(scene.profile.load.timeoutMs)) };
    if (kind < 0.6) return kv.withLock(lock, job, options);
    const handle = await kv.lock(lock, options);
    await job(handle);
    return handle.release();
  }

  await Promise.all(Array.from({ length: rng.whole(2, 5) }, () => client.tolerate(acquire())));
}
