import { expect, it } from 'vitest';
import { watch as follow } from '../support/outcome.js';
import { virtualCluster } from '../support/virtual-cluster.js';

it('a watch leaves a learner that is cut off from its leader', async () => {
  const cluster = await virtualCluster();
  const { client: writer } = cluster.connect();
  const { revision } = await cluster.run(writer.set('k', 'old'));
  const learner = cluster.leaderId() === '1' ? '2' : '1';
  const voters = ['1', '2', '3'].filter((id) => id !== learner);
  await cluster.run(writer.changeMembers({ learners: [learner] }));
  await cluster.advance(500);

  const { client: reader } = cluster.connect({ peers: [learner, ...voters] });
  const changes = reader.watch({ key: 'k' }, { from: revision + 1 });
  const next = follow(changes[Symbol.asyncIterator]().next());
  await cluster.advance(500);
  for (const voter of voters) {
    cluster.network.cut(learner, voter);
    cluster.network.cut(voter, learner);
  }
  const written = await cluster.run(writer.set('k', 'new'));
  await cluster.advance(500);
  expect(next.settled).toBe(false);

  // A request for changes waits for up to 10 s.
  await cluster.advance(11_000);
  expect(next.value?.value).toMatchObject({ revision: written.revision });
});
