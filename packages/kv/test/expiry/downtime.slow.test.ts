import { type Clock, seededRandom, startNode, type Storage } from '@raft/core';
import { internalsOf } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { KvClient, kvService, KvStateMachine } from '../../src/index.js';
import { commandVersions } from '../../src/state-machine/commands.js';
import { watch } from '../support/outcome.js';

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
const encode = (command: kvV1.Command.$Properties) => kvV1.Command.encode(command).finish();

/** Handwritten nodes in virtual time. Unlike a member, such a node records no tick when it stops. */
async function createCluster({ voters = ['1'], latest = commandVersions.latest } = {}) {
  const time = virtualClock({ holdDeferred: true });
  const wall = { offsetMs: 0 };
  const clock: Clock = {
    now: () => time.now(),
    wallNow: () => 1.8e12 + time.now() + wall.offsetMs,
    setTimer: (at, task) => time.setTimer(at, task),
    defer: (task) => time.defer(task),
  };
  const network = memoryNetwork({ clock });
  const storages = new Map<string, Storage>();
  const nodes = new Map<string, Awaited<ReturnType<typeof open>>>();
  const peers = Object.fromEntries(voters.map((id) => [id, id]));

  async function run<Value>(promise: Promise<Value>): Promise<Value> {
    const outcome = watch(promise);
    // Small steps, because a snapshot advances with the real event loop.
    for (let ms = 0; !outcome.settled; ms++) {
      if (ms > minute) throw new Error('the promise did not settle within a minute of virtual time');
      await time.advance(1);
    }
    return promise;
  }

  const open = (id: string, options: object) =>
    startNode({
      id,
      clock,
      random: seededRandom(Number(id)),
      storage: storages.getOrInsertComputed(id, () => memoryStorage()),
      transport: network.transport({ nodeId: id, address: id }),
      stateMachine: new KvStateMachine(),
      commandVersions: { ...commandVersions, latest },
      service: kvService,
      quiesce: true,
      logger() {},
      ...(voters.includes(id) && { bootstrap: peers }),
      ...options,
    });

  async function start(ids = voters, options = {}): Promise<void> {
    await run(Promise.all(ids.map(async (id) => nodes.set(id, await open(id, options)))));
  }

  async function stop(ids = [...nodes.keys()]): Promise<void> {
    await run(Promise.all(ids.map((id) => nodes.get(id)!.stop())));
  }

  /** Only the wall clock moves during the stop. */
  async function restart(downMs: number, ids = voters, options = {}): Promise<void> {
    await stop(ids);
    wall.offsetMs += downMs;
    await start(ids, options);
  }

  await start();
  const kv = new KvClient({ peers, connector: network.connector(), clock, random: seededRandom(1), logger() {} });
  onTestFinished(async () => {
    kv.close();
    await stop();
  });
  await run(kv.set('permanent', ''));
  const node = (id = '1') => nodes.get(id)!;
  /** The whole seconds that are left, rounded down. */
  const secondsLeft = async (key: string) => Math.floor(((await run(kv.ttl(key))) ?? Number.NaN) / 1000);
  const keys = async () => (await run(kv.listPage(''))).items.map(({ key }) => Buffer.from(key).toString());
  const add = async (id: string, change: 'add' | 'learners') => {
    await start([id]);
    await run(kv.changeMembers({ [change]: [id], addresses: { [id]: id } }));
  };
  return { add, keys, kv, node, restart, run, secondsLeft, start, stop, storages, time, wall };
}

