import type { Call, Caller } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { nodeService } from '../../src/index.js';
import { ServiceContext } from '../../src/server/context.js';
import { proposeBatchTag } from '../../src/wire/batch.js';
import { encodeBatch } from '../fakes/batch.js';
import { ValueFormat } from '../../src/wire/values.js';
import { ask, type Asked, BytesNode, proposal, requestOf, settled } from '../fakes/node.js';

const MiB = 1024 * 1024;
const large = new Uint8Array(MiB);
const small = new Uint8Array(8);
const read = kvV1.Request.encode({ read: { query: small } }).finish();

afterEach(() => void vi.restoreAllMocks());

/** A service with one client, which receives a large response only when the test calls `receiveAll`. */
function setUp(result: Uint8Array) {
  const clock = virtualClock();
  vi.spyOn(ServiceContext.prototype, 'clock', 'get').mockReturnValue(clock);
  const node = new BytesNode();
  node.onPropose = node.onRead = async () => result;
  const service = nodeService(node);
  const caller: Caller = { token: undefined, nodeId: undefined, logRejection() {} };
  const waiting: (() => void)[] = [];
  const whenRoom: Call['whenRoom'] = (_, ready) => void waiting.push(ready);
  const send = (payload: Uint8Array): Asked =>
    ask((call) => service(Object.assign(call, { whenRoom })), payload, caller);
  const propose = (count: number): Asked[] => Array.from({ length: count }, (_, at) => send(proposal(String(at))));
  async function receiveAll(): Promise<void> {
    for (await settled(); waiting.length > 0; await settled()) waiting.shift()!();
  }
  /** Makes the service expect small results, although the next ones are large. */
  async function mislead(): Promise<void> {
    node.onPropose = async () => small;
    propose(100);
    await settled();
    node.onPropose = async () => large;
  }
  return { clock, node, service, send, propose, receiveAll, mislead };
}

const outcomeOf = ({ response }: Asked): unknown =>
  response?.error?.code ?? (response?.propose?.result ?? response?.read?.answer)?.length;
const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);

it('delays commands while their results are unread, and then starts them in call order', async () => {
  const { clock, node, propose, receiveAll } = setUp(large);
  const calls = propose(40);
  await clock.advance(1000);
  expect(node.proposed).toHaveLength(16);
  await receiveAll();
  expect(node.proposed.map(({ command }) => Number(Buffer.from(command)))).toEqual([...calls.keys()]);
  expect(calls.map(outcomeOf)).toEqual(times(40, MiB));
  expect(node.proposed[39]!.options?.timeoutMs).toBe(4000);
});

it('runs at most 128 commands at a time once their results have been small', async () => {
  const { node, propose } = setUp(small);
  propose(16);
  await settled();
  node.onPropose = () => new Promise(() => {});
  propose(1000);
  expect(node.proposed).toHaveLength(16 + 128);
});

it('does not delay other clients', async () => {
  const { node, service, propose } = setUp(large);
  propose(40);
  await settled();
  const other: Caller = { token: undefined, nodeId: undefined, logRejection() {} };
  ask((call) => service(Object.assign(call, { whenRoom() {} })), proposal('other'), other);
  expect(node.proposed).toHaveLength(17);
});

it('starts the next commands after errors', async () => {
  const { node, send, propose } = setUp(small);
  node.onPropose = () => Promise.reject(new Error('failed'));
  const invalid = kvV1.Request.encode({ propose: {} }).finish();
  const calls = [...propose(40), ...times(40, invalid).map(send), ...propose(1)];
  await settled();
  expect(calls.map(({ ends }) => ends)).toEqual(times(81, 1));
});

it('never starts a delayed command that has expired or was canceled', async () => {
  const { clock, node, send, propose, receiveAll } = setUp(large);
  propose(16);
  const expired = send(requestOf(proposal('expired'), 100));
  send(proposal('canceled')).oncancel!();
  await clock.advance(100);
  await receiveAll();
  expect(node.proposed).toHaveLength(16);
  expect(expired.response?.error).toMatchObject({ code: 'RAFT_OVERLOADED', maybeDone: false });
});

it('frees the results of canceled calls, whether they arrive before or after the cancellation', async () => {
  const { node, propose } = setUp(large);
  for (const call of propose(16)) call.oncancel!();
  await settled();
  const calls = propose(20);
  await settled();
  for (const call of calls) call.oncancel!();
  await settled();
  expect(node.proposed).toHaveLength(16 + 8);
  propose(20);
  expect(node.proposed).toHaveLength(16 + 8 + 8);
});

