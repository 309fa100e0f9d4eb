import { afterEach, expect, expectTypeOf, test, vi } from 'vitest';
import { z } from 'zod';
import { checked, defineObjects, defineStateMachine, structuredCodec } from '../../../src/index.js';
import type { NodeId, RaftError } from '../../../src/index.js';
import { traitsOf, withTraits } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** The options of an application that defines these commands. */
function app(names: string[], replicate?: 'commands'): Partial<Options> {
  const commands = Object.fromEntries(names.map((name) => [name, (state: string[]) => state.push(name)]));
  return { stateMachine: defineStateMachine({ initial: [] as string[], replicate, commands, queries: {} })() as never };
}
const before = (): Partial<Options> => app(['add']);
const after = (): Partial<Options> => app(['add', 'reset']);
const commandsBefore = (): Partial<Options> => app(['add'], 'commands');
const commandsAfter = (): Partial<Options> => app(['add', 'reset'], 'commands');
/** Like a member of a release that does not report its commands. */
const silent = ({ stateMachine }: Partial<Options>): Partial<Options> => ({
  stateMachine: withTraits({ ...stateMachine }, { identity: {} }) as never,
});

async function start(options: (id: NodeId) => Partial<Options>): Promise<void> {
  cluster = testCluster({ options });
  await cluster.elect();
}

async function deploy(ids: readonly NodeId[], options: () => Partial<Options>): Promise<void> {
  for (const id of ids) {
    await (await cluster.recreate(id, options())).node.start();
    await cluster.clock.advance(1000);
  }
}

async function outcomeOf(call: Promise<unknown>): Promise<string> {
  const outcome = call.then(
    () => 'done',
    (error: RaftError) => `${error.code}: ${error.message}`,
  );
  await cluster.clock.advance(2000);
  return Promise.race([outcome, Promise.resolve('pending')]);
}

const propose = (id: NodeId, name: string): Promise<string> =>
  outcomeOf(cluster.member(id).node.propose([name] as never));
const lackedBy = (nodes: string): RegExp =>
  new RegExp(`^RAFT_COMMAND_VERSION: .* reset: it is not defined on ${nodes};`);
const errors = (): string[] =>
  cluster.members.flatMap(({ log }) => log.filter(({ level }) => level === 'error').map(({ message }) => message));

test.each([false, true])('rejects a new command until every member has it (quiesce: %s)', async (quiesce) => {
  await start(() => ({ ...before(), quiesce }));
  await deploy(['3'], after);
  expect(await propose('3', 'reset')).toMatch(lackedBy('nodes 1, 2'));
  expect(await propose('3', 'add')).toBe('done');
  await deploy(['1'], after);
  for (const id of ['1', '3']) expect(await propose(id, 'reset')).toMatch(lackedBy('node 2'));
  await deploy(['2'], after);
  for (const id of ['1', '2', '3']) expect(await propose(id, 'reset')).toBe('done');
  expect(errors()).toEqual([]);
});

test('rejects it in a new cluster with mixed versions, and in a session', async () => {
  await start((id) => (id === '3' ? before() : after()));
  expect(await propose('1', 'reset')).toMatch(lackedBy('node 3'));
  const opening = cluster.member('2').node.openSession();
  await cluster.clock.advance(100);
  expect(await outcomeOf((await opening).propose(['reset'] as never))).toMatch(lackedBy('node 3'));
});

type Post = (state: unknown[], ...args: unknown[]) => unknown;
const posting = (post: Post, own: object = {}) =>
  defineStateMachine({ initial: [] as unknown[], commands: { post }, queries: {}, ...own });
const first = (command: Post) => posting(command, { version: 1, codec: structuredCodec() });
const running = (factory: () => unknown): Partial<Options> => ({ stateMachine: factory() as never });
const post = (id: NodeId, ...args: unknown[]): Promise<string> =>
  outcomeOf(cluster.member(id).node.propose(['post', ...args] as never));
const oneParameter: Post = (state, text) => state.push(text);
const twoParameters: Post = (state, text, isPrivate) => state.push([text, isPrivate]);
const lacksArgument = (position: number, nodes: string): RegExp =>
  new RegExp(`^RAFT_COMMAND_VERSION: .* post: argument ${position} is not declared on ${nodes};`);

