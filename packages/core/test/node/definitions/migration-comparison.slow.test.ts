import { deserialize, serialize } from 'node:v8';
import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, StorageError, structuredCodec } from '../../../src/index.js';
import { traitsOf } from '../../../src/node/machine/traits.js';
import { watch } from '../support/outcome.js';
import { startTickets, v0, v1, v1With, v2, v2With, v3, v3With } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

type Release = () => object;
type Sold = { sold: string[] };

const ids = ['1', '2', '3'];
const thrice = <T>(value: T): T[] => [value, value, value];
const errorOfLeader = () => t.node(t.leader()).status().stateMachineVersion?.error;

async function start(release: Release): Promise<void> {
  t = await startTickets(release);
  for (const key of ['a', 'b']) await t.propose('1', 'sell', key, key);
}

async function deployEach(releaseOf: (id: string) => Release): Promise<void> {
  for (const id of ids) await t.deploy(releaseOf(id), [id]);
}

/** The first object is the sample for the check that a member runs alone, so only the second one gets the stamp. */
const stamping = (stamp: () => unknown, own = {}) =>
  v3With({ ...own, migrate: ({ sold }: Sold) => ({ seats: sold[0] === 'b@2' ? [stamp()] : sold }) });

describe('members whose migrations disagree', () => {
  test.each<[string, Release, (id: string) => Release, Release]>([
    ['the time in seconds', v2, () => stamping(() => Math.floor(t.wallNow() / 1000)), v3],
    ['other code on one member', v2, (id) => stamping(() => id === '3'), v3],
    ['a single state', v0, (id) => v1With({ migrate: () => ({ shows: {}, migrations: Number(id) }) }), v1],
    ['the keys of a split', v1, (id) => v2With({ split: () => [[id, { sold: [], holds: [] }]] }), v2],
  ])('keep the old version until the fix is deployed: %s', async (_, old, faulty, fixed) => {
    await start(old);
    const version = t.versions()[0] ?? 0;
    await deployEach(faulty);
    await t.clock.advance(5000);
    expect(t.versions()).toEqual(thrice(version));
    expect(errorOfLeader()).toMatch(/^nodes \d and \d get different results when they migrate the same data/);
    expect(t.logged('migration_failed')).toHaveLength(1);
    await t.propose('2', 'sell', 'a', 'later');
    await t.deploy(fixed);
    await t.clock.until(() => t.versions().every((each) => each === version + 1), 'the switch', 31_000);
    expect(await t.readAll('sold', 'a')).toEqual(thrice([`a@${version}`, `later@${version}`]));
  });

  test('are found even if they all migrate the object at the marker', async () => {
    await start(v2);
    const migrate = ({ sold }: Sold) => ({ seats: sold[0] === 'b@2' ? [Math.floor(t.wallNow() / 20)] : [] });
    await t.deploy(v3With({ automatic: false, migrate, commands: { sell() {}, added() {} } }));
    await t.run(t.node('1').proposeMany(['a', 'b'].map((key) => ['sell', key, 'more'])));
    // The new command waits on a follower, so that it does not hold back the leader's writes.
    watch(t.node(t.leader() === '1' ? '2' : '1').propose(['added', 'a']));
    for (let count = 0; count < 20; count++) {
      watch(t.node(t.leader()).proposeMany(['a', 'b'].map((key) => ['sell', key, 'more'])));
      await t.clock.advance(5);
    }
    expect(errorOfLeader()).toContain('different results');
  });

  test('do not switch to a version that has been withdrawn', async () => {
    await start(v2);
    await t.restart('1', v3, { priority: 2 });
    await t.deploy(v3With({ version: 4 }), ['2']);
    await t.clock.until(() => t.leader() === '1', 'node 1 leads', 30_000);
    await t.deploy(v3With({ version: 4 }), ['3']);
    expect(errorOfLeader()).toContain('its release skips version 3');
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['a@2']));
    await t.deploy(v3With({ version: 4 }), ['1']);
    expect(t.versions()).toEqual(thrice(4));
  });
});

describe('replicas that already differ in one object', () => {
  const previous = v2With({ replicate: 'commands' });

  test.each([
    ['can deploy their fix', () => v3With({ previous }), 3],
    ['still compare the others', (id: string) => stamping(() => id, { previous }), 2],
  ])('%s', async (_, next, version) => {
    let count = 0;
    const sell = (show: Sold, seat: string) => show.sold.push(seat === 'a' ? `${count++}` : 'b@2');
    await start(v2With({ replicate: 'commands', commands: { sell } }));
    expect(new Set((await t.readAll('sold', 'a')).flat()).size).toBe(3);
    await deployEach(next);
    expect(t.versions()).toEqual(thrice(version));
  });
});

