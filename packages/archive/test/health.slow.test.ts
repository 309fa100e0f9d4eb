import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { saveBackup } from '@raft/storage-common';
import { describe, expect, test } from 'vitest';
import { archiveStatus, writeBackup } from '../src/index.js';
import { archivedWorld, flipBit, gone, intercept, pricesOf, type World } from './support.js';

const soon = { interval: 10 };

/** Starts an archiver, and resolves once it has stored the order `b`. */
async function running(world: World, verifyEveryMs?: number): Promise<ReturnType<World['run']>> {
  const archiver = world.run({ verifyEveryMs });
  await world.call('put', 'b', 2, 'b'.repeat(100));
  await expect.poll(() => world.prices(), soon).toHaveProperty('b');
  return archiver;
}

describe('a running archiver', () => {
  test.each<[string, (world: World) => void]>([
    ['its segment is deleted', (world) => rmSync(world.files('log').at(-1)!)],
    ['its segment is emptied', (world) => truncateSync(world.files('log').at(-1)!)],
    ['its backup is deleted', (world) => rmSync(world.files('backup')[0]!)],
    ['all files are deleted', (world) => [...world.files('log'), ...world.files('backup')].map((file) => rmSync(file))],
  ])('warns and takes a backup if %s', async (_, lose) => {
    const world = await archivedWorld();
    const { id } = await archiveStatus(world.directory);
    await running(world);
    lose(world);
    await world.call('put', 'c', 3);
    await world.untilLogged('archive_backup', 2);
    expect(world.logged).toEqual(['archive_backup', 'archive_corrupt', ...world.logged.slice(2)]);
    expect(await world.prices()).toEqual({ a: 1, b: 2, c: 3 });
    expect((await archiveStatus(world.directory)).id).toBe(id);
  });

  test('ends if its directory is deleted', async () => {
    const world = await archivedWorld();
    const { done } = await running(world);
    rmSync(world.directory, { recursive: true });
    await world.call('put', 'c', 3);
    await expect(done).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test.each<[string, (world: World) => void]>([
    ['its only backup', (world) => flipBit(world.files('backup')[0]!)],
    ['a finished segment', (world) => flipBit(world.filesWith('early')[0]!, 'early')],
    ['the segment that it writes', (world) => flipBit(world.files('log').at(-1)!, 'bbb')],
  ])('replaces %s after a bit has flipped', async (_, corrupt) => {
    const world = await archivedWorld();
    await world.call('put', 'early', 1);
    await world.sync();
    await running(world, 0);
    corrupt(world);
    await world.untilLogged('archive_backup', 2);
    expect(world.logged).toContain('archive_corrupt');
    expect(await world.prices()).toEqual({ a: 1, early: 1, b: 2 });
  });

  test('makes the status fail for a corrupt backup that it cannot replace, until the file is restored', async () => {
    const world = await archivedWorld();
    const [file, copy] = [world.files('backup')[0]!, `${world.root}/copy`];
    cpSync(file, copy);
    const client = world.connect({ timeoutMs: 20 });
    await world.stop();
    world.run({ verifyEveryMs: 0 }, client);
    await world.untilLogged('archive_behind');
    const status = (): Promise<unknown> => archiveStatus(world.directory).then(() => 'ok', String);
    flipBit(file);
    await expect.poll(status, soon).toContain(`${file}, is corrupt`);
    writeFileSync(file, readFileSync(copy));
    await expect.poll(status, soon).toBe('ok');
  });

  test('removes the points that depend on older corrupt files from the status', async () => {
    const world = await archivedWorld();
    const indexes: number[] = [];
    for (const key of ['first', 'second', 'third']) {
      indexes.push(await world.call('put', key, 2));
      await world.call('put', 'a', 2);
      await world.backUp();
    }
    flipBit(world.files('backup')[0]!);
    flipBit(
      world.filesWith('third').find((file) => file.endsWith('.log'))!,
      'third',
    );
    const archiver = world.run({ verifyEveryMs: 0 });
    const listed = async (): Promise<boolean[]> => {
      const { ranges } = await archiveStatus(world.directory);
      return indexes.map((at) => ranges.some(({ since, until }) => since.index <= at && at <= until.index));
    };
    await expect.poll(listed, soon).toEqual([false, true, false]);
    await archiver.stop();
    await world.sync();
    expect(await listed()).toEqual([false, true, false]);
    await expect(world.prices({ at: indexes[2] })).rejects.toMatchObject(gone);
  });
});

test('a copy with an intact backup is readable, although its headers list that backup as corrupt', async () => {
  const world = await archivedWorld();
  const at = await world.call('put', 'a', 2);
  await world.call('put', 'a', 3);
  const file = world.files('backup')[0]!;
  const intact = readFileSync(file);
  flipBit(file);
  await world.sync();
  await expect(world.prices({ at })).rejects.toMatchObject(gone);
  writeFileSync(file, intact);
  expect(await world.prices({ at })).toEqual({ a: 2 });
  expect((await world.feed())[0]).toBe('initial a:->1');
});

test('a backup that stays unusable is reported, and fails a run with once', async () => {
  const world = await archivedWorld();
  const outdated = await buffer(world.client.backup());
  await world.call('put', 'a', 2);
  let attempts = 0;
  const client = intercept(world.client, {
    async *backup() {
      attempts++;
      yield outdated;
    },
  });
  await expect(world.sync({ backupEveryMs: 0 }, client)).rejects.toThrow("cannot use the cluster's backup: it ends at");
  expect([attempts, world.files('backup').length]).toEqual([3, 1]);
  expect(world.logged).toContain('archive_behind');
});

test('writeBackup leaves a newer backup of the cluster in place, and replaces an older one', async () => {
  const world = await archivedWorld();
  const file = `${world.root}/before.backup`;
  await world.call('put', 'a', 2);
  await saveBackup(world.client, file);
  await expect(writeBackup(world.directory, file)).rejects.toThrow('it has a newer backup of this cluster');
  expect(await pricesOf(file)).toEqual({ a: 2 });
  await world.call('put', 'a', 3);
  await world.sync();
  await writeBackup(world.directory, file);
  expect(await pricesOf(file)).toEqual({ a: 3 });
});