describe('the only voter', () => {
  it.each(['the log', 'a snapshot'])('takes its downtime from keys in %s', async (source) => {
    const { keys, kv, node, restart, run, secondsLeft, time } = await createCluster();
    await run(kv.set('short', '', { ttlMs: 10 * minute }));
    await run(kv.set('long', '', { ttlMs: 2 * hour }));
    // By now, ticks are seconds apart.
    await time.advance(29_800);
    if (source === 'a snapshot') await run(node().snapshot());
    await restart(hour);
    expect(await keys()).toEqual(['long', 'permanent']);
    expect(await secondsLeft('long')).toBe(3570);
  });

  const writes = {
    set: (kv: KvClient) => kv.set('key', '', { ttlMs: 100_500 }),
    'a conditional set': (kv: KvClient) => kv.set('key', '', { ttlMs: 100_500, ifAbsent: true }),
    increment: (kv: KvClient) => kv.increment('key', 1, { ttlMs: 100_500 }),
    expire: (kv: KvClient) => kv.set('key', '').then(() => kv.expire('key', 100_500)),
  };

  describe.each(['the log', 'a snapshot'])('that stops right after a write, with %s', (source) => {
    it.each(Object.entries(writes))('counts from the time of %s', async (_, write) => {
      const { kv, node, restart, run, secondsLeft, time } = await createCluster();
      await run(kv.set('older', '', { ttlMs: hour }));
      await time.advance(29_800);
      await run<unknown>(write(kv));
      if (source === 'a snapshot') await run(node().snapshot());
      await restart(minute);
      expect([await secondsLeft('key'), await secondsLeft('older')]).toEqual([40, 3510]);
    });
  });

  it('expires its first key although it has never ticked', async () => {
    const { keys, kv, restart, run } = await createCluster();
    await run(kv.set('key', '', { ttlMs: minute }));
    await restart(hour);
    expect(await keys()).toEqual(['permanent']);
  });

  it('takes nothing from a key whose write has no wall time', async () => {
    const { kv, node, restart, run, secondsLeft, time } = await createCluster();
    await run(kv.set('older', '', { ttlMs: hour }));
    await time.advance(29_800);
    await run(
      node().propose(encode({ transaction: { success: [{ set: { key: Buffer.from('key'), ttlMs: 5500 } }] } })),
    );
    await restart(minute);
    expect([await secondsLeft('key'), await secondsLeft('older')]).toEqual([5, 3510]);
  });

  it('deletes the keys in one revision and in key order, before the first command', async () => {
    const { kv, node, restart, run } = await createCluster();
    const names = Array.from({ length: 300 }, (_, at) => `key/${999 - at}`);
    await run(Promise.all(names.map((name) => kv.set(name, '', { ttlMs: minute }))));
    const from = node().status().lastIndex + 1;
    await restart(hour);
    const first = await run(node().propose(encode({ delete: { key: Buffer.from(names[0]!) } })));
    expect(first).toMatchObject({ existed: false });
    const answer = await run(node().read({ type: 'changes', from }));
    const changes = answer.type === 'changes' ? answer.changes : [];
    expect(changes.map(({ key }) => Buffer.from(key).toString())).toEqual(names.toReversed());
    expect(new Set(changes.map(({ revision }) => revision)).size).toBe(1);
  });

  it('counts the time that it takes to replay its log', async () => {
    const { kv, restart, run, secondsLeft, time } = await createCluster();
    await run(kv.set('key', '', { ttlMs: 100_500 }));
    const stateMachine = new KvStateMachine();
    const apply = stateMachine.apply.bind(stateMachine);
    const replayed = Promise.withResolvers<void>();
    Object.assign(stateMachine, { apply: (entries: never) => replayed.promise.then(() => apply(entries)) });
    await restart(minute, ['1'], { stateMachine });
    await time.advance(20_000);
    replayed.resolve();
    expect(await secondsLeft('key')).toBe(20);
  });

  it('takes its downtime without forwarding too', async () => {
    const { keys, kv, restart, run } = await createCluster();
    await run(kv.set('key', '', { ttlMs: minute }));
    await restart(hour, ['1'], { forward: false });
    expect(await keys()).toEqual(['permanent']);
  });

  it.each([
    ['90 days ahead', 90 * day, 9],
    ['90 days behind', -90 * day, 10],
  ])('with a clock that is %s, ends no lease and takes at most a day from a key', async (_, errorMs, days) => {
    const { kv, node, restart, run, time } = await createCluster();
    const grant = () => run(node().propose(encode({ grantLease: { ttlMs: minute } })));
    await run(kv.set('key', '', { ttlMs: 10 * day }));
    await grant();
    await time.advance(10_000);
    // No tick has followed these two.
    await grant();
    await run(kv.set('latest', '', { ttlMs: 10 * day }));
    await restart(errorMs);
    await time.advance(49_000);
    for (const key of ['key', 'latest']) expect((await run(kv.ttl(key)))! / day).toBeCloseTo(days, 2);
    expect(await run(Array.fromAsync(kv.leases()))).toHaveLength(2);
    await time.advance(12_000);
    expect(await run(Array.fromAsync(kv.leases()))).toEqual([]);
  });

  it('ignores a step of its clock while it runs', async () => {
    const { kv, restart, run, secondsLeft, time, wall } = await createCluster();
    await run(kv.set('key', '', { ttlMs: 100_500 }));
    wall.offsetMs += hour;
    await time.advance(10_000);
    await restart(0);
    expect(await secondsLeft('key')).toBe(90);
  });

  it('takes nothing below command version 4, and nothing at the start that switches to it', async () => {
    const { keys, kv, restart, run, time } = await createCluster({ latest: 3 });
    await run(kv.set('key', '', { ttlMs: minute }));
    for (const options of [{}, { commandVersions }]) {
      await time.advance(1000);
      await restart(hour, ['1'], options);
      expect(await keys()).toContain('key');
    }
    await time.advance(1000);
    await restart(hour, ['1'], { commandVersions });
    expect(await keys()).toEqual(['permanent']);
  });

  it('does not count the age of a backup', async () => {
    const { kv, node, restart, run, storages, time } = await createCluster();
    await run(kv.set('key', '', { ttlMs: minute }));
    await time.advance(1000);
    const backup = await run(Array.fromAsync(node().backup()));
    storages.clear();
    await restart(hour, ['1'], { restoreFrom: () => ReadableStream.from(backup) });
    await run(node().barrier());
    // The restored cluster has not ticked yet.
    await restart(0);
    expect(await run(node().read({ type: 'get', key: Buffer.from('key') }))).toHaveProperty('found.value');
  });
});

