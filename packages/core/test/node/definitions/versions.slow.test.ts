import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from 'vitest';
import { createNode, defineObjects, defineStateMachine } from '../../../src/index.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';
import { startTickets, v0, v1, v1With, v2, v2With, v3, v3With } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

const thrice = <T>(value: T): T[] => [value, value, value];
/** A node then starts from its log alone, as after a crash. */
const noSnapshots = { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 };
const statusOf = (id: string) => t.node(id).status().stateMachineVersion;

function rejectBad<T extends string[]>(sold: T): T {
  if (sold.some((seat) => seat.startsWith('bad'))) throw new Error('unexpected seat');
  return sold;
}
const pickyV3 = v3With({ migrate: pickyObject });
const heldV3 = v3With({ automatic: false, migrate: pickyObject, commands: { sell() {}, added() {} } });

describe('a rolling deploy', () => {
  test.each([{}, { quiesce: true }, noSnapshots])('runs previous until all members switch (%o)', async (options) => {
    t = await startTickets(v0, undefined, options);
    const expected: string[] = [];
    for (const [version, release] of [v1, v2, v3].entries()) {
      for (const id of ['1', '2', '3']) {
        await t.propose('1', 'sell', 'a', id);
        expected.push(`${id}@${version}`);
        await t.deploy(release, [id]);
      }
      expect(t.versions()).toEqual(thrice(version + 1));
      expect(await t.readAll('sold', 'a')).toEqual(thrice(expected));
      expect((await t.run(t.node('1').check())).ok).toBe(true);
    }
    expect(t.errors()).toEqual([]);
  });

  test('migrates once, however often the members restart', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1);
    await t.deploy(v1);
    expect(await t.readAll('migrations')).toEqual(thrice(1));
    expect(
      t
        .logged('version_switched')
        .map(({ id }) => id)
        .toSorted(),
    ).toEqual(['1', '2', '3']);
  });

  test('rejects new names before the switch, and names the members that delay it', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1, ['3']);
    expect(statusOf('3')).toEqual({ active: 0, latest: 1, waitingFor: ['1', '2'], isHeld: false, replicate: 'rows' });
    await expect(t.propose('3', 'now')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    await expect(t.read('3', 'migrations')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    await t.propose('3', 'reset', 'a');
    await t.deploy(v1, ['1', '2']);
    expect(statusOf('3')).toEqual({ active: 1, latest: 1, waitingFor: [], isHeld: false, replicate: 'rows' });
    await expect(t.propose('3', 'reset', 'a')).rejects.toThrow('the command reset no longer exists in version 1');
  });

  test('rejects a command that the switch removes while it waits, on every member alike', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1With({ automatic: false }));
    const leader = t.node(t.leader());
    const switched = leader.propose(['now']);
    await t.clock.turn();
    await expect(t.run(leader.propose(['reset', 'a']))).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
    await switched;
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0']));
  });

  test('can be rolled back until the switch, and not afterward', async () => {
    t = await startTickets(v0);
    await t.deploy(v1, ['1', '2']);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v0, ['1', '2']);
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0']));
    await t.deploy(v1);
    await expect(t.restart('2', v0)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  });

  test.each(['a new command', 'a member without the hold'])('with automatic: false waits for %s', async (trigger) => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1With({ automatic: false }));
    await t.propose('2', 'sell', 'a', '2');
    expect(statusOf('2')).toEqual({ active: 0, latest: 1, waitingFor: [], isHeld: true, replicate: 'rows' });
    const follower = t.leader() === '1' ? '2' : '1';
    await (trigger === 'a new command' ? t.propose(follower, 'now') : t.deploy(v1, [follower]));
    await t.propose('2', 'sell', 'a', '3');
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0', '2@0', '3@1']));
  });

  test('waits for a member that has stopped, so that it can still be rolled back', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1With({ automatic: false }));
    const stopped = ['1', '2', '3'].find((id) => id !== t.leader())!;
    await t.run(t.node(stopped).stop());
    await expect(t.propose(t.leader(), 'now')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    await t.clock.advance(10_000);
    expect(statusOf(t.leader())?.error).toContain(`node ${stopped} has not responded`);
    await t.deploy(v0, [stopped]);
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0']));
    expect(t.errors()).toEqual([]);
  });

  test('turns the automatic check on if only previous has a digest', async () => {
    const previous = defineStateMachine({ initial: {}, commands: {}, queries: {}, digest: () => '' });
    let fee = 0;
    const commands = { charge: (state: { migrations: number }) => (state.migrations = fee++) };
    t = await startTickets(v1With({ previous, replicate: 'commands', commands }));
    await t.propose('1', 'charge');
    await t.clock.advance(30_000);
    expect(t.logged('replicas_differ')).not.toEqual([]);
  });

  test('can skip releases', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v3);
    await t.propose('1', 'sell', 'a', '2');
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0', '2@3']));
  });

  test('does not switch to a version that the leader skips', async () => {
    t = await startTickets(v0, undefined, { priority: 0 });
    await t.propose('1', 'sell', 'a', '1');
    await t.restart('1', v1With({ version: 2 }), { priority: 2 });
    await t.deploy(v1With({ version: 2 }), ['2']);
    await t.clock.advance(10_000);
    await t.deploy(v1, ['3']);
    await t.propose('1', 'sell', 'a', '2');
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0', '2@0']));
  });

  test('reruns subscriptions at the switch', async () => {
    t = await startTickets(v2);
    await t.propose('1', 'sell', 'a', '1');
    const upper = v3With({ migrate: () => ({ seats: ['migrated'] }) });
    await t.deploy(upper, ['1', '2']);
    const seen: unknown[] = [];
    t.node('1').subscribe(['sold', 'a'], (value) => seen.push(value));
    await t.clock.advance(500);
    await t.deploy(upper, ['3']);
    expect(seen).toEqual([['1@2'], ['migrated']]);
  });
});

