import { join } from 'node:path';
import { defineTables, systemClock } from '@raft/core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { readChanges, readRows, writeBackup } from '../src/index.js';
import { ByteMap } from '../src/readers/byte-map.js';
import { commands, tables } from './shop.js';
import { collect, World } from './support.js';

/** Counts the rows that readers list, read or write. Each takes a millisecond of the clock, and nothing else takes any time. */
async function measure(task: () => Promise<unknown>): Promise<{ total: number; longest: number }> {
  let [total, longest, start] = [0, 0, 0];
  const work = (): void => void (longest = Math.max(longest, ++total - start));
  const { get, keys, set } = ByteMap.prototype;
  const spies = [
    vi.spyOn(systemClock(), 'now').mockImplementation(() => total),
    vi.spyOn(ByteMap.prototype, 'get').mockImplementation(function (this: ByteMap, key) {
      return (work(), get.call(this, key));
    }),
    vi.spyOn(ByteMap.prototype, 'set').mockImplementation(function (this: ByteMap, key, value) {
      return (work(), set.call(this, key, value));
    }),
    vi.spyOn(ByteMap.prototype, 'keys').mockImplementation(function* (this: ByteMap) {
      for (const key of keys.call(this)) yield (work(), key);
    }),
  ];
  const tick = (): void => void ([start, timer] = [total, setImmediate(tick)]);
  let timer = setImmediate(tick);
  try {
    await task();
    return { total, longest };
  } finally {
    clearImmediate(timer);
    for (const spy of spies) spy.mockRestore();
  }
}

describe('the event loop keeps running', () => {
  test('while rows are replayed, listed, compared and written', async () => {
    const world = await World.start({ retainedEntries: 0 });
    await world.call('fill', 600, 1);
    await world.sync();
    await world.call('put', 'o1', 2);
    await world.node.snapshot();
    await world.sync();
    await Promise.all(Array.from({ length: 300 }, (_, n) => world.call('put', `o${n}`, 3)));
    await world.sync();
    await world.stop();
    const { directory, root } = world;
    const since = (await world.events())[0]!.index + 1;
    for (const [name, task] of Object.entries({
      readRows: () => collect(readRows(directory)),
      readChanges: () => collect(readChanges(directory, { since })),
      writeBackup: () => writeBackup(directory, join(root, 'restored')),
    })) {
      const { longest, total } = await measure(task);
      expect(total, `${name} has worked`).toBeGreaterThan(2000);
      expect(longest, `${name} has paused`).toBeLessThan(50);
    }
  });

  test('between the events of a difference', async () => {
    const world = await World.start();
    await world.call('fill', 3500, 1);
    await world.sync();
    await world.stop();
    // An event has 1,000 rows, and reads each twice.
    expect((await measure(() => world.events())).longest).toBeLessThan(2050);
  });
});

describe('a patch of a large row', () => {
  const note = 'x'.repeat(5000);

  /** Counts how often the text of a large row is parsed. */
  function countDecodes(): () => number {
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());
    return () => parse.mock.calls.splice(0).filter(([text]) => text.includes(note)).length;
  }

  test('costs only its own size in a restore, and in a feed before its start', async () => {
    const world = await World.start();
    await world.call('put', 'a', 0, note);
    await world.sync();
    let since = 0;
    for (let price = 1; price <= 30; price++) since = await world.call('reprice', 'a', price);
    await world.sync();
    await world.stop();
    const { cursor: after } = (await world.events()).at(-2)!;
    const decodes = countDecodes();
    expect(await collect(readRows(world.directory))).toEqual([{ table: 'orders', key: 'a', row: { price: 30, note } }]);
    expect(decodes()).toBe(2);
    for (const start of [{ after }, { since }]) {
      expect(await world.feed(start)).toEqual(['call a:29>30']);
      expect(decodes()).toBe(2);
    }
  });

  test('that was replayed is in a checkpoint, a gap and a backup, unless the row is replaced', async () => {
    const world = await World.start({ retainedEntries: 0 });
    const keys = ['kept', 'removed', 'replaced'];
    for (const key of keys) await world.call('put', key, 1, note);
    await world.sync();
    for (const key of keys) await world.call('reprice', key, 2);
    await world.call('remove', 'removed');
    const at = await world.call('put', 'replaced', 3);
    await world.backUp();
    const lost = await world.call('reprice', 'kept', 4);
    await world.sync();
    await world.call('reprice', 'kept', 1);
    await world.node.snapshot();
    await world.sync();

    const cursors = (await world.events()).map(({ cursor }) => cursor);
    expect(await world.feed({ after: cursors.at(-4) })).toEqual(['checkpoint', 'call kept:2>4', 'gap kept:4>1']);
    expect(await world.feed({ after: cursors.at(-2) })).toEqual(['gap kept:4>1']);
    expect(await world.prices({ at: at - 1 })).toMatchObject({ kept: 2 });
    const file = join(world.root, 'restored');
    await writeBackup(world.directory, file, { at: lost });
    expect((await collect(readRows(file))).map(({ row }) => row)).toEqual([{ price: 4, note }, { price: 3 }]);
  });

  test('is encoded once too many rows are decoded', async () => {
    const stateMachine = defineTables({
      version: 1,
      tables,
      commands: { ...commands, put: (db, key: string) => commands.put(db, key, 0, note.repeat(180)) },
      queries: {},
    });
    const world = await World.start({ stateMachine });
    const keys = Array.from({ length: 20 }, (_, n) => `k${n}`);
    for (const key of keys) await world.call('put', key, 0);
    await world.sync();
    for (const key of keys) await world.call('reprice', key, 1);
    await world.call('reprice', 'k0', 2);
    await world.sync();
    await world.stop();
    const decodes = countDecodes();
    expect(await world.prices()).toEqual({ ...Object.fromEntries(keys.map((key) => [key, 1])), k0: 2 });
    // Each row is decoded for its patch and for the result, and the oldest once more.
    expect(decodes()).toBe(2 * keys.length + 1);
  });
});
