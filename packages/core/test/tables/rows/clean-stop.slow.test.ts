import { expect, test } from 'vitest';
import { withTraits } from '../../../src/internal.js';
import { traitsOf } from '../../../src/node/machine/traits.js';
import type { Options } from '../../node/support/cluster.js';
import { script } from '../support.js';
import { add, count, rows, startRows } from './support.js';
import type { Release } from './support.js';

async function start(options: Partial<Options> = {}, release: Release = rows()) {
  const t = await startRows(release, ['1'], options);
  async function write(calls: number, code: Parameters<typeof script>[0] = add): Promise<void> {
    const call = script(code);
    await t.run(
      t.node('1').proposeMany(
        Array.from({ length: calls }, () => call),
        { retry: false },
      ),
    );
  }
  return { ...t, write, status: () => t.node('1').status() };
}

test('clean stops keep the row entries, and the restarts replay none of them', async () => {
  const t = await start();
  for (const calls of [12_000, 10, 10]) {
    await t.write(calls);
    const { appliedIndex } = t.status();
    await t.restart('1', rows());
    expect(t.status()).toMatchObject({ firstIndex: 1, snapshotIndex: appliedIndex });
  }
  expect(await t.read('1', count)).toBe(12_020);
});

test('large rows after a restart do not make the kept entries look large', async () => {
  const t = await start();
  await t.write(30_000);
  for (const calls of [1, 200]) {
    await t.restart('1', rows());
    await t.write(calls, (db) => void db.b.set(String(add(db)), { text: 'x'.repeat(20_000) }));
  }
  await t.restart('1', rows());
  expect(t.status().firstIndex).toBe(1);
});

test('one large entry in a sample does not make the kept entries look large', async () => {
  const t = await start({ retainedEntries: 0 });
  await t.write(1);
  await t.run(t.node('1').snapshot());
  await t.clock.advance(10);
  const { firstIndex } = t.status();
  await t.write(1, (db) => void db.b.set('large', { text: 'x'.repeat(2_000_000) }));
  await t.write(20_000);
  for (let restart = 0; restart < 2; restart++) await t.restart('1', rows());
  await t.write(1);
  await t.restart('1', rows());
  expect(t.status().firstIndex).toBe(firstIndex);
});

test('a requested snapshot erases the entries that a stop has kept', async () => {
  const t = await start({ retainedEntries: 0 });
  await t.write(100);
  await t.restart('1', rows());
  const { index } = await t.run(t.node('1').snapshot());
  await t.clock.advance(10);
  expect(t.status().firstIndex).toBe(index + 1);
});

test('a clean stop compacts a log of commands', async () => {
  const release = rows({ replicate: 'commands' });
  const t = await start({ retainedEntries: 0 }, release);
  await t.write(100);
  const { appliedIndex } = t.status();
  await t.restart('1', release);
  expect(t.status().firstIndex).toBe(appliedIndex + 1);
});

test('a clean stop compacts a log of commands until the cluster has switched to rows', async () => {
  const previous = rows({ replicate: 'commands' });
  const t = await start({ retainedEntries: 0 }, previous);
  const held = { own: { commandVersions: { latest: 1, of: () => 0 } } };
  await t.restart('1', rows({ version: 2, previous }), held);
  await t.write(100);
  const { appliedIndex } = t.status();
  await t.restart('1', rows({ version: 2, previous }), held);
  expect(t.status().firstIndex).toBe(appliedIndex + 1);
});

// A process writes 10 entries of about 1 KB, and each threshold allows about 100.
test.each([{ snapshotThresholdEntries: 100 }, { snapshotThresholdBytes: 100_000 }])(
  'the log stays within %o if no process reaches that alone',
  async (threshold) => {
    const t = await start({ retainedEntries: 0, ...threshold });
    const lengths: number[] = [];
    for (let run = 0; run < 30; run++) {
      await t.write(10, (db) => void db.b.set(String(add(db)), { text: 'x'.repeat(1000) }));
      await t.restart('1', rows());
      lengths.push(t.status().lastIndex - t.status().firstIndex + 1);
    }
    expect(Math.max(...lengths)).toBeGreaterThan(80);
    expect(Math.max(...lengths)).toBeLessThan(130);
  },
);

test('a stop takes its snapshot even if the watch history is too large for an early one', async () => {
  const saved: unknown[] = [];
  const attachment = { covers: () => false, save: (from: unknown) => void saved.push(from) };
  const release = () => {
    const machine = rows()();
    return withTraits(machine, { ...traitsOf(machine), attachment: attachment as never });
  };
  const t = await start({ retainedEntries: 0 }, release);
  await t.write(100);
  const { appliedIndex } = t.status();
  saved.length = 0;
  await t.restart('1', release);
  expect(t.status()).toMatchObject({ firstIndex: 1, snapshotIndex: appliedIndex });
  // Without an index, the snapshot gets only the recent changes, which load quickly.
  expect(saved).toEqual([undefined]);
});
