import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, structuredCodec } from '../../../src/index.js';
import type { NodeId, Transport } from '../../../src/index.js';
import { traitsOf } from '../../../src/internal.js';
import { adminKind, withoutAdminCalls } from '../support/admin-calls.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

type Define = (definition: object) => () => object;
const single = defineStateMachine as Define;
const objects = defineObjects as Define;

/** Both kinds accept the calls `['sell', key]` and `['free', key]`. */
const seats = (free: unknown, more: object = {}) => ({
  initial: { free },
  commands: { sell: (state: { free: number }) => state.free-- },
  queries: { free: (state: { free: number }) => state.free },
  ...more,
});
const freeOn = (id: NodeId): number => (id === '3' ? 50 : 5);
const running = (create: () => object): Partial<Options> => ({ stateMachine: create() as never });

function create(machine: (id: NodeId) => () => object, options: Partial<Options> = {}, more: ClusterOptions = {}) {
  cluster = testCluster({
    options: (id) => ({ ...running(machine(id)), autoCheck: false, ...options }),
    storage: () => tappedStorage(undefined, { hasIdentity: true }),
    ...more,
  });
}

async function run<T>(call: Promise<T>): Promise<T> {
  const outcome = watch(call);
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends', 60_000);
  return call;
}

async function start(...ids: NodeId[]): Promise<void> {
  for (const id of ids) {
    await cluster.transport(id).start();
    await run(cluster.member(id).node.start());
  }
  await cluster.clock.advance(2000);
}

async function restart(id: NodeId, machine: () => object): Promise<void> {
  // With the same constant, the new process would reuse the ids of the old one's administrative calls.
  await run((await cluster.recreate(id, { ...running(machine), random: () => 0.8 })).node.start());
  await cluster.clock.advance(2000);
}

async function sell(key = 'a'): Promise<void> {
  await run(cluster.member('1').node.propose(['sell', key] as never));
  await cluster.clock.advance(500);
}

const free = (key = 'a') => run(Promise.all(cluster.members.map(({ node }) => node.read(['free', key] as never))));

/** Lists each report as the member that logged it and the member that it names. */
const reports = (): string[] =>
  cluster.members.flatMap(({ id, log, logEvents }) =>
    log
      .filter((_, at) => logEvents[at] === 'initial_differs')
      .map(({ level, message }) => `${level} on ${id} about ${/on node (\d)/.exec(message)?.[1]}`),
  );
const between1And3 = ['error on 1 about 3', 'error on 3 about 1'];

describe.each([
  { name: 'defineStateMachine', define: single, more: {} },
  { name: 'defineStateMachine with a version', define: single, more: { version: 1 } },
  { name: 'defineObjects', define: objects, more: {} },
  { name: 'defineObjects with a version', define: objects, more: { version: 1 } },
  { name: 'defineStateMachine with commands', define: single, more: { replicate: 'commands' } },
  { name: 'defineObjects with a version and commands', define: objects, more: { version: 1, replicate: 'commands' } },
])('$name', ({ define, more }) => {
  const different = (id: NodeId) => define(seats(freeOn(id), more));
  /** After a snapshot, only new objects start from `initial`. */
  const afterSnapshot =
    define === objects ? { free: [5, 5, 50], reports: between1And3 } : { free: [4, 4, 4], reports: [] };

  test('founders report different values before the first command, once, and still form a cluster', async () => {
    create(different);
    await start('1', '2', '3');
    expect(reports()).toEqual(between1And3);
    await sell();
    for (const id of ['3', '1']) await run(cluster.member('2').node.transferLeadership(id));
    await cluster.clock.advance(500);
    expect(await free()).toEqual([4, 4, 'replicate' in more ? 49 : 4]);
    expect(reports().filter((line) => !line.includes('2'))).toEqual(between1And3);
  });

  test('reports a founder that starts after a majority has formed the cluster', async () => {
    create(different, { isNew: true });
    await start('1', '2');
    await sell();
    await start('3');
    // An empty member gets a snapshot instead of old commands.
    expect(await free('new')).toEqual(afterSnapshot.free);
    expect(reports()).toEqual(between1And3);
  });

  test('reports a member that joins later', async () => {
    create(different, {}, { ids: ['1', '2'] });
    await start('1', '2');
    await sell();
    await cluster.join('3');
    await run(cluster.member('1').node.changeMembership({ add: ['3'], addresses: { 3: '127.0.0.1:7003' } }));
    await cluster.clock.advance(500);
    expect(await free('new')).toEqual(afterSnapshot.free);
    expect(reports()).toEqual(between1And3);
  });

  test('reports a member that restarts with an edited value', async () => {
    create(() => different('1'));
    await start('1', '2', '3');
    await sell();
    expect(reports()).toEqual([]);
    await restart('3', different('3'));
    expect(reports()).toEqual(between1And3);
  });

  test('by default, reports only values that the first snapshot does not replace', async () => {
    create(different, { bootstrapFromClock: undefined });
    await start('1', '2', '3');
    await sell();
    expect({ free: await free('new'), reports: reports() }).toEqual(afterSnapshot);
  });

  test('after a restore, reports only values that the backup does not replace', async () => {
    create(different, {}, { ids: ['1'] });
    await start('1');
    await sell();
    const backup = await run(buffer(cluster.member('1').node.backup()));
    await cluster.end();
    create(different, { restoreFrom: () => Readable.from([backup]) });
    await start('1', '2', '3');
    expect({ free: await free('new'), reports: reports() }).toEqual(afterSnapshot);
  });
});

