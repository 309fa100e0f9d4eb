import { describe, expect, it } from 'vitest';
import { modes } from './modes.js';
import { forever, read } from './support.js';

describe.each(modes({ alone: 'plain', mixed: 'connectCluster', long: 'thread' }))('$name', ({ start }) => {
  it.concurrent('writes continue in call order while the first semaphore waits for a member that is down', async () => {
    await using cluster = await start();
    const { a, b, c } = cluster;
    await c.stopMachine();
    // A new leader has not heard from `c`.
    await cluster.lead(a);
    await cluster.lead(b);
    await b.kv.set('key', 'first');
    // Shorter than the election timeout, for which a new leader expects to hear from `c`.
    const options = { timeoutMs: 3000 };
    async function work(): Promise<void> {
      await Promise.all(['second', 'third'].map((value) => b.kv.set('key', value, options)));
      expect(await b.kv.withLock('lock', () => read(b, 'key'), options)).toBe('third');
      await cluster.start('c');
    }
    await Promise.all([b.kv.lock('semaphore', { permits: 2, ttlMs: forever }), work()]);
  });
});
