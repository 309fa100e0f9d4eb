import { defineTables, seededRandom, startNode, table } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { connect, nodeService } from '../src/index.js';
import { watch } from './fakes/outcome.js';

const stateMachine = defineTables({
  version: 1,
  tables: { values: table<{ value: number }>() },
  commands: { set: (db, value: number) => void db.values.set('', { value }) },
  queries: {
    value(db) {
      const value = db.values.get('')?.value ?? 0;
      if (value < 0) throw new Error('negative');
      return value;
    },
  },
});

const ids = ['1', '2', '3', '4'];
const callers = ['leader', 'follower', 'learner', 'client', 'client of one node'] as const;

/** Node 1 leads, and node 4 is a learner. */
async function setUp(caller: (typeof callers)[number], quiesce = false) {
  const clock = virtualClock({ holdDeferred: true });
  const network = memoryNetwork({ clock });
  const events: unknown[] = [];
  const logger = (_level: string, _message: string, fields?: object): void =>
    void events.push(Reflect.get(fields ?? {}, 'event'));
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends');
    return promise;
  }
  const nodes = await Promise.all(
    ids.map((id) =>
      startNode({
        id,
        clock,
        quiesce,
        logger,
        random: seededRandom(Number(id)),
        listen: id,
        ...(id !== '4' && { bootstrap: { 1: '1', 2: '2', 3: '3' } }),
        storage: memoryStorage(),
        transport: network.transport,
        stateMachine,
        service: nodeService,
      }),
    ),
  );
  const set = async (value: number): Promise<void> => {
    await done(nodes[2]!.propose(['set', value], { timeoutMs: 20_000 }));
    await clock.advance(2000);
  };
  await set(0);
  await done(nodes[0]!.changeMembership({ learners: ['4'], addresses: { 4: '4' } }));
  if (nodes[0]!.status().role !== 'leader') await done(nodes[0]!.transferLeadership('1'));
  const peers = caller === 'client' ? ids.slice(0, 3) : ['2'];
  const client = connect({ peers, connector: network.connector(), clock, refreshMs: 0, stateMachine, logger });
  onTestFinished(async () => void (client.close(), await done(Promise.all(nodes.map((node) => node.stop())))));
  const node = nodes[{ leader: 0, learner: 3 }[caller as string] ?? 1]!;
  const app: Pick<typeof node, 'subscribe'> = caller.startsWith('client') ? client : node;
  const seen: unknown[] = [];
  const note = (value: unknown): void => void seen.push(value);
  async function cutAll(): Promise<void> {
    for (const one of ids) for (const other of ids) if (one < other) network.cut(one, other);
    await clock.advance(6000);
  }
  async function heal(): Promise<void> {
    network.heal();
    await clock.advance(6000);
  }
  return { app, client, clock, cutAll, done, events, heal, network, node, nodes, note, seen, set };
}

describe.each(callers)('onStatus on a %s', (caller) => {
  it.each([false, true])('is stale without a majority, but not during a transfer (quiesce: %s)', async (quiesce) => {
    const { app, clock, cutAll, done, heal, nodes, note, seen, set } = await setUp(caller, quiesce);
    app.subscribe(['value'], note, { onStatus: note });
    await clock.advance(30_000);
    for (const id of ['2', '3', '1']) {
      await done(nodes[0]!.transferLeadership(id));
      await clock.advance(3000);
    }
    expect(seen).toEqual(['live', 0]);
    await cutAll();
    expect(seen).toEqual(['live', 0, 'stale']);
    await heal();
    await set(1);
    expect(seen).toEqual(['live', 0, 'stale', 'live', 1]);
  });

  it('begins with live, also if the subscription begins during an outage', async () => {
    const { app, clock, cutAll, heal, note, seen } = await setUp(caller);
    await cutAll();
    app.subscribe(['value'], note, { onStatus: note });
    await clock.advance(5000);
    expect(seen).toEqual([]);
    await heal();
    expect(seen).toEqual(['live', 0]);
  });
});

describe.each(['follower', 'client of one node'] as const)('onStatus on a %s', (caller) => {
  it('is live only once the node has the writes that it missed', async () => {
    const { app, clock, heal, network, note, seen, set } = await setUp(caller);
    app.subscribe(['value'], note, { onStatus: note });
    await clock.advance(100);
    for (const other of ['1', '3', '4']) network.cut('2', other);
    for (const value of [1, 2, 3]) await set(value);
    const unblock = network.block(
      (message) => message.to === '2' && 'entries' in message && message.entries.length > 0,
    );
    await heal();
    expect(seen).toEqual(['live', 0, 'stale']);
    unblock();
    await clock.advance(6000);
    expect(seen).toEqual(['live', 0, 'stale', 'live', 3]);
  });

  it('does not change because the query throws', async () => {
    const { app, clock, cutAll, heal, note, seen, set } = await setUp(caller);
    app.subscribe(['value'], note, { onStatus: note, onError: () => note('error') });
    await clock.advance(100);
    await set(-1);
    await clock.advance(5000);
    expect(seen).toEqual(['live', 0, 'error']);
    await cutAll();
    await heal();
    expect(seen).toEqual(['live', 0, 'error', 'stale']);
    await set(1);
    expect(seen.slice(4)).toEqual(['live', 1]);
  });

  it('is stale after the node stops, unless the subscription has ended', async () => {
    const { app, clock, done, node, note, seen } = await setUp(caller);
    app.subscribe(['value'], note, { onStatus: note });
    const ended: unknown[] = [];
    const end: () => void = app.subscribe(['value'], (value) => ended.push(value), {
      onStatus: (status) => (ended.push(status), end()),
    });
    await clock.advance(100);
    await done(node.stop());
    await clock.advance(3000);
    expect([seen, ended]).toEqual([['live', 0, 'stale'], ['live']]);
  });

  it('must be a function, and its errors are logged', async () => {
    const { app, clock, events, note, seen } = await setUp(caller);
    expect(() => app.subscribe(['value'], note, { onStatus: 'live' as never })).toThrow('invalid onStatus');
    app.subscribe(['value'], note, { onStatus: () => Promise.reject(new Error('a bug')) });
    await clock.advance(100);
    expect(seen).toEqual([0]);
    expect(events).toContain('callback_failed');
  });
});

it('a busy listener is stale immediately, and live only when it can take a fresh result', async () => {
  const { client, clock, cutAll, heal, note, seen, set } = await setUp('client');
  const busy = Promise.withResolvers<void>();
  client.subscribe(['value'], (value) => (note(value), busy.promise), { onStatus: note });
  await clock.advance(100);
  await cutAll();
  await heal();
  await set(1);
  expect(seen).toEqual(['live', 0, 'stale']);
  busy.resolve();
  await clock.advance(100);
  expect(seen).toEqual(['live', 0, 'stale', 'live', 1]);
});
