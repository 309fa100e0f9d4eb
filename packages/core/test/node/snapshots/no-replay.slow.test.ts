import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { createNode, defineObjects, defineStateMachine, startNode } from '../../../src/index.js';
import { type Shop, shopDefinition, commandShops, startCommandShop } from '../support/shop.js';
import { tappedStorage } from '../support/tapped-storage.js';

let shop: Shop;
afterEach(() => shop?.cluster.end());

describe.each(Object.entries(commandShops))('%s', (_, machine) => {
  test('a clean restart runs no command again, and compacts the log', async () => {
    shop = await startCommandShop({ ids: ['1'], machine, retainedEntries: 0 });
    await shop.order();
    const { appliedIndex } = shop.node('1').status();
    shop.fees[1] = 2;
    await shop.restart('1');
    expect(shop.node('1').status()).toMatchObject({ snapshotIndex: appliedIndex, firstIndex: appliedIndex + 1 });
    expect(await shop.read('1')).toEqual([1]);
    await shop.restart('1');
    expect(shop.node('1').status().snapshotIndex).toBe(appliedIndex);
  });

  test.each([0, 10_000])(
    'an empty member gets the current state each time (retainedEntries %i)',
    async (retainedEntries) => {
      shop = await startCommandShop({ machine, retainedEntries });
      for (const expected of [[1], [1, 1], [1, 1, 1]]) {
        await shop.order();
        shop.fees[3] = 2;
        await shop.restart('3', 'wiped');
        expect(await shop.read('3')).toEqual(expected);
        await shop.clock.advance(3000);
      }
    },
  );

  test('an empty member gets the results of calls that it makes immediately', async () => {
    shop = await startCommandShop({ machine, quiesce: false });
    await shop.order();
    // Hold the snapshot back until the command could have been applied.
    const until = shop.clock.now() + 2000;
    shop.cluster.network.block(
      ({ type, from }) => type === 'appendEntriesResponse' && from === '3' && shop.clock.now() < until,
    );
    await shop.restart('3', 'wiped');
    const calls = Promise.all([shop.node('3').registerSession(), shop.node('3').propose(['order', 'key'] as never)]);
    expect(await shop.run(calls)).toEqual([expect.any(Number), 2]);
  });

  test('a member that stopped before the others does not run the commands that it missed', async () => {
    shop = await startCommandShop({ machine });
    await shop.order();
    await shop.node('3').stop();
    await shop.order();
    Object.assign(shop.fees, { 1: 2, 2: 2, 3: 2 });
    await Promise.all(['1', '2'].map((id) => shop.node(id).stop()));
    for (const id of ['1', '2', '3']) await shop.restart(id);
    await shop.clock.advance(3000);
    expect(await shop.order('3')).toBe(3);
    expect(await shop.read('3')).toEqual([1, 1, 2]);
  });

  test.each([
    ['options', 0],
    ['options', Number.MAX_SAFE_INTEGER],
    ['configure', 0],
  ])('takes no snapshot if %s set both thresholds to %i', async (how, never) => {
    const disabled = { snapshotThresholdEntries: never, snapshotThresholdBytes: never };
    shop = await startCommandShop({ machine, retainedEntries: 0, ...(how === 'options' && disabled) });
    if (how === 'configure') for (const { node } of shop.cluster.members) node.configure(disabled);
    await shop.order();
    await shop.restart('3', 'wiped');
    expect(await shop.read('3')).toEqual([1]);
    await shop.restart('1');
    expect(shop.node('1').status()).toMatchObject({ snapshotIndex: 0, firstIndex: 1 });
  });

  test('falls back to the log with a warning if the state cannot be encoded', async () => {
    shop = await startCommandShop({ machine });
    shop.fees[1] = new Date(0);
    await shop.order();
    await shop.restart('3', 'wiped');
    expect(await shop.read('3')).toEqual([1]);
    await shop.node('1').stop();
    expect(
      shop
        .logged('snapshot_failed')
        .map(({ message }) => message)
        .join(),
    ).toMatch(/node 3 has to replay.*stopping without a final snapshot/);
  });
});

test.each([defineStateMachine, defineObjects])('$name names a field that was added to initial', async (define) => {
  let definition: object = { initial: {}, commands: { order() {} }, queries: {} };
  shop = await startCommandShop({
    ids: ['1'],
    machine: () => (define as (given: object) => () => object)(definition)(),
  });
  await shop.order();
  definition = shopDefinition(() => 1);
  await shop.restart('1');
  await expect(shop.order()).rejects.toThrow(/reading 'push'.*lacks the field fees/);
});

test('one failed snapshot does not make a member replay the log when it is wiped again', async () => {
  shop = await startCommandShop();
  await shop.order();
  vi.spyOn(shop.cluster.member('1').machine, 'snapshot').mockImplementationOnce(() => {
    throw new Error('a temporary failure');
  });
  shop.fees[3] = 2;
  for (const expected of [[2], [1]]) {
    await shop.restart('3', 'wiped');
    expect(await shop.read('3')).toEqual(expected);
    await shop.clock.advance(3000);
  }
});

