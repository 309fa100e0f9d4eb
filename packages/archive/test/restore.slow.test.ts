import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineObjects, defineStateMachine, defineTables, silent, startNode, structuredCodec, table } from '@raft/core';
import { saveBackup } from '@raft/storage-common';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, onTestFinished, test } from 'vitest';
import { archiveStatus, readRows, writeBackup } from '../src/index.js';
import { commands, commandsShop, longNote, shop, tables } from './shop.js';
import { archivedWorld, collect, gone, invalid, pricesOf, World } from './support.js';

describe('a restore', () => {
  test('has exactly the calls up to an index or a time', async () => {
    const world = await archivedWorld();
    const points = [];
    for (const price of [2, 3, 4, 5]) {
      points.push({ price, index: await world.call('put', 'a', price), time: world.moment() });
      if (price === 3) await world.backUp();
    }
    await world.sync();
    for (const { index, price, time } of points) {
      expect(await world.prices({ at: index - 1 })).toEqual({ a: price - 1 });
      expect(await world.prices({ at: index })).toEqual({ a: price });
      expect(await world.prices({ at: time })).toEqual({ a: price });
    }
    const { time } = (await world.events({ since: points[2]!.index }))[0]!;
    expect(await world.prices({ at: new Date(time) })).toEqual({ a: 4 });
    expect(await world.prices({ at: new Date(time - 1) })).toEqual({ a: 3 });
  });

  test('starts a cluster from the moment before a mistake', async () => {
    const world = await archivedWorld();
    const index = await world.call('put', 'b', 2, longNote);
    const at = world.moment();
    await world.call('remove', 'b');
    await world.sync();
    const file = join(world.root, 'restored');
    expect(await writeBackup(world.directory, file, { at })).toEqual({ index, time: +at });
    await world.replace({ restoreFrom: () => createReadStream(file) });
    await world.call('reprice', 'b', 3);
    expect(await pricesOf(world.client)).toEqual({ a: 1, b: 3 });
  });

  test('fails in a gap, before the archive and after it, and names the nearest points', async () => {
    const world = await archivedWorld({ retainedEntries: 0 });
    const [lost, lostAt] = [await world.call('put', 'a', 2), world.moment()];
    const last = await world.call('put', 'a', 3);
    await world.node.snapshot();
    await world.sync();
    const { ranges } = await archiveStatus(world.directory);
    expect(ranges).toHaveLength(2);
    const [before, after] = [ranges[0]!.until, ranges[1]!.since];
    const file = join(world.root, 'restored');
    writeFileSync(file, 'an earlier backup');
    const names = [before, after].map(({ index, time }) => `${time.toISOString()} (index:${index})`);
    const message = expect.stringContaining(names.join(' and '));
    for (const at of [lost, lostAt])
      await expect(writeBackup(world.directory, file, { at })).rejects.toMatchObject({ ...gone, message });
    for (const at of [0, new Date(0), last + 1, new Date(Date.now() + 60_000)])
      await expect(writeBackup(world.directory, file, { at })).rejects.toMatchObject(gone);
    expect(readFileSync(file, 'utf8')).toBe('an earlier backup');
    for (const at of [before.index, before.time]) expect(await world.prices({ at })).toEqual({ a: 1 });
    for (const at of [after.index, after.time]) expect(await world.prices({ at })).toEqual({ a: 3 });
  });

  test('reports its progress, and can be aborted', async () => {
    const world = await archivedWorld();
    for (const price of [2, 3, 4]) await world.call('fill', 100, price, 8000);
    await world.sync();
    const file = join(world.root, 'restored');
    const stopped = new AbortController();
    const aborting = { signal: stopped.signal, onProgress: () => stopped.abort() };
    await expect(writeBackup(world.directory, file, aborting)).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
    expect(existsSync(file)).toBe(false);

    const reports: { bytes: number; totalBytes: number }[] = [];
    const onProgress = (report: (typeof reports)[number]): void => void reports.push(report);
    await writeBackup(world.directory, file, { onProgress });
    for (const source of [world.directory, file, world.client]) {
      const bytes = reports.splice(0).map((report) => report.bytes);
      expect(bytes).toEqual(bytes.toSorted((a, b) => a - b));
      expect(new Set(bytes).size).toBeGreaterThan(2);
      await pricesOf(source, { onProgress });
      expect(reports.at(-1)!.bytes).toBe(reports.at(-1)!.totalBytes);
      await expect(pricesOf(source, { signal: stopped.signal })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
    }
  });
});

describe('the tables of a restored point', () => {
  /** `put` takes a table in place of a key. */
  const release = (...names: string[]) =>
    defineTables({
      version: 1,
      tables: Object.fromEntries(names.map((name) => [name, table<{ price: number }>()])),
      commands: { put: (db, name: string, price: number) => void db[name]!.set(name, { price }) },
      queries: { ready: () => true },
    });

  async function deploy(world: World, names: string[], written: string): Promise<void> {
    await world.restart({ stateMachine: release(...names) });
    await world.call('put', written, 2);
    await world.sync();
  }

  /** Starts a copy from the archive's latest point. */
  function restore(world: World, ...names: string[]): Promise<Record<string, unknown>> {
    return restoreAt(world, undefined, names);
  }

  async function restoreAt(world: World, at: number | undefined, names: string[]): Promise<Record<string, unknown>> {
    const file = join(world.root, `restored-${at}`);
    await writeBackup(world.directory, file, { at });
    const node = await startNode({
      id: 'copy',
      bootstrap: { copy: 'copy' },
      transport: memoryNetwork().transport,
      storage: memoryStorage(),
      stateMachine: release(...names),
      logger: silent,
      heartbeatIntervalMs: 5,
      electionTimeoutMs: { min: 10, max: 11 },
      restoreFrom: () => createReadStream(file),
    });
    onTestFinished(() => node.stop());
    await node.read(['ready'], { timeoutMs: 60_000 });
    return pricesOf(node);
  }

  test('include one that was added after another was removed', async () => {
    const world = await archivedWorld({ stateMachine: release('a', 'b') });
    await deploy(world, ['b'], 'b');
    await deploy(world, ['b', 'c'], 'c');
    expect(await restore(world, 'b', 'c')).toEqual({ a: 1, b: 2, c: 2 });
  });

  test.each([true, false])(
    'include an empty one, and omit one that was rolled back (archiver up: %s)',
    async (isUp) => {
      const world = await archivedWorld({ stateMachine: release('a', 'b') });
      for (const names of [['a', 'b', 'x'], ['a', 'b'], ['b']]) {
        await world.restart({ stateMachine: release(...names) });
        await world.call('put', names.at(-1)!, 2);
        if (isUp) await world.sync();
      }
      await deploy(world, ['b', 'c'], 'b');
      expect(world.files('backup')).toHaveLength(1);
      expect(await world.prices({ tables: ['c'] })).toEqual({});
      for (const names of [
        ['b', 'c'],
        ['b', 'c', 'd'],
      ])
        expect(await restore(world, ...names)).toEqual({ a: 1, b: 2, x: 2 });
    },
  );

  test('include one that was written before the archiver saw its release', async () => {
    const world = await archivedWorld({ stateMachine: release('a', 'b') });
    await world.restart({ stateMachine: release('b') });
    await world.call('put', 'b', 2);
    await world.restart({ stateMachine: release('b', 'c') });
    const at = await world.call('put', 'c', 2);
    await deploy(world, ['b'], 'b');
    await deploy(world, ['b', 'd'], 'b');
    const file = join(world.root, 'earlier');
    await writeBackup(world.directory, file, { at });
    await expect(pricesOf(file, { tables: ['d'] })).rejects.toThrow('the tables are: a, b, c');
  });

  test('include an empty one that the archiver saw only later, but not at the points that it had seen before', async () => {
    const world = await archivedWorld({ stateMachine: release('a', 'b') });
    const before = await world.call('put', 'b', 1);
    await world.sync();
    await world.restart({ stateMachine: release('b') });
    await world.call('put', 'b', 2);
    await world.restart({ stateMachine: release('b', 'c') });
    const at = await world.call('put', 'b', 3);
    await world.call('put', 'b', 4);
    await world.sync();
    expect(await restoreAt(world, at, ['b', 'c'])).toEqual({ a: 1, b: 3 });
    await expect(restoreAt(world, before, ['b', 'c'])).rejects.toThrow('if a was renamed');
  });

  test('omit one that was removed before the backup', async () => {
    const world = await archivedWorld({ stateMachine: release('a', 'b') });
    await deploy(world, ['b'], 'b');
    await world.backUp();
    await deploy(world, ['b', 'c'], 'b');
    expect(await restore(world, 'b', 'c')).toEqual({ a: 1, b: 2 });
  });

  test.each(['a', 'c'])('still reveal a rename of %s', async (renamed) => {
    const world = await archivedWorld({ stateMachine: release('a') });
    await deploy(world, ['a', 'c'], 'c');
    const names = ['a', 'c'].map((name) => (name === renamed ? 'd' : name));
    await expect(restore(world, ...names)).rejects.toThrow(`if ${renamed} was renamed`);
  });
});

describe('readRows', () => {
  test.each([
    ['rows', shop],
    ['commands', commandsShop],
  ])('reads a cluster and a backup that log %s', async (mode, stateMachine) => {
    const world = await World.start({ stateMachine });
    for (const key of ['b', 'a']) await world.call('put', key, 1);
    const file = join(world.root, 'saved');
    await saveBackup(world.client, file);
    for (const source of [world.client, world.node, file]) {
      expect(await collect(readRows(source))).toEqual(
        ['a', 'b'].map((key) => ({ table: 'orders', key, row: { price: 1 } })),
      );
      expect(await pricesOf(source, { key: 'b' })).toEqual({ b: 1 });
      expect(await pricesOf(source, { tables: ['users'] })).toEqual({});
      // Only a backup with rows lists its tables.
      const misspelled = { tables: ['ordres'], ...(mode === 'commands' && { stateMachine }) } as never;
      await expect(pricesOf(source, misspelled)).rejects.toThrow('the tables are: orders, users');
      await expect(pricesOf(source, { at: 1 })).rejects.toMatchObject(invalid);
    }
  });

  test.each([
    ['a state', defineStateMachine({ initial: {}, commands: { put() {} }, queries: {} })],
    ['a versioned state', defineStateMachine({ version: 1, initial: {}, commands: { put() {} }, queries: {} })],
    ['versioned objects', defineObjects({ version: 1, initial: {}, commands: { put() {} }, queries: {} })],
  ])('refuses a cluster and a backup with %s', async (_, stateMachine) => {
    const world = await World.start({ stateMachine });
    await world.call('put', 'a', 1);
    const file = join(world.root, 'saved');
    await saveBackup(world.client, file);
    for (const source of [world.client, file]) await expect(pricesOf(source)).rejects.toThrow(/uses? defineTables/);
  });

  test('rejects a misspelled table of an archive, but not one that a deploy has added since the backup', async () => {
    const world = await archivedWorld();
    const stateMachine = defineTables({
      version: 1,
      replicate: 'rows',
      tables: { ...tables, offers: table<{ price: number }>() },
      commands: { put: (db, key: string, price: number) => void db.offers.set(key, { price }) },
      queries: {},
    });
    await world.restart({ stateMachine });
    await world.call('put', 'sale', 2);
    await world.sync();
    expect(await world.prices({ tables: ['offers'] })).toEqual({ sale: 2 });
    await expect(world.prices({ tables: ['ordres'] })).rejects.toMatchObject(invalid);
    await expect(world.feed({ tables: ['ordres'] })).rejects.toMatchObject(invalid);
  });
});

describe('codecs', () => {
  const shopWith = (codec: ReturnType<typeof structuredCodec>) =>
    defineTables({ version: 1, replicate: 'rows', codec, tables, commands, queries: {} });

  test('structuredCodec needs no stateMachine', async () => {
    const world = await archivedWorld({ stateMachine: shopWith(structuredCodec()) });
    await world.call('put', 'b', 2, longNote);
    await world.call('reprice', 'b', Infinity);
    await world.backUp();
    expect(await world.prices()).toEqual({ a: 1, b: Infinity });
    expect((await world.feed()).at(-1)).toBe('checkpoint');
  });

  test('a custom codec is taken from stateMachine, and required', async () => {
    const stateMachine = shopWith({
      encode: (value) => Buffer.from(JSON.stringify(value ?? null)).toReversed(),
      decode: (bytes) => JSON.parse(Buffer.from(bytes.toReversed()).toString()),
    });
    const world = await archivedWorld({ stateMachine });
    await world.call('put', 'b', 2, longNote);
    await world.call('reprice', 'b', 3);
    await world.sync();
    const file = join(world.root, 'restored');
    await expect(world.feed()).rejects.toThrow('pass a stateMachine with that codec');
    await expect(writeBackup(world.directory, file)).rejects.toMatchObject(invalid);
    await writeBackup(world.directory, file, { stateMachine });
    expect((await collect(readRows(file, { stateMachine, tables: ['orders'] }))).map(({ row }) => row.price)).toEqual([
      1, 3,
    ]);
  });
});
