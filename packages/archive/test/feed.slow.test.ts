import { cpSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { replaceCall } from '../../../tests/support/file-faults.js';
import { acceptCluster, archiveStatus, type ChangesOptions, readChanges } from '../src/index.js';
import { centsShop, longNote } from './shop.js';
import { archivedWorld, collect, DAY_MS, flipBit, follow, gone, intercept, invalid, World } from './support.js';

/** Each cursor must yield exactly the events after its own. */
async function expectResumable(world: World, options: ChangesOptions = {}): Promise<void> {
  const events = await world.events(options);
  for (const [at, { cursor }] of events.entries())
    expect(await world.events({ ...options, after: cursor }), `after event ${at}`).toEqual(events.slice(at + 1));
}

describe('calls', () => {
  test('have whole rows although the log has patches, and leave out rejected calls', async () => {
    const world = await World.start();
    await world.call('put', 'a', 1, longNote);
    await world.sync();
    const [since, index, until] = [world.moment(), await world.call('reprice', 'a', 2), world.moment()];
    await expect(world.call('fail', 'b')).rejects.toThrow('out of stock');
    await world.call('remove', 'a');
    await world.sync();

    const [first, second] = [1, 2].map((price) => ({ price, note: longNote }));
    const events = await world.events();
    expect(events.map(({ changes }) => changes)).toEqual([
      [{ table: 'orders', key: 'a', after: first }],
      [{ table: 'orders', key: 'a', before: first, after: second }],
      [{ table: 'orders', key: 'a', before: second }],
    ]);
    expect(events[1]).toMatchObject({ cause: 'call', call: ['reprice', 'a', 2], index, version: 1 });
    expect(events[2]!.call).toEqual(['remove']);
    expect(events[1]!.time).toSatisfy((time: number) => +since < time && time < +until);
  });

  test('are not affected by a consumer that changes the rows it gets', async () => {
    const world = await World.start();
    await world.call('put', 'a', 1, longNote);
    await world.sync();
    for (const price of [2, 3]) await world.call('reprice', 'a', price);
    await world.sync();
    const notes = [];
    for await (const { changes } of readChanges(world.directory)) {
      notes.push(changes[0]!.after!['note']);
      changes[0]!.after!['note'] = 'changed';
    }
    expect(notes).toEqual([longNote, longNote, longNote]);
  });

  test('can be selected by table, key, time and index', async () => {
    const world = await archivedWorld();
    await world.call('register', 'a');
    const [start, first] = [world.moment(), await world.call('put', 'b', 2)];
    const [second, end] = [await world.call('put', 'a', 3), world.moment()];
    await world.call('put', 'a', 4);
    await world.sync();
    expect(await world.feed({ tables: ['orders'], key: 'a' })).toEqual(['initial a:->1', 'call a:1>3', 'call a:3>4']);
    expect(await world.feed({ tables: ['users'] })).toEqual(['initial', 'call a:->-']);
    expect(await world.feed({ since: first, until: second })).toEqual(['call b:->2', 'call a:1>3']);
    expect(await world.feed({ since: start, until: end })).toEqual(['call b:->2', 'call a:1>3']);
    expect(await world.feed({ since: first, until: second, follow: true })).toHaveLength(2);
    expect(await world.feed({ since: start, until: end, follow: true })).toHaveLength(2);
  });
});

test('until fails instead of yielding an incomplete feed', async () => {
  const world = await World.start();
  const early = world.moment();
  await world.call('put', 'a', 1);
  await world.sync();
  const index = await world.call('put', 'a', 2);
  await expect(world.feed({ until: index })).rejects.toMatchObject(gone);
  await expect(world.feed({ until: world.moment() })).rejects.toMatchObject(gone);
  await world.sync();
  expect(await world.feed({ until: index })).toEqual(['initial a:->1', 'call a:1>2']);
  await expect(world.feed({ until: early })).rejects.toMatchObject(gone);
  await expect(world.feed({ since: 0, until: early })).rejects.toMatchObject(gone);
  await expect(world.feed({ since: index, until: index - 1 })).rejects.toMatchObject(invalid);
  await expect(world.feed({ since: Date.now() })).rejects.toThrow('looks like a time');
});

test('since fails once its calls have expired, unless it asks for whatever there is', async () => {
  const world = await archivedWorld();
  const [time, index] = [world.moment(), await world.call('put', 'eve', 2)];
  world.moment();
  await world.call('remove', 'eve');
  await world.sync();
  await world.backUp({ keepMs: 0 });
  for (const since of [time, index])
    for (const follow of [false, true])
      await expect(world.feed({ since, follow, key: 'eve' })).rejects.toMatchObject({
        ...gone,
        message: expect.stringContaining('it begins at'),
      });
  const start = (await archiveStatus(world.directory)).ranges[0]!.since;
  for (const since of [0, new Date(0), start.index, start.time])
    expect(await world.feed({ since })).toEqual(['initial a:->1']);
});

test('a period before the first backup fails if the log has only a part of it', async () => {
  const world = await World.start({ retainedEntries: 0 });
  const since = world.moment();
  await world.call('put', 'a', 1);
  await world.node.snapshot();
  world.moment();
  await world.call('put', 'a', 2);
  const until = world.moment();
  await world.sync();
  await expect(world.feed({ since, until })).rejects.toMatchObject(gone);
  expect(await world.feed({ since: 0, until })).toEqual(['call']);
});

test('an index belongs to the history that has it, or else to the newest', async () => {
  const world = await World.start({ retainedEntries: 0 });
  for (let price = 1; price <= 20; price++) await world.call('put', 'old', price);
  await world.node.snapshot();
  const early = await world.call('put', 'old', 21);
  await world.call('put', 'old', 22);
  await world.sync();
  await world.replace();
  await world.call('put', 'a', 1);
  await acceptCluster(world.client, world.directory);
  const { index } = (await world.events()).at(-1)!;
  expect(await world.feed({ since: index + 1 })).toEqual([]);
  expect(await world.feed({ since: early })).toEqual(['call', 'call', 'initial old:->22', 'gap a:->1 old:22>-']);
  await expect(world.feed({ since: world.moment() })).rejects.toMatchObject(gone);
});

/** Each history then has the same indexes. */
const fromIndex1 = { bootstrapFromClock: false };

test('an index that two histories have is refused, even among the calls before the first backup', async () => {
  const world = await World.start(fromIndex1);
  for (let price = 1; price <= 20; price++) await world.call('put', 'old', price);
  await world.sync();
  await world.replace();
  await acceptCluster(world.client, world.directory);
  const index = await world.call('put', 'a', 1);
  await world.sync();
  for (const period of [{ since: index }, { since: index + 1 }, { until: index }])
    await expect(world.feed(period)).rejects.toThrow('before and after the cluster was replaced');
});

test('the calls of a history without a backup can be selected by index', async () => {
  const world = await World.start(fromIndex1);
  for (let price = 1; price <= 10; price++) await world.call('put', 'old', price);
  const [since, until] = [await world.call('put', 'old', 11), await world.call('put', 'old', 12)];
  await world.call('put', 'old', 13);
  const failing = intercept(world.client, { backup: () => expect.unreachable('no backup') });
  await expect(world.sync({}, failing)).rejects.toThrow('no backup');
  await world.replace();
  await world.sync();
  expect((await world.events({ since, until })).map(({ call }) => call?.[2])).toEqual([11, 12]);
});

test('an index beyond the end may be in a history that is accepted during the read', async () => {
  const world = await archivedWorld(fromIndex1);
  const feed = readChanges(world.directory, { until: 40 });
  await feed.next();
  await world.replace();
  await acceptCluster(world.client, world.directory);
  const prices: number[] = [];
  for (let price = 1; (await world.call('put', 'b', price)) <= 40; price++) prices.push(price);
  await world.sync();
  expect((await collect(feed)).flatMap(({ call }) => call?.[2] ?? [])).toEqual(prices);
});

test('a period may end in what the archive has gained during the read', async () => {
  const world = await archivedWorld();
  await world.call('put', 'a', 2);
  const until = world.moment();
  world.frozenAt = until.getTime() + 1;
  const feed = readChanges(world.directory, { until });
  await feed.next();
  await world.sync();
  expect((await collect(feed)).map(({ call }) => call?.[2])).toEqual([2]);
});

test('a period before the first backup fails if it has a gap', async () => {
  const world = await World.start({ retainedEntries: 0 });
  const since = world.moment();
  await world.call('put', 'a', 1);
  const beforeGap = world.moment();
  await world.call('put', 'a', 2);
  const failing = intercept(world.client, { backup: () => expect.unreachable('no backup') });
  await expect(world.sync({}, failing)).rejects.toThrow('no backup');
  await world.call('put', 'a', 3);
  const until = world.moment();
  await world.node.snapshot();
  await world.sync();
  await expect(world.feed({ since, until })).rejects.toThrow('it has a gap');
  await expect(world.feed({ since })).rejects.toThrow('it has a gap');
  expect(await world.feed({ since, until: beforeGap })).toEqual(['call']);
  expect(await world.feed({ since: 0 })).toEqual(['call', 'call', 'initial a:->3']);
});

test('a lost backup after a version switch fails the feed', async () => {
  const world = await archivedWorld();
  await world.deploy(centsShop, 2);
  await world.sync();
  rmSync(world.files('backup').at(-1)!);
  await expect(world.feed()).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
});

describe('cursors', () => {
  test('resume after every event, across a checkpoint, a gap and a migration', async () => {
    const world = await archivedWorld({ retainedEntries: 0 });
    await world.call('put', 'b', 2);
    await world.backUp();
    await world.call('put', 'a', 3);
    await world.sync();
    await world.call('remove', 'b');
    await world.call('put', 'c', 4);
    await world.node.snapshot();
    await world.sync();
    await world.restart({ retainedEntries: 1000 });
    await world.sync();
    await world.deploy(centsShop, 2, { retainedEntries: 1000 });
    await world.sync();
    await world.call('put', 'a', 5);
    await world.sync();
    expect(await world.feed()).toEqual([
      'initial a:->1',
      'call b:->2',
      'checkpoint',
      'call a:1>3',
      'gap b:2>- c:->4',
      'migration a:3>300 c:4>400',
      'call a:300>5',
    ]);
    await expectResumable(world);
    await expectResumable(world, { key: 'a' });
    await expectResumable(world, { since: 0 });
  });

  test('resume in the middle of a large difference', async () => {
    const world = await World.start({ retainedEntries: 0 });
    await world.call('fill', 1100, 1);
    await world.sync();
    await world.call('fill', 1050, 2);
    await world.node.snapshot();
    await world.sync();
    expect((await world.events()).map(({ cause, changes, more }) => [cause, changes.length, more])).toEqual([
      ['initial', 1000, true],
      ['initial', 100, undefined],
      ['gap', 1000, true],
      ['gap', 50, undefined],
    ]);
    await expectResumable(world);
  });

  test('of a quiet table stay valid through checkpoints, and older ones expire', async () => {
    const world = await archivedWorld();
    const tables = ['users'];
    const { cursor: old } = (await world.events({ tables })).at(-1)!;
    await world.call('put', 'a', 2);
    world.aheadMs += DAY_MS;
    await world.sync();
    const [checkpoint] = await world.events({ tables, after: old });
    expect(checkpoint).toMatchObject({ cause: 'checkpoint', changes: [] });
    await world.call('register', 'ann');
    await world.sync({ keepMs: 0, deleteOlder: true });
    expect(await world.feed({ tables, after: checkpoint!.cursor })).toEqual(['call ann:->-']);
    await expect(world.feed({ tables, after: old })).rejects.toMatchObject(gone);
  });

  test('fit no other archive and no other selection', async () => {
    const [world, other] = [await archivedWorld(), await archivedWorld()];
    const { cursor: after } = (await world.events())[0]!;
    await expect(other.events({ after })).rejects.toMatchObject(gone);
    await expect(world.events({ after, key: 'a' })).rejects.toMatchObject(gone);
    await expect(world.events({ after, tables: ['orders'] })).rejects.toMatchObject(gone);
    await expect(world.events({ after, tables: ['ordres'] })).rejects.toMatchObject(invalid);
  });
});

describe('a checkpoint', () => {
  test.each<ChangesOptions>([{}, { tables: ['orders'] }, { key: 'o7' }])(
    'does not read its backup with %j',
    async (options) => {
      const world = await World.start();
      await world.call('fill', 100, 1, 200);
      await world.sync();
      for (let n = 0; n < 20; n++) await world.call('reprice', `o${n}`, 2);
      await world.call('remove', 'o8');
      await world.call('register', 'ann');
      await world.backUp();
      // Reading the newest backup would now fail the feed.
      flipBit(world.files('backup')[1]!);
      expect((await world.feed(options)).at(-1)).toBe('checkpoint');
    },
  );
});

describe('the calls before the first backup', () => {
  test('are saved before that backup compacts the log, and tell what the log knows', async () => {
    const world = await World.start({ retainedEntries: 0 });
    await world.call('put', 'old', 1, longNote);
    await world.call('put', 'doomed', 1);
    await world.node.snapshot();
    await world.call('reprice', 'old', 2);
    await world.call('put', 'new', 3, longNote);
    await world.call('reprice', 'new', 4);
    await world.call('remove', 'doomed');
    await world.sync();

    const [table, note] = ['orders', longNote];
    const events = await world.events({ since: 0 });
    expect(events.map(({ partial }) => partial)).toEqual([
      [{ table, key: 'old', patch: { price: 2 } }],
      [{ table, key: 'new', after: { price: 3, note } }],
      [{ table, key: 'new', before: { price: 3, note }, after: { price: 4, note } }],
      [{ table, key: 'doomed' }],
      undefined,
    ]);
    expect(events[0]).toMatchObject({ cause: 'call', call: ['reprice', 'old', 2], changes: [] });
    expect(await world.feed({ since: 0, key: 'old' })).toEqual(['call', 'initial old:->2']);
    expect(await world.feed()).toEqual(['initial new:->4 old:->2']);
    await expect(world.prices({ at: events[1]!.index })).rejects.toMatchObject(gone);
    await expectResumable(world, { since: 0 });
  });

  test('come from the member with the longest log', async () => {
    const world = await World.start({ retainedEntries: 0 }, 3);
    await world.call('put', 'a', 1);
    await world.call('put', 'a', 2);
    await world.node.snapshot();
    await world.sync();
    expect((await world.events({ since: 0 })).map(({ call }) => call?.[2])).toEqual([1, 2, undefined]);
  });

  test('get the next known time if compaction has removed theirs', async () => {
    const world = await World.start({ retainedEntries: 1 });
    await world.call('put', 'a', 1);
    await world.node.snapshot();
    await world.call('put', 'a', 2);
    await world.sync();
    const events = await world.events({ since: 0 });
    expect(events.map(({ call }) => call?.[2])).toEqual([1, 2, undefined]);
    expect(events[0]!.time).toBe(events[1]!.time);
  });
});

describe('a follower', () => {
  test('gets the calls of a running archiver, and of the next one', async () => {
    const world = await archivedWorld();
    const seen = follow(world.directory);
    const archiver = world.run();
    await world.call('put', 'a', 2);
    await expect.poll(() => seen).toHaveLength(2);
    await archiver.stop();
    await world.call('put', 'a', 3);
    await world.backUp();
    await expect.poll(() => seen).toEqual(['initial a:->1', 'call a:1>2', 'call a:2>3', 'checkpoint']);
  });

  test('of a copy continues when a tool replaces the growing file', async () => {
    const world = await archivedWorld();
    const copy = join(world.root, 'copied');
    const rsync = (): void => {
      for (const file of [...world.files('backup'), ...world.files('log')]) {
        cpSync(file, join(copy, 'temporary'));
        renameSync(join(copy, 'temporary'), join(copy, basename(file)));
      }
    };
    world.run();
    let seen: string[] | undefined;
    for (const price of [2, 3]) {
      await world.call('put', 'a', price);
      await expect.poll(() => world.prices()).toEqual({ a: price });
      rsync();
      seen ??= follow(copy);
      await expect.poll(() => seen!.at(-1)).toBe(`call a:${price - 1}>${price}`);
    }
  });

  test('closes its files when the consumer stops or aborts', async () => {
    const world = await archivedWorld();
    for (const price of [2, 3]) await world.call('put', 'a', price);
    await world.sync();
    const handles: { readonly fd: number }[] = [];
    replaceCall(
      'open',
      (open) =>
        async (...args) =>
          (handles[handles.length] = await open(...args)),
    );
    for await (const { cause } of readChanges(world.directory, { follow: true })) if (cause === 'call') break;
    const stopped = new AbortController();
    const causes = [];
    for await (const { cause } of readChanges(world.directory, { follow: true, signal: stopped.signal }))
      if (causes.push(cause) === 2) stopped.abort();
    expect(causes).toEqual(['initial', 'call']);
    expect(await collect(readChanges(world.directory, { signal: stopped.signal }))).toEqual([]);
    expect(new Set(handles.map(({ fd }) => fd))).toEqual(new Set([-1]));
  });
});
