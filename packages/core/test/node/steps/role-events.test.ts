import { afterEach, expect, test } from 'vitest';
import type { NodeEvents } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { TestCluster, TestNode } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

function recordRoles(node: TestNode): NodeEvents['role'][] {
  const events: NodeEvents['role'][] = [];
  node.on('role', (event) => events.push(event));
  return events;
}

test.for(['1', '2'])('node %s emits one final role event without a leader before stop() returns', async (id) => {
  cluster = testCluster();
  await cluster.elect();
  const { node } = cluster.member(id);
  const events = recordRoles(node);
  const stopped = node.stop();
  expect(events).toEqual([{ role: 'follower', term: 2, leaderId: undefined, reason: 'the node is stopped' }]);
  await Promise.all([stopped, node.stop()]);
  expect(events).toHaveLength(1);
});

test('a leader that fails emits role before fatal', async () => {
  cluster = testCluster();
  const { node, storage } = await cluster.elect();
  const events: unknown[] = recordRoles(node);
  node.on('fatal', () => events.push('fatal'));
  storage.failAppend = () => new Error('broken');
  watch(node.propose('a'));
  await cluster.clock.settle();
  expect(events).toEqual([{ role: 'follower', term: 2, leaderId: undefined, reason: 'the node failed' }, 'fatal']);
});

test('a node whose status does not change when it stops emits nothing', async () => {
  cluster = testCluster();
  const { node } = await cluster.join('4');
  const events = recordRoles(node);
  await node.stop();
  expect(events).toEqual([]);
});

test('when a listener stops the new leader, later listeners are not told that it leads', async () => {
  cluster = testCluster({ ids: ['1'] });
  const { node, storage } = cluster.member('1');
  node.on('role', ({ role }) => void (role === 'leader' && node.stop()));
  const events = recordRoles(node);
  await node.start();
  await cluster.clock.advance(1000);
  expect(events.map(({ role }) => role)).toEqual(['candidate', 'follower']);
  expect(storage.closes).toBe(1);
});

test('demotion, promotion and removal keep the last role event equal to the status', async () => {
  cluster = testCluster();
  const events = new Map(cluster.members.map(({ node }) => [node, recordRoles(node)]));
  const leader = await cluster.elect();
  for (const [change, roleOfThird] of [
    [{ learners: ['3'] }, 'learner'],
    [{ add: ['3'] }, 'follower'],
    [{ learners: ['3'] }, 'learner'],
    [{ remove: ['3'] }, 'follower'],
    [{ remove: ['1'] }, 'follower'],
  ] as const) {
    const outcome = watch(leader.node.changeMembership(change));
    await cluster.clock.advance(1000);
    expect(outcome.end).toBe('done');
    expect(cluster.member('3').node.status().role).toBe(roleOfThird);
    for (const [node, seen] of events) {
      const { role, term, leaderId } = node.status();
      expect(seen.at(-1)).toMatchObject({ role, term, leaderId });
    }
  }
});
