import { ChannelError, type Connector, defineStateMachine, defineTables, type RaftError, table } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { QueryThrewError } from '../src/errors.js';
import { connect } from '../src/index.js';
import { decodeBatchResponse } from '../src/wire/batch.js';
import { encodeBatch } from './fakes/batch.js';
import { errorFrom, errorToProto } from '../src/wire/errors.js';
import { closedAfterTest, startCluster } from './support.js';

skipStalls();

function fail(_state: object, code: unknown): never {
  throw Object.assign(new Error('sold out'), { code });
}

const unversioned = defineStateMachine({ initial: {}, commands: { fail }, queries: { fail } });
const versioned = defineStateMachine({ version: 1, initial: {}, commands: { fail }, queries: { fail } });

const errorOf = (call: Promise<unknown>): Promise<RaftError> =>
  call.then(
    () => expect.unreachable(),
    (error: RaftError) => error,
  );

class FormError extends TypeError {
  code = 'FORM';
  #field = 'email';

  get field(): string {
    return this.#field;
  }
}

const issues = [{ path: ['email'], message: 'required' }];
const throwers = {
  text: () => 'no such user',
  number: () => 404,
  object: () => ({ status: 409, retry: [1, 2] }),
  nested: () => new Error('outer', { cause: Object.assign(new RangeError('inner', { cause: 'root' }), { code: 7 }) }),
  issues: () => Object.defineProperties(new Error('invalid'), { issues: { value: issues }, _zod: { value: issues } }),
  getter: () => new FormError('invalid'),
};
const raise = (_state: object, name: keyof typeof throwers): never => {
  // oxlint-disable-next-line typescript/only-throw-error -- a command may throw anything.
  throw throwers[name]();
};

/** Includes what `toEqual` ignores in an error. */
function shapeOf(value: unknown): unknown {
  if (!(value instanceof Error)) return value;
  const keys = Object.getOwnPropertyNames(value).filter((key) => !['stack', '_zod'].includes(key));
  return [value.name, Object.fromEntries(keys.map((key) => [key, shapeOf(Reflect.get(value, key))]))];
}

it.each([{}, { version: 1 }, { replicate: 'commands' }] as const)(
  'a thrown value has one shape on every member and on a client, for commands and queries: %j',
  async (options) => {
    const stateMachine = defineStateMachine({ ...options, initial: {}, commands: { raise }, queries: { raise } });
    const { reach, nodes, leader } = await startCluster(stateMachine);
    await leader();
    const client = closedAfterTest(connect({ ...reach, stateMachine }));
    for (const [name, make] of Object.entries(throwers) as [keyof typeof throwers, () => unknown][]) {
      const expected =
        name === 'getter' ? ['TypeError', { message: 'invalid', code: 'FORM', field: 'email' }] : shapeOf(make());
      for (const caller of [client, ...nodes]) {
        const rejection = await errorOf(caller.propose(['raise', name]));
        expect([rejection.code, shapeOf(rejection.cause)]).toEqual(['RAFT_COMMAND_REJECTED', expected]);
      }
      expect(shapeOf(await errorOf(client.read(['raise', name])))).toEqual(expected);
      const reported = await new Promise((onError) => void client.subscribe(['raise', name], () => {}, { onError }));
      expect(shapeOf(reported)).toEqual(expected);
    }
  },
);

it.each([
  [{}, '{"error":"no"}', {}],
  [{ version: 1 }, '{"error":"no","code":7}', { causeCodeNumber: 7 }],
])(
  'a session stores the bytes of the previous release for a logged command that throws: %j',
  async (own, text, code) => {
    const commands = {
      fail(): never {
        throw Object.assign(new TypeError('no', { cause: new Error('inner') }), { code: 7, issues });
      },
    };
    const stateMachine = defineStateMachine({ ...own, replicate: 'commands', initial: {}, commands, queries: {} });
    const node = await (await startCluster(stateMachine, { bootstrap: { 1: '1' } })).leader();
    const rejection = await errorOf(node.propose(['fail']));
    expect(new TextDecoder().decode(stateMachine().resultCodec!.encode(rejection as never))).toBe(text);
    const stored = { code: 'RAFT_COMMAND_REJECTED', message: 'no', maybeDone: true, ...code };
    expect(errorToProto(rejection, true)).toStrictEqual(stored);
  },
);