test.each(['linearizable', 'lease'] as const)("a single node's first calls see the new version (%s)", async (level) => {
  t = await startTickets(v0, ['1']);
  await t.propose('1', 'sell', 'a', '1');
  await t.restart('1', v1);
  const calls = [t.node('1').read(['migrations'], { level }), t.node('1').propose(['sell', 'a', '2'])];
  expect(await t.run(Promise.all(calls))).toEqual([1, 2]);
  expect(await t.read('1', 'sold', 'a')).toEqual(['1@0', '2@1']);
});

describe('the initial state', () => {
  test.each([false, true])('of a new cluster is not migrated (bootstrapFromClock: %s)', async (bootstrapFromClock) => {
    const alone = v1With({ previous: undefined, migrate: undefined });
    const releases = [v1, alone, v1];
    t = await startTickets(() => releases.shift()!(), undefined, { bootstrapFromClock });
    expect(await t.readAll('migrations')).toEqual(thrice(0));
    expect(t.errors()).toEqual([]);
  });

  test('is migrated if commands have returned to it', async () => {
    const counter = defineStateMachine({
      initial: { n: 0 },
      commands: { add: (s, n: number) => (s.n += n) },
      queries: {},
    });
    t = await startTickets(counter);
    await t.propose('1', 'add', 0);
    await t.deploy(v1With({ previous: counter, migrate: () => ({ shows: {}, migrations: 1 }) }));
    expect(await t.readAll('migrations')).toEqual(thrice(1));
  });

  test('of an unused cluster is treated alike by members with and without a snapshot', async () => {
    for (const snapshotter of ['1', '2', '3']) {
      if (snapshotter !== '1') await t.cluster.end();
      t = await startTickets(v0);
      await t.clock.advance(2000);
      await t.run(t.node(snapshotter).snapshot());
      await t.deploy(v1);
      expect(new Set(await t.readAll('migrations')).size).toBe(1);
    }
  });

  test('is not shared with the result of a migration', async () => {
    const initial = { shows: {}, migrations: 0 };
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1With({ initial, migrate: () => ({ ...initial }) }));
    await t.propose('1', 'sell', 'a', '2');
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['2@1']));
    expect(initial.shows).toEqual({});
  });

  test('is not shared between the objects of a split', async () => {
    const shared = { sold: [], holds: [], expired: [] };
    t = await startTickets(v1);
    await t.deploy(v2With({ split: () => ['b', 'a'].map((key) => [key, shared]) }));
    await t.propose('1', 'sell', 'a', '1');
    expect(await t.readAll('sold', 'b')).toEqual(thrice([]));
    expect(await t.read('1', '$keys')).toEqual({ keys: ['a', 'b'] });
  });
});