test('rejects a new argument through any member and in a session, until every member declares it', async () => {
  await start(() => running(first(oneParameter)));
  expect(await post('1', 'text', 'surplus')).toBe('done');
  await deploy(['3'], () => running(first(twoParameters)));
  for (const id of ['1', '3']) expect(await post(id, 'text', true)).toMatch(lacksArgument(2, 'nodes 1, 2'));
  const opening = cluster.member('3').node.openSession();
  await cluster.clock.advance(100);
  const inSession = (await opening).propose(['post', 'text', true] as never);
  expect(await outcomeOf(inSession)).toMatch(lacksArgument(2, 'nodes 1, 2'));
  expect([await post('3', 'text'), await post('3', 'text', undefined)]).toEqual(['done', 'done']);
  await deploy(['1', '2'], () => running(first(twoParameters)));
  expect(await post('3', 'text', true)).toBe('done');
  expect(errors()).toEqual([]);
});

const withDefault: Post = (state, text, isPrivate = false) => state.push([text, isPrivate]);
const withRest: Post = (state, text, ...more) => state.push([text, ...more]);
const withArguments: Post = function () {
  return Reflect.apply(twoParameters, undefined, arguments);
};
const withMessage: Post = (state, text) => state.push(text ?? 'invalid arguments');
const withSchemas = (count: number): Post =>
  checked(
    Array.from({ length: count }, () => z.unknown()),
    withRest,
  );
const second = (previous: Post, next: Post) =>
  posting(next, { version: 2, codec: structuredCodec(), previous: first(previous) });

test.each([
  ['a new parameter with a default', posting(oneParameter), posting(withDefault), false],
  ['a new rest parameter', posting(oneParameter), posting(withRest), false],
  ['a removed parameter', posting(twoParameters), posting(oneParameter), false],
  ['a parameter that only the next version lacks', first(twoParameters), second(twoParameters, oneParameter), true],
  ['a parameter that gets a default', posting(twoParameters), posting(withDefault), true],
  ['an old rest parameter', posting(withRest), posting(twoParameters), true],
  ['an old wrapper that passes on its arguments', posting(withArguments), posting(twoParameters), true],
  ['an old function that mentions arguments', posting(withMessage), posting(twoParameters), false],
  ['a new schema of a checked function', posting(withSchemas(1)), posting(withSchemas(2)), false],
  ['a function that becomes checked', posting(twoParameters), posting(withSchemas(2)), true],
  ['an old bound function', posting(withDefault.bind(undefined)), posting(twoParameters), true],
])('during a deploy, checks the argument for %s', async (_, old, next, isAccepted) => {
  await start((id) => running(id === '3' ? next : old));
  expect(await post('3', 'text', true)).toMatch(isAccepted ? 'done' : lacksArgument(2, 'nodes? .*'));
});

test('an argument that only a later version declares needs that version, like a new command', async () => {
  const own = { version: 2, codec: structuredCodec(), previous: first(oneParameter), automatic: false };
  const next = () => running(posting(twoParameters, own));
  const active = () => cluster.member('3').node.status().stateMachineVersion?.active;
  await start((id) => (id === '3' ? next() : running(first(oneParameter))));
  expect(await post('3', 'text', true)).toMatch(/^RAFT_COMMAND_VERSION: the command has version 2/);
  await deploy(['1', '2'], next);
  expect([await post('3', 'text'), active()]).toEqual(['done', 1]);
  expect([await post('3', 'text', true), active()]).toEqual(['done', 2]);
});

test("counts an object's key as an argument", async () => {
  const objects = (command: Post) =>
    defineObjects({ initial: [] as unknown[], commands: { post: command }, queries: {} });
  await start((id) => running(objects(id === '3' ? twoParameters : oneParameter)));
  expect(await post('3', 'key', 'text')).toBe('done');
  expect(await post('3', 'key', 'text', true)).toMatch(lacksArgument(3, 'nodes 1, 2'));
});

test('a member that records no parameters blocks no argument', async () => {
  const { stateMachine } = running(posting(oneParameter));
  const traits = traitsOf(stateMachine!);
  withTraits(stateMachine!, { ...traits, commandNames: { ...traits.commandNames!, maxArguments: undefined } });
  await start((id) => (id === '2' ? { stateMachine: stateMachine! } : running(posting(twoParameters))));
  expect(await post('3', 'text', true)).toBe('done');
});

