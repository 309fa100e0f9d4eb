import { describe, expect, test } from 'vitest';
import { createNode, defineObjects, defineStateMachine, defineTables, EntryType, table } from '../../src/index.js';
import type { Message, StateMachine } from '../../src/index.js';
import { traitsOf } from '../../src/internal.js';
import { testCluster } from '../node/support/cluster.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import type { Row } from '../tables/support.js';

type Release = () => Row;

let runs = 0;
const add = (counter: Row): number => (runs++, ++counter.n);
const value = { initial: { n: 0 }, commands: { add }, queries: { get: (counter: Row) => counter.n } };
const single = (own: object = {}): Release => defineStateMachine({ ...value, ...own });
const objects = (own: object = {}): Release => defineObjects({ ...value, ...own });
const tables = (own: object = {}): Release =>
  defineTables({
    version: 1,
    tables: { counters: table<{ n: number }>() },
    commands: { add: (db, key: string) => add(db.counters.get(key) ?? db.counters.set(key, { n: 0 })) },
    queries: { get: (db, key: string) => db.counters.get(key)?.n },
    ...own,
  });

const commands = { replicate: 'commands' };
const kinds = [
  ['defineStateMachine', single, undefined],
  ['defineStateMachine with a version', single, 1],
  ['defineObjects', objects, undefined],
  ['defineObjects with a version', objects, 1],
  ['defineTables', tables, 1],
] as const;
/** Otherwise an empty member gets a snapshot instead of the log. */
const noSnapshots = { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 };
const step = /add replicate: 'commands'.*next version/;

async function runsOfOneCall(t: Tickets): Promise<number> {
  runs = 0;
  await t.propose('2', 'add', 'key');
  await t.readAll('get', 'key');
  return runs;
}

async function crash(t: Tickets, id: string): Promise<void> {
  const { storage } = t.cluster.member(id);
  const { createSnapshot } = storage;
  storage.createSnapshot = () => Promise.reject(new Error('killed'));
  await t.run(t.node(id).stop());
  storage.createSnapshot = createSnapshot;
}

describe.each(kinds)('%s', (_, define, version) => {
  const [withRows, withCommands] = [define({ version }), define({ version, ...commands })];

  test.each([
    ['commands', 'a clean stop', withCommands, withRows, step],
    ['commands', 'a crash', withCommands, withRows, step],
    ['rows', 'a clean stop', withRows, withCommands, /was released with replicate: 'rows'/],
    ['rows', 'a crash', withRows, withCommands, /was released with replicate: 'rows'/],
  ])('that logs %s refuses the other mode after %s, and writes nothing', async (_, end, released, other, message) => {
    const t = await startTickets(released);
    await t.propose('1', 'add', 'key');
    await t.clock.advance(1000);
    await (end === 'a crash' ? crash(t, '3') : t.run(t.node('3').stop()));
    const { storage } = t.cluster.member('3');
    const { appends } = storage;
    const open = storage.open.bind(storage);
    // The stored commit index may lag, so a replay at the start need not reach the switch.
    storage.open = (...args) =>
      open(...args).then((all) => ({ ...all, hardState: { ...all.hardState, commitIndex: 0 } }));
    const written = appends.length;
    await expect(t.restart('3', other)).rejects.toThrow(message);
    expect([appends.length, t.cluster.member('3').sends]).toEqual([written, []]);
    await t.restart('3', released);
    expect(await t.readAll('get', 'key')).toEqual([1, 1, 1]);
  });

  test.each([
    ['commands', 'log', withCommands, withRows],
    ['commands', 'snapshot', withCommands, withRows],
    ['rows', 'log', withRows, withCommands],
    ['rows', 'snapshot', withRows, withCommands],
  ])(
    'that logs %s stops an empty member with the other mode, which gets the %s',
    async (_, source, released, other) => {
      const t = await startTickets(released, undefined, source === 'log' ? noSnapshots : { retainedEntries: 0 });
      await t.propose('1', 'add', 'key');
      await t.clock.advance(1000);
      if (source === 'snapshot') for (const id of ['1', '2']) await t.run(t.node(id).snapshot());
      await t.restart('3', other, { isWiped: true });
      await t.clock.advance(3000);
      expect(t.logged('node_failed')).toMatchObject([{ id: '3', message: expect.stringContaining('replicate:') }]);
      expect(await t.propose('1', 'add', 'key')).toBe(2);
    },
  );

  test.each([
    [{}, 1],
    [commands, 3],
  ])('does not pass its mode on to a next version with %j', async (own, expected) => {
    const t = await startTickets(withCommands);
    expect(await runsOfOneCall(t)).toBe(3);
    await t.deploy(define({ version: 2, previous: withCommands, ...own }));
    expect([t.versions(), await runsOfOneCall(t)]).toEqual([[2, 2, 2], expected]);
    expect([await t.readAll('get', 'key'), t.errors()]).toEqual([[2, 2, 2], []]);
  });

  /** Member `odd` has version 2 in one mode, and the others have it in the other. */
  async function deployMixed(t: Tickets, odd: string, oddMode: object, otherMode: object): Promise<void> {
    const next = (own: object) => define({ version: 2, previous: withCommands, ...own });
    for (const id of ['1', '2', '3'])
      await t.restart(id, next(id === odd ? oddMode : otherMode), { priority: id === '1' ? 9 : 1 });
    await t.clock.advance(8000);
  }

  test.each([
    ['1', {}, commands],
    ['1', commands, {}],
    ['3', {}, commands],
    ['3', commands, {}],
  ])('does not switch while member %s has %j and the others have %j', async (odd, oddMode, otherMode) => {
    const t = await startTickets(withCommands);
    await t.propose('1', 'add', 'key');
    await deployMixed(t, odd, oddMode, otherMode);
    expect([t.versions(), t.logged('node_failed')]).toEqual([Array(3).fill(version ?? 0), []]);
    expect(t.node(t.leader()).status().stateMachineVersion?.error).toMatch(
      /^on node \d: version 2 logs .* on node \d, but .* on this node/,
    );
    expect(await t.propose('2', 'add', 'key')).toBe(2);
    await t.deploy(define({ version: 2, previous: withCommands, ...otherMode }), [odd]);
    await t.clock.until(() => t.versions().every((each) => each === 2), 'the cluster switches', 60_000);
  });
});

