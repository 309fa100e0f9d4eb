import { afterEach, expect, test } from 'vitest';
import { testCluster, type TestCluster } from './support/cluster.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Partitions the leader until it has a successor. If `isBlocked`, its timers and steps do not run meanwhile. */
async function depose(isBlocked: boolean): Promise<string[]> {
  let held: (() => void)[] | undefined;
  const run = (task: () => void) => () => void (held === undefined ? task() : held.push(task));
  cluster = testCluster({
    options: (id, clock) => ({
      clock:
        id === '1'
          ? {
              now: () => clock.now(),
              setTimer: (at, task) => clock.setTimer(at, run(task)),
              defer: (task) => clock.defer(run(task)),
            }
          : clock,
    }),
  });
  const { node, log } = await cluster.elect();
  if (isBlocked) held = [];
  cluster.network.isolate('1');
  await cluster.clock.advance(5000);
  cluster.network.heal();
  const late = held ?? [];
  held = undefined;
  for (const task of late) task();
  await cluster.clock.advance(1000);
  expect(node.status().role).toBe('follower');
  return log.filter(({ message }) => message.includes('blocked')).map(({ level, message }) => `${level} ${message}`);
}

test('a leader that a blocked event loop deposes warns once, with the duration and the remedies', async () => {
  expect(await depose(true)).toEqual([expect.stringMatching(/^warn .* 49\d\d ms.*lost leadership.*ttlMs.*thread/)]);
});

test('a leader that a partition deposes does not blame its event loop', async () => {
  expect(await depose(false)).toEqual([]);
});
