import { expect, it } from 'vitest';
import { manualJob } from '../../../../tests/support/jobs.js';
import { watch } from '../support/outcome.js';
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

it.each([
  ['rejects if the release reveals it', true, 'RAFT_LEASE_LOST', []],
  ['resolves with a warning if the release times out', false, 'done', [expect.stringContaining('could not revoke')]],
])('after an unnoticed revocation, withLock %s', async (_, isConnected, code, warnings) => {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ timeoutMs: 200 });
  const manual = manualJob();
  const call = watch(connection.client.withLock('l', manual.job));
  const { token } = await cluster.run(manual.started);
  await cluster.run(cluster.connect().client.revokeLease(token));
  connection.setConnected(isConnected);
  manual.finish();
  await cluster.advance(300);
  expect([call.code, connection.warnings]).toEqual([code, warnings]);
});

it('releases a lock after its earlier writes, while the client refuses new writes because of an overload', async () => {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ timeoutMs: 1000 });
  const { client } = connection;
  const lock = await cluster.run(client.lock('l'));
  connection.refusal = { code: 'RAFT_OVERLOADED', message: 'overloaded' };
  connection.isRefused = () => true;
  watch(client.set('late', ''));
  await cluster.advance(800);
  const earlier = Array.from({ length: 40 }, (_, n) => watch(client.set(`earlier/${n}`, '')));
  await cluster.advance(210);

  const refused = watch(client.set('refused', ''));
  const released = lock.release();
  connection.isRefused = () => false;
  await cluster.run(released);
  expect(earlier.filter(({ settled }) => !settled).length).toBe(0);
  expect(await cluster.leases()).toEqual([]);
  await cluster.advance(300);
  expect(refused.code).toBe('RAFT_OVERLOADED');
});