it('a session of cluster.app stores only the code of a rejection, like the log', async () => {
  const node = await (await startCluster(unversioned, { bootstrap: { 1: '1' } })).leader();
  expect(errorToProto(await errorOf(node.propose(['fail', 'SOLD_OUT'])), true)).toEqual({
    code: 'RAFT_COMMAND_REJECTED',
    message: 'the command was rejected; this member has only the code of its error',
    maybeDone: true,
    causeCodeString: 'SOLD_OUT',
  });
});

it('a session of cluster.app stores the details of a rejection that an earlier release has logged', () => {
  const logged = { error: 'sold out', code: 'SOLD_OUT', fields: { left: 0 } };
  const rejection = unversioned().resultCodec!.decode(new TextEncoder().encode(JSON.stringify(logged)));
  const { error } = errorFrom(errorToProto(rejection, true));
  expect(error).toMatchObject({ message: 'sold out', cause: { code: 'SOLD_OUT', left: 0 } });
});

it('tells a client of the previous release what it expects of a query that throws', () => {
  const proto = errorToProto(new QueryThrewError('the query failed: invalid', throwers.getter()));
  expect(proto).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', causeCodeString: 'FORM' });
});

it.each([null, Uint8Array.of(0xff)])('keeps the outcome and the code if the details are %j', (thrown) => {
  const { error } = errorFrom({ code: 'RAFT_COMMAND_REJECTED', message: 'no', causeCodeNumber: 7, thrown });
  expect(error).toMatchObject({ code: 'RAFT_COMMAND_REJECTED', message: 'no', cause: { code: 7 } });
});

describe('the code of a thrown error', () => {
  it.each([unversioned, versioned])('reaches the client if it is a string or a number (%#)', async (stateMachine) => {
    const { reach } = await startCluster(stateMachine, { bootstrap: { 1: '1' } });
    const client = closedAfterTest(connect({ ...reach, stateMachine }));
    for (const code of ['SOLD_OUT', '409', '', 409, 0, -1.5, 'a\ud800']) {
      expect(await errorOf(client.propose(['fail', code]))).toMatchObject({
        code: 'RAFT_COMMAND_REJECTED',
        message: 'sold out',
        cause: { code },
      });
      expect(await errorOf(client.read(['fail', code]))).toMatchObject({ message: 'sold out', code });
    }
    for (const code of [null, true, { nested: 1 }]) {
      expect(await errorOf(client.propose(['fail', code]))).not.toHaveProperty('cause.code');
      expect(await errorOf(client.read(['fail', code]))).not.toHaveProperty('code');
    }
  });

  it('reaches the client if a query throws a frozen error', async () => {
    const notFound = Object.assign(new Error('not found'), { code: 404 });
    Object.freeze(notFound);
    function find(): never {
      throw notFound;
    }
    const stateMachine = defineStateMachine({ version: 1, initial: {}, commands: {}, queries: { find } });
    const { reach } = await startCluster(stateMachine, { bootstrap: { 1: '1' } });
    const client = closedAfterTest(connect({ ...reach, stateMachine }));
    expect(await errorOf(client.read(['find']))).toMatchObject({ code: 404 });
  });

  it('reaches a retry that gets its result from the session table of a snapshot', async () => {
    const { reach, leader, restart } = await startCluster(versioned, { bootstrap: { 1: '1' } });
    let attempts = 0;
    const connector: Connector = {
      connect(address) {
        const channel = reach.connector.connect(address);
        return {
          get closed() {
            return channel.closed;
          },
          close: () => channel.close(),
          async request(payload) {
            const response = await channel.request(payload);
            if (kvV1.Response.decode(response).error?.code !== 'RAFT_COMMAND_REJECTED' || ++attempts > 1)
              return response;
            await restart('1', (await leader()).status().appliedIndex);
            throw new ChannelError('RAFT_CHANNEL_LOST', 'the response was lost', 'maybe');
          },
        };
      },
    };
    const client = closedAfterTest(connect({ ...reach, connector, stateMachine: versioned }));
    expect(await errorOf(client.propose(['fail', 409]))).toMatchObject({ cause: { code: 409 } });
    expect(attempts).toBe(2);
  });

  it('is in the response to each command of a batch that a follower forwards', async () => {
    const { reach, nodes, leader } = await startCluster(versioned);
    const { id } = await leader();
    const follower = nodes.find((node) => node.id !== id)!;
    await follower.barrier();
    const { codec } = versioned();
    const commands = ['SOLD_OUT', 409].map((code) =>
      kvV1.Request.encode({ propose: { command: codec.encode(['fail', code]) } }).finish(),
    );
    const channel = reach.connector.connect(follower.id);
    const response = await channel.request(encodeBatch({ timeoutMs: 60_000, forward: true }, commands));
    channel.close();
    const outcomes = decodeBatchResponse(response, 2) as Uint8Array[];
    expect(outcomes.map((bytes) => kvV1.Response.decode(bytes).error)).toMatchObject([
      { causeCodeString: 'SOLD_OUT', causeCodeNumber: null },
      { causeCodeString: null, causeCodeNumber: 409 },
    ]);
  });
});

