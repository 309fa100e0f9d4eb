import {
  appendFileSync,
  fstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { crc32 } from '@raft/core/internal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { failWith, replaceCall } from '../../../tests/support/file-faults.js';
import { archive, archiveStatus, readChanges } from '../src/index.js';
import { archivedWorld, collect, DAY_MS, describeEvent, flipBit, gone, invalid, pricesOf, World } from './support.js';

const corrupt = { code: 'RAFT_STORAGE_CORRUPT' };
const truncate = (path: string): void => truncateSync(path, statSync(path).size >> 1);
const losses = [
  ['corrupt', flipBit],
  ['truncated', truncate],
  ['missing', rmSync],
] as const;

/** Archives each order in its own page, and returns the segment. */
async function archiveOrders(world: World, ...keys: string[]): Promise<string> {
  const archiver = world.run();
  for (const key of keys) {
    await world.call('put', key, 2, key.repeat(100));
    await expect.poll(() => world.prices()).toHaveProperty(key);
  }
  await archiver.stop();
  return world.files('log').at(-1)!;
}

describe('the directory', () => {
  test('has one writer at a time', async () => {
    const world = await World.start();
    await world.call('put', 'a', 1);
    const archiver = world.run();
    await world.untilLogged('archive_backup');
    await expect(world.sync()).rejects.toMatchObject({ code: 'RAFT_STORAGE_IN_USE' });
    await archiver.stop();
    await world.sync();
  });

  test('is private, where files have modes', async ({ skip }) => {
    skip(process.platform === 'win32', 'Windows has no permission bits');
    const world = await archivedWorld();
    expect(statSync(world.directory).mode & 0o777).toBe(0o700);
    for (const file of [...world.files('log'), ...world.files('backup')])
      expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  test('stays readable by its group once that is requested', async ({ skip }) => {
    skip(process.platform === 'win32', 'Windows has no permission bits');
    const umask = process.umask(0o077);
    onTestFinished(() => void process.umask(umask));
    const world = await archivedWorld();
    await world.sync({ groupReadable: true });
    await world.backUp();
    expect(statSync(world.directory).mode & 0o777).toBe(0o750);
    for (const file of [...world.files('log'), ...world.files('backup')])
      expect(statSync(file).mode & 0o777).toBe(0o640);
  });

  test('is only added to, even after a torn write', async () => {
    const world = await archivedWorld();
    const segment = await archiveOrders(world, 'b', 'c');
    truncateSync(segment, readFileSync(segment).lastIndexOf('ccc'));
    const contents = (): Buffer[] =>
      [world.files('backup')[0]!, ...world.files('log').filter((file) => file <= segment)].map((file) =>
        readFileSync(file),
      );
    const before = contents();
    expect(await world.feed()).toEqual(['initial a:->1', 'call b:->2']);
    await world.backUp();
    expect(contents()).toEqual(before);
    expect(await world.feed()).toEqual(['initial a:->1', 'call b:->2', 'call c:->2', 'checkpoint']);
    expect(world.logged).not.toContain('archive_corrupt');
  });

  test('is not misread if it has a later format', async () => {
    const world = await archivedWorld();
    const payload = Buffer.from('{"format":2}');
    const head = Buffer.alloc(12);
    head.writeUInt32LE(payload.length);
    head.writeUInt32LE(crc32(head.subarray(0, 4)), 4);
    head.writeUInt32LE(crc32(payload), 8);
    appendFileSync(join(world.directory, '0000000099.log'), Buffer.concat([head, payload]));
    for (const use of [() => world.prices(), () => world.feed(), () => world.sync()])
      await expect(use()).rejects.toMatchObject({ ...invalid, message: expect.stringContaining('upgrade') });
  });
});

describe('a segment', () => {
  test.each(losses)('that is %s fails readers until the archiver has turned it into a gap', async (_, lose) => {
    const world = await archivedWorld();
    const segment = await archiveOrders(world, 'b', 'c', 'd');
    const lost = (await world.events()).at(-1)!.index;
    await archiveOrders(world, 'e');
    if (lose === flipBit) flipBit(segment, 'bbb');
    else lose(segment);
    await expect(world.feed()).rejects.toMatchObject(corrupt);
    await expect(world.prices()).rejects.toMatchObject(gone);

    await world.sync();
    await world.call('put', 'f', 2);
    await world.sync();
    expect((await world.feed()).slice(-2)).toEqual([expect.stringMatching(/^gap .*d:->2 e:->2$/), 'call f:->2']);
    expect(Object.keys(await world.prices()).join('')).toBe('abcdef');
    await expect(world.prices({ at: lost })).rejects.toMatchObject(gone);
  });

  test.each([
    ['corrupt', (path: string) => flipBit(path, 'format')],
    ['missing', rmSync],
  ])('that describes a backup and is %s does not hide that backup', async (_, lose) => {
    const world = await archivedWorld({ retainedEntries: 0 });
    await world.call('put', 'b', 2);
    await world.node.snapshot();
    await world.sync();
    const [logs, backup] = [world.files('log'), world.files('backup').at(-1)!];
    const segment = logs[logs.indexOf(backup.replace(/backup$/, 'log')) + 1]!;
    await archiveOrders(world, 'c');
    lose(segment);
    expect(await world.feed()).toEqual(['initial a:->1', 'gap b:->2', 'call c:->2']);
  });

  test('that is the newest and corrupt is copied again from the cluster', async () => {
    const world = await archivedWorld();
    flipBit(await archiveOrders(world, 'b', 'c', 'd'), 'c'.repeat(100));
    await expect(world.feed()).rejects.toMatchObject(corrupt);
    await expect(world.prices()).rejects.toMatchObject(gone);
    await world.sync();
    expect(world.logged).toContain('archive_corrupt');
    expect(await world.feed()).toEqual(['initial a:->1', 'call b:->2', 'call c:->2', 'call d:->2']);
  });
});

describe('a backup', () => {
  test.each(losses)('that is the oldest and %s does not block the newer ones', async (_, lose) => {
    const world = await archivedWorld();
    await world.call('put', 'a', 2);
    await world.backUp();
    lose(world.files('backup')[0]!);
    expect(await world.feed()).toEqual(['initial a:->2']);
    expect(await world.prices()).toEqual({ a: 2 });
  });

  test.each(losses)('that is the newest and %s is replaced by the log, also for its cursors', async (_, lose) => {
    const world = await archivedWorld();
    await world.call('put', 'a', 2);
    await world.backUp();
    await world.call('put', 'a', 3);
    await world.sync();
    lose(world.files('backup')[1]!);
    expect(await world.prices()).toEqual({ a: 3 });
    const events = await world.events();
    expect(events).toHaveLength(4);
    for (const [at, { cursor }] of events.entries())
      expect(await world.events({ after: cursor })).toEqual(events.slice(at + 1));
  });

  test.each(losses)('that is the only one and %s is taken again', async (_, lose) => {
    const world = await archivedWorld();
    lose(world.files('backup')[0]!);
    await expect(world.feed()).rejects.toThrow(/^cannot read the /);
    await world.sync();
    expect(await world.feed()).toEqual(['initial a:->1']);
  });
});

describe('the disk', () => {
  test('ends the archiver when it is full, and recovers with a shorter keepMs', async () => {
    const world = await archivedWorld();
    await world.call('fill', 100, 1, 1000);
    await world.backUp();
    await world.call('put', 'b', 2);
    const usedBytes = (): number =>
      readdirSync(world.directory).reduce((sum, name) => sum + statSync(join(world.directory, name)).size, 0);
    const capacity = usedBytes();
    replaceCall('open', (open) => async (path, ...rest) => {
      const handle = await open(path, ...rest);
      const append = handle.appendFile.bind(handle);
      if (String(path).startsWith(world.directory))
        handle.appendFile = (data: Uint8Array) =>
          usedBytes() + data.length > capacity ? failWith('ENOSPC') : append(data);
      return handle;
    });
    await expect(world.runBriefly()).rejects.toMatchObject({ code: 'ENOSPC' });
    await world.sync({ keepMs: 0, deleteOlder: true });
    expect(await world.prices({ key: 'b' })).toEqual({ b: 2 });
  });

  test('can lose power during any write', async () => {
    const world = await World.start();
    const { directory } = world;
    /** What has been synced: the bytes of each inode, and the inode of each name. */
    const synced = new Map<number, Buffer>();
    let names = new Map<string, number>();
    const images: Map<string, Buffer>[] = [];
    const capture = (inode?: number, tail: Uint8Array = Buffer.alloc(0)): void => {
      const bytesOf = (each: number): Buffer =>
        Buffer.concat([synced.get(each) ?? Buffer.alloc(0), ...(each === inode ? [tail] : [])]);
      // The name of the torn file may be on disk before the directory is synced.
      const all = [...names, ...[...inodes()].filter(([, each]) => each === inode)];
      images.push(new Map(all.map(([name, each]) => [name, bytesOf(each)])));
    };
    const inodes = (): Map<string, number> =>
      new Map(
        readdirSync(directory)
          .filter((name) => /^\d/.test(name))
          .map((name) => [name, statSync(join(directory, name)).ino]),
      );
    replaceCall('open', (open) => async (path, ...rest) => {
      const handle = await open(path, ...rest);
      if (!String(path).startsWith(directory)) return handle;
      const [{ ino }, append] = [fstatSync(handle.fd), handle.appendFile.bind(handle)];
      handle.appendFile = async (data: Uint8Array) => {
        const half = data.subarray(0, data.length >> 1);
        // A file system may extend the file before it writes the data.
        capture(ino, images.length % 2 === 0 ? half : Buffer.concat([half], data.length));
        await append(data);
      };
      handle.sync = handle.datasync = async () => {
        if (path === directory) names = inodes();
        else synced.set(ino, readFileSync(path));
      };
      return handle;
    });
    await world.call('put', 'a', 1);
    await world.sync();
    const firstRun = images.length;
    await world.call('put', 'a', 2);
    await world.backUp();
    await world.call('put', 'a', 3);
    await world.sync();
    capture();
    await world.call('put', 'a', 4);

    expect(images.length).toBeGreaterThan(12);
    for (const [at, image] of images.entries()) {
      const copy = join(world.root, `image-${at}`);
      mkdirSync(copy);
      for (const [name, bytes] of image) writeFileSync(join(copy, name), bytes);
      if (at === images.length - 1) expect(await pricesOf(copy)).toEqual({ a: 3 });
      await archive(world.client, copy, { once: true });
      expect(await pricesOf(copy), `image ${at}`).toEqual({ a: 4 });
      expect(readdirSync(copy).filter((name) => name.endsWith('.partial'))).toEqual([]);
      const feed = (await collect(readChanges(copy))).map(describeEvent).filter((event) => event !== 'checkpoint');
      if (at >= firstRun)
        expect(feed, `image ${at}`).toEqual(['initial a:->1', 'call a:1>2', 'call a:2>3', 'call a:3>4']);
    }
  });
});

describe('erasure', () => {
  test('keepMs: 0 with backupEveryMs: 0 leaves no deleted value in any file', async () => {
    const world = await World.start();
    await world.call('put', 'early', 1, 'a secret');
    await world.sync();
    await world.call('put', 'late', 1, 'a secret');
    await world.sync();
    // A crash has left a backup that no header describes, and an unfinished one.
    for (const name of ['0000000050.backup', '0000000051.backup.0a1b2c3d.partial'])
      writeFileSync(join(world.directory, name), 'a secret');
    for (const key of ['early', 'late']) await world.call('remove', key);
    await world.call('put', 'kept', 2);
    expect(world.filesWith('a secret').length).toBeGreaterThan(4);
    await world.backUp({ keepMs: 0 });
    expect(world.filesWith('a secret')).toEqual([]);
    expect(await world.feed({ since: 0 })).toEqual(['initial kept:->2']);
  });
});

describe('archiveStatus', () => {
  test('tells a dead archiver from a quiet table', async () => {
    const world = await archivedWorld();
    const stopped = await archiveStatus(world.directory);
    const now = world.moment();
    expect(+stopped.completeUntil).toBeLessThan(+now);
    expect(stopped.bytes).toBeGreaterThanOrEqual(statSync(world.files('backup')[0]!).size);
    world.run();
    for (const time of [now, new Date(+now + 500)])
      await expect.poll(async () => +(await archiveStatus(world.directory)).completeUntil).toBeGreaterThan(+time);
  });

  test('measures the lag by the local clock', async () => {
    const world = await World.start();
    world.aheadMs = -DAY_MS;
    await world.restart();
    await world.call('put', 'a', 1);
    await world.sync();
    expect(Math.round((await archiveStatus(world.directory)).lagMs / DAY_MS)).toBe(1);
  });
});