test('can roll back until the command is used, even after every member has had it', async () => {
  await start(before);
  await deploy(['1', '2', '3'], after);
  await deploy(['2'], before);
  expect(await propose('1', 'reset')).toMatch(lackedBy('node 2'));
  await deploy(['1', '3'], before);
  expect(await propose('1', 'add')).toBe('done');
  expect(errors()).toEqual([]);
});

test('a member that is down blocks only the commands that it lacked, until it is removed', async () => {
  await start(before);
  await cluster.member('3').node.stop();
  await deploy(['1', '2'], after);
  expect(await propose('2', 'add')).toBe('done');
  expect(await propose('2', 'reset')).toMatch(lackedBy('node 3'));
  expect(await outcomeOf(cluster.member('1').node.changeMembership({ remove: ['3'] }))).toBe('done');
  expect(await propose('2', 'reset')).toBe('done');
});

test('the first call succeeds after all members have restarted together', async () => {
  await start(before);
  for (const id of ['1', '2', '3']) await cluster.recreate(id, after());
  for (const { node } of cluster.members) await node.start();
  const calls = cluster.members.map(({ node }) => node.propose(['reset'] as never));
  expect(await outcomeOf(Promise.all(calls))).toBe('done');
});

test('a member refuses to start without a command in its log, unless a snapshot covers it', async () => {
  await start(commandsAfter);
  await propose('1', 'reset');
  vi.spyOn(cluster.member('3').storage, 'createSnapshot').mockRejectedValueOnce(new Error('no final snapshot'));
  const { node } = await cluster.recreate('3', commandsBefore());
  expect(await outcomeOf(node.start())).toMatch(
    /^RAFT_COMMAND_VERSION: cannot start node 3: .* the command reset, .* start a version that defines reset/,
  );
  await deploy(['3'], commandsAfter);
  await deploy(['3'], commandsBefore);
  expect(await propose('3', 'add')).toBe('done');
  expect(await propose('1', 'reset')).toMatch(lackedBy('node 3'));
});

async function addOldLearner(options = before()): Promise<void> {
  await cluster.join('4', options);
  await outcomeOf(cluster.member('1').node.changeMembership({ learners: ['4'], addresses: { 4: '127.0.0.1:7004' } }));
}

test('a learner blocks a command that it lacks', async () => {
  await start(after);
  await addOldLearner();
  expect(await propose('2', 'reset')).toMatch(lackedBy('node 4'));
  expect(errors()).toEqual([]);
});

test('a learner that lacks a command in the log stops, and does not block it for the others', async () => {
  await start(commandsAfter);
  await propose('1', 'reset');
  vi.spyOn(cluster.member('1').machine, 'snapshot').mockImplementation(() => {
    throw new Error('the learner has to replay the log');
  });
  await addOldLearner(commandsBefore());
  expect(errors()).toEqual([expect.stringMatching(/node 4 stopped: .* start a version that defines reset/)]);
  expect(await propose('2', 'reset')).toBe('done');
});

test.each(['1', '3'])('member %s blocks nothing if it does not report its commands', async (old) => {
  await start((id) => (id === old ? silent(commandsAfter()) : commandsAfter()));
  for (const id of ['1', '2', '3']) expect(await propose(id, 'reset')).toBe('done');
});

test('defineStateMachine takes commandVersions', async () => {
  const machine = defineStateMachine({
    initial: { total: 0 },
    commands: { add: (state, amount: number, times: number = 1) => (state.total += amount * times) },
    queries: {},
    commandVersions: {
      latest: 1,
      of([name, , times]) {
        expectTypeOf(name).toEqualTypeOf<'add'>();
        return times === undefined ? 0 : 1;
      },
    },
  });
  const old = defineStateMachine({
    initial: { total: 0 },
    commands: { add: (state, amount: number) => (state.total += amount) },
    queries: {},
  });
  await start((id) => running(id === '3' ? old : machine));
  const { node } = cluster.member('1');
  expect(await outcomeOf(node.propose(['add', 1] as never))).toBe('done');
  expect(await outcomeOf(node.propose(['add', 1, 2] as never))).toMatch(/node 3 supports only version 0/);
});