describe('a cluster', () => {
  it('with a learner deletes the keys on both members', async () => {
    const { add, kv, node, restart, run } = await createCluster();
    await add('2', 'learners');
    await run(kv.set('key', '', { ttlMs: minute }));
    await restart(hour);
    expect(await run(node('2').read({ type: 'get', key: Buffer.from('key') }))).toMatchObject({ found: undefined });
    expect(await run(node().check())).toMatchObject({ ok: true });
  });

  it("holds the voter's reads and the calls of a learner until the start is recorded", async () => {
    const { add, node, run, time } = await createCluster();
    await add('2', 'learners');
    const recorded = Promise.withResolvers<void>();
    internalsOf(node())!.holdCalls(recorded.promise);
    const command = encode({ delete: { key: Buffer.from('key') } });
    const calls = [node().barrier(), node('2').barrier(), node('2').propose(command)];
    const outcomes = calls.map((call) => watch<unknown>(call));
    await time.advance(100);
    expect(outcomes.map(({ settled }) => settled)).toEqual([false, false, false]);
    recorded.resolve();
    await run(Promise.all(calls));
  });

  it('that has grown ignores its downtime, and counts it again once it has shrunk', async () => {
    const { add, keys, kv, node, restart, run, stop, time } = await createCluster();
    await run(kv.set('key', '', { ttlMs: minute }));
    await add('2', 'add');
    await restart(hour, ['1', '2']);
    expect(await keys()).toContain('key');
    await run(kv.changeMembers({ remove: ['2'] }));
    await stop(['2']);
    await run(node().barrier());
    await time.advance(2000);
    await restart(hour);
    expect(await keys()).toEqual(['permanent']);
  });
});

describe('update', () => {
  it.each([
    ['keeps the deadline of a key', 4, 40],
    ['restarts the TTL below command version 4', 3, 60],
  ])('%s', async (_, latest, seconds) => {
    const { keys, kv, run, secondsLeft, time } = await createCluster({ latest });
    const codes = kv.json<number>('');
    await run(codes.set('key', 0, { ttlMs: 60_500 }));
    await time.advance(20_000);
    expect(await run(codes.update('key', (old) => old! + 1))).toMatchObject({ value: 1 });
    expect(await secondsLeft('key')).toBe(seconds);
    await time.advance(1000 * seconds + 1000);
    expect(await keys()).toEqual(['permanent']);
  });

  it('keeps the deadline through a restart, and renews it with ttlMs', async () => {
    const { kv, restart, run, secondsLeft, time } = await createCluster();
    const codes = kv.json<number>('');
    for (const key of ['kept', 'renewed']) await run(codes.set(key, 0, { ttlMs: 60_300 }));
    await time.advance(20_000);
    await run(codes.update('kept', () => 1));
    await run(codes.update('renewed', () => 1, { ttlMs: 60_300 }));
    await restart(10_000);
    expect([await secondsLeft('kept'), await secondsLeft('renewed')]).toEqual([30, 50]);
  });
});
