import { expect, test } from 'vitest';
import { watch } from '../support/outcome.js';
import { virtualCluster } from '../support/virtual-cluster.js';

test('the first semaphore call waits for a member that the leader has not heard from', async () => {
  // The previous release leaves a cluster at version 1.
  const { connect, network, run, advance, leaderId } = await virtualCluster(undefined, undefined, undefined, 1);
  const down = leaderId();
  const others = ['1', '2', '3'].filter((id) => id !== down);
  for (const id of others) network.cut(down, id);
  await advance(2000);
  const { client, warnings } = connect();
  const patient = watch(client.withLock('uploads', () => 'ran', { permits: 2 }));

  await expect(run(client.lock('uploads', { permits: 2, timeoutMs: 1500 }))).rejects.toMatchObject({
    code: 'RAFT_TIMEOUT',
    message: expect.stringContaining(`has not heard from node ${down}`),
  });
  expect(warnings).toContainEqual(expect.stringContaining(`has not heard from node ${down}`));
  expect(await run(client.withLock('other', () => 'ran'))).toBe('ran');
  expect(patient.settled).toBe(false);

  for (const id of others) network.heal(down, id);
  await advance(3000);
  expect(patient.value).toBe('ran');
});
