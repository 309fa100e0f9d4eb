// A server skips checks that a definition has already made. Its responses and its log must not show that.
import { createNode, defineTables, structuredCodec, table, type Codec, type StateMachine } from '@raft/core';
import { shortcutsOf } from '@raft/core/internal';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { connect, nodeService, type ServedNode } from '../../src/index.js';
import { watch } from '../fakes/outcome.js';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

const IDS = 777;
const row = { ids: Array.from({ length: IDS }, (_, at) => at) };

const define = (codec?: Codec<unknown>) =>
  defineTables({
    version: 1,
    ...(codec && { codec }),
    tables: { rows: table<object>() },
    commands: { set: (db, value: object) => void db.rows.set('k', value), ignore(_db, _value: unknown) {} },
    queries: { get: (db) => db.rows.get('k') },
  }) as unknown as () => Machine;

async function start(stateMachine: Machine, wrap = (node: ServedNode) => node, codec?: Codec<unknown>) {
  const clock = virtualClock();
  const network = memoryNetwork({ clock });
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends', 70_000);
    return promise;
  }
  const transport = network.transport({ nodeId: '1', onCall: (call) => service(call) });
  const common = { clock, logger() {} };
  const node = createNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: memoryStorage(),
    transport,
    stateMachine,
    ...common,
  });
  const service = nodeService(wrap(node));
  await done(transport.start().then(() => node.start()));
  onTestFinished(() => done(node.stop()));
  const client = connect({ peers: ['1'], connector: network.connector(), stateMachine: define(codec)(), ...common });
  onTestFinished(() => client.close());
  await done(client.propose(['set', row]));
  return { client, done };
}

/** Each validation of an array lists its keys. */
async function countValidations(work: () => Promise<unknown>): Promise<number> {
  const ownKeys = vi.spyOn(Reflect, 'ownKeys');
  try {
    await work();
    return ownKeys.mock.calls.filter(([value]) => Array.isArray(value) && value.length === IDS).length;
  } finally {
    ownKeys.mockRestore();
  }
}

describe.each([
  ['the default codec', undefined],
  ['structuredCodec', structuredCodec()],
])('with %s', (_, codec) => {
  it('a command is validated only by its client, and a result only by its query', async () => {
    const { client, done } = await start(define(codec)(), undefined, codec);
    const subscribe = () => new Promise((resolve) => void client.subscribe(['get'], resolve));
    expect({
      propose: await countValidations(() => done(client.propose(['ignore', row]))),
      read: await countValidations(async () => expect(await done(client.read(['get']))).toEqual(row)),
      // The server runs the query twice at the start.
      subscribe: await countValidations(async () => expect(await done(subscribe())).toEqual(row)),
    }).toEqual({ propose: 1, read: 1, subscribe: 2 });
  });

  it(`recoding a command gives the bytes of encode, or leaves it to encode (seed ${seed})`, async () => {
    const commands = define(codec)().codec!;
    const odd = [
      '-0',
      '1e999',
      '"\\u0000#0"',
      '{"a":1,"a":2}',
      ' 1.0',
      '"\\ud800"',
      '{"__proto__":[]}',
      '[',
      '"\\u0041"',
    ];
    const argument = fc.oneof(
      fc.json({ maxDepth: 3 }),
      fc.constantFrom(...odd, `${'['.repeat(600)}${']'.repeat(600)}`),
    );
    const prefix = fc.constantFrom('["set"', '["set"', '["$rows"', '["unknown"', '[["set"]', '\0["set"', '\x01["set"');
    const outcomes = new Set<boolean>();
    const property = fc.property(prefix, fc.array(argument, { maxLength: 3 }), (first, args) => {
      const bytes = new TextEncoder().encode(`${[first, ...args].join(',')}]`);
      const recoded = shortcutsOf(commands)!.recode!(bytes);
      outcomes.add(recoded === undefined);
      if (recoded === undefined) return;
      expect(recoded).toEqual({ value: commands.decode(bytes), bytes: commands.encode(commands.decode(bytes)) });
      expect(args.join()).not.toContain('['.repeat(600));
    });
    await fc.assert(property, { seed, numRuns: 500 });
    expect(outcomes.size).toBe(2);
  });
});

describe('a wrapper', () => {
  const hide = (result: unknown) => Object.defineProperty(result, 'hidden', { value: 1 });
  const error = 'invalid answer: answer.result is an object with a hidden property';

  it('of the query has its results validated', async () => {
    const machine = define()();
    const { client, done } = await start({ ...machine, query: (query) => hide(machine.query(query)) });
    await expect(done(client.read(['get']))).rejects.toThrow(error);
  });

  it('of the node has its results validated', async () => {
    const { client, done } = await start(define()(), (node) => {
      const read = node.read.bind(node);
      return Object.assign(node, { read: (query: never) => read(query).then(hide) });
    });
    await expect(done(client.read(['get']))).rejects.toThrow(error);
  });

  it('of a codec sees each command and result', async () => {
    const machine = define()();
    const [command, answer] = [vi.spyOn(machine.codec!, 'encode'), vi.spyOn(machine.answerCodec!, 'encode')];
    const { client, done } = await start(machine);
    await done(client.read(['get']));
    expect([command.mock.calls.at(-1), answer.mock.calls]).toEqual([[['set', row]], [[row]]]);
  });
});
