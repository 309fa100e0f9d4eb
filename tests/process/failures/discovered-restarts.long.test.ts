import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { modes } from '../../support/modes.js';
import { swept } from '../../support/tier.js';
import {
  discover,
  expectNoDuplicateRun,
  expectNoLostIncrement,
  Platform,
  port,
  readCounter,
} from '../support/platform.js';

const parent = await mkdtemp(join(tmpdir(), 'raft-restarts-'));
afterAll(() => rm(parent, { recursive: true, force: true }));

const ids = ['1', '2', '3'];

async function nextIncrement(platform: Platform): Promise<number> {
  const since = Date.now();
  const next = () => platform.events('incremented').find(({ at }) => at > since);
  await expect.poll(next).toBeDefined();
  return next()!.value;
}

test.for(swept(modes))(
  'a stopped cluster starts again at new addresses (thread: $thread)',
  async ({ thread }, context) => {
    const platform = await Platform.create(context);
    const startAll = () =>
      Promise.all(
        ids.map((id) => platform.start({ thread, discover, directory: join(parent, `moved-${thread}`, id) })),
      );
    const before = await startAll();
    await platform.settle();
    const kv = await platform.connect();
    await kv.set('kept', 'yes');
    const counter = await nextIncrement(platform);
    await Promise.all(before.map((instance) => instance.stop()));

    const after = await startAll();
    await platform.settle();
    expect(after.map(({ id }) => id)).toEqual(before.map(({ id }) => id));
    expect(await nextIncrement(platform)).toBeGreaterThan(counter);
    expect(await kv.get('kept')).toBeDefined();
    const addresses = Object.fromEntries(after.map(({ id, host }) => [id, `${host}:${port}`]));
    await expect.poll(async () => (await kv.members()).addresses).toEqual(addresses);
    await expect.poll(() => platform.events('run').at(-1)?.host).toBeOneOf(after.map(({ host }) => host));
    await Promise.all(after.map((instance) => instance.stop()));
    expectNoDuplicateRun(platform);
    // The majority may have stopped before it acknowledged the lock holder's write.
    expectNoLostIncrement(platform, 1);
  },
);

test('a rolling restart switches from peers to discover', async (context) => {
  const platform = await Platform.create(context);
  const hosts = ids.map(() => platform.newHost());
  const peers = Object.fromEntries(ids.map((id, index) => [id, `${hosts[index]}:${port}`]));
  const directoryOf = (index: number): string => join(parent, 'switched', String(index));
  const fixed = await Promise.all(
    ids.map((id, index) => platform.start({ id, peers, directory: directoryOf(index) }, hosts[index])),
  );
  const counter = await nextIncrement(platform);

  const from = Date.now();
  for (const [index, old] of fixed.entries()) {
    await old.stop();
    expect((await platform.start({ discover, directory: directoryOf(index) }, old.host)).id).toBe(old.id);
  }
  await platform.settle();
  const pauseMs = platform.longestPauseMs(from);

  // Members with fixed peers warn when one of them restarts. From now on, none does.
  const switchedAt = Date.now();
  for (const [index, old] of platform.instances.slice().entries()) {
    await old.stop();
    await platform.start({ discover, directory: directoryOf(index) });
  }
  await platform.start({ discover, directory: directoryOf(3) });
  await platform.settle();
  expect(await nextIncrement(platform)).toBeGreaterThan(counter);
  expect(await readCounter(await platform.connect())).toBeGreaterThan(counter);
  await platform.jobsHaveRun();
  expect(platform.problems(0).filter(({ level, at }) => level === 'error' || at >= switchedAt)).toEqual([]);
  console.log(
    `longest write pause: ${pauseMs} ms in the switch, ${platform.longestPauseMs(switchedAt)} ms in the next deploy`,
  );

  await Promise.all(platform.instances.slice().map((instance) => instance.stop()));
  expectNoDuplicateRun(platform);
  expectNoLostIncrement(platform);
});