describe('a release without previous', () => {
  const alone = v1With({ previous: undefined, migrate: undefined });

  test('starts after a clean stop that follows the switch', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.propose('1', 'reset', 'b');
    await t.deploy(v1);
    await t.deploy(alone);
    expect(t.logged('command_missing')).toEqual([]);
    await t.restart('3', alone, { isWiped: true });
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@0']));
  });

  test('needs no stop, because a snapshot follows the switch', async () => {
    t = await startTickets(v0);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1);
    for (const id of ['1', '2', '3']) expect(t.node(id).status().snapshotIndex).toBe(t.node(id).status().lastIndex);
  });

  test('gets no such snapshot in a new cluster, or if snapshots are off', async () => {
    t = await startTickets(v1, ['1']);
    await t.propose('1', 'sell', 'a', '1');
    await t.clock.advance(1000);
    expect(t.node('1').status().snapshotIndex).toBe(0);
    await t.restart('1', v2, noSnapshots);
    const { snapshotIndex } = t.node('1').status();
    await t.clock.advance(3000);
    expect(t.node('1').status()).toMatchObject({ snapshotIndex, stateMachineVersion: { active: 2 } });
  });

  test('starts after a member has replayed the switch at its start', async () => {
    t = await startTickets(v0, undefined, noSnapshots);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(v1);
    // A later entry stores the commit index of the switch.
    await t.run(t.node('1').registerSession());
    await t.clock.advance(500);
    await t.restart('2', v1, { snapshotThresholdEntries: undefined, snapshotThresholdBytes: undefined });
    await t.clock.advance(500);
    expect(t.node('2').status().snapshotIndex).toBeGreaterThan(0);
    await t.restart('2', alone);
    expect(await t.read('2', 'sold', 'a')).toEqual(['1@0']);
  });

  test.each([
    ['the snapshot has', {}],
    ['the log has commands of', noSnapshots],
  ])('refuses to start if %s the old version', async (subject, options) => {
    t = await startTickets(v0, undefined, options);
    for (const seat of ['1', '2']) await t.propose('1', 'sell', 'a', seat);
    await expect(t.restart('2', alone)).rejects.toThrow(`${subject} a definition without a version`);
    await t.restart('2', v0);
    expect(await t.read('2', 'sold', 'a')).toEqual(['1@0', '2@0']);
  });

  test('refuses a log that has switched to a version which it skips', async () => {
    t = await startTickets(v1, undefined, noSnapshots);
    for (const seat of ['1', '2']) await t.propose('1', 'sell', 'a', seat);
    await expect(t.restart('2', v1With({ version: 2 }))).rejects.toThrow('the log switches to version 1');
  });
});

test.each([{}, noSnapshots])('refuses a version that commandVersions has already used (%o)', async (options) => {
  t = await startTickets(() => ({ ...v0(), commandVersions: { latest: 1, of: () => 0 } }), undefined, options);
  for (const seat of ['1', '2']) await t.propose('1', 'sell', 'a', seat);
  await expect(t.restart('2', v1)).rejects.toThrow('set version to more than 1');
  await t.deploy(v1With({ version: 2 }), ['2', '1', '3']);
  expect(await t.readAll('migrations')).toEqual(thrice(1));
});