it('keeps unexpectedly large results for a client that pauses, and starts no more commands', async () => {
  const { clock, node, propose, receiveAll, mislead } = setUp(large);
  await mislead();
  const calls = propose(140);
  await clock.advance(4000);
  expect(node.proposed).toHaveLength(100 + 128);
  await receiveAll();
  expect(calls.map(outcomeOf)).toEqual(times(140, MiB));
});

it('never keeps more than 256 MiB of results', async () => {
  const { node, propose, mislead } = setUp(large);
  await mislead();
  const huge = new Uint8Array(4 * MiB);
  node.onPropose = async () => huge;
  const calls = propose(68);
  await settled();
  expect(calls.map(outcomeOf)).toEqual([...times(64, undefined), ...times(4, 'RAFT_OVERLOADED')]);
  expect(calls[67]!.response?.error?.maybeDone).toBe(true);
});

it('counts a batch of proposals in progress as one command', () => {
  const { node, send } = setUp(large);
  times(20, encodeBatch({ timeoutMs: 5000 }, times(2, proposal('c')))).forEach(send);
  expect(node.proposed).toHaveLength(16 * 2);
});

it('counts the results of batches, but only those that fit in the response', async () => {
  const { node, send } = setUp(large);
  const batch = encodeBatch({ timeoutMs: 5000 }, times(10, proposal('c')));
  for (let count = 0; count < 4; count++) {
    send(batch);
    await settled();
  }
  // Each response has 4 MiB of results.
  expect(node.proposed).toHaveLength(20);
});

/** A `propose_batch` of `count` commands. */
const proposeBatch = (sequence: number, count: number, firstUnacknowledged = 1, command = 'c'): Uint8Array =>
  encodeBatch(
    { timeoutMs: 5000, session: { id: 1, sequence, firstUnacknowledged } },
    times(count, proposal(command)),
    proposeBatchTag,
  );

it('counts each command of a propose_batch', async () => {
  const { node, send, mislead } = setUp(large);
  await mislead();
  for (let sequence = 1; sequence < 1000; sequence += 50) send(proposeBatch(sequence, 50));
  expect(node.proposed).toHaveLength(100 + 100);
});

describe('after many small results in batches', () => {
  /** Keeps `inFlight` batches of 64 commands in flight until `smallResults` have returned, and then lets the rest end. */
  async function widened(smallResults: number, { inFlight = 4, tookMs = 0, first = 'c' } = {}) {
    const world = setUp(small);
    const waiting: ((result: Uint8Array) => void)[] = [];
    world.node.onPropose = () => new Promise((resolve) => waiting.push(resolve));
    let sequence = 1;
    /** Returns how many commands have started. */
    async function sendBatches(count: number, command = first): Promise<number> {
      const before = world.node.proposed.length;
      for (let sent = 0; sent < count; sent++, sequence += 64) {
        world.send(proposeBatch(sequence, 64, 1, command));
        await new Promise(setImmediate);
      }
      return world.node.proposed.length - before;
    }
    async function endBatch(result: Uint8Array): Promise<void> {
      for (const resolve of waiting.splice(0, 64)) resolve(result);
      await new Promise(setImmediate);
    }
    await sendBatches(inFlight);
    while (waiting.length > 0) {
      await world.clock.advance(tookMs);
      await endBatch(small);
      if (sequence <= smallResults) await sendBatches(1);
    }
    return { ...world, sendBatches, endBatch };
  }

  it.each([
    [512, 128],
    [1024, 256],
    [7168, 1024],
  ])('%i of them let %i batched commands run', async (smallResults, running) => {
    expect(await (await widened(smallResults)).sendBatches(20)).toBe(running);
  });

  it.each([
    ['has had only 128 in flight', { inFlight: 2 }, 0],
    ['has had slow batches', { tookMs: 300 }, 0],
    ['has paused for a second', {}, 1000],
  ])('a client that %s still runs only 128 commands', async (_, load, pauseMs) => {
    const { clock, sendBatches } = await widened(7168, load);
    await clock.advance(pauseMs);
    expect(await sendBatches(20)).toBe(128);
  });

  it.each([
    ['["add",2]', 1024],
    ['["report",1]', 128],
    ['["addAll",1]', 128],
    ['raw', 128],
  ])('of the command add, %s may run %i times', async (command, running) => {
    const { sendBatches } = await widened(7168, { first: '["add",1]' });
    expect(await sendBatches(20, command)).toBe(running);
  });

  it('single commands are still limited to 128', async () => {
    const { node, propose } = await widened(7168);
    propose(1000);
    expect(node.proposed).toHaveLength(7168 + 128);
  });

  it('a large result narrows the window again', async () => {
    const { sendBatches, endBatch } = await widened(7168);
    await sendBatches(1);
    await endBatch(new Uint8Array(2000));
    expect(await sendBatches(20)).toBeLessThanOrEqual(128);
  });

  it.each([
    [2, 16],
    [4, 8],
  ])('results of %i MiB are held for %i batches, which is 2 GiB', async (size, heldBatches) => {
    const { send, sendBatches, endBatch, receiveAll } = await widened(7168);
    await sendBatches(16);
    const result = new Uint8Array(size * MiB);
    // The service copies each result, which this test does not need.
    vi.spyOn(ValueFormat.prototype, 'encode').mockImplementation((value) => value as Uint8Array);
    for (let batch = 0; batch < 16; batch++) await endBatch(result);
    const fetches = Array.from({ length: 16 }, (_, batch) =>
      send(
        kvV1.Request.encode({ propose: { command: small }, session: { id: 1, sequence: 7169 + 64 * batch } }).finish(),
      ),
    );
    await receiveAll();
    expect(fetches.map(outcomeOf)).toEqual([...times(heldBatches, size * MiB), ...times(16 - heldBatches, undefined)]);
  });
});

