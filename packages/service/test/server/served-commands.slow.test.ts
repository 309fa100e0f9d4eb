import { createNode, defineStateMachine, seededRandom, type StateMachine } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { connect, nodeService, type ServedNode } from '../../src/index.js';
import { proposeBatchTag } from '../../src/wire/batch.js';
import { encodeBatch } from '../fakes/batch.js';
import { encodeResponse } from '../../src/wire/response.js';
import { blockingCluster } from '../fakes/blocking-cluster.js';
import { ask, proposal } from '../fakes/node.js';
import { watch } from '../fakes/outcome.js';

const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);
const patient = { timeoutMs: 60_000 };

/** Nodes in virtual time, and a client whose commands are batched. */
async function start<Command, Result, Query, Answer>(
  machine: () => StateMachine<Command, Result, Query, Answer>,
  {
    size = 1,
    delayMs = 0.5,
    options = {},
    wrap = (node: ServedNode) => node,
    clock = virtualClock({ holdDeferred: true }),
    warmUp = [] as unknown,
  } = {},
) {
  const network = memoryNetwork({ clock, faults: { delayMs: { min: delayMs, max: delayMs } } });
  const ids = Array.from({ length: size }, (_, at) => String(at + 1));
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends', 70_000);
    return promise;
  }
  const requests: kvV1.Request[] = [];
  const members = ids.map((id) => {
    const transport = network.transport({
      nodeId: id,
      onCall: (call) => (requests.push(kvV1.Request.decode(call.payload)), service(call)),
    });
    const node = createNode({
      id,
      clock,
      transport,
      random: seededRandom(Number(id)),
      bootstrap: Object.fromEntries(ids.map((each) => [each, each])),
      storage: memoryStorage(),
      stateMachine: machine(),
      logger() {},
      ...options,
    });
    const service = nodeService(wrap(node));
    return { node, transport, service };
  });
  for (const { node, transport } of members) await done(transport.start().then(() => node.start()));
  onTestFinished(async () => void (await done(Promise.all(members.map(({ node }) => node.stop())))));
  await clock.advance(4000);
  const client = connect({ peers: ids, connector: network.connector(), clock, stateMachine: machine(), logger() {} });
  onTestFinished(() => client.close());
  const burst = (commands: unknown[]) =>
    Promise.all(
      commands.map((command) => client.propose(command as never, patient).catch((error): string => error.code)),
    );
  for (let round = 0; round < 3; round++) await done(burst(times(20, warmUp)));
  return { clock, done, burst, requests, ...members.find(({ node }) => node.status().role === 'leader')! };
}

describe('a slow command', () => {
  async function batching(size: number) {
    const cluster = await blockingCluster(0, { size });
    const client = await cluster.connected();
    for (let round = 0; round < 3; round++)
      await cluster.done(Promise.all(times(20, 0).map((ms) => client.propose(['add', ms]))));
    return { ...cluster, client };
  }

  it.each([
    { before: 40, eachMs: 50, atLeast: 37 },
    // A batch is split only after 250 ms, and the node applies 4 commands before it notices that they are slow.
    { before: 40, eachMs: 8, atLeast: 32 },
  ])('does not delay the $before commands of $eachMs ms before it in its batch', async (each) => {
    const { clock, client } = await batching(1);
    const calls = [...times(each.before, each.eachMs), 6000].map((ms) => watch(client.propose(['add', ms])));
    await clock.advance(2400);
    const early = calls.slice(0, each.atLeast);
    expect(early.map(({ value }) => value)).toEqual(early.map((_, at) => 61 + at));
  });

  it('needs no request per command if its batch takes less than 250 ms', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const work = defineStateMachine({
      initial: {},
      commands: { work: (_, ms: number) => clock.stall(ms) },
      queries: {},
    });
    const { burst, done, requests } = await start(work, { clock, warmUp: ['work', 0] });
    requests.length = 0;
    await done(burst(times(50, ['work', 4])));
    expect(requests.map(({ body }) => body)).toEqual(['proposeBatch']);
  });

  it.each([
    { pattern: [100], meanMs: 100 },
    { pattern: [100, 0], meanMs: 50 },
  ])('is applied by all members at the same time, for a caller that repeats $pattern', async ({ pattern, meanMs }) => {
    const { clock, client, done } = await batching(3);
    const run = async (rounds: number): Promise<void> => {
      for (const ms of times(rounds, pattern).flat()) await client.propose(['add', ms]);
    };
    await done(run(1));
    const startedAt = clock.now();
    await done(run(10));
    expect((clock.now() - startedAt) / (10 * pattern.length)).toBeLessThan(1.1 * meanMs);
  });
});

