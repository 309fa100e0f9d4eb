import { cpSync } from 'node:fs';
import { RaftError } from '@raft/core';
import { nodeService, type Tokens } from '@raft/service';
import { type RowLogClient, rowLogStarts } from '@raft/service/internal';
import { describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { archive } from '../src/index.js';
import { centsShop } from './shop.js';
import { archivedWorld, changed, describeEvent, follow, intercept, pricesOf, World } from './support.js';

skipStalls();

function gate(): { readonly opened: Promise<void>; readonly open: () => void } {
  let open!: () => void;
  return { opened: new Promise((resolve) => (open = resolve)), open };
}

async function reprice(world: World, from: number, to: number): Promise<string[]> {
  const feed = [];
  for (let price = from + 1; price <= to; price++) {
    await world.call('put', 'a', price);
    feed.push(`call a:${price - 1}>${price}`);
  }
  return feed;
}

describe('compaction', () => {
  test('does not wait for a stalled archiver, which then reports a gap', async () => {
    const world = await archivedWorld({ retainedEntries: 0 });
    const [stalled, resumed] = [gate(), gate()];
    let pages = 0;
    const readRowLog: RowLogClient['readRowLog'] = async (...request) => {
      if (++pages > 1) await (stalled.open(), resumed.opened);
      return world.client.readRowLog(...request);
    };
    world.run({}, intercept(world.client, { readRowLog }));
    await stalled.opened;
    await reprice(world, 1, 3);
    const { index } = await world.node.snapshot();
    await expect.poll(() => world.node.status().firstIndex).toBe(index + 1);
    resumed.open();
    await world.untilLogged('archive_backup', 2);
    expect(world.logged).toContain('archive_gap');
    expect(await world.feed()).toEqual(['initial a:->1', 'gap a:1>3']);
  });

  test.each(['replaced', 'reverted'])('does not let a gap lead into a cluster that is %s meanwhile', async (fate) => {
    const world = await archivedWorld({ retainedEntries: 0 });
    const change = fate === 'replaced' ? () => world.replace() : await world.copyDisks();
    await reprice(world, 1, 5);
    await world.sync();
    await reprice(world, 5, 7);
    const { index } = await world.node.snapshot();
    await expect.poll(() => world.node.status().firstIndex).toBe(index + 1);
    const readRowLog: RowLogClient['readRowLog'] = async (...request) => {
      if (request[0].start === rowLogStarts.newest) await change();
      return world.client.readRowLog(...request);
    };
    await expect(world.sync({}, intercept(world.client, { readRowLog }))).rejects.toMatchObject(changed);
  });

  test('causes no gap while one member has the entries, even if another is down', async () => {
    const world = await archivedWorld({ retainedEntries: 0 }, 5);
    const calls = await reprice(world, 1, 4);
    const { appliedIndex } = world.node.status();
    const [down, compacted, also] = [...world.nodes.values()].filter((node) => node !== world.node);
    await down!.stop();
    for (const node of [world.node, compacted!, also!]) {
      await expect.poll(() => node.status().appliedIndex).toBeGreaterThanOrEqual(appliedIndex);
      await node.snapshot();
    }
    await world.sync();
    expect(await world.feed()).toEqual(['initial a:->1', ...calls]);
  });
});

describe('a backup in progress', () => {
  test('does not stop the copying of the log, and holds only a follower until it ends', async () => {
    const world = await archivedWorld({ retainedEntries: 0 });
    const [begun, finished] = [gate(), gate()];
    const client = intercept(world.client, {
      async *backup(options) {
        for await (const chunk of world.client.backup(options))
          yield await (begun.open(), finished.opened.then(() => chunk));
      },
    });
    const seen = follow(world.directory);
    const done = world.sync({ backupEveryMs: 0 }, client);
    await begun.opened;
    await world.call('put', 'a', 2);
    await expect.poll(() => world.prices()).toEqual({ a: 2 });
    await world.node.snapshot();
    const events = await world.events();
    expect(events.map(describeEvent)).toEqual(['initial a:->1', 'call a:1>2']);
    finished.open();
    await done;
    await expect.poll(() => seen).toEqual(['initial a:->1', 'checkpoint', 'call a:1>2']);
    await world.call('put', 'a', 3);
    await world.sync();
    const after = events.at(-1)!.cursor;
    const [next] = await world.events({ after });
    expect(describeEvent(next!)).toBe('call a:2>3');
    // Neither cursor needs the backup before the one that was in progress.
    await world.sync({ keepMs: 0, deleteOlder: true });
    expect(await world.feed({ after })).toEqual(['call a:2>3']);
    expect(await world.feed({ after: next!.cursor })).toEqual([]);
  });

  test('of a migration is not passed by a cursor', async () => {
    const world = await archivedWorld();
    await world.deploy(centsShop, 2);
    await world.call('put', 'b', 2);
    const [begun, finished] = [gate(), gate()];
    const client = intercept(world.client, {
      async *backup(options) {
        for await (const chunk of world.client.backup(options))
          yield await (begun.open(), finished.opened.then(() => chunk));
      },
    });
    const done = world.sync({}, client);
    await begun.opened;
    await world.call('put', 'later', 3);
    await expect.poll(() => world.filesWith('later')).not.toEqual([]);
    const { cursor } = (await world.events()).at(-1)!;
    finished.open();
    await done;
    expect((await world.events({ after: cursor })).map(({ cause }) => cause)).toEqual(['call', 'migration', 'call']);
  });

  test('releases the feed when it fails, and is retried', async () => {
    const world = await archivedWorld();
    const seen = follow(world.directory);
    const [begun, failed, retried] = [gate(), gate(), gate()];
    let attempts = 0;
    const client = intercept(world.client, {
      async *backup(options) {
        if (attempts++ > 0) return yield* (await retried.opened, world.client.backup(options));
        await (begun.open(), failed.opened);
        throw new RaftError('RAFT_TIMEOUT', 'the backup has ended');
      },
    });
    world.aheadMs += 86_400_000;
    world.run({}, client);
    await begun.opened;
    await world.call('put', 'a', 2);
    await expect.poll(() => world.prices()).toEqual({ a: 2 });
    failed.open();
    await expect.poll(() => seen).toEqual(['initial a:->1', 'call a:1>2']);
    retried.open();
    await world.untilLogged('archive_caught_up');
    expect(world.logged.slice(1)).toEqual(['archive_behind', 'archive_backup', 'archive_caught_up']);
    await expect.poll(() => seen.at(-1)).toBe('checkpoint');
  });

  test('is canceled by the signal, which releases the feed', async () => {
    const world = await archivedWorld();
    const begun = gate();
    const client = intercept(world.client, {
      async *backup(options) {
        await new Promise((resolve) => (options!.signal!.addEventListener('abort', resolve), begun.open()));
        yield* world.client.backup(options);
      },
    });
    const archiver = world.run({ backupEveryMs: 0 }, client);
    await begun.opened;
    await world.call('put', 'a', 2);
    await expect.poll(() => world.prices()).toEqual({ a: 2 });
    await archiver.stop();
    expect(await world.feed()).toEqual(['initial a:->1', 'call a:1>2']);
  });
});

describe('the stream', () => {
  test.each(['lost', 'late', 'from a reopened stream'])('keeps its order if a response is %s', async (fate) => {
    const world = await archivedWorld();
    for (let price = 1; price <= 6; price++) await world.call('fill', 1, price, 600_000);
    const overtaken = gate();
    let pages = 0;
    const readRowLog: RowLogClient['readRowLog'] = async (...request) => {
      const page = await world.client.readRowLog(...request);
      const number = ++pages;
      if (number === 5) overtaken.open();
      if (number !== 3) return page;
      if (fate === 'from a reopened stream') {
        const next = () => world.client.readRowLog({ ...request[0], stream: 'reopened' }, {});
        await next();
        return { ...(await next()), sequence: page.sequence };
      }
      // A client retries a read whose response it has not received.
      return fate === 'lost' ? world.client.readRowLog(...request) : overtaken.opened.then(() => page);
    };
    await world.sync({}, intercept(world.client, { readRowLog }));
    expect(await world.feed({ key: 'o0' })).toEqual([
      'initial',
      'call o0:->1',
      ...[2, 3, 4, 5, 6].map((n) => `call o0:${n - 1}>${n}`),
    ]);
  });

  test('continues after the server has evicted it', async () => {
    const world = await archivedWorld();
    const seen = follow(world.directory);
    let evicting: Promise<unknown> | undefined;
    const readRowLog: RowLogClient['readRowLog'] = async (...request) => (
      await evicting,
      world.client.readRowLog(...request)
    );
    world.run({}, intercept(world.client, { readRowLog }));
    const first = await reprice(world, 1, 3);
    await expect.poll(() => seen).toHaveLength(3);
    await (evicting = Promise.all(
      Array.from({ length: 100 }, (_, n) =>
        world.client.readRowLog({ stream: `${n}`, start: rowLogStarts.newest }, {}),
      ),
    ));
    const second = await reprice(world, 3, 5);
    await expect.poll(() => seen).toEqual(['initial a:->1', ...first, ...second]);
  });

  test('serves more archivers than the server has streams', async () => {
    const world = await archivedWorld();
    const copies = Array.from({ length: 40 }, (_, n) => `${world.directory}-${n}`);
    for (const copy of copies) cpSync(world.directory, copy, { recursive: true });
    await reprice(world, 1, 3);
    await Promise.all(copies.map((copy) => archive(world.client, copy, { once: true })));
    for (const copy of copies) expect(await pricesOf(copy)).toEqual({ a: 3 });
  });

  test('waits for a cluster that is down, unless once is set', async () => {
    const world = await archivedWorld();
    const client = world.connect({ timeoutMs: 200 });
    await world.stop();
    await expect(world.sync({}, client)).rejects.toBeInstanceOf(RaftError);
    world.run({}, client);
    await world.untilLogged('archive_behind');
    await world.start();
    await world.call('put', 'a', 2);
    await world.untilLogged('archive_caught_up');
    await expect.poll(() => world.feed()).toEqual(['initial a:->1', 'call a:1>2']);
  });

  test('ends when the client is closed', async () => {
    const world = await World.start();
    const { done } = world.run();
    await world.untilLogged('archive_backup');
    world.client.close();
    await expect(done).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
  });

  test('needs the admin role', async () => {
    const tokens: Tokens = (name) => (name === 'admin' || name === 'write' ? { name, role: name } : undefined);
    const world = await World.start({ service: (node) => nodeService(node, { tokens }) });
    await world.call('put', 'a', 1, 'a secret');
    const writer = world.connect({ token: 'write' });
    await expect(world.runBriefly(writer)).rejects.toMatchObject({ code: 'RAFT_PERMISSION_DENIED' });
    await expect(world.runBriefly()).rejects.toMatchObject({ code: 'RAFT_UNAUTHENTICATED' });
    expect(world.filesWith('a secret')).toEqual([]);
    await world.sync({}, world.connect({ token: 'admin' }));
  });
});