describe.each([defineObjects, defineStateMachine] as unknown as ((definition: object) => Release)[])('%o', (define) => {
  const base = { initial: {}, commands: { sell() {} }, queries: { get: (state: object) => state } };
  let salt = 0;
  const salted = {
    encode: (value: unknown) => serialize([value, salt++]),
    decode: (bytes: Uint8Array) => deserialize(bytes)[0],
  };

  test.each([
    ['JSON', undefined, () => ({ n: 1 })],
    ['structuredCodec', structuredCodec(), () => new Map([[1n, new Date(0)]])],
    ['a codec whose bytes vary', salted, () => ({ numbers: new Float32Array(2), pattern: /a/ })],
  ])('equal values do not block a switch, whether or not they are shared: %s', async (_, codec, create) => {
    const previous = define({ ...base, version: 1, codec });
    const migrate = (isShared: boolean, first = create()) => ({ first, second: isShared ? first : create() });
    await start(previous);
    await deployEach((id) => define({ ...base, version: 2, codec, previous, migrate: () => migrate(id === '1') }));
    expect([t.versions(), t.errors()]).toEqual([thrice(2), []]);
  });

  test.each([
    ['Date', () => new Date(7)],
    ['function', () => ({ valueOf: () => 7 })],
  ])('a migration repairs a stored %s', async (_, create) => {
    const previous = define({
      ...base,
      version: 1,
      replicate: 'commands',
      commands: { sell: (state: { at: unknown }) => void (state.at = create()) },
    });
    await start(previous);
    await expect(t.run(t.node('1').snapshot())).rejects.toThrow('.at');
    await t.deploy(
      define({ ...base, version: 2, previous, migrate: (old: { at: unknown }) => ({ at: Number(old.at) }) }),
    );
    await t.run(t.node('1').snapshot());
    expect(await t.readAll('get', 'a')).toEqual(thrice({ at: 7 }));
  });
});

test('members compare the version that they all have, even if some have a later one', async () => {
  await start(v1);
  await deployEach((id) => (id === '2' ? v2 : v3));
  expect([t.versions(), t.errors()]).toEqual([thrice(2), []]);
});

test('the comparison migrates only what has changed since the start and one sample, and does not disturb a check', async () => {
  const migrated = new Set<string | undefined>();
  const migrate = ({ sold }: Sold) => (migrated.add(sold[0]), { seats: sold });
  t = await startTickets(v2, undefined, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 });
  for (const key of ['a', 'b', 'c', 'd']) await t.propose('1', 'sell', key, key);
  await t.deploy(v3With({ automatic: false, migrate, commands: { added() {} } }));
  await t.propose('1', 'sell', 'b', 'more');
  await t.propose('1', '$delete', 'c');
  migrated.clear();
  const leader = t.node(t.leader());
  const [check] = await t.run(Promise.all([leader.check(), leader.propose(['added', 'b'])]));
  expect([check.ok, [...migrated]]).toEqual([true, ['b@2', 'a@2']]);
});

