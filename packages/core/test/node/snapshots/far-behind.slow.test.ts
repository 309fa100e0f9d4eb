import { expect, onTestFinished, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import { recorder } from '../support/recorder.js';

const ENTRIES = 10_500;

// A state machine may keep data that its snapshots omit, such as the watch history, and only a replay rebuilds that data.
test.for(['no', 'an old'])('a new member replays a long log if the leader has %s snapshot', async (snapshot) => {
  const cluster = testCluster({ ids: ['1'], options: { retainedEntries: 0 } });
  onTestFinished(() => cluster.end());
  async function settled(work: Promise<unknown>): Promise<void> {
    let isDone = false;
    await Promise.all([work.finally(() => (isDone = true)), cluster.clock.until(() => isDone, 'the call ends')]);
  }
  const { node: leader } = await cluster.elect();
  if (snapshot === 'an old') await settled(leader.snapshot());
  await settled(Promise.all(Array.from({ length: ENTRIES }, () => leader.propose('x'))));

  const stateMachine = { ...recorder(), async restore() {} };
  const { node } = await cluster.join('2', { stateMachine });
  await settled(leader.changeMembership({ learners: ['2'], addresses: { 2: '127.0.0.1:7002' } }));
  await cluster.clock.until(() => node.status().appliedIndex === leader.status().lastIndex, 'the member catches up');
  expect(stateMachine.applied.length).toBe(ENTRIES);
});
