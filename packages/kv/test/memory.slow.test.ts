import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { encodeDelete, encodeSet, KvMemory, kvService, KvStateMachine, learnMemory } from '../src/index.js';
import { protoRequest } from '@raft/service/internal';
import { followFakeTimers } from '../../../tests/support/timers.js';
import { chunksOf, collect } from './support/machine.js';
import { Store } from './store/store.js';
import { ask, FakeNode, requestOf, settled } from './support/node.js';

const MiB = 1024 * 1024;

function constrain(bytes: number): void {
  const spy = vi.spyOn(process, 'constrainedMemory').mockReturnValue(bytes);
  onTestFinished(() => spy.mockRestore());
}

/** A store with a limit of 100 MiB, of which 10 MiB is used outside the store. */
function limited(): { memory: KvMemory; logged: string[]; machine: KvStateMachine; fill: (mebibytes: number) => void } {
  const logged: string[] = [];
  let held = 0;
  const memory = new KvMemory({
    limitBytes: 100 * MiB,
    heapBytes: () => 10 * MiB,
    remedy: '--more',
    logger: (level, message) => void logged.push(`${level} ${message}`),
  });
  const machine = new KvStateMachine({ memory, maxHistoryBytes: 1 });
  let index = 0;
  const fill = (mebibytes: number): void => {
    for (; held < mebibytes * MiB; held += MiB) {
      machine.apply([{ index: ++index, term: 1, command: encodeSet(`k${index}`, Buffer.alloc(MiB)) }]);
    }
  };
  return { memory, logged, machine, fill };
}

