import {
  type Caller,
  type CallHandler,
  InvalidArgumentError,
  NotLeaderError,
  OverloadedError,
  PartialFailureError,
  type ProposeOptions,
  UnknownOutcomeError,
} from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it, vi } from 'vitest';
import { nodeService } from '../../src/index.js';
import { decodeBatchResponse, maxBatchBytes, maxBatchCommands } from '../../src/wire/batch.js';
import { encodeBatch } from '../fakes/batch.js';
import { ask, type Asked, BytesNode, proposal, requestOf, settled } from '../fakes/node.js';

/** Records each `proposeMany` call. By default, the result of each command is the next number. */
class BatchNode extends BytesNode {
  readonly calls: { readonly commands: readonly Uint8Array[]; readonly options: ProposeOptions | undefined }[] = [];
  #applied = 0;
  onProposeMany = async (commands: readonly Uint8Array[]): Promise<Uint8Array[]> =>
    commands.map(() => Uint8Array.of(++this.#applied));

  proposeMany(commands: readonly Uint8Array[], options?: ProposeOptions): Promise<Uint8Array[]> {
    this.calls.push({ commands, options });
    return this.onProposeMany(commands);
  }

  /** The first sequence number and the number of commands of each call. */
  get runs(): unknown[] {
    return this.calls.map(({ commands, options }) => [options?.session?.sequence, commands.length]);
  }
}

const command = proposal('c');
const invalid = kvV1.Request.encode({ propose: {} }).finish();
const copies = (count: number): Uint8Array[] => Array.from({ length: count }, () => command);
const encode = (request: kvV1.Request.$Properties): Uint8Array => kvV1.Request.encode(request).finish();
const session = { id: 4, sequence: 10, firstUnacknowledged: 7 };
const batchOf = (commands: Uint8Array[]): Uint8Array => encodeBatch({ timeoutMs: 60_000, session }, commands);

function responsesOf({ response }: Asked): kvV1.Response[] {
  return (response?.batch?.responses ?? []).map((bytes) => kvV1.Response.decode(bytes));
}

/** For each command, its error code, or else its result. */
function outcomesOf(call: Asked): unknown[] {
  return responsesOf(call).map(({ error, propose }) => error?.code ?? propose?.result?.[0]);
}

async function served(service: CallHandler, payload: Uint8Array): Promise<Asked> {
  const call = ask(service, payload);
  await vi.waitFor(() => expect(call.ends).toBe(1), { interval: 1 });
  return call;
}

describe('a batch', () => {
  it('is encoded as the generated code decodes it, and its response must have one outcome per command', () => {
    const { batch, ...header } = kvV1.Request.decode(batchOf([command, invalid]));
    expect(header).toMatchObject({ timeoutMs: 60_000, session });
    expect(batch?.requests?.map((bytes) => [...bytes])).toEqual([[...command], [...invalid]]);
    const decode = (response: kvV1.Response.$Properties): unknown =>
      decodeBatchResponse(kvV1.Response.encode(response).finish(), 2);
    expect(decode({ batch: { firstRevision: 2 ** 40 } })).toBe(2 ** 40);
    expect(decode({ batch: { responses: [command, invalid] } })).toEqual(
      [command, invalid].map((bytes) => new Uint8Array(bytes)),
    );
    expect(decode({ error: { code: 'RAFT_OVERLOADED' } })).toBeUndefined();
    for (const count of [0, 1, 3]) expect(() => decode({ batch: { responses: copies(count) } })).toThrow('one outcome');
  });

  it('shares its path with a single command', async () => {
    const node = new BatchNode();
    const call = await served(nodeService(node), requestOf(command));
    expect([node.runs, node.proposed, call.response?.propose?.result?.[0]]).toEqual([[[undefined, 1]], [], 1]);
  });

  it.each<[string, Uint8Array]>([
    ['no command', invalid],
    ['no content', new Uint8Array(0)],
    ['a truncated command', command.subarray(0, -1)],
    ['two commands', Buffer.concat([command, command])],
    ['its own session', encode({ propose: { command }, session })],
    ['a nested batch', encode({ batch: { requests: [command] } })],
    ['a read', encode({ read: { query: command } })],
    ['an admin request', encode({ transferLeadership: {} })],
    ["another service's command", encode({ set: { key: command } })],
  ])('fails only the element with %s, and the others keep their sequence numbers', async (_, element) => {
    const node = new BatchNode();
    const call = await served(nodeService(node), batchOf([command, command, element, command]));
    expect(outcomesOf(call)).toEqual([1, 2, 'RAFT_INVALID_ARGUMENT', 3]);
    expect(node.runs).toEqual([
      [10, 2],
      [13, 1],
    ]);
    expect([node.reads, node.asked]).toEqual([[], []]);
  });

  it('is proposed one command at a time to a node without proposeMany', async () => {
    const node = new BytesNode();
    node.onPropose = async () => Uint8Array.of(2 * node.proposed.length);
    expect(outcomesOf(await served(nodeService(node), batchOf(copies(3))))).toEqual([2, 4, 6]);
    expect(node.proposed.map(({ options }) => options?.session?.sequence)).toEqual([10, 11, 12]);
  });

  it.each<[string, Uint8Array[]]>([
    ['no commands', []],
    ['too many commands', copies(maxBatchCommands + 1)],
    ['too large', [command, new Uint8Array(maxBatchBytes)]],
  ])('is rejected as a whole with the error "%s"', (message, commands) => {
    const node = new BatchNode();
    const { response } = ask(nodeService(node), batchOf(commands));
    expect(response?.error).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining(message) });
    expect(node.calls).toEqual([]);
  });

  it('requires the write role', () => {
    const node = new BatchNode();
    const service = nodeService(node, { tokens: () => ({ name: 'reader', role: 'read' }) });
    const caller = { token: 'secret', logRejection() {} } as unknown as Caller;
    expect(ask(service, batchOf(copies(2)), caller).response?.error?.code).toBe('RAFT_PERMISSION_DENIED');
    expect(node.calls).toEqual([]);
  });

  it('counts as its commands toward the budget of an iteration and the limit of the queue', async () => {
    const node = new BatchNode();
    const service = nodeService(node);
    const payload = batchOf(copies(512));
    const calls = Array.from({ length: 35 }, () => ask(service, payload));
    expect(node.calls.length).toBe(2);
    expect(calls.findIndex(({ response }) => response?.error?.code === 'RAFT_OVERLOADED')).toBe(2 + 32);
    await settled();
    expect(node.calls.length).toBe(3);
    await settled();
    expect(node.calls.length).toBe(5);
    for (let iteration = 0; iteration < 15; iteration++) await settled();
    expect(node.calls.length).toBe(34);
  });
});