describe('a batch whose commands take 12 ms each', () => {
  /** A command is the base 2 logarithm of the size of its result. */
  function sized(clock: ReturnType<typeof virtualClock>) {
    return () => ({
      async apply(entries: readonly { command: Uint8Array }[]) {
        await new Promise<void>((resolve) => clock.setTimer(clock.now() + 12 * entries.length, resolve));
        return entries.map(({ command }) => new Uint8Array(2 ** command[0]!));
      },
      query: () => new Uint8Array(),
      async *snapshot() {},
      async restore() {},
    });
  }

  it('loses none of its 64 MiB of results if the leader stops halfway', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { burst, done, node, transport } = await start(sized(clock), { size: 3, clock, warmUp: Uint8Array.of(0) });
    const results = burst(times(64, Uint8Array.of(20)));
    await clock.advance(600);
    void node.stop().then(() => transport.close());
    expect((await done(results)).map((result) => (typeof result === 'string' ? result : result.length))).toEqual(
      times(64, 2 ** 20),
    );
  });

  it('keeps the position of each result next to a command that is too large', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { burst, done, node } = await start(sized(clock), { clock, warmUp: Uint8Array.of(0) });
    node.configure({ maxEntryBytes: 1024 });
    const powers = Array.from({ length: 40 }, (_, at) => (at === 20 ? undefined : at % 2 === 0 ? 21 : at % 9));
    const results = await done(
      burst(powers.map((power) => (power === undefined ? new Uint8Array(2000) : Uint8Array.of(power)))),
    );
    expect(results.map((result) => (typeof result === 'string' ? result : result.length))).toEqual(
      powers.map((power) => (power === undefined ? 'RAFT_INVALID_ARGUMENT' : 2 ** power)),
    );
  });
});

