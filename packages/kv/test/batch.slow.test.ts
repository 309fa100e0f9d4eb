import {
  type CallHandler,
  NotLeaderError,
  OverloadedError,
  type ProposeOptions,
  type RaftNode,
  startNode,
} from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { encodeCompareAndSet, encodeDelete, encodeSet, KvMemory, kvService, KvStateMachine } from '../src/index.js';
import type { KvAnswer, KvQuery, KvResult } from '../src/types.js';
import { encodeBatch } from '../../service/test/fakes/batch.js';
import { ask, type Asked, FakeNode, settled } from './support/node.js';

skipStalls();

/** Records each `proposeMany` call. By default, every command is a set that gets the next revision. */
class BatchNode extends FakeNode {
  readonly calls: { readonly commands: readonly Uint8Array[]; readonly options: ProposeOptions | undefined }[] = [];
  #revision = 0;
  onProposeMany = async (commands: readonly Uint8Array[]): Promise<KvResult[]> =>
    commands.map(() => ({ type: 'set', revision: ++this.#revision }));

  proposeMany(commands: readonly Uint8Array[], options?: ProposeOptions): Promise<KvResult[]> {
    this.calls.push({ commands, options });
    return this.onProposeMany(commands);
  }

  /** The first sequence number and the number of commands of each call. */
  get runs(): unknown[] {
    return this.calls.map(({ commands, options }) => [options?.session?.sequence, commands.length]);
  }
}

const set = encodeSet('k', 'v');
/** The memory that `set` reserves, with the overhead of its key. */
const setBytes = set.length + 64;
const invalid = encodeSet('', 'v');
const sets = (count: number): Uint8Array[] => Array.from({ length: count }, () => set);
const encode = (request: kvV1.Request.$Properties): Uint8Array => kvV1.Request.encode(request).finish();
const session = { id: 4, sequence: 10, firstUnacknowledged: 7 };
const batchOf = (commands: Uint8Array[]): Uint8Array => encodeBatch({ timeoutMs: 60_000, session }, commands);

function responsesOf({ response }: Asked): kvV1.Response[] {
  return (response?.batch?.responses ?? []).map((bytes) => kvV1.Response.decode(bytes));
}

/** For each command, its error code, its revision if it is a set, or else its type. */
function outcomesOf(call: Asked): unknown[] {
  return responsesOf(call).map(({ error, set: written, body }) => error?.code ?? written?.revision ?? body);
}

async function served(service: CallHandler, payload: Uint8Array): Promise<Asked> {
  const call = ask(service, payload);
  await vi.waitFor(() => expect(call.ends).toBe(1), { interval: 1 });
  return call;
}

/** Records each reservation, and admits up to `limitBytes` at a time. */
function limitedMemory(limitBytes: number): KvMemory & { pendingBytes: number; asked: number[] } {
  const memory = {
    pendingBytes: 0,
    asked: [] as number[],
    hold() {},
    admit(bytes: number): () => void {
      memory.asked.push(bytes);
      if (memory.pendingBytes + bytes > limitBytes) throw new OverloadedError('memory is full', 'RAFT_MEMORY_FULL');
      memory.pendingBytes += bytes;
      return () => void (memory.pendingBytes -= bytes);
    },
  };
  return memory as unknown as KvMemory & typeof memory;
}

describe('a batch', () => {
  it('takes one reservation and one call into the node, and consecutive sets get a compact response', async () => {
    const node = new BatchNode();
    const memory = limitedMemory(1000);
    const call = await served(kvService(node, { memory }), batchOf(sets(3)));
    expect(node.calls).toMatchObject([{ commands: sets(3), options: { session, timeoutMs: 60_000 } }]);
    expect([memory.asked, memory.pendingBytes]).toEqual([[3 * setBytes], 0]);
    expect(call.response?.batch).toMatchObject({ firstRevision: 1, responses: [] });
  });

  it.each<[string, Uint8Array]>([
    ['an empty key', invalid],
    ['an oversized value', encodeSet('k', new Uint8Array(1024 * 1024 + 1))],
    ['a malformed transaction', Uint8Array.of(0xca, 0x01, 0x01, 0x0a)],
    ['two commands', Buffer.concat([set, encodeDelete('k')])],
    ['a read', encode({ get: { key: set } })],
    ["the leader's own command", kvV1.Command.encode({ tick: { elapsedMs: 1e9 } }).finish()],
    ['a command for a custom state machine', encode({ propose: { command: set } })],
  ])('fails only the element with %s, and the others keep their sequence numbers', async (_, element) => {
    const node = new BatchNode();
    const call = await served(kvService(node), batchOf([set, set, element, set]));
    expect(outcomesOf(call)).toEqual([1, 2, 'RAFT_INVALID_ARGUMENT', 3]);
    expect(node.runs).toEqual([
      [10, 2],
      [13, 1],
    ]);
    expect([node.reads, node.asked]).toEqual([[], []]);
  });

  it('admits a lock that shares a batch with smaller writes that do not fit', async () => {
    const memory = new KvMemory({ limitBytes: 1_000_000, heapBytes: () => 900_000 });
    const lock = kvV1.Command.encode({ grantLease: { ttlMs: 1000, lock: Buffer.from('a') } }).finish();
    const call = await served(kvService(new BatchNode(), { memory }), batchOf([set, lock, set]));
    expect(outcomesOf(call)).toEqual(['RAFT_MEMORY_FULL', 1, 'RAFT_MEMORY_FULL']);
    expect(memory.usedBytes).toBe(900_000);
  });

  it('admits the commands that fit when memory is nearly full, and releases their memory', async () => {
    const node = new BatchNode();
    const memory = limitedMemory(2 * setBytes);
    const commands = [set, encodeSet('k', 'a longer value'), set, set, encodeDelete('k')];
    const call = await served(kvService(node, { memory }), batchOf(commands));
    expect(outcomesOf(call)).toEqual([1, 'RAFT_MEMORY_FULL', 2, 'RAFT_MEMORY_FULL', 3]);
    expect(node.calls.map(({ options }) => options?.session?.sequence)).toEqual([10, 12, 14]);
    expect(memory.pendingBytes).toBe(0);
  });
});

it('releases the memory of a batch that the node fails as a whole', async () => {
  const node = new BatchNode();
  node.onProposeMany = () => Promise.reject(new NotLeaderError('2', 'localhost:2'));
  const memory = limitedMemory(1000);
  const { response } = await served(kvService(node, { memory }), batchOf(sets(2)));
  expect([response?.error?.leaderId, memory.pendingBytes]).toEqual(['2', 0]);
});

it('reports revisions with gaps one by one, and fails only the command that a replica found malformed', async () => {
  const node = new BatchNode();
  node.onProposeMany = async () => [
    { type: 'set', revision: 2 },
    { type: 'set', revision: 4 },
  ];
  expect(outcomesOf(await served(kvService(node), batchOf(sets(2))))).toEqual([2, 4]);
  node.onProposeMany = async () => [{ type: 'set', revision: 5 }, { type: 'malformed' }];
  const call = await served(kvService(node), batchOf(sets(2)));
  expect(outcomesOf(call)).toEqual([5, 'RAFT_INVALID_ARGUMENT']);
  expect(responsesOf(call)[1]?.error?.maybeDone).toBe(false);
});

it('sends large results only when the connection has capacity, and bounds their total size', async () => {
  const node = new BatchNode();
  const current = { value: new Uint8Array(1024 * 1024), revision: 1 };
  const large = { type: 'compareAndSet', swapped: false, current } as const;
  node.onProposeMany = async () => [large, large, large, large, large, { type: 'set', revision: 9 }];
  const waiting: (() => void)[] = [];
  const service = kvService(node);
  const call = ask(
    (asked) => service(Object.assign(asked, { whenRoom: (_: number, ready: () => void) => waiting.push(ready) })),
    batchOf(sets(6)),
  );
  await settled();
  expect([call.ends, waiting.length]).toEqual([0, 1]);
  waiting[0]!();
  expect(outcomesOf(call)).toEqual([...Array.from({ length: 4 }, () => 'compareAndSet'), 'RAFT_OVERLOADED', 9]);
  expect(responsesOf(call)[4]?.error?.maybeDone).toBe(true);
});

it('applies each command once when a partly applied batch is retried', async () => {
  const node: RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer> = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: memoryStorage(),
    transport: memoryNetwork().transport,
    stateMachine: new KvStateMachine(),
    maxEntryBytes: 1024,
  });
  onTestFinished(() => node.stop());
  const header = { timeoutMs: 5000, session: { id: await node.registerSession(), sequence: 1 } };
  const create = encodeCompareAndSet('new', { absent: true }, 'v');
  const tooLarge = encodeSet('k', new Uint8Array(2000));

  const full = kvService(node, { memory: limitedMemory(setBytes) });
  const partly = outcomesOf(await served(full, encodeBatch(header, [create, set, create, tooLarge])));
  expect(partly).toEqual(['RAFT_MEMORY_FULL', expect.any(Number), 'RAFT_MEMORY_FULL', 'RAFT_MEMORY_FULL']);

  for (let attempt = 0; attempt < 2; attempt++) {
    const call = await served(kvService(node), encodeBatch(header, [create, set, create, tooLarge]));
    expect(outcomesOf(call)).toEqual(['compareAndSet', partly[1], 'compareAndSet', 'RAFT_INVALID_ARGUMENT']);
    expect([0, 2].map((at) => responsesOf(call)[at]?.compareAndSet?.swapped)).toEqual([true, false]);
  }
});