describe('the errors of a batch', () => {
  it('are one error if the node fails every command with it', async () => {
    const node = new BatchNode();
    node.onProposeMany = () => Promise.reject(new NotLeaderError('2', 'localhost:2'));
    const { response } = await served(nodeService(node), batchOf(copies(2)));
    expect(response?.error?.leaderId).toBe('2');
  });

  it('are separate if the outcomes differ', async () => {
    const node = new BatchNode();
    const failure = new PartialFailureError<Uint8Array>([
      { status: 'fulfilled', value: Uint8Array.of(5) },
      { status: 'rejected', reason: new UnknownOutcomeError('the deadline passed') },
      { status: 'rejected', reason: new OverloadedError('too many bytes') },
      { status: 'rejected', reason: new InvalidArgumentError('too large') },
    ]);
    node.onProposeMany = () => Promise.reject(failure);
    const expected = [5, 'RAFT_UNKNOWN_OUTCOME', 'RAFT_OVERLOADED', 'RAFT_INVALID_ARGUMENT'];
    const call = await served(nodeService(node), batchOf(copies(4)));
    expect(outcomesOf(call)).toEqual(expected);
    expect(responsesOf(call).map(({ error }) => error?.maybeDone)).toEqual([undefined, true, false, false]);
    const shifted = await served(nodeService(node), batchOf([invalid, ...copies(4)]));
    expect(outcomesOf(shifted)).toEqual(['RAFT_INVALID_ARGUMENT', ...expected]);
  });

  it('do not deny an earlier run when a later one is rejected', async () => {
    const node = new BatchNode();
    node.onProposeMany = () => {
      if (node.calls.length > 1) throw new OverloadedError('too many bytes');
      return Promise.resolve([Uint8Array.of(1)]);
    };
    const call = await served(nodeService(node), batchOf([command, invalid, command]));
    expect(outcomesOf(call)).toEqual([1, 'RAFT_INVALID_ARGUMENT', 'RAFT_OVERLOADED']);
  });
});
