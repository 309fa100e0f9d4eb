import { expect, it } from 'vitest';
import { virtualCluster } from '../support/virtual-cluster.js';

it('takes a lock again without waiting in its queue, when the release is not awaited', async () => {
  const cluster = await virtualCluster();
  const { client, sent, warnings } = cluster.connect();
  const first = await cluster.run(client.lock('l'));
  sent.length = 0;
  const released = first.release();
  const second = await cluster.run(client.lock('l'));
  await cluster.run(released);
  expect(sent.map(({ body }) => body)).toEqual(['revokeLease', 'grantLease']);
  expect([first.signal.aborted, second.isHeld(), warnings]).toEqual([true, true, []]);
});

it('releases once when an abort listener also calls release', async () => {
  const cluster = await virtualCluster();
  const { client, warnings } = cluster.connect();
  const lock = await cluster.run(client.lock('l'));
  lock.signal.addEventListener('abort', () => void lock.release());
  const next = client.withLock('l', () => 'done');
  await cluster.advance(50);
  await cluster.run(lock.release());
  expect([await cluster.run(next), warnings]).toEqual(['done', []]);
});
