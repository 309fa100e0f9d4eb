import { stateMachineSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, test } from 'vitest';
import { jobs } from './jobs.ts';

test('reassigns a job after its timeout, and lets only the latest worker finish it', () => {
  const machine = jobs();
  const apply = (...command: Parameters<typeof machine.codec.encode>[0]) =>
    machine.apply([{ index: 1, term: 1, command }]);
  expect(apply('add', 'wash')).toEqual([1]);
  expect(apply('take', 1000, 50)).toMatchObject([{ id: 1, task: 'wash', attempt: 1 }]);
  expect(apply('take', 1049, 50)).toEqual([null]);
  expect(apply('take', 1050, 50)).toMatchObject([{ id: 1, attempt: 2 }]);
  expect(apply('finish', 1, 1)).toEqual([false]);
  expect(apply('finish', 1, 2)).toEqual([true]);
  expect(apply('take', 2000, 50)).toEqual([null]);
});

testSuite(
  stateMachineSuite({
    name: 'the jobs',
    create: jobs,
    commands: [0, 10, 20, 30, 40].flatMap((now) => [
      ['add', `job of ${now}`] as const,
      ['take', now, 15] as const,
      ['finish', 1 + now / 20, 1] as const,
    ]),
    queries: [['waiting'] as const],
  }),
);
