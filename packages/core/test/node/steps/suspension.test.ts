import { afterEach, expect, test } from 'vitest';
import type { ReadLevel } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { suspendableClock } from '../support/suspendable-clock.js';
import type { SuspendableClock } from '../support/suspendable-clock.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

let machine: SuspendableClock;

/** Starts a cluster whose leader, node 1, runs on a host that can be suspended. */
async function led(hasWall: boolean): Promise<Member> {
  cluster = testCluster({
    options: (id, clock) => (id === '1' ? { clock: (machine = suspendableClock(clock, { hasWall })) } : {}),
  });
  return cluster.elect();
}

const write = async ({ node }: Member, text: string): Promise<void> => {
  const outcome = watch(node.propose(text));
  await cluster.clock.advance(50);
  expect(outcome.end).toBe('done');
};

/** Suspends node 1 while node 2 is elected and commits a write, then reads on node 1 while it is still partitioned. */
async function readAfterSuspension(leader: Member, level: ReadLevel): Promise<Outcome<readonly string[]>> {
  await write(leader, 'a');
  const confirmed = watch(leader.node.read('all', { level: 'lease' }));
  await cluster.clock.settle();
  expect(confirmed.value).toEqual(['a']);
  machine.suspend();
  cluster.network.isolate('1');
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads');
  await write(cluster.member('2'), 'b');
  machine.resume();
  const result = watch(leader.node.read('all', { level }));
  await cluster.clock.settle();
  return result;
}

test.each<[ReadLevel]>([['lease'], [{ boundedStalenessMs: 300 }]])(
  'a leader serves no stale reads (%j) after its host resumes from suspension',
  async (level) => {
    const leader = await led(true);
    const result = await readAfterSuspension(leader, level);
    expect(leader.node.status().role).toBe('leader');
    expect(result.end).toBe('hanging');
    cluster.network.heal();
    await cluster.clock.advance(1000);
    expect(result.value).toEqual(['a', 'b']);
  },
);

test('a node whose clock has no wall time works, but cannot detect a suspension', async () => {
  const leader = await led(false);
  const result = await readAfterSuspension(leader, 'lease');
  expect(result.value).toEqual(['a']);
});
