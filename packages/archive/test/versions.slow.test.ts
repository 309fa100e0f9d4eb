import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { defineObjects, defineStateMachine, defineTables, table } from '@raft/core';
import { describe, expect, test } from 'vitest';
import { archiveStatus, writeBackup } from '../src/index.js';
import { centsShop, commands, commandsShop, longNote, type Order, shop, tables } from './shop.js';
import { archivedWorld, gone, invalid, pricesOf, World } from './support.js';

const notRows = { ...invalid, message: expect.stringContaining('does not use defineTables') };

describe('a migration', () => {
  test('causes a backup, and no point between the two can be restored', async () => {
    const world = await archivedWorld();
    const before = await world.call('put', 'b', 2);
    await world.deploy(centsShop, 2);
    const between = await world.call('put', 'c', 3);
    await world.call('put', 'd', 4);
    await world.sync();
    const events = await world.events();
    expect(events.map(({ version }) => version)).toEqual([1, 1, undefined, undefined, 2]);
    expect((await world.feed()).slice(2)).toEqual(['call c:->3', 'call d:->4', 'migration a:1>100 b:2>200']);
    await expect(world.prices({ at: between })).rejects.toMatchObject(gone);
    expect(await world.prices()).toEqual({ a: 100, b: 200, c: 3, d: 4 });
    expect((await archiveStatus(world.directory)).ranges).toHaveLength(2);

    const file = join(world.root, 'restored');
    await writeBackup(world.directory, file, { at: before });
    await world.replace({ stateMachine: centsShop, restoreFrom: () => createReadStream(file) });
    await expect.poll(() => pricesOf(world.client)).toEqual({ a: 100, b: 200 });
  });

  test('is included in the first call that changes a migrated row', async () => {
    const world = await World.start();
    await world.call('put', 'a', 1, longNote);
    await world.sync();
    await world.deploy(centsShop, 2);
    await world.call('annotate', 'a', 'gift');
    await world.sync();
    expect(await world.feed()).toEqual(['initial a:->1', 'call a:1>100', 'migration']);
  });

  test('follows a table that is renamed in two steps', async () => {
    const world = await archivedWorld();
    const purchases = table<Order>();
    const moving = defineTables({
      version: 1,
      replicate: 'rows',
      tables: { ...tables, purchases },
      commands: {
        remove(db, key: string) {
          db.purchases.set(key, { ...db.orders.get(key)! });
          db.orders.delete(key);
        },
      },
      queries: {},
    });
    const renamed = defineTables({
      version: 2,
      previous: moving,
      replicate: 'rows',
      tables: { purchases },
      migrate: { orders: 'dropIfEmpty', users: 'drop' },
      commands: {},
      queries: {},
    });
    await world.call('register', 'ann');
    await world.restart({ stateMachine: moving });
    await world.call('remove', 'a');
    await world.deploy(renamed, 2);
    await world.sync();
    expect(await world.feed({ tables: ['orders'] })).toEqual(['initial a:->1', 'call a:1>-', 'migration']);
    expect(await world.feed({ tables: ['purchases'] })).toEqual(['initial', 'call a:->1', 'migration']);
    expect((await world.events()).at(-1)!.changes).toEqual([{ table: 'users', key: 'ann', before: { name: 'ann' } }]);
    expect(await world.prices({ tables: ['purchases'] })).toEqual({ a: 1 });
  });
});

describe('the archiver', () => {
  test('starts on a new cluster without any call', async () => {
    const world = await World.start();
    await world.sync();
    expect(await world.feed()).toEqual(['initial']);
    const file = join(world.root, 'restored');
    await writeBackup(world.directory, file);
    await world.call('put', 'a', 1);
    await world.sync();
    expect(await world.feed()).toEqual(['initial', 'call a:->1']);
    await world.replace({ restoreFrom: () => createReadStream(file) });
    await world.call('put', 'b', 2);
    expect(await pricesOf(world.client)).toEqual({ b: 2 });
  });

  test.each([
    ['tables that log commands', commandsShop],
    ['a state machine without tables', defineStateMachine({ initial: {}, commands: { put() {} }, queries: {} })],
    ['objects', defineObjects({ version: 1, initial: {}, commands: { put() {} }, queries: {} })],
  ])('refuses %s', async (_, stateMachine) => {
    const world = await World.start({ stateMachine });
    await world.call('put', 'a', 1);
    await expect(world.runBriefly()).rejects.toMatchObject(notRows);
    await expect(world.prices()).rejects.toMatchObject(invalid);
  });

  test('starts after a switch from commands to rows, and skips the logged commands', async () => {
    const world = await World.start({ stateMachine: commandsShop });
    await world.call('put', 'a', 1);
    const previous = commandsShop;
    await world.deploy(defineTables({ version: 2, previous, replicate: 'rows', tables, commands, queries: {} }), 2);
    await world.call('put', 'b', 2);
    await world.sync();
    expect(await world.feed({ since: 0 })).toEqual(['call', 'initial a:->1 b:->2']);
  });

  test.each([undefined, 1])(
    'starts after objects of version %s are split, and skips their entries',
    async (version) => {
      const previous = defineObjects({
        version,
        initial: { price: 0, note: longNote },
        commands: { put: (order, price: number) => void (order.price = price) },
        queries: {},
      });
      const world = await World.start({ stateMachine: previous });
      for (const key of ['a', 'orders/a']) for (const price of [1, 2]) await world.call('put', key, price);
      await world.call('$delete' as 'remove', 'orders/a');
      const split = ({ price }: Order) => ({ orders: { price } });
      const stateMachine = defineTables({ version: 2, previous, split, tables, commands, queries: {} } as never);
      await world.deploy(stateMachine, 2);
      await world.call('put', 'b', 3);
      await world.sync();
      for (const options of [{}, { stateMachine }])
        expect(await world.feed({ since: 0, ...options } as never)).toEqual(['call', 'initial a:->2 b:->3']);
    },
  );

  test('stops at a switch to commands, and continues with a gap after a switch back', async () => {
    const common = { tables, commands, queries: {} };
    const logging = defineTables({ version: 2, previous: shop, replicate: 'commands', ...common });
    const world = await archivedWorld();
    const last = await world.call('put', 'a', 2);
    await world.deploy(logging, 2);
    await world.call('put', 'a', 3);
    await expect(world.sync()).rejects.toMatchObject(notRows);
    await expect(world.feed()).rejects.toThrow('switched to a version that logs commands');
    await expect(world.prices()).rejects.toMatchObject(gone);
    expect(await world.prices({ at: last })).toEqual({ a: 2 });

    await world.deploy(defineTables({ version: 3, previous: logging, replicate: 'rows', ...common }), 3);
    await world.sync();
    expect(await world.feed()).toEqual(['initial a:->1', 'call a:1>2', 'gap a:2>3']);
  });
});
