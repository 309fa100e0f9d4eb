// Ephemeral instances run a job every second and a counter under a lock, while the platform replaces them.
import { expect, test } from 'vitest';
import { modes } from '../../support/modes.js';
import { isExhaustive, swept } from '../../support/tier.js';
import { discover, expectNoDuplicateRun, expectNoLostIncrement, Platform, readCounter } from '../support/platform.js';
import type { Instance } from '../support/platform.js';

const stop = (instances: readonly Instance[]) => Promise.all(instances.map((instance) => instance.stop()));
const isVoter = ({ id, status }: Instance): boolean => status!.voters.includes(id!);

test.for(swept(modes.toReversed()))(
  'jobs and locks survive deploys (thread: $thread)',
  { timeout: 900_000 },
  async (mode, context) => {
    const platform = await Platform.create(context);
    const { instances } = platform;
    const start = (count: number) =>
      Promise.all(Array.from({ length: count }, () => platform.start({ ...mode, discover, ephemeral: true })));
    const votersFirst = (): Instance[] => instances.toSorted((a, b) => Number(isVoter(b)) - Number(isVoter(a)));
    const killed: string[] = [];
    const report: string[] = [];
    let checkedUntil = 0;

    async function phase(name: string, action: () => Promise<unknown>): Promise<void> {
      const from = Date.now();
      platform.note(name);
      await action();
      await platform.settle();
      const seconds = ((Date.now() - from) / 1000).toFixed(1);
      await platform.jobsHaveRun();
      report.push(`${name}: took ${seconds} s, longest write pause ${platform.longestPauseMs(from)} ms`);
      const problems = platform
        .problems(checkedUntil)
        .filter(({ level }) => level === 'error' || killed.length === 0)
        // An ephemeral cluster warns when it forms, which it must do only once.
        .filter(({ event }) => event !== 'cluster_formed' || checkedUntil > 0);
      checkedUntil = Date.now();
      expect.soft(problems, name).toEqual([]);
    }

    await phase('start three at once', () => start(3));
    // This client stays idle while every address changes.
    const kv = await platform.connect();
    await kv.set('kept', 'yes');

    await phase('surge rolling deploy', async () => {
      for (const old of instances.slice()) {
        await start(1);
        await old.stop();
      }
    });
    const added = isExhaustive ? 7 : 4;
    await phase(`3 to ${3 + added}`, () => start(added));
    await phase('back to 3, stopping all voters at once', () => stop(votersFirst().slice(0, added)));
    await phase('blue-green', async () => {
      const blue = instances.slice();
      await start(3);
      await stop(blue);
    });
    await phase('3 to 2', () => instances[0]!.stop());
    await phase('2 to 1', () => votersFirst()[0]!.stop());
    await phase('1 to 3', () => start(2));
    for (let kill = 1; kill <= (isExhaustive ? 3 : 2); kill++) {
      await phase(`kill ${kill} and replace`, async () => {
        killed.push(instances[0]!.host);
        await instances[0]!.stop('SIGKILL');
        await start(1);
      });
    }

    const endedAt = Date.now();
    await expect.poll(() => platform.events('incremented').at(-1)?.at).toBeGreaterThan(endedAt);
    const acknowledged = Math.max(...platform.events('incremented').map(({ value }) => value));
    expect(await readCounter(kv)).toBeGreaterThanOrEqual(acknowledged);
    expect(await kv.get('kept')).toBeDefined();
    await stop(instances.slice());

    expectNoDuplicateRun(platform, killed);
    expectNoLostIncrement(platform, killed.length);
    console.log([...report, `${platform.events('run').length} runs, ${acknowledged} increments`].join('\n'));
  },
);