test.each([single, objects])(
  'a cluster without a command does not switch while the modes differ (%#)',
  async (define) => {
    const previous = define(commands);
    const t = await startTickets(previous);
    await t.clock.advance(2000);
    await t.deploy(define({ version: 1, previous }), ['1', '2']);
    await t.deploy(define({ version: 1, previous, ...commands }), ['3']);
    await t.clock.advance(2000);
    expect([t.versions(), t.logged('node_failed')]).toEqual([[0, 0, 0], []]);
    expect(t.errors()).toEqual([expect.stringContaining('version 1 logs commands on node 3, but rows on this node')]);
  },
);

describe.each([single, tables])('if the record of a member arrives after the rehearsal (%#)', (define) => {
  async function deployWithLateRecord(leaders: object, members: object): Promise<Tickets> {
    const previous = define({ version: 1, ...commands });
    const next = (own: object) => define({ version: 2, previous, ...own });
    const t = await startTickets(previous);
    await t.propose('1', 'add', 'key');
    await t.deploy(next(leaders), ['1', '2']);
    await t.restart('1', next(leaders), { priority: 9 });
    await t.clock.until(() => t.leader() === '1', 'member 1 leads');
    let reportsAt = Infinity;
    function delayRecord(message: Message): Message {
      if ('admin' in message && message.admin?.includes('"kind":"result"'))
        reportsAt = Math.min(reportsAt, t.clock.now() + 100);
      return 'commandNames' in message && t.clock.now() < reportsAt ? { ...message, commandNames: undefined } : message;
    }
    await t.restart('3', next(members), {
      beforeStart() {
        const inner = t.cluster.transport('3');
        const send = inner.send.bind(inner);
        inner.send = (group, messages) => send(group, messages.map(delayRecord));
      },
    });
    await t.clock.advance(5000);
    expect(reportsAt).toBeLessThan(Infinity);
    return t;
  }

  test('a correct deploy switches without an error', async () => {
    const t = await deployWithLateRecord({}, {});
    expect([t.versions(), t.errors()]).toEqual([[2, 2, 2], []]);
  });

  test('a member with another mode still prevents the switch', async () => {
    const t = await deployWithLateRecord(commands, {});
    expect([t.versions(), t.errors()]).toEqual([
      [1, 1, 1],
      [expect.stringContaining('on node 3: version 2 logs commands on node 1, but rows')],
    ]);
  });
});

test.each([single, objects])('a cluster without a version or a command already refuses rows (%#)', async (define) => {
  const t = await startTickets(define(commands), undefined, noSnapshots);
  await t.clock.advance(2000);
  await crash(t, '3');
  await expect(t.restart('3', define())).rejects.toThrow(step);
  const before = t.logged('node_failed').length;
  await t.restart('3', define(), { isWiped: true });
  await t.clock.advance(3000);
  expect(t.logged('node_failed').slice(before)).toMatchObject([{ id: '3', message: expect.stringMatching(step) }]);
});

test('a definition without a version lists $rows as a command, so that a release without rows refuses its log', async () => {
  const t = await startTickets(single(), ['1']);
  await t.propose('1', 'add');
  const configurations = t.cluster
    .member('1')
    .storage.appends.flatMap(({ entries }) => entries)
    .filter(({ type }) => type === EntryType.configuration);
  const { commandNames } = JSON.parse(new TextDecoder().decode(configurations.at(-1)!.data));
  expect(JSON.parse(commandNames['1'])).toEqual([
    expect.stringMatching(/^\$parameters:/),
    '$rows',
    '$rows:0:values',
    '$types:2',
    'add',
  ]);
});

/** Appends entries to the log of a stopped sole voter, as another release would have. */
async function appendAfterCrash(t: Tickets, ...entries: { type: EntryType; data: Uint8Array }[]): Promise<void> {
  await crash(t, '1');
  const { storage } = t.cluster.member('1');
  const { index, term } = storage.appends.flatMap((each) => each.entries).at(-1)!;
  await t.run(storage.open({ clusterId: 'raft', nodeId: '1', groupId: 'default' }));
  await t.run(storage.append({ entries: entries.map((entry, at) => ({ ...entry, index: index + 1 + at, term })) }));
  await t.run(storage.close());
}