describe('versions', () => {
  const next = (define: Define, previous: () => object, initial: number) =>
    define(seats(initial, { version: 2, previous, migrate: (old: unknown) => old }));

  test('compares the version that the cluster starts with, not the latest of each release', async () => {
    const first = single(seats(5, { version: 1 }));
    create((id) => (id === '2' ? first : next(single, first, freeOn(id))));
    await start('1', '2', '3');
    await sell();
    // The migration does not use `initial` either.
    await restart('2', next(single, first, 7));
    expect(cluster.member('1').node.status().stateMachineVersion?.active).toBe(2);
    expect(await free()).toEqual([4, 4, 4]);
    expect(reports()).toEqual([]);
  });

  test.each([{}, { version: 1 }])('ignores a previous definition that a new cluster skips: %j', async (more) => {
    create((id) => next(objects, objects(seats(freeOn(id), more)), 5));
    await start('1', '2', '3');
    await sell();
    expect(await free()).toEqual([4, 4, 4]);
    expect(reports()).toEqual([]);
  });

  test('reports a previous definition without a version once it has run a command', async () => {
    const held = { version: 1, automatic: false, migrate: (old: unknown) => old };
    create((id) => single(seats(5, { ...held, previous: single(seats(freeOn(id))) })));
    await start('1', '2', '3');
    await sell();
    expect(await free()).toEqual([4, 4, 4]);
    expect(reports()).toEqual(between1And3);
  });

  test('reports the next version of objects at the switch', async () => {
    const first = objects(seats(5, { version: 1 }));
    create((id) => (id === '2' ? first : next(objects, first, freeOn(id))));
    await start('1', '2', '3');
    await sell();
    expect(reports()).toEqual([]);
    await restart('2', next(objects, first, 5));
    expect(await free('new')).toEqual([5, 5, 50]);
    expect(reports()).toEqual(between1And3);
  });
});

describe('values', () => {
  const shared = { row: 1 };
  const v8 = { encode: serialize, decode: deserialize };

  test.each([
    ['property order', undefined, { a: 1, b: [{ c: 2, d: 3 }] }, { b: [{ d: 3, c: 2 }], a: 1 }],
    ['shared objects', structuredCodec(), [shared, shared], [{ row: 1 }, { row: 1 }]],
    // The second array stores its elements as floats.
    ['the bytes of a custom codec', v8, [1, 2], [1, 2, 0.5].slice(0, 2)],
  ])('ignores %s', async (_, codec, value, other) => {
    create((id) => single(seats(id === '3' ? other : value, { codec })));
    await start('1', '2', '3');
    expect(reports()).toEqual([]);
  });

  test.each([
    ['a Map', structuredCodec(), new Map([['a', 1]]), new Map([['a', 2]])],
    ['a custom codec', v8, 5n, 50n],
  ])('reports a difference with %s', async (_, codec, value, other) => {
    create((id) => single(seats(id === '3' ? other : value, { codec })));
    await start('1', '2', '3');
    expect(reports()).toEqual(between1And3);
  });

  test('compares a definition behind a wrapper', async () => {
    create((id) => () => ({ ...single(seats(freeOn(id)))(), ...(id === '2' && { digest: () => 'own' }) }));
    await start('1', '2', '3');
    expect(reports()).toEqual(between1And3);
  });

  test('the hash is stable, because other releases compare it', () => {
    create(() => single(seats(5)));
    const value = { text: 'a', list: [1, null, true], when: new Date(1), map: new Map([[1, Uint8Array.of(2)]]) };
    expect(traitsOf(single(seats(value, { codec: structuredCodec() }))()).initial?.hashes).toEqual({ 0: -604_119_562 });
  });
});

describe('the exchange', () => {
  const different = (id: NodeId) => single(seats(freeOn(id)));
  const adminMessages = () => cluster.members.flatMap(({ sends }) => sends.flat().filter(adminKind)).length;

  test('is retried if the leader does not respond', async () => {
    let isLossy = true;
    const transport = (id: NodeId): Partial<Transport> => ({
      send: (group, messages) =>
        cluster.transport(id).send(group, isLossy ? messages.filter((message) => !adminKind(message)) : messages),
    });
    create(different, {}, { transport });
    await start('1', '2', '3');
    await cluster.clock.advance(5000);
    expect(reports()).toEqual([]);
    isLossy = false;
    await cluster.clock.advance(500);
    expect(reports()).toEqual(between1And3);
  });

  test.each([false, true])('is not repeated within a term (leader of an earlier release: %s)', async (isOld) => {
    const transport = (id: NodeId) => (isOld && id === '1' ? withoutAdminCalls(() => cluster.transport(id)) : {});
    create(() => different('1'), {}, { transport });
    await start('1', '2', '3');
    const sent = adminMessages();
    await sell();
    await cluster.clock.advance(5000);
    expect(adminMessages()).toBe(sent);
    expect(reports()).toEqual([]);
  });
});