test('members agree on the time if a leader has logged it before the first switch', async () => {
  t = await startTickets(() => ({ ...v0(), commandVersions: { latest: 1, of: () => 0 } }));
  const next = v1With({ version: 2, automatic: false });
  await t.propose('1', 'sell', 'a', '1');
  await t.deploy(next);
  const leader = t.leader();
  t.skewAll(4000);
  await t.propose(leader, 'sell', 'a', '2');
  await t.clock.advance(100);
  await t.restart(leader === '1' ? '2' : '1', next);
  t.skewAll(0);
  await t.clock.advance(500);
  expect(await t.propose(leader, 'now')).toBe(Math.floor(t.wallNow()));
  expect((await t.run(t.node(leader).check())).ok).toBe(true);
});

test('two groups cannot share an instance, because each has its own version and time', async () => {
  const stateMachine = v1();
  t = await startTickets(() => stateMachine, ['1']);
  const { clock } = t;
  const other = createNode({
    id: '1',
    groupId: 'other',
    clock,
    stateMachine,
    storage: tappedStorage(),
    transport: t.cluster.transport('1'),
  });
  await expect(t.run(other.start())).rejects.toThrow('is in use by another group');
});

describe('a faulty migration', () => {
  test.each([{}, noSnapshots])('stops the deploy at its first member (%o)', async (options) => {
    t = await startTickets(v2, undefined, options);
    for (const key of ['b', 'a']) await t.propose('1', 'sell', key, key === 'b' ? 'bad' : '1');
    await expect(t.restart('2', pickyV3)).rejects.toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      message: expect.stringContaining('cannot migrate the object "b" to version 3: unexpected seat'),
    });
    await t.restart('2', v2);
    expect(await t.readAll('sold', 'b')).toEqual(thrice(['bad@2']));
  });

  test.each([
    ['returns nothing', () => {}, 'migrate must return the new state, not undefined'],
    ['returns a promise', () => Promise.resolve({}), 'migrate returned a promise'],
    ['returns what cannot be stored', () => ({ shows: /x/ }), 'state.shows'],
  ])('is found if it %s', async (_, migrate, message) => {
    t = await startTickets(v0, ['1']);
    await t.propose('1', 'sell', 'a', '1');
    await expect(t.restart('1', v1With({ migrate }))).rejects.toThrow(message);
  });

  test.each([
    [() => ({ a: {} }), 'a list of [key, state] pairs'],
    [() => [[1, {}]], 'whose keys are strings'],
    [() => ['a', 'b', 'a'].map((key) => [key, {}]), 'the key "a" twice'],
    [() => [['a', { at: /x/ }]], 'cannot migrate the object "a"'],
  ])('is found in the split %s', async (split, message) => {
    t = await startTickets(v1, ['1']);
    await t.propose('1', 'sell', 'a', '1');
    await expect(t.restart('1', v2With({ split }))).rejects.toThrow(message);
  });

  test('is not blamed for data that the log has since corrected', async () => {
    t = await startTickets(v2, undefined, noSnapshots);
    await t.propose('1', 'sell', 'b', 'bad');
    await t.run(t.node('1').snapshot());
    await t.propose('1', '$delete', 'b');
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(pickyV3);
    expect(t.versions()).toEqual(thrice(3));
  });

  test.each([{}, noSnapshots])('stops an empty member (%o)', async (options) => {
    t = await startTickets(v2, undefined, options);
    await t.propose('1', 'sell', 'b', 'bad');
    await t.restart('3', pickyV3, { isWiped: true });
    const ready = watch(t.node('3').barrier());
    await t.clock.advance(4000);
    expect(ready.end).toBe('RAFT_NODE_STOPPED');
    expect(t.logged('node_failed')).toMatchObject([{ id: '3', message: expect.stringContaining('the object "b"') }]);
    // With a snapshot, the member never looks as if it had caught up.
    if (options !== noSnapshots) expect(t.node('3').status().appliedIndex).toBe(0);
  });

  test.each([
    ['state', v0, v1With({ automatic: false, migrate: pickyState }), ['now'], ['reset', 'b']],
    ['objects', v2, heldV3, ['added', 'a'], ['$delete', 'b']],
  ] as const)('keeps the old version if later writes break it: %s', async (_, old, held, added, repair) => {
    t = await startTickets(old);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(held);
    const [leader, before] = [t.leader(), t.versions()[0]!];
    await t.propose('1', 'sell', 'b', 'bad');
    for (const id of ['1', '2', '3']) {
      const call = added as unknown as [string];
      await expect(t.propose(id, ...call)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
      // From now on, a new command does not even delay the commands behind it.
      const [rejected, now] = [watch(t.node(id).propose(call)), t.clock.now()];
      await t.propose(id, 'sell', 'a', '2');
      expect([rejected.end, t.clock.now() - now < 100]).toEqual(['RAFT_COMMAND_VERSION', true]);
    }
    await t.clock.advance(20_000);
    const cause = expect.stringContaining('unexpected seat');
    expect(t.logged('migration_failed')).toMatchObject([{ id: leader, message: cause }]);
    expect(statusOf(leader)).toMatchObject({ active: before, error: cause });
    await t.propose('1', ...(repair as unknown as [string]));
    await t.clock.advance(30_000);
    expect(t.versions()).toEqual(thrice(before + 1));
    expect(statusOf(leader)?.error).toBeUndefined();
  });

  test('on a follower keeps the old version, although the leader has the fix', async () => {
    t = await startTickets(v2);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(heldV3, ['1', '2']);
    await t.propose('1', 'sell', 'b', 'bad');
    await t.restart('3', v3With({ automatic: false, commands: { sell() {}, added() {} } }), { priority: 2 });
    await t.clock.until(() => t.leader() === '3', 'node 3 leads', 30_000);
    await expect(t.propose('3', 'added', 'a')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    expect(statusOf('3')).toMatchObject({
      active: 2,
      error: expect.stringMatching(/^on node [12]: .*unexpected seat/),
    });
    await t.deploy(v3, ['1', '2']);
    await t.clock.advance(30_000);
    expect(await t.readAll('sold', 'b')).toEqual(thrice(['bad@2']));
    expect(t.versions()).toEqual(thrice(3));
  });

  test('does not keep a member that holds the switch from restarting', async () => {
    t = await startTickets(v2);
    await t.deploy(heldV3);
    await t.propose('1', 'sell', 'b', 'bad');
    await t.deploy(heldV3);
    await t.restart('3', heldV3, { isWiped: true });
    expect(await t.readAll('sold', 'b')).toEqual(thrice(['bad@2']));
    expect(new Set(t.logged('migration_failed').map(({ id }) => id)).size).toBe(3);
  });

  test.each([() => Date.now(), Math.random])('is found if it is not deterministic: %s', async (stamp) => {
    t = await startTickets(v2, ['1']);
    await t.propose('1', 'sell', 'a', '1');
    const stamped = v3With({ migrate: () => ({ seats: [stamp()] }) });
    await expect(t.restart('1', stamped)).rejects.toThrow('two runs gave different results');
  });

  test('is caught for a command that is in flight when the switch becomes due', async () => {
    t = await startTickets(v2);
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(heldV3);
    const leader = t.node(t.leader());
    const sold = leader.propose(['sell', 'b', 'bad']);
    await t.clock.turn();
    const added = watch(leader.propose(['added', 'a']));
    await t.run(sold);
    await t.clock.advance(6000);
    expect(added.end).not.toBe('done');
    expect(await t.readAll('sold', 'b')).toEqual(thrice(['bad@2']));
    expect(t.versions()).toEqual(thrice(2));
  });

  // With rows, the command is rejected. Otherwise it is in the log, and every member stops until it can run it.
  test.each([
    ['rows', ['bad@2']],
    ['commands', ['bad@2', '2@3']],
  ])('loses nothing if it fails only after the switch, with %s', async (replicate, sold) => {
    let isBroken = false;
    const flaky = v3With({
      replicate,
      migrate: (old: { sold: string[] }) => ({ seats: isBroken ? rejectBad(old.sold) : old.sold }),
    });
    t = await startTickets(v2, undefined, noSnapshots);
    await t.propose('1', 'sell', 'b', 'bad');
    await t.deploy(flaky);
    isBroken = true;
    await t.propose('1', 'sell', 'a', '1');
    await expect(t.read('1', 'sold', 'b')).rejects.toThrow('cannot migrate the object "b" to version 3');
    await expect(t.run(t.node('1').snapshot())).rejects.toThrow('the object "b"');
    await expect(t.propose(t.leader(), 'sell', 'b', '2')).rejects.toThrow('nothing is lost: deploy a release whose');
    await t.clock.advance(3000);
    for (const id of ['1', '2', '3']) await t.restart(id, v3With({ replicate }));
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@3']));
    expect(await t.readAll('sold', 'b')).toEqual(thrice(sold));
  });
});

