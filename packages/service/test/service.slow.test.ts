import {
  ChannelError,
  type Codec,
  CommandRejectedError,
  type Connector,
  defineStateMachine,
  type ReadLevel,
  startNode,
  type StateMachine,
  structuredCodec,
} from '@raft/core';
import { encodeSet, KvClient, kvService, KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { connect, type Grant, nodeService } from '../src/index.js';
import { bank, closedAfterTest, startCluster } from './support.js';

skipStalls();

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const json = <T>(): Codec<T> => ({
  encode: (value) => bytes(JSON.stringify(value)),
  decode: (encoded) => JSON.parse(new TextDecoder().decode(encoded)) as T,
});

/** Loses every second response to a proposal, after the server has sent it. */
function lossy(connector: Connector): Connector & { lost: number } {
  let proposals = 0;
  const self = {
    lost: 0,
    connect(address: string) {
      const channel = connector.connect(address);
      return {
        closed: false,
        close: () => channel.close(),
        async request(payload: Uint8Array) {
          const response = await channel.request(payload);
          const { propose, error } = kvV1.Response.decode(response);
          const isApplied = Boolean(propose) || error?.code === 'RAFT_COMMAND_REJECTED';
          if (!isApplied || proposals++ % 2 === 1) return response;
          self.lost++;
          throw new ChannelError('RAFT_CHANNEL_LOST', 'the response was lost', 'maybe');
        },
      };
    },
  };
  return self;
}

/** A handwritten state machine. It stops its node on a command that is not a number. */
function counter(codecs: object = {}): StateMachine<number, number, 'total', number> {
  let total = 0;
  return {
    codec: {
      ...json<number>(),
      encode(command) {
        if (typeof command !== 'number') throw new TypeError('expected a number');
        return json().encode(command);
      },
    },
    resultCodec: json(),
    queryCodec: json(),
    answerCodec: json(),
    apply: (entries) => entries.map(({ command }) => (total += Number(command.toFixed()))),
    query: () => total,
    snapshot: () => expect.unreachable(),
    restore: () => expect.unreachable(),
    ...codecs,
  };
}

describe('a state machine from defineStateMachine', () => {
  it('accepts commands and serves queries at every read level', async () => {
    const { reach, leader } = await startCluster(bank);
    const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
    expect(await client.propose(['deposit', 'ada', 5])).toBe(5);
    expect(await client.propose(['withdraw', 'ada', 2])).toBeUndefined();
    expect(client.lastWriteIndex).toBe((await leader()).status().appliedIndex);
    const levels: ReadLevel[] = [
      'linearizable',
      'lease',
      'local',
      { atLeast: client.lastWriteIndex },
      { boundedStalenessMs: 1 },
    ];
    for (const level of levels) expect(await client.read(['balance', 'ada'], { level })).toBe(3);
    expect(await client.read(['balance', 'bob'])).toBeUndefined();
  });

  it('serves a local read without a quorum, but not a linearizable one', async () => {
    const { reach, nodes } = await startCluster(bank);
    await nodes[0]!.propose(['deposit', 'ada', 1]);
    await Promise.all(nodes.slice(1).map((node) => node.stop()));
    const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
    expect(await client.read(['balance', 'ada'], { level: 'local' })).toBe(1);
    await expect(client.read(['balance', 'ada'], { timeoutMs: 200 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  });

  it.each([true, false])('reports rejected commands and failed queries (sessions: %s)', async (sessions) => {
    const { reach } = await startCluster(bank);
    const client = closedAfterTest(connect({ ...reach, stateMachine: bank, sessions }));
    const error = await client.propose(['withdraw', 'ada', 1]).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(CommandRejectedError);
    expect(error).toMatchObject({ code: 'RAFT_COMMAND_REJECTED', message: 'insufficient funds' });
    await expect(client.read(['audit'])).rejects.toThrow(new Error('the auditor is out'));
  });

  it('applies a command once and returns its first outcome when the response is lost', async () => {
    const { reach } = await startCluster(bank);
    const connector = lossy(reach.connector);
    const client = closedAfterTest(connect({ ...reach, connector, stateMachine: bank }));
    for (let expected = 1; expected <= 3; expected++)
      expect(await client.propose(['deposit', 'ada', 1])).toBe(expected);
    await expect(client.propose(['withdraw', 'ada', 9])).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
    expect([connector.lost, await client.read(['balance', 'ada'])]).toEqual([4, 3]);
  });

  it('applies every command once across a failover', async () => {
    const { reach, leader } = await startCluster(bank);
    const client = closedAfterTest(connect({ ...reach, stateMachine: bank, timeoutMs: 20_000 }));
    await client.propose(['deposit', 'ada', 0]);
    const first = await leader();
    first.on('commit', () => void first.stop());
    const results = await Promise.all(Array.from({ length: 200 }, () => client.propose(['deposit', 'ada', 1])));
    expect([first.status().state, new Set(results).size]).toEqual(['stopped', 200]);
    expect(await client.read(['balance', 'ada'])).toBe(200);
  });

  it('uses its codec for queries and their results too', async () => {
    const echo = defineStateMachine({
      initial: {},
      commands: {},
      queries: { echo: (_, value: Map<bigint, Date>) => value },
      codec: structuredCodec(),
    });
    const { reach } = await startCluster(echo);
    const value = new Map([[1n, new Date(5)]]);
    expect(await closedAfterTest(connect({ ...reach, stateMachine: echo })).read(['echo', value])).toEqual(value);
  });
});

describe('an invalid command', () => {
  it.each([
    ['an unknown name', bytes('["steal"]'), /unknown function steal/],
    ['an inherited name', bytes('["constructor"]'), /unknown function constructor/],
    ['the name of a query', bytes('["balance","ada"]'), /unknown function balance/],
    ['a name that is an object', bytes('[{"toString":1}]'), /invalid command/],
    ['a value that is not a call', bytes('null'), /must be an array/],
    ['bytes that do not decode', Uint8Array.of(0xff, 0), /cannot decode the command/],
    ['deep nesting', bytes(`["deposit","bob",${'['.repeat(500)}${']'.repeat(500)}]`), /more than 500 levels/],
    ['no bytes', new Uint8Array(0), /cannot decode the command/],
    ['no command', undefined, /has no command/],
  ])('with %s never reaches the log', async (_, command, message) => {
    const { reach, nodes } = await startCluster(bank);
    const raw = closedAfterTest(connect({ ...reach, stateMachine: {} }));
    await expect(raw.propose(command!)).rejects.toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      maybeDone: false,
      message: expect.stringMatching(message),
    });
    await nodes[0]!.propose(['deposit', 'ada', 1]);
    for (const node of nodes) expect(await node.read(['balance', 'ada'])).toBe(1);
  });

  it('is rejected if the codec does not accept it, or cannot decode its own encoding of it', async () => {
    const lax = { ...json<number>(), encode: (command: number) => bytes(String(command)) };
    for (const codecs of [{}, { codec: lax }]) {
      const { reach, nodes } = await startCluster(() => counter(codecs));
      const raw = closedAfterTest(connect({ ...reach, stateMachine: {} }));
      await expect(raw.propose(bytes('"text"'))).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
      expect(await nodes[0]!.propose(1)).toBe(1);
    }
  });
});

describe('a handwritten state machine', () => {
  it('is served through its codecs', async () => {
    const { reach } = await startCluster(() => counter());
    const client = closedAfterTest(connect({ ...reach, stateMachine: counter() }));
    expect([await client.propose(2), await client.propose(3), await client.read('total')]).toEqual([2, 5, 5]);
  });

  it('needs no codecs for bytes and undefined', async () => {
    const { reach } = await startCluster(
      (): StateMachine<Uint8Array, Uint8Array | undefined, Uint8Array | undefined, Uint8Array | undefined> => ({
        apply: (entries) => entries.map(({ command }) => (command.length === 1 ? undefined : command)),
        query: (query) => query,
        snapshot: () => expect.unreachable(),
        restore: () => expect.unreachable(),
      }),
    );
    const client = closedAfterTest(connect({ ...reach, stateMachine: {} }));
    const replies = [
      ...(await Promise.all(['', 'a', 'ab'].map((text) => client.propose(bytes(text))))),
      ...(await Promise.all([bytes(''), undefined, bytes('ab')].map((query) => client.read(query)))),
    ];
    expect(replies.map((reply) => reply && [...reply])).toEqual([[], undefined, [97, 98], [], undefined, [97, 98]]);
  });

  it('gets an error that names a missing codec, and says that the command was applied', async () => {
    const machine = (): ReturnType<typeof counter> => counter({ resultCodec: undefined, answerCodec: undefined });
    const { reach, nodes } = await startCluster(machine);
    const client = closedAfterTest(connect({ ...reach, stateMachine: machine }));
    await expect(client.propose(2)).rejects.toMatchObject({
      code: 'RAFT_RESULT_FORGOTTEN',
      maybeDone: true,
      message: expect.stringMatching(/was applied.*resultCodec/),
    });
    await expect(client.read('total')).rejects.toThrow(/answerCodec/);
    expect(await nodes[0]!.read('total')).toBe(2);
  });
});

describe('the service', () => {
  it('administers a cluster without querying its state machine', async () => {
    const query = vi.fn<() => never>();
    const { reach, leader } = await startCluster(() => ({ ...bank(), query }));
    const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
    const { id } = await leader();
    const other = id === '1' ? '2' : '1';
    expect(await client.status(id)).toMatchObject({ id, role: 'leader' });
    expect(await client.members()).toMatchObject({ voters: ['1', '2', '3'] });
    await client.transferLeadership(other);
    expect((await leader()).id).toBe(other);
    expect(await client.previewMembers({ learners: ['3'] })).toMatchObject({ after: { learners: ['3'] } });
    expect(await client.changeMembers({ learners: ['3'] })).toMatchObject({ voters: ['1', '2'] });
    expect((await client.snapshot(other)).index).toBeGreaterThan(0);
    expect(await client.configure(other, { maxPending: 77 })).toMatchObject({ maxPending: 77 });
    expect(query).not.toHaveBeenCalled();
  });

  it('forwards commands from a client that can reach only a follower', async () => {
    const { reach, leader } = await startCluster(bank);
    const follower = (await leader()).id === '1' ? '2' : '1';
    const connector: Connector = { connect: (to) => reach.connector.connect(to === follower ? to : 'nowhere') };
    const client = closedAfterTest(connect({ peers: [follower], connector, stateMachine: bank }));
    expect(await client.propose(['deposit', 'ada', 1])).toBe(1);
    expect(client.lastWriteIndex).toBeGreaterThan(0);
    expect(await client.members()).toMatchObject({ voters: ['1', '2', '3'] });
  });

  it('requires the role of each request', async () => {
    const tokens = (token: string): Grant | undefined =>
      token === 'read' || token === 'write' || token === 'admin' ? { name: token, role: token } : undefined;
    const { reach } = await startCluster(bank, { service: (node) => nodeService(node, { tokens }) });
    const outcomes = async (token: string): Promise<unknown[]> => {
      // Without a session, the role of the proposal itself is checked.
      const client = closedAfterTest(connect({ ...reach, stateMachine: bank, token, sessions: false }));
      const calls = [client.read(['balance', 'ada']), client.propose(['deposit', 'ada', 1]), client.configure('1')];
      return Promise.all(
        calls.map((call) =>
          call.then(
            () => 'ok',
            (error: { code: string }) => error.code,
          ),
        ),
      );
    };
    expect(await outcomes('guess')).toEqual(Array.from({ length: 3 }, () => 'RAFT_UNAUTHENTICATED'));
    expect(await outcomes('read')).toEqual(['ok', 'RAFT_PERMISSION_DENIED', 'RAFT_PERMISSION_DENIED']);
    expect(await outcomes('write')).toEqual(['ok', 'ok', 'RAFT_PERMISSION_DENIED']);
    expect(await outcomes('admin')).toEqual(['ok', 'ok', 'ok']);
  });

  it('rejects an index from before the cluster restarted empty, and opens a new session', async () => {
    let cluster = await startCluster(bank);
    const connector: Connector = {
      connect: (address) => ({
        closed: false,
        close() {},
        request: (payload, options) => cluster.reach.connector.connect(address).request(payload, options),
      }),
    };
    const client = closedAfterTest(connect({ ...cluster.reach, connector, stateMachine: bank }));
    for (let count = 0; count < 20; count++) await client.propose(['deposit', 'ada', 1]);
    const level = { atLeast: client.lastWriteIndex };
    cluster = await startCluster(bank);
    expect(await client.propose(['deposit', 'ada', 1])).toBe(1);
    await expect(client.read(['balance', 'ada'], { level })).rejects.toMatchObject({ code: 'RAFT_HISTORY_CHANGED' });
    expect(await client.read(['balance', 'ada'], { level: { atLeast: client.lastWriteIndex } })).toBe(1);
  });

  it('tells a key-value client that it runs another state machine', async () => {
    const client = closedAfterTest(new KvClient((await startCluster(bank)).reach));
    const error = { code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining('not the key-value store') };
    await expect(client.set('k', 'v')).rejects.toMatchObject(error);
    await expect(client.get('k')).rejects.toMatchObject(error);
  });

  it('rejects generic requests to the key-value store, which would bypass its limits', async () => {
    const { reach } = await startCluster(() => new KvStateMachine(), { service: kvService });
    const client = closedAfterTest(connect({ ...reach, stateMachine: {} }));
    const error = { code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining('use KvClient') };
    await expect(client.propose(encodeSet('k', 'v'))).rejects.toMatchObject(error);
    await expect(client.read(undefined)).rejects.toMatchObject(error);
    expect(await closedAfterTest(new KvClient(reach)).get('k')).toBeUndefined();
  });
});

describe('startNode', () => {
  const options = { id: '1', bootstrap: { 1: '1' }, service: nodeService };

  it('adds the service to a transport object', async () => {
    const network = memoryNetwork();
    const transport = network.transport({ nodeId: '1' });
    await using node = await startNode({ ...options, transport, storage: memoryStorage(), stateMachine: bank() });
    await using client = connect({ peers: [node.id], connector: network.connector(), stateMachine: bank });
    expect(await client.propose(['deposit', 'ada', 1])).toBe(1);
  });

  it('rejects a transport object that cannot take a service', async () => {
    const transport = memoryNetwork().transport({ nodeId: '1' });
    delete transport.serve;
    await expect(startNode({ ...options, transport, storage: memoryStorage(), stateMachine: bank() })).rejects.toThrow(
      /cannot add a service/,
    );
  });
});