describe("a client's command", () => {
  const echo = defineStateMachine({ initial: {}, commands: { echo: (_, value: unknown) => value }, queries: {} });
  const warmUp = ['echo', 0];

  function watched() {
    const machine = echo();
    return { machine, encode: vi.spyOn(machine.codec, 'encode'), decode: vi.spyOn(machine.codec, 'decode') };
  }

  it('is encoded only once by the server', async () => {
    const { machine, encode } = watched();
    const machines = [machine, echo()];
    const { burst, done } = await start(() => machines.shift()!, { warmUp });
    encode.mockClear();
    await done(burst(times(10, warmUp)));
    expect(encode).toHaveBeenCalledTimes(10);
  });

  it('needs no second request if the node pauses only because it has many fast commands', async () => {
    // Followers acknowledge about 150 entries at a time, which is not a multiple of the batch size.
    const options = { maxMessageBytes: 14_000, maxInflightMessages: 1 };
    const { burst, done, node, requests } = await start(echo, { warmUp, size: 3, options });
    const steps: number[] = [];
    node.on('applied', ({ index }) => steps.push(index));
    requests.length = 0;
    await done(burst(times(256, ['echo', 1])));
    expect(steps.some((index) => (steps.at(-1)! - index) % 64 !== 0)).toBe(true);
    expect(requests.filter(({ propose }) => propose)).toEqual([]);
  });

  it('is not decoded if it exceeds maxEntryBytes', async () => {
    const { machine, decode } = watched();
    const machines = [machine, echo()];
    const { burst, done, node } = await start(() => machines.shift()!, { warmUp });
    node.configure({ maxEntryBytes: 1024 });
    decode.mockClear();
    expect(await done(burst([['echo', 'x'.repeat(1024)]]))).toEqual(['RAFT_INVALID_ARGUMENT']);
    expect(decode).not.toHaveBeenCalled();
  });

  it('is resent in a new session if its batch commits in parts after the old one has expired', async () => {
    const options = { maxSessions: 1, maxMessageBytes: 200, maxInflightMessages: 1 };
    const { burst, done, node, requests } = await start(echo, { warmUp, size: 3, options, delayMs: 30 });
    await done(node.registerSession());
    requests.length = 0;
    expect(await done(burst(times(20, ['echo', 1])))).toEqual(times(20, 1));
    expect(
      requests.some(({ propose }) => propose),
      'the batch takes long enough to be split',
    ).toBe(true);
  });

  it('gets its own result behind an invalid one, in an unordered session whose batch commits in parts', async () => {
    const options = { maxMessageBytes: 200, maxInflightMessages: 1 };
    const { clock, service } = await start(echo, { warmUp, size: 3, options, delayMs: 30 });
    const { codec, resultCodec } = echo();
    const caller = { token: undefined, nodeId: undefined, logRejection() {} };
    const send = async (request: Uint8Array) => {
      const asked = ask(service, request, caller);
      await clock.until(() => asked.response !== undefined, 'the response');
      return asked.response!;
    };
    const id = (await send(kvV1.Request.encode({ openSession: {} }).finish())).openSession!.id!;
    const commands = Array.from({ length: 20 }, (_, at) => codec.encode(['echo', at]));
    const requests = commands.map((command, at) => proposal(at === 0 ? 'invalid' : command));
    const session = { id, sequence: 1, firstUnacknowledged: 1 };
    const { batch } = await send(encodeBatch({ timeoutMs: 5000, session }, requests, proposeBatchTag));
    expect(batch!.responses!.at(-1)).toHaveLength(0);
    const results: unknown[] = [];
    for (const [at, bytes] of batch!.responses!.entries()) {
      const fetch = kvV1.Request.encode({ propose: { command: commands[at]! }, session: { id, sequence: 1 + at } });
      const { error, propose } = bytes.length > 0 ? kvV1.Response.decode(bytes) : await send(fetch.finish());
      results.push(error?.code ?? resultCodec!.decode(propose!.result!));
    }
    expect(results).toEqual(commands.map((_, at) => (at === 0 ? 'RAFT_INVALID_ARGUMENT' : at)));
  });

  it("passes through an application's replacement of proposeMany, which may change it", async () => {
    const wrap = (node: ServedNode) => {
      const proposeMany = node.proposeMany!.bind(node);
      node.proposeMany = async (commands, options) => {
        for (const command of commands as unknown as number[][]) command[1]!++;
        return (await proposeMany(commands, options)).map(String);
      };
      return node;
    };
    const { burst, done } = await start(echo, { warmUp, wrap });
    expect(await done(burst(times(3, ['echo', 1])))).toEqual(times(3, '2'));
  });
});

it("logs a client's command with the codec that the application has put in place of the original", async () => {
  const echo = defineStateMachine({
    replicate: 'commands',
    initial: {},
    commands: { echo: (_, value: unknown) => value },
    queries: {},
  });
  const machine = echo();
  const machines = [machine, echo()];
  const { burst, done } = await start(() => machines.shift()!, { warmUp: ['echo', 0] });
  const { codec } = machine;
  const replacement: typeof codec = {
    encode: (command) => codec.encode(command).toReversed(),
    decode: (bytes) => codec.decode(new Uint8Array(bytes).toReversed()),
  };
  Object.assign(machine, { codec: replacement });
  expect(await done(burst(times(3, ['echo', 1])))).toEqual(times(3, 1));
});

it.each([null, 0, 1, 127, 128, 20_000])('encodes a result of %s bytes like the generated code', (length) => {
  const bytes = length === null ? null : new Uint8Array(length).fill(7);
  const bodies = [
    { read: { answer: bytes } },
    ...[0, 1, 2 ** 40].map((index) => ({ propose: { result: bytes, index } })),
  ];
  for (const body of bodies)
    expect(Buffer.from(encodeResponse(body))).toEqual(Buffer.from(kvV1.Response.encode(body).finish()));
});
