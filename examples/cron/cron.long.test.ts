import { expect, test } from 'vitest';
import type { RunningProgram } from '../../tests/process/support/programs.js';
import { prepareExample } from '../../tests/support/examples.js';

/** The scheduled time and attempt of each run. A kill can interrupt a run, which then has a second attempt. */
const runsOf = (programs: readonly RunningProgram[]): string[] =>
  programs.flatMap((program) => program.output().match(/(?<=sending the report for ).+/g) ?? []);

test(
  'no attempt happens twice, and runs continue while each instance stops in turn',
  { timeout: 300_000 },
  async () => {
    const { start } = await prepareExample('cron/main.ts');
    const all = ['1', '2', '3'].map((id) => start(id));
    const awaitRuns = async (count: number): Promise<void> => {
      const before = runsOf(all).length;
      await expect.poll(() => runsOf(all).length).toBeGreaterThanOrEqual(before + count);
    };
    await awaitRuns(3);
    for (const [at, instance] of all.slice().entries()) {
      const isGraceful = at === 0;
      instance.kill(isGraceful ? 'SIGTERM' : 'SIGKILL');
      expect((await instance.ended).code).toBe(isGraceful ? 0 : 'SIGKILL');
      await awaitRuns(2);
      if (at < 2) all.push(start(`${at + 1}`));
    }
    const runs = runsOf(all);
    expect(runs).toEqual([...new Set(runs)]);
  },
);

test('runs as a single node without an id', async () => {
  const { start } = await prepareExample('cron/main.ts');
  const single = start();
  await single.says(/sending the report/);
  single.kill('SIGINT');
  expect((await single.ended).code).toBe(0);
});
