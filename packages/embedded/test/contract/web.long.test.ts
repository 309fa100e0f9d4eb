import { rateLimitStore } from '@raft/adapters/express-rate-limit';
import { expect, it } from 'vitest';
import { longModes } from './modes.js';

const selected = longModes('plain', 'shared, thread', 'connectCluster');

it.concurrent.each(selected)('$name: a web store waits for a leader, and detects an outage', async ({ start }) => {
  await using cluster = await start({ electionTimeoutMs: { min: 1000, max: 1500 } });
  const { a, b, c } = cluster;
  const store = rateLimitStore(a.kv, { prefix: 'rate/' });
  await store.increment('before');
  await Promise.all([b.stopMachine(), store.increment('handover'), store.get('handover')]);
  await c.stopMachine();
  const outage = 'no leader has been reachable';
  await expect(store.increment('outage')).rejects.toThrow(outage);
  await expect(store.get('outage')).rejects.toThrow(outage);
  await cluster.start('c');
  await a.kv.get('key', { timeoutMs: 60_000 });
  expect(await store.increment('after')).toMatchObject({ totalHits: 1 });
});