test('a migration that rounds the time to seconds is found although the state keeps changing', async () => {
  await start(v0);
  await t.deploy(
    v1With({ automatic: false, migrate: () => ({ shows: {}, migrations: Math.floor(t.wallNow() / 1000) }) }),
  );
  await t.propose('1', 'sell', 'a', 'more');
  await expect(t.propose('1', 'now')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  await t.clock.advance(8000);
  expect(errorOfLeader()).toContain('two runs gave different results');
});

test('the comparison does not count toward maxPending', async () => {
  t = await startTickets(v2, undefined, { maxPending: 1 });
  await t.clock.advance(3000);
  await t.deploy(v3);
  expect(t.versions()).toEqual(thrice(3));
});

test('a new cluster does not switch to a version that a member skips', async () => {
  t = await startTickets(v0, undefined, { priority: 0 });
  await t.restart('1', v1, { priority: 2 });
  for (const id of ['2', '3']) await t.restart(id, v1With({ version: 2 }));
  await t.clock.advance(5000);
  expect([t.versions(), errorOfLeader()]).toEqual([thrice(0), expect.stringContaining('skips version 1')]);
});

describe('a cluster that has applied no command', () => {
  const throwing = v1With({
    migrate() {
      throw new Error('no shows');
    },
  });
  const disagreeing = v1With({ migrate: () => ({ shows: {}, migrations: 7 }) });

  /** Node 1 leads. It retains no entries, so after a snapshot, a restart has to restore that snapshot. */
  async function startUnused(): Promise<void> {
    t = await startTickets(v0, undefined, { priority: 0 });
    await t.restart('1', v0, { priority: 2, retainedEntries: 0 });
    await t.clock.until(() => t.leader() === '1', 'node 1 leads', 30_000);
  }

  // A snapshot does not show whether a command was applied, so this leader migrates the initial state.
  test.each<[string, Release, string]>([
    ['throws', throwing, 'no shows'],
    ['disagrees', disagreeing, 'nodes 1 and 3 get different results'],
    ['is missing', v1With({ previous: undefined, migrate: undefined }), 'which this release does not include'],
  ])(
    'keeps its version if only the leader has a snapshot, and the migration of a follower %s',
    async (_, faulty, error) => {
      await startUnused();
      await t.run(t.node('1').snapshot());
      await t.deploy(v1, ['2']);
      await t.deploy(faulty, ['3']);
      await t.restart('1', v1, { priority: 2 });
      await t.clock.advance(5000);
      expect(t.versions()).toEqual(thrice(0));
      expect(errorOfLeader()).toContain(error);
      await t.deploy(v1, ['3']);
      await t.clock.until(() => t.versions().every((each) => each === 1), 'the switch', 31_000);
      expect(await t.readAll('migrations')).toEqual(thrice(1));
    },
  );

  test('runs no migration if the leader starts from initial, even while releases differ', async () => {
    await startUnused();
    await t.deploy(v2With({ previous: throwing }), ['2', '3']);
    await t.restart('1', throwing, { priority: 2 });
    await t.clock.advance(5000);
    expect([t.versions(), t.errors()]).toEqual([thrice(1), []]);
    expect(await t.readAll('migrations')).toEqual(thrice(0));
  });

  test('compares the migrations if its first command arrives while the leader checks the releases', async () => {
    await startUnused();
    await t.deploy(v2, ['2']);
    await t.deploy(v2With({ previous: disagreeing }), ['3']);
    const transport = t.cluster.transport('3');
    const send = transport.send.bind(transport);
    let sale: Promise<unknown> | undefined;
    transport.send = (group, messages) => {
      if (messages.some((message) => 'admin' in message && message.admin?.includes('"isReady":true')))
        sale ??= t.node('1').propose(['sell', 'a', 'first'], { retry: false });
      send(group, messages);
    };
    await t.restart('1', v1, { priority: 2 });
    await t.clock.advance(5000);
    await expect(sale).resolves.toBe(1);
    expect([t.versions(), errorOfLeader()]).toEqual([thrice(0), expect.stringContaining('different results')]);
  });
});

test('a comparison does not wait for a member that is removed before it gets the marker', async () => {
  await start(v0);
  await t.deploy(v1With({ automatic: false }));
  const [leader, removed] = [t.leader(), t.leader() === '1' ? '2' : '1'];
  const transport = t.cluster.transport(leader);
  const send = transport.send.bind(transport);
  transport.send = (group, messages) =>
    send(
      group,
      messages.filter(({ to, type }) => to !== removed || type !== 'appendEntries'),
    );
  watch(t.node(leader).propose(['now']));
  await t.clock.advance(100);
  await t.run(t.node(leader).changeMembership({ remove: [removed] }));
  await t.clock.advance(500);
  expect(t.node(leader).status().stateMachineVersion?.active).toBe(1);
});

test('a member that is rolled back before the leader notices is not reported as faulty', async () => {
  await start(v1);
  await t.deploy(v2With({ automatic: false }));
  const [leader, follower] = [t.leader(), t.leader() === '1' ? '2' : '1'];
  const transport = t.cluster.transport(leader);
  const send = transport.send.bind(transport);
  transport.send = (group, messages) =>
    send(
      group,
      messages.filter(({ to, type }) => to !== follower || type !== 'appendEntries'),
    );
  await t.restart(follower, v1);
  await expect(t.propose(leader, 'hold', 'a', '1')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  expect([errorOfLeader(), t.errors()]).toEqual([expect.stringContaining('rolled back'), []]);
});

test.each(['cannot store the marker', 'does not finish'])('the status names a member that %s', async (fault) => {
  await start(v0);
  const held = v1With({ automatic: false });
  const machines = new Map(ids.map((id) => [id, held()]));
  await deployEach((id) => () => machines.get(id)!);
  const [leader, slow] = [t.node(t.leader()), t.leader() === '3' ? '2' : '3'];
  const { storage } = t.cluster.member(slow);
  let recover = (): void => (storage.failAppend = undefined);
  if (fault === 'does not finish') {
    const versions = traitsOf(machines.get(slow)!).versions!;
    const digest = versions.digestMigration.bind(versions);
    const recovered = new Promise<void>((resolve) => (recover = resolve));
    versions.digestMigration = (version, isCanceled) => digest(version, isCanceled, recovered);
  } else {
    storage.failAppend = () => new StorageError('RAFT_STORAGE_FULL', 'no space left');
  }
  watch(leader.propose(['now']));
  await t.clock.advance(5000);
  expect(leader.status().stateMachineVersion).toMatchObject({ active: 0, waitingFor: [slow] });
  recover();
  await t.clock.until(() => t.versions().every((each) => each === 1), 'the switch', 31_000);
});