test('stops after 10 s if the snapshot hangs', async () => {
  const snapshot = () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) });
  shop = await startCommandShop({
    ids: ['1'],
    machine: (fee) => ({ ...commandShops.defineStateMachine(fee), snapshot }),
  });
  await shop.order();
  await shop.run(shop.node('1').stop());
  expect(shop.logged('snapshot_failed')).toMatchObject([{ message: expect.stringContaining('longer than 10 s') }]);
  await shop.restart('1');
  expect(await shop.read('1')).toEqual([1]);
  await shop.run(shop.node('1').stop());
});

test('does not store the state of an unfinished batch, which would be applied twice', async () => {
  let hangs = false;
  shop = await startCommandShop({
    ids: ['1'],
    machine(fee) {
      const inner = commandShops.defineStateMachine(fee);
      return {
        ...inner,
        apply: (entries: never) => (hangs ? new Promise(() => void inner.apply(entries)) : inner.apply(entries)),
      };
    },
  });
  await shop.order();
  hangs = true;
  await expect(shop.order()).rejects.toMatchObject({ maybeDone: true });
  hangs = false;
  await shop.restart('1');
  expect(await shop.read('1')).toEqual([1, 1]);
});

test('many groups write a few final snapshots at a time, and all stop within the limit', async () => {
  shop = await startCommandShop({ ids: ['1'] });
  const { clock, cluster } = shop;
  // A disk that needs one second per snapshot.
  let busyUntil = 0;
  const nodes = Array.from({ length: 40 }, (_, group) => {
    const inner = tappedStorage();
    const createSnapshot: typeof inner.createSnapshot = async (meta) => {
      busyUntil = Math.max(busyUntil, clock.now()) + 1000;
      await new Promise<void>((resolve) => clock.setTimer(busyUntil, resolve));
      return inner.createSnapshot(meta);
    };
    return createNode({
      id: '1',
      groupId: `g${group}`,
      bootstrap: { 1: 'a' },
      clock,
      transport: cluster.transport('1'),
      storage: { ...inner, createSnapshot },
      stateMachine: commandShops.defineStateMachine(() => 1),
    });
  });
  await shop.run(Promise.all(nodes.map((node) => node.start().then(() => node.propose(['order'])))));
  const start = clock.now();
  await shop.run(Promise.all(nodes.map((node) => node.stop())));
  expect(clock.now() - start).toBeLessThanOrEqual(10_000 + 8 * 1000);
  expect(nodes.filter((node) => node.status().snapshotIndex > 0)).toHaveLength(9);
});

test('takes no final snapshot in memory', async () => {
  shop = await startCommandShop({ ids: ['1'], storage: memoryStorage() });
  await shop.order();
  await shop.node('1').stop();
  expect(shop.node('1').status().snapshotIndex).toBe(0);
});

test('members apply the last command in their logs if the whole cluster stops right after it', async () => {
  const { transport } = memoryNetwork();
  const bootstrap = { 1: 'a', 2: 'b', 3: 'c' };
  const nodes = await Promise.all(
    ['1', '2', '3'].map((id) =>
      startNode({
        id,
        bootstrap,
        transport,
        storage: tappedStorage(),
        stateMachine: commandShops.defineStateMachine(() => 1),
      }),
    ),
  );
  await Promise.all(nodes.map((node) => node.barrier({ timeoutMs: 20_000 })));
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  await leader.propose(['order']);
  const { appliedIndex } = leader.status();
  await Promise.all(nodes.map((node) => node.stop()));
  for (const { snapshotIndex, lastIndex } of nodes.map((node) => node.status()))
    if (lastIndex >= appliedIndex) expect(snapshotIndex).toBeGreaterThanOrEqual(appliedIndex);
});

test('a successor that is stopped during its election applies the committed commands first', async () => {
  const { transport } = memoryNetwork();
  const bootstrap = { 1: 'a', 2: 'b', 3: 'c' };
  const gates = new Map<string, Promise<void>>();
  const nodes = await Promise.all(
    ['1', '2', '3'].map((id) => {
      const inner = commandShops.defineStateMachine(() => 1);
      const apply = async (entries: never) => (await gates.get(id), inner.apply(entries));
      return startNode({
        id,
        bootstrap,
        transport,
        storage: tappedStorage(),
        stateMachine: { ...inner, apply },
        logger() {},
      });
    }),
  );
  await Promise.all(nodes.map((node) => node.barrier({ timeoutMs: 20_000 })));
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const followers = nodes.filter((node) => node !== leader);
  let open = (): void => {};
  const gate = new Promise<void>((resolve) => (open = resolve));
  for (const { id } of followers) gates.set(id, gate);
  for (let count = 0; count < 3; count++) await leader.propose(['order']);
  const { appliedIndex } = leader.status();
  const stopped = new Promise<number>((resolve) => {
    for (const node of followers)
      node.on('role', ({ role }) => {
        if (role !== 'candidate') return;
        resolve(node.stop().then(() => node.status().snapshotIndex));
        open();
      });
  });
  await leader.stop();
  const snapshotIndex = await stopped;
  await Promise.all(nodes.map((node) => node.stop()));
  expect(snapshotIndex).toBeGreaterThanOrEqual(appliedIndex);
});
