import { afterEach, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

test('a restarted leader does not reject a duplicate of a command that it accepted before the restart', async () => {
  cluster = testCluster();
  await cluster.elect();
  const follower = cluster.member('2');
  const unblock = cluster.network.block(({ type }) => type === 'proposeResponse');
  const outcome = watch(follower.node.propose('a', { timeoutMs: 60 }));
  await cluster.clock.advance(20);
  // Node 2 stays in the term of the old leader until the duplicate has arrived.
  const allowElection = cluster.network.block(({ type }) => type === 'requestVote');
  await (await cluster.recreate('1')).node.start();
  unblock();
  const duplicates = follower.sends.flat().filter(({ type }) => type === 'propose');
  cluster.transport('2').send('default', duplicates);
  await cluster.clock.advance(20);
  allowElection();
  await cluster.clock.advance(3000);
  expect(follower.machine.applied.map(({ command }) => command)).toEqual(['a']);
  expect(outcome.end).toBe('RAFT_UNKNOWN_OUTCOME');
});
