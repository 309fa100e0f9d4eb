import { afterEach, expect, test } from 'vitest';
import { testCluster, type TestCluster } from './support/cluster.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Elects a leader. Its timers and steps do not run between `block` and `unblock`. */
async function blockableLeader() {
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
  const unblock = (): void => {
    const late = held ?? [];
    held = undefined;
    for (const task of late) task();
  };
  const warnings = (): string[] =>
    log.filter(({ message }) => message.includes('blocked')).map(({ level, message }) => `${level} ${message}`);
  return { node, block: () => void (held = []), unblock, warnings };
}

/** Partitions the leader until it has a successor. */
async function depose(isBlocked: boolean): Promise<string[]> {
  const { node, block, unblock, warnings } = await blockableLeader();
  if (isBlocked) block();
  cluster.network.isolate('1');
  await cluster.clock.advance(5000);
  cluster.network.heal();
  unblock();
  await cluster.clock.advance(1000);
  expect(node.status().role).toBe('follower');
  return warnings();
}

test('a leader that a blocked event loop deposes warns once, with the duration and the remedies', async () => {
  expect(await depose(true)).toEqual([expect.stringMatching(/^warn .* 49\d\d ms.*lost leadership.*synchronous code$/)]);
});

test('a leader that a partition deposes does not blame its event loop', async () => {
  expect(await depose(false)).toEqual([]);
});

test.each(['a transfer', 'its removal'])('a leader does not blame an earlier block for %s', async (cause) => {
  const { node, block, unblock, warnings } = await blockableLeader();
  block();
  await cluster.clock.advance(152);
  unblock();
  await cluster.clock.advance(10);
  expect(node.status().role).toBe('leader');
  const handover = cause === 'a transfer' ? node.transferLeadership('2') : node.changeMembership({ remove: ['1'] });
  await cluster.clock.advance(1000);
  await handover;
  expect(node.status().role).not.toBe('leader');
  expect(warnings()).toEqual([]);
});
