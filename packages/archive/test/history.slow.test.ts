import { createReadStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { rowLogStarts } from '@raft/service/internal';
import { describe, expect, test } from 'vitest';
import { acceptCluster, archiveStatus, writeBackup } from '../src/index.js';
import { archivedWorld, changed, flipBit, intercept, invalid, World } from './support.js';

describe('another history', () => {
  test('of an empty cluster stops the archiver, and does not become the latest state', async () => {
    const world = await archivedWorld();
    await world.replace();
    for (let n = 0; n < 5; n++) await world.call('put', 'b', n);
    await expect(world.runBriefly()).rejects.toMatchObject(changed);
    expect(await world.prices()).toEqual({ a: 1 });
  });

  test.each([
    ['corrupt', flipBit],
    ['missing', rmSync],
  ])('stops the archiver even if the only backup is %s', async (_, lose) => {
    const world = await archivedWorld();
    lose(world.files('backup')[0]!);
    await world.replace();
    await world.call('put', 'b', 2);
    await expect(world.sync()).rejects.toMatchObject(changed);
    await acceptCluster(world.client, world.directory);
    expect(await world.prices()).toEqual({ b: 2 });
  });

  test.each([0, 1, 5])('is detected after the disk is reverted, and %i calls repeat the term', async (calls) => {
    const world = await archivedWorld();
    const revert = await world.copyDisks();
    await world.call('put', 'lost', 2);
    await world.sync();
    await revert();
    for (let n = 0; n < calls; n++) await world.call('put', 'kept', n);
    await expect(world.sync({}, world.connect())).rejects.toMatchObject(changed);
  });

  test('is detected if the index, the term and the last entry all repeat', async () => {
    const world = await archivedWorld();
    const revert = await world.copyDisks();
    const endWithEmptyEntry = async (key: string): Promise<object> => {
      world.moment();
      await world.call('put', key, 2);
      await world.restart();
      await expect
        .poll(() => world.node.status())
        .toSatisfy(({ appliedIndex, lastIndex }) => appliedIndex === lastIndex);
      const { lastIndex, term } = world.node.status();
      return { lastIndex, term };
    };
    const end = await endWithEmptyEntry('lost');
    await world.sync();
    await revert();
    expect(await endWithEmptyEntry('kept')).toEqual(end);
    await expect(world.sync({}, world.connect())).rejects.toMatchObject(changed);
  });

  test('is detected by the last entry if the time repeats too', async () => {
    const world = await archivedWorld();
    world.frozenAt = +world.moment();
    const revert = await world.copyDisks();
    const index = await world.call('put', 'lost', 2);
    await world.sync();
    await revert();
    expect(await world.call('put', 'kept', 2)).toBe(index);
    await expect(world.sync({}, world.connect())).rejects.toMatchObject(changed);
  });

  test('that no mark can reveal arrives as a gap with the next backup', async () => {
    const world = await archivedWorld();
    world.frozenAt = +world.moment();
    const revert = await world.copyDisks();
    for (const key of ['lost', 'same']) await world.call('put', key, 2);
    await world.sync();
    await revert();
    for (const key of ['kept', 'same']) await world.call('put', key, 2);
    await world.sync({ backupEveryMs: 0 }, world.connect());
    expect((await world.feed()).at(-1)).toBe('gap kept:->2 lost:2>-');
    expect((await world.feed({ key: 'lost' })).at(-1)).toBe('gap lost:2>-');
  });

  test('does not get into the archive if the server restarts during a backup', async () => {
    const world = await archivedWorld();
    const revert = await world.copyDisks();
    await world.call('put', 'real', 2);
    const client = intercept(world.client, {
      async *backup(options) {
        await revert();
        for (let n = 0; n < 3; n++) await world.call('put', 'other', n);
        yield* world.connect().backup(options);
      },
    });
    await expect(world.sync({ backupEveryMs: 0 }, client)).rejects.toMatchObject(changed);
    expect(world.files('backup')).toHaveLength(1);
    expect(await world.feed()).toEqual(['initial a:->1', 'call real:->2']);
  });

  test('does not get into the archive through a backup of entries that were then lost', async () => {
    const world = await archivedWorld();
    let backups = 0;
    let downloading: Promise<unknown> | undefined;
    const download = async (): Promise<Uint8Array[]> => {
      const revert = await world.copyDisks();
      await world.call('put', 'lost', 2);
      const chunks = [];
      for await (const chunk of world.connect().backup()) chunks.push(chunk);
      await revert();
      for (const price of [3, 4]) await world.call('put', 'kept', price);
      return chunks;
    };
    const client = intercept(world.client, {
      // The archiver sees nothing of the lost entries, so the cluster still continues its log.
      readRowLog: async (...request) => (await downloading, world.client.readRowLog(...request)),
      async *backup(options) {
        yield* backups++ === 0 ? await (downloading = download()) : world.client.backup(options);
      },
    });
    await world.sync({ backupEveryMs: 0 }, client);
    expect(await world.prices()).toEqual({ a: 1, kept: 4 });
    expect(await world.feed()).toEqual(['initial a:->1', 'call kept:->3', 'call kept:3>4', 'checkpoint']);
  });
});

describe('the option accept', () => {
  const changeOf = async (world: World, accept?: string): Promise<string> => {
    const error = await world.sync({ accept }).then(() => expect.unreachable('the change was accepted'), String);
    return /--accept (\S+)$/.exec(error)![1]!;
  };

  test('applies only to the change whose error has named it', async () => {
    const world = await archivedWorld();
    await world.replace();
    await world.call('put', 'b', 2);
    const accept = await changeOf(world, 'none');
    await world.sync({ accept });
    expect(await world.prices()).toEqual({ b: 2 });

    const revert = await world.copyDisks();
    await world.call('put', 'lost', 3);
    await world.sync({ accept });
    await revert();
    world.client = world.connect();
    const next = await changeOf(world, accept);
    await world.replace();
    await changeOf(world, next);
    expect(await world.prices()).toEqual({ b: 2, lost: 3 });
  });

  test('does not apply to a cluster that has replaced the named one meanwhile', async () => {
    const world = await archivedWorld();
    await world.replace();
    const accept = await changeOf(world);
    let hasReplaced = false;
    const client = intercept(world.client, {
      async readRowLog(...request) {
        if (request[0].start === rowLogStarts.newest && !hasReplaced) {
          hasReplaced = true;
          await world.replace();
          await world.call('put', 'b', 2);
        }
        return world.client.readRowLog(...request);
      },
    });
    await expect(world.sync({ accept }, client)).rejects.toMatchObject(changed);
  });
});

describe('acceptCluster', () => {
  test('continues with a restored cluster, tells consumers the difference, and keeps the earlier points', async () => {
    const world = await archivedWorld();
    const at = world.moment();
    await world.call('put', 'b', 2);
    const mistake = world.moment();
    await world.sync();
    const { cursor: after } = (await world.events()).at(-1)!;
    const file = join(world.root, 'restored');
    await writeBackup(world.directory, file, { at });
    await world.replace({ restoreFrom: () => createReadStream(file) });
    await expect(world.sync()).rejects.toMatchObject(changed);

    await acceptCluster(world.client, world.directory);
    await world.call('put', 'c', 3);
    await world.sync();
    expect(await world.feed({ after })).toEqual(['gap b:2>-', 'call c:->3']);
    expect(await world.prices()).toEqual({ a: 1, c: 3 });
    expect(await world.prices({ at: mistake })).toEqual({ a: 1, b: 2 });

    await world.replace();
    await expect(world.sync()).rejects.toMatchObject(changed);
  });

  test('leaves an index ambiguous if both histories have it', async () => {
    const world = await archivedWorld();
    const revert = await world.copyDisks();
    const index = await world.call('put', 'lost', 2);
    await world.sync();
    await revert();
    world.client = world.connect();
    await acceptCluster(world.client, world.directory);
    await world.call('put', 'kept', 3);
    await world.sync();
    await expect(world.prices({ at: index })).rejects.toThrow('before and after the cluster was replaced');
    for (const bound of ['since', 'until']) await expect(world.feed({ [bound]: index })).rejects.toMatchObject(invalid);
    expect((await world.feed()).slice(2)).toEqual(['gap lost:2>-', 'call kept:->3']);
  });

  test('changes nothing if the history is the same, and needs an archive', async () => {
    const world = await World.start();
    await expect(acceptCluster(world.client, world.directory)).rejects.toMatchObject(invalid);
    await world.call('put', 'a', 1);
    await world.sync();
    await world.call('put', 'a', 2);
    await acceptCluster(world.client, world.directory);
    expect(await world.feed()).toEqual(['initial a:->1', 'call a:1>2']);
    expect((await archiveStatus(world.directory)).ranges).toHaveLength(1);
  });
});
