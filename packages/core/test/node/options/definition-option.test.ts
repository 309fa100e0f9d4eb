import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { createNode, defineObjects, defineStateMachine, defineTables, startNode, table } from '../../../src/index.js';
import type { RaftNode, RaftNodeOptions, StartNodeOptions, StateMachine } from '../../../src/index.js';

const single = defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state, amount: number) => (state.count += amount), name: () => 'single' },
  queries: { count: (state) => state.count },
});
const objects = defineObjects({
  initial: { count: 0 },
  commands: { add: (state, amount: number) => (state.count += amount) },
  queries: { count: (state) => state.count },
});
const tables = defineTables({
  version: 1,
  tables: { users: table<{ age: number }>() },
  commands: { add: (db, name: string, age: number) => db.users.set(name, { age }).age, name: () => 'tables' },
  queries: { user: (db, name: string) => db.users.get(name) },
});

const parts = () => ({
  id: '1',
  bootstrap: { 1: 'here' },
  // A sole voter first listens for an existing cluster, for a multiple of this timeout.
  electionTimeoutMs: { min: 10, max: 20 },
  heartbeatIntervalMs: 5,
  storage: memoryStorage(),
  transport: memoryNetwork().transport({ nodeId: '1' }),
});

function stoppedAfterTest<Node extends { stop(): Promise<void> }>(node: Node): Node {
  onTestFinished(() => node.stop());
  return node;
}

test('startNode accepts each kind of definition, and infers the type of each call', async () => {
  const first = stoppedAfterTest(await startNode({ ...parts(), stateMachine: single }));
  const count = await first.propose(['add', 2]);
  expectTypeOf(count).toEqualTypeOf<number>();
  expect(count).toBe(2);

  const second = stoppedAfterTest(await startNode({ ...parts(), stateMachine: objects }));
  await second.propose(['add', 'key', 3]);
  expect(await second.read(['count', 'key'])).toBe(3);

  const third = stoppedAfterTest(await startNode({ ...parts(), stateMachine: tables }));
  await third.propose(['add', 'ada', 36]);
  const user = await third.read(['user', 'ada']);
  expectTypeOf(user).toEqualTypeOf<Readonly<{ age: number }> | undefined>();
  expect(user).toEqual({ age: 36 });
  // @ts-expect-error The command does not exist.
  await expect(third.propose(['remove'])).rejects.toThrow('remove');
});

test('createNode creates a new instance of a definition for each node', async () => {
  for (let round = 0; round < 2; round++) {
    const options = { ...parts(), stateMachine: single };
    const node = stoppedAfterTest(createNode(options));
    await options.transport.start();
    await node.start();
    const count = await node.propose(['add', 2]);
    expectTypeOf(count).toEqualTypeOf<number>();
    expect(count).toBe(2);
  }
});

const echo = (): StateMachine<Uint8Array, Uint8Array, string, number> => ({
  apply: (entries) => entries.map(({ command }) => command),
  query: (text) => text.length,
  async *snapshot() {},
  async restore() {},
});

test('a function with the methods of a state machine is used, not called', async () => {
  const stateMachine = Object.assign((): void => expect.unreachable(), echo());
  const node = stoppedAfterTest(await startNode({ ...parts(), stateMachine }));
  expect(await node.read('four')).toBe(4);
});

test('instances, type arguments and annotated options keep their types', () => {
  type Echo = RaftNode<Uint8Array, Uint8Array, string, number>;
  const options: RaftNodeOptions<Uint8Array, Uint8Array, string, number> = { ...parts(), stateMachine: echo() };
  const startOptions: StartNodeOptions<Uint8Array, Uint8Array, string, number> = options;
  expectTypeOf(() => createNode(options)).returns.toEqualTypeOf<Echo>();
  expectTypeOf(() => createNode<Uint8Array, Uint8Array, string, number>(options)).returns.toEqualTypeOf<Echo>();
  expectTypeOf(() => createNode<Uint8Array, Uint8Array>(options)).returns.toEqualTypeOf<
    RaftNode<Uint8Array, Uint8Array, unknown, unknown>
  >();
  expectTypeOf(() => startNode(startOptions)).returns.resolves.toEqualTypeOf<Echo>();
  expectTypeOf(() => startNode<Uint8Array, Uint8Array, string, number>(options)).returns.resolves.toEqualTypeOf<Echo>();
  expectTypeOf(() => startNode({ ...parts(), stateMachine: tables() })).toEqualTypeOf(() =>
    startNode({ ...parts(), stateMachine: tables }),
  );
  expectTypeOf(() =>
    createNode({ ...parts(), stateMachine: JSON.parse('{}') }).propose(new Uint8Array()),
  ).toBeFunction();
  expectTypeOf<ReturnType<typeof createNode>>().toEqualTypeOf<RaftNode<unknown, unknown, unknown, unknown>>();
});

test('createNode keeps its types as a value and in a generic wrapper', () => {
  type Echo = RaftNode<Uint8Array, Uint8Array, string, number>;
  const options: RaftNodeOptions<Uint8Array, Uint8Array, string, number> = { ...parts(), stateMachine: echo() };
  expectTypeOf(() => [options].map(createNode)).returns.toEqualTypeOf<Echo[]>();
  const forwarded: typeof createNode = (given) => createNode(given);
  expectTypeOf(() => forwarded(options)).returns.toEqualTypeOf<Echo>();
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the unresolved type parameter is under test
  const read = <Machine extends ReturnType<typeof echo>>(stateMachine: Machine) =>
    createNode({ ...options, stateMachine }).read('four');
  expectTypeOf(read).returns.resolves.toBeNumber();
});

test('a class is rejected with advice', () => {
  class Machine {
    apply(): void {}
  }
  expect(() => createNode({ ...parts(), stateMachine: Machine as never })).toThrow('got a class; pass an instance');
});