it('holds the large results of a propose_batch for retries, and delays later commands until then', async () => {
  const { node, send, receiveAll } = setUp(large);
  const batch = send(proposeBatch(1, 10));
  await receiveAll();
  expect(batch.response?.batch?.responses?.map(({ length }) => length)).toEqual(times(10, 0));
  send(proposeBatch(11, 2));
  expect(node.proposed).toHaveLength(10);
  const retries = Array.from({ length: 10 }, (_, at) =>
    send(kvV1.Request.encode({ propose: { command: small }, session: { id: 1, sequence: 1 + at } }).finish()),
  );
  await receiveAll();
  expect(retries.map(outcomeOf)).toEqual(times(10, MiB));
  expect(node.proposed).toHaveLength(12);
});

it('keeps the held results of a batch when a retry of that batch returns others', async () => {
  const { node, send, receiveAll } = setUp(large);
  send(proposeBatch(1, 2));
  await receiveAll();
  node.onPropose = async () => new Uint8Array(2000);
  send(proposeBatch(1, 2));
  await receiveAll();
  const fetch = send(kvV1.Request.encode({ propose: { command: small }, session: { id: 1, sequence: 1 } }).finish());
  await receiveAll();
  expect([node.proposed.length, outcomeOf(fetch)]).toEqual([4, MiB]);
});

it('starts the retry of an earlier command, although held results that nobody fetches block the window', async () => {
  const { node, send, receiveAll } = setUp(large);
  send(proposeBatch(5, 10));
  await receiveAll();
  send(proposeBatch(15, 2));
  const retry = send(kvV1.Request.encode({ propose: { command: small }, session: { id: 1, sequence: 1 } }).finish());
  await receiveAll();
  expect(outcomeOf(retry)).toBe(MiB);
  expect(node.proposed).toHaveLength(10 + 1);
});

it.each([
  ['acknowledged', 11, 0],
  ['expired', 1, 5000],
])('drops held results that are %s', async (_, firstUnacknowledged, waitMs) => {
  const { clock, node, send, receiveAll } = setUp(large);
  send(proposeBatch(1, 10));
  await receiveAll();
  await clock.advance(waitMs);
  send(proposeBatch(11, 2, firstUnacknowledged));
  expect(node.proposed).toHaveLength(12);
});

it('keeps 4 MiB of query results, and repeats the other queries locally when the client reads', async () => {
  const { node, send, propose, receiveAll } = setUp(large);
  const calls = times(20, read).map(send);
  await settled();
  propose(1);
  expect(node.proposed).toHaveLength(1);
  node.onRead = async () => small;
  await receiveAll();
  expect(calls.map(outcomeOf)).toEqual([...times(4, MiB), ...times(16, small.length)]);
  expect(node.reads.map(({ options }) => options?.level)).toEqual([
    ...times(20, 'linearizable'),
    ...times(16, 'local'),
  ]);
});