it('replaces a lone surrogate in an error message, and keeps it in arguments and results', async () => {
  const functions = {
    'echo\ud83d': (_state: object, text: string) => text,
    reject(_state: object, text: string): never {
      throw new Error(text);
    },
  };
  const stateMachine = defineStateMachine({ initial: {}, commands: functions, queries: functions });
  const { reach } = await startCluster(stateMachine, { bootstrap: { 1: '1' } });
  const client = closedAfterTest(connect({ ...reach, stateMachine }));
  const cut = '😀😀'.slice(0, 3);
  expect(await client.propose(['echo\ud83d', cut])).toBe(cut);
  expect(await client.read(['echo\ud83d', cut])).toBe(cut);
  expect(await errorOf(client.propose(['reject', cut]))).toMatchObject({
    code: 'RAFT_COMMAND_REJECTED',
    message: '😀\ufffd',
  });
  expect(await errorOf(client.read(['reject', cut]))).toMatchObject({ message: cut });
});

it('a client learns which constraint its command has violated', async () => {
  const validate = (row: unknown) =>
    Object(row).email === ''
      ? { issues: [{ message: 'empty', path: ['email'] }] }
      : { value: row as { email: string } };
  const stateMachine = defineTables({
    version: 1,
    tables: { users: table({ '~standard': { version: 1, validate } }).unique('byEmail', (user) => [user.email]) },
    commands: { add: (db, key: string, email: string) => db.users.insert(key, { email }) },
    queries: {},
  });
  const { reach, leader } = await startCluster(stateMachine);
  await leader();
  const client = closedAfterTest(connect({ ...reach, stateMachine }));
  await client.propose(['add', 'ada', 'ada@x']);
  const causeOf = async (key: string, email: string) => (await errorOf(client.propose(['add', key, email]))).cause;
  expect([await causeOf('ada', 'new@x'), await causeOf('bob', 'ada@x'), await causeOf('bob', '')]).toMatchObject([
    { code: 'RAFT_DUPLICATE_KEY', table: 'users', key: 'ada' },
    { code: 'RAFT_DUPLICATE_VALUE', table: 'users', key: 'bob', index: 'byEmail' },
    { code: 'RAFT_INVALID_ROW', table: 'users', key: 'bob', path: ['email'] },
  ]);
});
