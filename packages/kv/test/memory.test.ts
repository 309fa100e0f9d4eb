import { spawnSync } from 'node:child_process';
import type { Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { encodeDelete, encodeSet, KvMemory, kvService, KvStateMachine, learnMemory } from '../src/index.js';
import { protoRequest } from '@raft/service/internal';
import { chunksOf, collect } from './support/machine.js';
import { ask, FakeNode, requestOf, settled } from './support/node.js';

const MiB = 1024 * 1024;

/** Simulates a 100 MiB heap, of which 10 MiB is used outside the store. */
function heap(): { memory: KvMemory; logged: string[]; machine: KvStateMachine; fill: (mebibytes: number) => void } {
  const logged: string[] = [];
  let held = 0;
  const memory = new KvMemory({
    limitBytes: 100 * MiB,
    heapBytes: () => 10 * MiB + held,
    remedy: '--more',
    logger: (level, message) => void logged.push(`${level} ${message}`),
  });
  onTestFinished(() => memory.close());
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
    const { logged, fill } = heap();
    fill(64);
    expect(logged).toEqual([]);
    fill(70);
    expect(logged).toEqual([expect.stringMatching(/^warn memory usage is above 75% .* of 100 MiB.*--more$/)]);
  });

  it('keeps V8 from aborting early on a nearly full heap with little garbage', () => {
    const script = `
      import { getHeapStatistics } from 'node:v8';
      import { KvMemory } from ${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)};
      const memory = new KvMemory();
      const chunk = () => Array.from({ length: 1000 }, (_, i) => ({ i }));
      const held = [];
      while (getHeapStatistics().used_heap_size < 0.84 * memory.limitBytes) held.push(chunk());
      const recent = [];
      for (let i = 0; i < 3000; i++) recent[i % 200] = chunk();
      memory.close();
      console.log(held.length > 0);`;
    const { status, stdout } = spawnSync(
      process.execPath,
      ['--max-old-space-size=128', '--input-type=module', '--eval', script],
      { encoding: 'utf8' },
    );
    expect({ status, stdout }).toEqual({ status: 0, stdout: 'true\n' });
  });

  it('does not count deleted values that a GC missed as live memory', () => {
    const script = `
      import { KvMemory } from ${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)};
      let [heap, reads] = [10, 0];
      const memory = new KvMemory({ limitBytes: 100, heapBytes: () => (reads++, heap) });
      heap = 86;
      memory.hold(76);
      memory.hold(50);
      for (gc(), reads = 0; reads === 0; ) await new Promise(setImmediate);
      memory.close();
      console.log(String(memory.usedBytes));`;
    const args = ['--expose-gc', '--input-type=module', '--eval', script];
    expect(spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 20_000 }).stdout).toBe('60\n');
  });

  it('rejects sets but allows deletes near the limit, until memory is freed', async () => {
    const { memory, machine, fill } = heap();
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
    const { memory } = heap();
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2' };
    const handler = kvService(node, { memory });
    const set = requestOf(encodeSet('k', Buffer.alloc(MiB)));
    const before = memory.usedBytes;
    const codes = Array.from({ length: 100 }, () => ask(handler, set).response?.error?.code);
    expect(new Set(codes)).toEqual(new Set(['RAFT_NOT_LEADER']));
    expect(memory.usedBytes).toBe(before);
  });

  it('stops a node that cannot fit the data from the log or a snapshot, and suggests a fix', async () => {
    const { machine, fill } = heap();
    expect(() => fill(95)).toThrow(/does not fit in this node's memory .* restart it with more memory: --more/);
    const small = new KvMemory({ limitBytes: 50 * MiB, heapBytes: () => 50 * MiB });
    onTestFinished(() => small.close());
    const restoring = new KvStateMachine({ memory: small }).restore(chunksOf(await collect(machine.snapshot())));
    await expect(restoring).rejects.toMatchObject({ code: 'RAFT_MEMORY_FULL' });
  });

  it('is the lowest limit of any member, because every member stores all data', async () => {
    const { memory, fill } = heap();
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
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { memory, fill } = heap();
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
