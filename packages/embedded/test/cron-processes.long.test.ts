import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'vitest';
import type { TestContext } from 'vitest';
import { launch, type RunningProgram } from '../../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { modes } from '../../../tests/support/modes.js';
import { isExhaustive } from '../../../tests/support/tier.js';
import { freePeers } from './support.js';

interface JobEvent {
  readonly name: 'slow' | 'fast';
  readonly event: 'start' | 'end' | 'abort';
  /** The scheduled time. */
  readonly time: number;
  readonly attempt: number;
  /** The true time. */
  readonly at: number;
}

interface Instance {
  readonly id: string;
  readonly program: RunningProgram;
  exitedAt: number;
}

// The exhaustive run takes minutes, because it uses the default TTL and grace period.
const settings = isExhaustive
  ? { slowMs: 20_000, slowPattern: '*/30 * * * * *' }
  : { slowMs: 1200, slowPattern: '*/2 * * * * *', ttlMs: 3000, closeGraceMs: 100 };
const skewsMs: Record<string, number> = isExhaustive ? { 1: 0, 2: 4000, 3: -4000 } : { 1: 0, 2: 400, 3: -400 };
const rounds = ['SIGTERM SIGTERM SIGTERM', 'SIGKILL SIGKILL'];
const polling = { timeout: 180_000, interval: 20 };

function eventsOf({ program }: Instance): JobEvent[] {
  return (program.output().match(/^\{"name".*\}$/gm) ?? []).map((line) => JSON.parse(line) as JobEvent);
}

/** Each attempt, with the true time at which it ended or its process exited. */
function attemptsOf(instances: readonly Instance[], name: JobEvent['name']) {
  const attempts = instances.flatMap((instance) => {
    const events = eventsOf(instance).filter((one) => one.name === name);
    return events.flatMap((start, index) => {
      if (start.event !== 'start') return [];
      const end = events[index + 1];
      assert.notEqual(end?.event, 'start', 'two attempts overlap in one process');
      return { ...start, instance, endedAt: end?.at ?? instance.exitedAt, isComplete: end?.event === 'end' };
    });
  });
  return attempts.toSorted((a, b) => a.at - b.at);
}

async function deployment(context: TestContext) {
  const [peers, directory] = [await freePeers(3), temporaryDirectory(context)];
  const instances: Instance[] = [];
  context.onTestFinished(async () => {
    for (const { program } of instances) program.kill('SIGKILL');
    await Promise.all(instances.map(({ program }) => program.ended));
  });
  async function start(id: string, given: object): Promise<void> {
    const options = { ...settings, id, peers, directory: join(directory, id), skewMs: skewsMs[id], ...given };
    const program = launch(
      process.execPath,
      [join(import.meta.dirname, 'cron-worker.mjs'), JSON.stringify(options)],
      {},
    );
    instances.push({ id, program, exitedAt: Infinity });
    await program.says(/^ready$/m, polling.timeout);
  }
  return { peers, instances, start };
}

const concurrently = { concurrent: true, timeout: isExhaustive ? 1_200_000 : 300_000 };

it('a deploy that retires a job, with a rollback in the middle, repeats no run', concurrently, async (context) => {
  const { expect } = context;
  const { peers, instances, start } = await deployment(context);
  const old = { slowMs: 300, slowPattern: '*/2 * * * * *', skewMs: 0, closeGraceMs: 5000 };
  const retiring = { ...old, retires: 'slow' };
  const completes = async (name: JobEvent['name'], count: number): Promise<void> => {
    const since = Date.now();
    const completed = () => attemptsOf(instances, name).filter(({ at, isComplete }) => isComplete && at > since);
    await expect.poll(() => completed().length, polling).toBeGreaterThanOrEqual(count);
  };
  async function replace(id: string, release: object): Promise<void> {
    const { program } = instances.findLast((one) => one.id === id)!;
    program.kill('SIGTERM');
    expect((await program.ended).code).toBe(0);
    await start(id, release);
  }

  await Promise.all(Object.keys(peers).map((id) => start(id, old)));
  await completes('slow', 2);
  await replace('1', retiring);
  await replace('1', old);
  await completes('slow', 2);
  await replace('1', retiring);
  const retiredAt = Date.now();
  await completes('fast', 5);
  for (const id of ['2', '3']) await replace(id, retiring);
  await completes('fast', 3);

  for (const name of ['slow', 'fast'] as const) {
    const times = attemptsOf(instances, name).map(({ time }) => time);
    expect(times).toEqual([...new Set(times)]);
  }
  expect(attemptsOf(instances, 'slow').filter(({ time }) => time > retiredAt)).toEqual([]);
});

it.for(modes)('skewed processes finish runs despite kills (thread: $thread)', concurrently, async (mode, context) => {
  const { expect } = context;
  const { peers, instances, start } = await deployment(context);
  const runningSlow = () => attemptsOf(instances, 'slow').find(({ endedAt }) => endedAt === Infinity);
  const completedSince = (name: JobEvent['name'], since: number) =>
    attemptsOf(instances, name).find(({ at, isComplete }) => isComplete && at > since);

  await Promise.all(Object.keys(peers).map((id) => start(id, mode)));
  for (const round of rounds) {
    for (const signal of round.split(' ') as NodeJS.Signals[]) {
      let victim: Instance | undefined;
      await expect.poll(() => (victim = runningSlow()?.instance), polling).toBeDefined();
      victim!.program.kill(signal);
      const { code } = await victim!.program.ended;
      victim!.exitedAt = Date.now();
      expect(code).toBe(signal === 'SIGTERM' ? 0 : signal);
      await start(victim!.id, mode);
    }
    const since = Date.now();
    const lastFault = Math.max(...instances.map(({ exitedAt }) => exitedAt).filter(Number.isFinite));
    // The takeover can start while the previous process is still exiting.
    const recoveredAt = lastFault - settings.slowMs;
    await expect
      .poll(() => completedSince('slow', recoveredAt) && completedSince('fast', since), polling)
      .toBeDefined();
  }

  for (const name of ['slow', 'fast'] as const) {
    const attempts = attemptsOf(instances, name);
    for (const [index, next] of attempts.slice(1).entries()) {
      const last = attempts[index]!;
      expect(next.at).toBeGreaterThanOrEqual(last.endedAt);
      if (next.time === last.time) {
        expect(next.attempt).toBeGreaterThan(last.attempt);
        continue;
      }
      expect([last.isComplete, next.time > last.time]).toEqual([true, true]);
      // A time is skipped only because a later one was due as well.
      if (next.attempt === 1) expect(next.at + skewsMs[next.instance.id]!).toBeGreaterThanOrEqual(next.time);
    }
  }
  expect(attemptsOf(instances, 'slow').some(({ attempt, isComplete }) => attempt > 1 && isComplete)).toBe(true);
});
