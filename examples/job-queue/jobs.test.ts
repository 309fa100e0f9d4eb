import { stateMachineSuite, testStateMachine } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, test } from 'vitest';
import { jobs } from './jobs.ts';
import { jobs as v0 } from './jobs.v0.ts';

test('keeps an assignment through the migration, and lets only the latest worker finish the job', async () => {
  const old = testStateMachine(v0);
  await old.propose(['add', 'wash']);
  await old.propose(['take', old.now, 50]);
  const queue = await old.upgrade(jobs);
  await queue.advance(49);
  expect(await queue.propose(['claim', 50])).toBeNull();
  await queue.advance(1);
  expect(await queue.propose(['claim', 50])).toMatchObject({ id: 1, task: 'wash', attempt: 2 });
  expect(await queue.propose(['finish', 1, 1])).toBe(false);
  expect(await queue.propose(['finish', 1, 2])).toBe(true);
});

test('gives up a job after three attempts', async () => {
  const queue = testStateMachine(jobs);
  await queue.propose(['add', 'wash']);
  for (const attempt of [1, 2, 3]) {
    expect(await queue.propose(['claim', 60_000])).toMatchObject({ attempt });
    await queue.advance(60_000);
  }
  expect(await queue.read(['failed'])).toEqual(['wash']);
  expect(await queue.read(['waiting'])).toBe(0);
});

testSuite(
  stateMachineSuite({
    name: 'the jobs',
    create: jobs,
    commands: [1, 2, 3, 4, 5].flatMap((id) => [
      ['add', `job ${id}`] as const,
      ['claim', 15] as const,
      ['finish', id, 1 + (id % 2)] as const,
    ]),
    queries: [['waiting'] as const, ['failed'] as const],
  }),
);
