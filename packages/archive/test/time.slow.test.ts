import { describe, expect, test } from 'vitest';
import { archiveStatus } from '../src/index.js';
import { centsShop } from './shop.js';
import { archivedWorld, DAY_MS, gone, invalid, skewLocalClock } from './support.js';

describe('expiry', () => {
  test('keeps the newest backup that is older than seven days, and everything after it', async () => {
    const world = await archivedWorld();
    const setAhead = skewLocalClock();
    const moments = [];
    for (const day of [2, 4, 6, 8, 10]) {
      setAhead((world.aheadMs = day * DAY_MS));
      await world.call('put', 'a', day);
      await world.sync();
      moments.push(world.moment());
    }
    expect((await world.feed())[0]).toBe('initial a:->2');
    expect(world.files('backup')).toHaveLength(5);
    expect(await world.prices({ at: new Date(+moments[0]! + DAY_MS) })).toEqual({ a: 2 });
    await expect(world.prices({ at: new Date(+moments[0]! - DAY_MS) })).rejects.toMatchObject(gone);
  });

  test.each(['cluster', 'archiver'])("deletes nothing if only the %s's clock is a month ahead", async (whose) => {
    const world = await archivedWorld();
    await world.call('put', 'a', 2);
    await world.backUp();
    if (whose === 'cluster') world.aheadMs = 30 * DAY_MS;
    else skewLocalClock()(30 * DAY_MS);
    await world.call('put', 'a', 3);
    await world.backUp();
    expect((await world.feed())[0]).toBe('initial a:->1');
  });

  test('deletes nothing because of a backup that was taken while all clocks were a month behind', async () => {
    const world = await archivedWorld();
    const setAhead = skewLocalClock();
    for (const [price, days] of [
      [2, -30],
      [3, 0],
    ] as const) {
      setAhead((world.aheadMs = days * DAY_MS));
      await world.call('put', 'a', price);
      await world.backUp();
    }
    expect((await world.feed())[0]).toBe('initial a:->1');
  });

  test('is not blocked by a backup that was taken while all clocks were a year ahead', async () => {
    const world = await archivedWorld();
    const setAhead = skewLocalClock();
    for (const day of [365, 1, 9]) {
      setAhead((world.aheadMs = day * DAY_MS));
      await world.call('put', 'a', day);
      await world.backUp({ keepMs: day === 365 ? Infinity : 7 * DAY_MS, deleteOlder: true });
    }
    expect(world.files('backup')).toHaveLength(2);
  });
});

describe("the log's time", () => {
  test('is used in place of the clock of a leader that the voters overrule', async () => {
    const world = await archivedWorld({}, 3);
    world.aheadMsOf.set(world.node.id, 30 * DAY_MS);
    await world.call('put', 'a', 2);
    await world.backUp();
    const times = [
      +(await archiveStatus(world.directory)).completeUntil,
      ...(await world.events()).map(({ time }) => time),
    ];
    expect(Math.max(...times)).toBeLessThan(Date.now() + DAY_MS);
  });

  test.each([true, false])('is refused as a point if it occurred twice (archived in between: %s)', async (syncs) => {
    const world = await archivedWorld();
    const before = world.moment();
    world.aheadMs += 1000;
    await world.call('put', 'a', 2);
    world.aheadMs += 3_600_000;
    await world.call('put', 'a', 3);
    if (syncs) await world.sync();
    world.aheadMs -= 3_600_000;
    const index = await world.call('put', 'a', 4);
    const twice = world.moment();
    world.aheadMs += 2 * 3_600_000;
    await world.call('put', 'a', 5);
    const after = world.moment();
    await world.sync();

    const refusal = { ...invalid, message: expect.stringContaining('occurred twice') };
    await expect(world.prices({ at: twice })).rejects.toMatchObject(refusal);
    for (const bound of ['since', 'until']) await expect(world.feed({ [bound]: twice })).rejects.toMatchObject(refusal);
    expect(await world.prices({ at: before })).toEqual({ a: 1 });
    expect(await world.prices({ at: index })).toEqual({ a: 4 });
    expect(await world.prices({ at: after })).toEqual({ a: 5 });
    expect(await world.feed({ since: before })).toEqual(['call a:1>2', 'call a:2>3', 'call a:3>4', 'call a:4>5']);
  });

  test.each(['a backup', 'a version switch', 'only calls'])(
    'keeps the rows of each archived time through a small step back with %s',
    async (event) => {
      const world = await archivedWorld();
      const start = (world.frozenAt = +world.moment());
      await world.call('put', 'a', 2);
      world.frozenAt = start + 300;
      await world.sync();
      const points = [new Date(start), (await archiveStatus(world.directory)).completeUntil];
      world.frozenAt = start - 4000;
      await world.call('put', 'a', 3);
      if (event === 'a version switch') await world.deploy(centsShop, 2);
      await (event === 'a backup' ? world.backUp() : world.sync());
      await world.call('put', 'a', 4);
      world.frozenAt = start + 1000;
      await world.sync();
      for (const at of points) {
        expect(await world.prices({ at })).toEqual({ a: 2 });
        expect(await world.feed({ until: at })).toEqual(['initial a:->1', 'call a:1>2']);
      }
    },
  );

  test('is not complete while it stalls', async () => {
    const world = await archivedWorld();
    const at = new Date((world.frozenAt = +world.moment()));
    await world.call('put', 'a', 2);
    await world.sync();
    await expect(world.prices({ at })).rejects.toMatchObject(gone);
    await world.call('put', 'a', 3);
    world.frozenAt++;
    await world.sync();
    expect(await world.prices({ at })).toEqual({ a: 3 });
  });

  test('stalls during a small step back, so no point is ambiguous', async () => {
    const world = await archivedWorld();
    world.aheadMs += 4000;
    const before = world.moment();
    await world.call('put', 'a', 2);
    const after = world.moment();
    world.aheadMs -= 3000;
    await world.call('put', 'a', 3);
    world.aheadMs += 4000;
    await world.sync();
    expect(await world.prices({ at: before })).toEqual({ a: 1 });
    const times = (await world.events()).map(({ time }) => time);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(await world.prices({ at: new Date(Math.max(+after, times.at(-1)!)) })).toEqual({ a: 3 });
  });
});