function pickyState({ shows }: { shows: Record<string, string[]> }) {
  rejectBad(Object.values(shows).flat());
  return { shows, migrations: 1 };
}

function pickyObject(old: { sold: string[] }) {
  return { seats: rejectBad(old.sold) };
}

test.each([
  [0, 'during@1'],
  [300, 'during@0'],
])('a command waits for the last rehearsal only if that is short (%i ms)', async (durationMs, sold) => {
  const onMigrate: (() => void)[] = [];
  const onLastPass: (() => void)[] = [];
  function migrate(id: string, old: { shows: object }) {
    t.clock.stall(durationMs);
    if (id === t.leader()) ('c' in old.shows ? onLastPass : onMigrate).pop()?.();
    return { ...old, migrations: 1 };
  }
  t = await startTickets(v0, undefined, { electionTimeoutMs: { min: 2000, max: 4000 } });
  await t.clock.advance(5000);
  await t.propose('1', 'sell', 'a', '1');
  for (const id of ['1', '2', '3']) await t.restart(id, v1With({ automatic: false, migrate: migrate.bind(null, id) }));
  await t.clock.advance(10_000);
  await t.propose('1', 'sell', 'a', '2');
  const session = await t.run(t.node(t.leader()).openSession());
  // A write during the comparison leaves something for the last pass.
  onMigrate.push(() => void session.propose(['sell', 'c', '1']));
  onLastPass.push(() => void session.propose(['sell', 'b', 'during']));
  void watch(t.node(t.leader()).propose(['now']));
  await t.clock.advance(3000);
  expect(await t.readAll('sold', 'b')).toEqual(thrice([sold]));
});

