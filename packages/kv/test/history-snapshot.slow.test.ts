import { traitsOf } from '@raft/core/internal';
import { describe, expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { encodeDelete, encodeSet, KvMemory, KvStateMachine, type KvStateMachineOptions } from '../src/index.js';
import { encodeEtcd, etcdNoop } from '../../etcd/src/kv/commands.js';
import type { EtcdOperation } from '../src/internal.js';
import { defaultHistoryLimits, History } from '../src/state-machine/history.js';
import { decodeRecentHistory, encodeRecentHistory } from '../src/state-machine/recent-history.js';
import type { KvQuery, StoredChange } from '../src/types.js';
import { chunksOf, collect } from './support/machine.js';
import { startCluster } from './support/restartable-cluster.js';

skipStalls();

function machineAt(version: number, options?: KvStateMachineOptions): KvStateMachine {
  const machine = new KvStateMachine(options);
  machine.upgraded(version);
  return machine;
}

/** Sets and deletes a few keys, with values that span the history's chunks. */
function write(machine: KvStateMachine, from: number, to: number): void {
  for (let index = from; index <= to; index++) {
    const key = Buffer.from(`k${index % 3}`);
    const command = index % 7 === 0 ? encodeDelete(key) : encodeSet(key, Buffer.alloc(5000 + index, index));
    machine.apply([{ index, term: 1, command }]);
  }
}

/** Returns the changes from a revision on, or the oldest revision if they are gone. */
function changesOf(machine: KvStateMachine, from: number, type = 'detailedChanges'): StoredChange[] | number {
  const changes: StoredChange[] = [];
  const answer = machine.query({ type, from, visit: (change: StoredChange) => changes.push(change) > 0 } as KvQuery);
  return answer.type === 'forgotten' ? answer.oldest : changes;
}

async function restored(snapshot: AsyncIterable<Uint8Array>, options?: KvStateMachineOptions): Promise<KvStateMachine> {
  const machine = new KvStateMachine(options);
  await machine.restore(chunksOf(await collect(snapshot), 10_000));
  return machine;
}

it('restores the history as of the snapshot, although writes evict it while it is streamed', async () => {
  const machine = machineAt(2, { maxHistoryChanges: 30 });
  write(machine, 1, 50);
  const expected = [changesOf(machine, 21), changesOf(machine, 21, 'changes')];
  const snapshot = machine.snapshot();
  write(machine, 51, 150);
  const copy = await restored(snapshot);
  copy.upgraded(2);
  expect(expected[0]).toHaveLength(30);
  expect([changesOf(copy, 21), changesOf(copy, 21, 'changes')]).toEqual(expected);
  expect(changesOf(copy, 20)).toBe(21);
  write(copy, 51, 150);
  expect(changesOf(copy, 121)).toEqual(changesOf(machine, 121));
});

it('keeps earlier changes for its own watches at the switch to version 2, but snapshots only later ones', async () => {
  const [machine, old] = [machineAt(1), machineAt(1)];
  write(old, 1, 20);
  write(machine, 1, 10);
  machine.upgraded(2);
  write(machine, 11, 20);
  expect(changesOf(machine, 1, 'changes')).toEqual(changesOf(old, 1, 'changes'));
  expect(changesOf(machine, 10)).toBe(11);
  expect(changesOf(await restored(machine.snapshot()), 1, 'changes')).toBe(11);
  expect(changesOf(await restored(old.snapshot()), 1, 'changes')).toBe(21);
});

it('has the same digest with any history limit, and none before version 2', async () => {
  const [long, short] = [machineAt(2), machineAt(2, { maxHistoryChanges: 3 })];
  for (const machine of [long, short]) write(machine, 1, 20);
  const trimmed = await restored(long.snapshot(), { maxHistoryChanges: 5 });
  expect(changesOf(trimmed, 1)).toBe(16);
  const digest = await long.digest();
  expect([await short.digest(), await trimmed.digest()]).toEqual([digest, digest]);
  write(long, 21, 21);
  expect(await long.digest()).not.toBe(digest);
  expect(Reflect.get(machineAt(1), 'digest')).toBeUndefined();
});

it('counts a restored history toward the memory limit, and drops it in a recovery', async () => {
  const [machine, old] = [machineAt(2), machineAt(1)];
  for (const one of [machine, old]) write(one, 1, 200);
  const [memory, without] = [new KvMemory({ limitBytes: 2 ** 28 }), new KvMemory({ limitBytes: 2 ** 28 })];
  const copy = await restored(machine.snapshot(), { memory });
  await restored(old.snapshot(), { memory: without });
  expect(memory.usedBytes - without.usedBytes).toBeGreaterThan(1_500_000);
  copy.recovered(1000);
  write(copy, 1002, 1002);
  const again = await restored(copy.snapshot());
  expect(changesOf(again, 200, 'changes')).toBe(1001);
  expect(changesOf(again, 1001)).toHaveLength(1);
});

// The store deletes more than 256 keys on another path.
it.each([20, 400])('keeps a deletion of %i keys whose values exceed the history', async (count) => {
  const machine = machineAt(2, { maxHistoryBytes: 200_000 });
  const keys = Array.from({ length: count }, (_, n) => `k${1000 + n}`);
  for (const [at, key] of keys.entries()) {
    machine.apply([{ index: at + 1, term: 1, command: encodeSet(Buffer.from(key), Buffer.alloc(15_000)) }]);
  }
  const deleteRange = { key: Buffer.from('k'), rangeEnd: Buffer.from('l'), prevKv: false };
  machine.apply([{ index: count + 1, term: 1, command: encodeEtcd({ deleteRange }) }]);
  for (const one of [machine, await restored(machine.snapshot())]) {
    const deletions = keys.map((key) => ({ key, value: undefined }));
    expect(changesOf(one, count + 1, 'changes')).toMatchObject(deletions);
    const previous = { value: '\0'.repeat(15_000) };
    expect(changesOf(one, count + 1)).toMatchObject(
      keys.map((key, at) => ({ key, previous: at < 6 ? previous : undefined })),
    );
    const countBefore = (key: string): unknown => {
      const range = { key: Buffer.from(key), rangeEnd: Buffer.alloc(0), revision: count, countOnly: true };
      return one.query({ type: 'etcd', operation: { range } as unknown as EtcdOperation } as unknown as KvQuery);
    };
    expect(countBefore(keys[0]!)).toMatchObject({ response: { count: 1 } });
    expect(countBefore(keys.at(-1)!)).toEqual({ type: 'etcdFailure', reason: 'compacted' });
  }
});

it('lets a watch resume after a restart, in a cluster whose history limits differ and whose check passes', async () => {
  const ids = ['1', '2', '3'];
  const cluster = await startCluster(ids, (id) => ({ maxHistoryChanges: 2 + Number(id) }));
  const client = cluster.connect();
  await (await client.lock('enables version 2', { permits: 2 })).release();
  for (let n = 0; n < 5; n++) await client.set('other', 'v');
  const from = (await client.set('a', '1')).revision;
  const { revision } = await client.delete('a');
  expect((await client.check()).ok).toBe(true);
  await Promise.all(ids.map((id) => cluster.restart(id, revision)));
  const { changes } = await client.changes({ key: 'a' }, from);
  expect(changes.map(({ type }) => type)).toEqual(['put', 'delete']);
});

describe('the recent history in the attachment', () => {
  const saved = (machine: KvStateMachine): Uint8Array =>
    Buffer.concat([...traitsOf(machine).attachment!.save()!.parts]);
  const plain = (machine: KvStateMachine, from: number) => changesOf(machine, from, 'changes');

  async function restarted(machine: KvStateMachine, bytes = saved(machine), options?: KvStateMachineOptions) {
    const copy = new KvStateMachine(options);
    traitsOf(copy).attachment!.offer(bytes);
    await copy.restore(machine.snapshot());
    return copy;
  }

  it.each([1, 2, 3])('is restored together with later changes of version %i', async (version) => {
    const machine = machineAt(1);
    write(machine, 1, 20);
    machine.upgraded(version);
    write(machine, 21, 30);
    const copy = await restarted(await restarted(machine));
    expect(plain(copy, 1)).toEqual(plain(machine, 1));
    expect(changesOf(copy, 1)).toBe(version === 3 ? 30 : changesOf(machine, 1));
    expect(plain(await restarted(machine, saved(machine), { maxHistoryChanges: 15 }), 1)).toBe(16);
  });

  it('keeps only the whole revisions that fit in 8 MiB, with their flags', () => {
    const history = new History(0, defaultHistoryLimits);
    const bytes = new Uint8Array(1024 * 1024);
    for (const revision of [1, 1, 1, 3, 3, 3, 5, 5, 5])
      history.add(revision, bytes, 0, 1, bytes, 0, bytes.length, revision === 5);
    const copy = decodeRecentHistory(Buffer.concat([...encodeRecentHistory(history)!.parts]), defaultHistoryLimits)!;
    expect(copy.oldest).toBe(2);
    expect([...copy.from(2, () => false)]).toEqual([...history.from(2, () => false)]);
  });

  it.each([1, 3])('is not affected by writes that evict it while it is streamed, at version %i', (version) => {
    const machine = machineAt(version, { maxHistoryChanges: 30 });
    write(machine, 1, 50);
    const [expected, { length, parts }] = [saved(machine), traitsOf(machine).attachment!.save()!];
    write(machine, 51, 150);
    expect([length, Buffer.concat([...parts]).equals(expected)]).toEqual([expected.length, true]);
  });

  it('is ignored if it is stale, truncated or of an unknown format', async () => {
    const machine = machineAt(1);
    write(machine, 1, 5);
    const stale = saved(machine);
    write(machine, 6, 6);
    const current = saved(machine);
    for (const bytes of [stale, current.subarray(0, -1), current.subarray(0, 20), current.with(0, 2)])
      expect(plain(await restarted(machine, bytes), 1)).toBe(7);
  });
});

describe('a snapshot at command version 3', () => {
  it('has only the latest revision, and only if that is small', async () => {
    const machine = machineAt(3);
    write(machine, 1, 20);
    const copy = await restored((await restored(machine.snapshot())).snapshot());
    expect(changesOf(copy, 1)).toBe(20);
    expect(changesOf(copy, 20)).toEqual(changesOf(machine, 20));
    machine.apply([{ index: 21, term: 1, command: encodeSet(Buffer.from('k'), Buffer.alloc(100_000)) }]);
    expect(changesOf(await restored(machine.snapshot()), 1)).toBe(22);
  });

  it.each<[string, (machine: KvStateMachine) => unknown, number]>([
    ['version 2', (machine) => machine.upgraded(3), 2],
    ['an etcd command', (machine) => machine.apply([{ index: 1, term: 1, command: etcdNoop }]), 3],
    ['an etcd watch', (machine) => machine.query({ type: 'historyBounds' } as unknown as KvQuery), 3],
  ])('has the whole history after %s, without a change to the digest', async (_, use, version) => {
    const [machine, other] = [machineAt(version), machineAt(3)];
    use(machine);
    await machine.restore(other.snapshot());
    for (const one of [machine, other]) write(one, 2, 20);
    const copy = await restored((await restored(machine.snapshot())).snapshot());
    expect(changesOf(copy, 1)).toEqual(changesOf(other, 1));
    expect(await copy.digest()).toBe(await other.digest());
  });
});

it('does not look for the history in the snapshot format of a subclass', async () => {
  const machine = new (class extends KvStateMachine {
    override async *snapshot(): AsyncIterable<Uint8Array> {
      yield Buffer.from('a custom header');
      yield* super.snapshot();
    }
  })();
  expect(await traitsOf(machine).attachment!.measureInline(machine.snapshot())).toBe(0);
});