const loggedCall = { type: EntryType.command, data: new TextEncoder().encode('["add","key"]') };

test.each(kinds)('%s rejects a command that a release without rows has appended', async (_, define, version) => {
  const t = await startTickets(define({ version }), ['1']);
  await t.propose('1', 'add', 'key');
  await appendAfterCrash(t, loggedCall);
  await t.restart('1', define({ version }));
  expect([await t.propose('1', 'add', 'key'), t.errors()]).toEqual([2, []]);
});

test('a replay skips the receipts of earlier releases', async () => {
  const t = await startTickets(tables(commands), ['1']);
  await t.propose('1', 'add', 'key');
  await appendAfterCrash(
    t,
    loggedCall,
    { type: EntryType.empty, data: new TextEncoder().encode('receipt\x01\x04\x01hash') },
    loggedCall,
  );
  await t.restart('1', tables(commands));
  expect([await t.propose('1', 'add', 'key'), t.errors()]).toEqual([4, []]);
});

test('stopIfResultsDiffer is refused', () => {
  expect(() => tables({ version: 1, ...commands, stopIfResultsDiffer: true })).toThrow(
    'unknown field stopIfResultsDiffer',
  );
});

const nodeOf = (stateMachine: unknown) => () => createNode({ stateMachine } as never);
const hiding = (machine: Row): StateMachine<unknown> => ({
  codec: { encode: (command) => machine.codec.encode(command), decode: (bytes) => machine.codec.decode(bytes) },
  apply: (entries) => machine.apply(entries),
  query: (query) => machine.query(query),
  snapshot: () => machine.snapshot(),
  restore: (chunks) => machine.restore(chunks),
});

describe.each(kinds)('a wrapper of %s', (_, define, version) => {
  test.each([
    ['its version', define({ version })],
    ['only a later version', define({ version: 2, previous: define({ version, ...commands }) })],
    ['only an earlier version', define({ version: 2, previous: define({ version }), ...commands })],
  ])('is refused at the start if %s logs rows', (_, release) => {
    const machine = release();
    expect(nodeOf({ ...machine, apply: (entries: never) => machine.apply(entries) })).toThrow('cannot replace apply');
    expect(nodeOf({ ...machine, codec: { ...machine.codec, decode: () => [] } })).toThrow(
      'cannot replace codec.decode',
    );
    expect(nodeOf({ ...machine, codec: undefined })).toThrow(/^a wrapper of a definition/);
    expect(nodeOf(() => hiding(release()))).toThrow('hides the codecs');
    expect(traitsOf({ ...machine, query() {} }).rowLog).toBeDefined();
  });
});

test.each([single, objects])(
  'a wrapper that is passed as an instance is refused once a call reaches its definition (%#)',
  async (define) => {
    const t = await startTickets(() => hiding(define()()), ['1']);
    await expect(t.propose('1', 'add', 'key')).rejects.toThrow('hides the codecs');
    await t.restart('1', () => hiding(define(commands)()));
    expect(await t.propose('1', 'add', 'key')).toBe(1);
    await t.restart('1', () => hiding(define()()));
    await t.clock.advance(2000);
    expect(t.logged('node_failed')).toMatchObject([{ message: expect.stringContaining('hides the codecs') }]);
    await t.restart('1', () => hiding(define(commands)()));
    expect(await t.read('1', 'get', 'key')).toBe(1);
    await t.run(t.node('1').snapshot());
    await expect(t.restart('1', () => hiding(define()()))).rejects.toThrow('hides the codecs');
  },
);

test.each([true, false])('a wrapper that awaits before it forwards is refused (same entries: %s)', async (isSame) => {
  const machine = single()();
  const wrapper = {
    ...hiding(machine),
    codec: { encode: (call: unknown) => Buffer.from(JSON.stringify(call)), decode: machine.codec.decode },
    async apply(entries: readonly Row[]) {
      await Promise.resolve();
      return machine.apply(isSame ? entries : entries.map((entry) => ({ ...entry, index: 1_000_000 })));
    },
  };
  const t = await startTickets(() => wrapper, ['1']);
  expect(await t.propose('1', 'add', 'key').catch(() => 'failed')).toBe(isSame ? 'failed' : 1);
  expect(t.logged('node_failed')).toMatchObject(
    isSame ? [{ message: expect.stringContaining('hides the codecs') }] : [],
  );
});

test('a handwritten state machine may encode the calls of a definition that runs elsewhere', async () => {
  const { codec } = single()();
  const cluster = testCluster({ ids: ['1'] });
  const { machine, node } = await cluster.elect();
  const apply = machine.apply.bind(machine);
  machine.apply = (entries) => (codec.encode(['add']), apply(entries));
  const result = node.propose('x');
  await cluster.clock.advance(100);
  expect(await result).toMatch(/^x@/);
  await cluster.end();
});