test('objects migrate on first use', async () => {
  let count = 0;
  t = await startTickets(v2, ['1'], noSnapshots);
  await t.run(t.node('1').proposeMany(Array.from({ length: 2000 }, (_, key) => ['sell', `${key}`, '1'])));
  await t.restart('1', v3With({ migrate: (old: { sold: string[] }) => (count++, { seats: old.sold }) }));
  expect(count).toBeGreaterThanOrEqual(2000);
  count = 0;
  await t.propose('1', 'sell', '7', '2');
  expect(await t.read('1', 'sold', '7')).toEqual(['1@2', '2@3']);
  expect(count).toBe(1);
});

async function backUp(): Promise<() => AsyncIterable<Uint8Array>> {
  const bytes = await t.run(buffer(t.node('1').backup()));
  await t.cluster.end();
  return () => Readable.from([bytes]);
}

test('a restore fails if the backup cannot be migrated', async () => {
  t = await startTickets(v2);
  await t.propose('1', 'sell', 'b', 'bad');
  t = await startTickets(pickyV3, ['1'], { restoreFrom: await backUp() });
  await t.clock.advance(10_000);
  expect(t.errors().join()).toContain('restoring the backup failed: cannot migrate the object "b" to version 3');
});

test.each([v0, v1, v2, v3].map((release, version) => [version, release] as const))(
  'restores a backup of version %i with the latest release',
  async (version, release) => {
    t = await startTickets(release);
    await t.propose('1', 'sell', 'a', '1');
    t = await startTickets(v3, undefined, { restoreFrom: await backUp() });
    await t.clock.advance(3000);
    await t.propose('2', 'sell', 'a', '2');
    expect(await t.readAll('sold', 'a')).toEqual(thrice([`1@${version}`, '2@3']));
    const alone = defineObjects({
      version: 3,
      initial: { seats: [] },
      commands: { sell() {} },
      queries: { sold: (show) => show.seats },
    });
    await t.restart('3', alone);
  },
);
