import { readdirSync, rmSync } from 'node:fs';
import { describe, expect, test, vi } from 'vitest';
import { acceptCluster, archive, archiveStatus } from '../src/index.js';
import { chooseRetention } from '../src/archiver/retention.js';
import type { Backup } from '../src/files/format.js';
import { DAY_MS, gone, invalid, skewLocalClock, World } from './support.js';

/** An archive with a retention of 90 days, and a backup on each of the days 0, 20, 40 and 60. */
async function oldArchive() {
  const world = await World.start();
  const setAhead = skewLocalClock();
  const moments = [];
  const goTo = (day: number): void => setAhead((world.aheadMs = day * DAY_MS));
  for (const day of [0, 20, 40, 60]) {
    goTo(day);
    await world.call('put', 'a', day);
    await world.sync({ keepMs: 90 * DAY_MS });
    moments.push(world.moment());
  }
  const keepDays = async (): Promise<number> => (await archiveStatus(world.directory)).keepMs / DAY_MS;
  return { world, goTo, keepDays, first: moments[0]! };
}

describe('the retention', () => {
  test('applies to every later run that does not name one', async () => {
    const { world, goTo, keepDays, first } = await oldArchive();
    await world.backUp();
    await world.replace();
    await world.call('put', 'b', 1);
    await acceptCluster(world.client, world.directory);
    expect(await world.prices({ at: first })).toEqual({ a: 0 });
    expect(await keepDays()).toBe(90);
    goTo(115);
    await world.sync();
    expect((await world.feed())[0]).toBe('initial a:->20');
    expect(world.logged).toContain('archive_expired');
  });

  test('is shortened only with deleteOlder, after an error that says what it deletes', async () => {
    const { world, keepDays, first } = await oldArchive();
    const files = readdirSync(world.directory);
    for (const [keepMs, text] of [
      [360_000, /from 90 days to 6 minutes, which would delete 2 of 4 backups, and the history from 2.*Z to 2.*Z/],
      [89 * DAY_MS, /nothing yet/],
    ] as const)
      await expect(world.sync({ keepMs })).rejects.toMatchObject({ ...invalid, message: expect.stringMatching(text) });
    // People pass 0 to mean "unlimited".
    await expect(world.run({ keepMs: 0 }).done).rejects.toMatchObject(invalid);
    await expect(world.sync({ keepMs: 0 })).rejects.toMatchObject(invalid);
    await expect(archive(world.client, `${world.root}/new`, { keepMs: 0 })).rejects.toMatchObject(invalid);
    await expect(world.sync({ deleteOlder: true })).rejects.toMatchObject(invalid);
    expect(readdirSync(world.directory)).toEqual(files);

    await world.sync({ keepMs: 30 * DAY_MS, deleteOlder: true });
    await expect(world.prices({ at: first })).rejects.toMatchObject(gone);
    expect([await keepDays(), world.files('backup').length]).toEqual([30, 3]);
  });

  test('is stored when it gets longer, even if the cluster is unreachable', async () => {
    const { world, keepDays } = await oldArchive();
    world.client.close();
    await expect(world.sync({ keepMs: Infinity })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
    expect(await keepDays()).toBe(Infinity);
    await expect(world.sync({ keepMs: 365 * DAY_MS })).rejects.toMatchObject(invalid);
  });

  test('survives an erasure of the history', async () => {
    const { world, keepDays } = await oldArchive();
    await world.backUp({ keepMs: 0 });
    expect([await keepDays(), world.files('backup').length]).toEqual([90, 1]);
  });

  test.each([
    [[60, 20], 7, false],
    [[20], 7, false],
    [[1, 0], 0.004, false],
    [[8.5, 7.5, 0], 7, false],
    [[8.1, 7.1, 1.1], 7, true],
    [[60, 20], 90, true],
    // A typo and the usual retention can leave the same backups, so both need confirmation.
    [[90, 1], 0.004, false],
    [[1.04, 0.04], 0.5, false],
  ])('is unknown, with backups that are %j days old, and may become %d days: %s', (ages, days, isAccepted) => {
    const backups = ages.map((age) => Date.now() - age * DAY_MS).map((time) => ({ time, savedAt: time }) as Backup);
    const levels: string[] = [];
    const logger = (level: string): void => void levels.push(level);
    const settings = { keepMs: days * DAY_MS, deleteOlder: false, erases: false, once: true, logger };
    const stored = chooseRetention('archive', settings, undefined, backups);
    expect([stored, levels]).toEqual(isAccepted ? [settings.keepMs, ['info']] : [undefined, ['warn']]);
  });

  test('reveals the loss of the oldest files, until they would have expired', async () => {
    const { world, goTo } = await oldArchive();
    const lostSince = async (): Promise<unknown> => (await archiveStatus(world.directory)).lostSince;
    const { since } = (await archiveStatus(world.directory)).ranges[0]!;
    const kept = world.files('backup')[2]!.replace(/backup$/, '');
    for (const file of [...world.files('log'), ...world.files('backup')]) if (file < kept) rmSync(file);
    expect(await lostSince()).toEqual(since.time);
    await world.backUp();
    expect(world.logged.filter((event) => event === 'archive_corrupt')).toHaveLength(1);
    expect(await lostSince()).toEqual(since.time);
    goTo(131);
    await world.sync();
    expect(await lostSince()).toBeUndefined();
  });

  test.each([0, 30])('reports no loss after %d days have become 90 again', async (days) => {
    const { world } = await oldArchive();
    await world.sync({ keepMs: days * DAY_MS, deleteOlder: true });
    await world.sync({ keepMs: 90 * DAY_MS });
    expect(await archiveStatus(world.directory)).not.toHaveProperty('lostSince');
    expect(world.logged).not.toContain('archive_corrupt');
  });

  test('is unlimited, with a warning, if only the backups are left', async () => {
    const { world, goTo } = await oldArchive();
    for (const file of world.files('log')) rmSync(file);
    const logger = vi.fn();
    for (const day of [70, 80]) {
      goTo(day);
      await archive(world.client, world.directory, { once: true, logger });
    }
    expect(world.files('backup')).toHaveLength(6);
    expect(logger).toHaveBeenCalledWith('warn', expect.stringContaining('--keep'), { event: 'archive_retention' });
  });
});
