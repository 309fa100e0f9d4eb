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