describe('the memory limit', () => {
  it('logs one warning at 75%', () => {
    const { logged, fill } = limited();
    fill(64);
    expect(logged).toEqual([]);
    fill(70);
    expect(logged).toEqual([expect.stringMatching(/^warn memory usage is above 75% .* of 100 MiB.*--more$/)]);
  });

  it.each([
    ['the container', 1024 * MiB, 512 * MiB],
    ['the machine if there is no constraint', 0, Math.floor(totalmem() / 2)],
    ['the machine if the constraint is higher', 2 ** 64, Math.floor(totalmem() / 2)],
  ])('defaults to half of the memory of %s', (_, constraint, limitBytes) => {
    constrain(constraint);
    expect(new KvMemory().limitBytes).toBe(limitBytes);
  });

  it.each([
    [800, 400],
    [512, 208],
    [260, 40],
    [128, 32],
    [48, 24],
  ])('leaves room for the process in a container of %d MiB', (totalMiB, limitMiB) => {
    constrain(totalMiB * MiB);
    expect(new KvMemory().limitBytes).toBe(limitMiB * MiB);
  });

  it.each([0, -1, Number.NaN])('cannot be %d', (limitBytes) => {
    expect(() => new KvMemory({ limitBytes })).toThrow(`invalid limitBytes ${limitBytes}`);
  });

  it('counts gaps only when they would take the store past the limit', () => {
    const memory = new KvMemory({ limitBytes: 100 * MiB });
    memory.hold(80 * MiB, { gapBytes: 15 * MiB });
    memory.admit(4 * MiB)();
    memory.hold(80 * MiB, { gapBytes: 17 * MiB });
    expect(() => memory.admit(4 * MiB)).toThrow('memory is full on the servers (82 of 100 MiB)');
  });

  it('accepts a write as soon as deletes have freed its size, even if nothing was compacted', () => {
    const memory = new KvMemory({ limitBytes: 20 * MiB });
    const machine = new KvStateMachine({ memory, maxHistoryChanges: 0 });
    let index = 0;
    const apply = (command: Uint8Array): unknown => machine.apply([{ index: ++index, term: 1, command }]);
    while (memory.usedBytes < 17 * MiB) apply(encodeSet(`k${index}`, Buffer.alloc(10_000)));
    expect(() => memory.admit(10_000)).toThrow('memory is full');
    for (const key of ['k1', 'k500', 'k1000']) apply(encodeDelete(key));
    memory.admit(10_000)();
  });

  it('counts TTLs, but not toward the heap', () => {
    const [plain, timed] = [0, 1].map((ttlMs) => {
      const memory = new KvMemory({ limitBytes: MiB });
      const store = new Store({ memory, maxHistoryChanges: 0 });
      for (let n = 0; n < 2000; n++) store.run({ set: { key: `k${n}`, value: '', ttlMs } });
      memory.admit(1)();
      return memory.usedBytes;
    });
    expect((timed! - plain!) / 2000).toBeCloseTo(51, 0);
  });

  it("keeps leases within V8's heap and within half of the lowest limit", () => {
    const heapBytes = getHeapStatistics().heap_size_limit;
    const memory = new KvMemory({ limitBytes: 10 * heapBytes, remedy: '--more' });
    const holdObjects = (bytes: number): void => memory.hold(bytes, { objectBytes: bytes });
    holdObjects(0.3 * heapBytes);
    memory.admit(1)();
    holdObjects(0.4 * heapBytes);
    expect(() => memory.admit(1)).toThrow(/^too many leases .*--max-old-space-size/);
    memory.admit(1, 2)();
    holdObjects(0.5 * heapBytes);
    expect(() => memory.admit(1, 2)).toThrow('too many leases');
    expect(() => holdObjects(0.7 * heapBytes)).toThrow("do not fit in this node's heap");
    holdObjects(51 * MiB);
    memory.others(new Map([['2', 100 * MiB]]));
    expect(() => memory.admit(1)).toThrow(/^too many leases .*\(51 of 50 MiB\).*--more$/);
  });

  it('rejects sets but allows deletes near the limit, until memory is freed', async () => {
    const { memory, machine, fill } = limited();
    const node = new FakeNode();
    node.onRead = async () => ({ type: 'get', found: undefined });
    const handler = kvService(node, { memory });
    const set = requestOf(encodeSet('k', Buffer.alloc(MiB)));
    fill(70);
    // Pending writes count toward the limit.
    const calls = Array.from({ length: 8 }, () => ask(handler, set));
    expect(calls.filter(({ response }) => response?.error?.code === 'RAFT_MEMORY_FULL').length).toBe(4);
    expect(calls.at(-1)!.response?.error).toMatchObject({
      message: expect.stringMatching(/^memory is full on the servers .* delete keys, or .*--more$/) as string,
      maybeDone: false,
    });
    ask(handler, requestOf(encodeDelete('k')));
    expect(node.proposed.length).toBe(5);
    const read = ask(handler, protoRequest({ get: { key: Buffer.from('k') } })({ timeoutMs: 1 }));
    await settled();
    expect(read.response?.get).toBeTruthy();

    machine.apply(
      Array.from({ length: 9 }, (_, n) => ({ index: 100 + n, term: 1, command: encodeDelete(`k${n + 1}`) })),
    );
    expect(ask(handler, set).response).toBeUndefined();
    expect(node.proposed.length).toBe(6);
  });

  it('does not count writes that a follower rejects', async () => {
    const { memory } = limited();
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2' };
    const handler = kvService(node, { memory });
    const set = requestOf(encodeSet('k', Buffer.alloc(MiB)));
    const before = memory.usedBytes;
    const codes = Array.from({ length: 100 }, () => ask(handler, set).response?.error?.code);
    expect(new Set(codes)).toEqual(new Set(['RAFT_NOT_LEADER']));
    expect(memory.usedBytes).toBe(before);
  });

  it('lets a store above the limit open, and accepts writes again after deletes', async () => {
    const { machine, fill } = limited();
    fill(20);
    const memory = new KvMemory({ limitBytes: 10 * MiB });
    const restored = new KvStateMachine({ memory });
    await restored.restore(chunksOf(await collect(machine.snapshot())));
    expect(() => memory.admit(1)).toThrow('memory is full');
    restored.apply(
      Array.from({ length: 15 }, (_, n) => ({ index: 99 + n, term: 1, command: encodeDelete(`k${n + 1}`) })),
    );
    memory.admit(MiB)();
    expect(restored.size).toBe(5);
  });

  it('stops a node whose container cannot fit the data from the log or a snapshot', async () => {
    constrain(120 * MiB);
    const { machine, fill } = limited();
    expect(() => fill(110)).toThrow(/does not fit in this node's memory \(\d+ of 120 MiB\); restart it with more/);
    constrain(20 * MiB);
    const restoring = new KvStateMachine({ memory: new KvMemory() }).restore(
      chunksOf(await collect(machine.snapshot())),
    );
    await expect(restoring).rejects.toMatchObject({ code: 'RAFT_MEMORY_FULL' });
  });

  it('is the lowest limit of any member, because every member stores all data', async () => {
    const { memory, fill } = limited();
    const node = new FakeNode();
    const answer = kvV1.Response.encode({ status: { id: '3', memoryLimitBytes: 60 * MiB } }).finish();
    const connector: Connector = {
      connect: (address) => ({
        request: async () => (address === 'localhost:3' ? answer : Promise.reject(new Error('away'))),
        closed: false,
        close: () => {},
      }),
    };
    const stop = learnMemory(node, connector, memory);
    onTestFinished(stop);
    fill(45);
    await vi.waitFor(() => expect(() => memory.admit(1)).toThrow(/^memory is full on node 3 \(55 of 60 MiB\)/));
  });

  it('of a late-starting member is fetched as soon as the store grows, but not before', async () => {
    followFakeTimers();
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { memory, fill } = limited();
    const node = new FakeNode();
    const request = vi.fn(async (): Promise<Uint8Array> => Promise.reject(new Error('away')));
    onTestFinished(learnMemory(node, { connect: () => ({ request, closed: false, close: () => {} }) }, memory));
    await settled();
    request.mockReset().mockResolvedValue(kvV1.Response.encode({ status: { memoryLimitBytes: 16 * MiB } }).finish());
    vi.advanceTimersByTime(1000);
    node.emit('applied', { index: 1 });
    expect(request).not.toHaveBeenCalled();
    fill(5);
    node.emit('applied', { index: 2 });
    await settled();
    expect(() => memory.admit(1)).toThrow(/memory is full on node \d \(15 of 16 MiB\)/);
  });
});
