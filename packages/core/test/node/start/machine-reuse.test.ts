import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, test } from 'vitest';
import { createNode, defineStateMachine, startNode } from '../../../src/index.js';

const counterOf = (replicate?: 'commands') =>
  defineStateMachine({
    replicate,
    initial: { n: 0 },
    commands: { add: (state, by: number) => (state.n += by) },
    queries: { get: (state) => state.n },
  });
const counter = counterOf();
const commandCounter = counterOf('commands');
type Counter = ReturnType<typeof counter>;

const optionsFor = (stateMachine: Counter = counter()) => ({
  id: '1',
  bootstrap: { 1: 'a' },
  // A first snapshot would replace the state of a used machine.
  bootstrapFromClock: false as boolean | undefined,
  // A standalone node elects itself without waiting for an election timeout.
  transport: (identity: { nodeId: string }) => Object.assign(memoryNetwork().transport(identity), { standalone: true }),
  storage: memoryStorage(),
  stateMachine,
});
type Options = ReturnType<typeof optionsFor>;

async function addAndStop(options: Options, { snapshot = false } = {}): Promise<void> {
  await using node = await startNode(options);
  await node.propose(['add', 60]);
  if (snapshot) await node.snapshot();
  await node.propose(['add', 40]);
}

async function readAndStop(options: Options): Promise<number> {
  await using node = await startNode(options);
  return await node.read(['get']);
}

const rejection = (text: string) => ({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining(text) });

test('a restart with a used state machine is rejected, and works with a new one', async () => {
  const options = optionsFor();
  await addAndStop(options);
  const twice = rejection('applied twice');
  await expect(startNode(options)).rejects.toMatchObject(twice);
  await expect(startNode({ ...options, stateMachine: { ...options.stateMachine } })).rejects.toMatchObject(twice);
  await expect(startNode({ ...options, storage: memoryStorage() })).rejects.toMatchObject(twice);
  const transport = options.transport({ nodeId: '1' });
  await expect(createNode({ ...options, transport }).start()).rejects.toMatchObject(twice);
  expect(await readAndStop({ ...options, stateMachine: counter() })).toBe(100);
});

test('by default, a used state machine can restart from the first snapshot, but cannot found another cluster', async () => {
  const options = { ...optionsFor(), bootstrapFromClock: undefined };
  await addAndStop(options);
  await expect(startNode({ ...options, storage: memoryStorage() })).rejects.toMatchObject(rejection('applied twice'));
  await using node = await startNode(options);
  expect(await node.read(['get'])).toBe(100);
  await expect(startNode({ ...options, storage: memoryStorage() })).rejects.toMatchObject(
    rejection('in use by node 1'),
  );
});

test('only one of several nodes that share a state machine starts', async () => {
  const machine = counter();
  const [first, second] = [startNode(optionsFor(machine)), startNode(optionsFor(machine))];
  await expect(second).rejects.toMatchObject(rejection('in use by node 1'));
  await using node = await first;
  // The node that was rejected did not release the machine.
  await expect(startNode(optionsFor(machine))).rejects.toMatchObject(rejection('in use by node 1'));
  expect(await node.propose(['add', 1])).toBe(1);
});

test('nodes of different groups can share a state machine', async () => {
  const machine = commandCounter();
  await using first = await startNode({ ...optionsFor(machine), groupId: 'a' });
  await using second = await startNode({ ...optionsFor(machine), groupId: 'b' });
  expect([await first.propose(['add', 1]), await second.propose(['add', 1])]).toEqual([1, 2]);
});

test('a state machine that logs rows cannot be shared by groups, because it holds uncommitted writes', async () => {
  const machine = counter();
  await using first = await startNode({ ...optionsFor(machine), groupId: 'a' });
  await expect(startNode({ ...optionsFor(machine), groupId: 'b' })).rejects.toThrow('in use by another group');
  expect(await first.propose(['add', 1])).toBe(1);
});

test('a state machine can be reused when a snapshot replaces its state', async () => {
  const options = optionsFor();
  await addAndStop(options, { snapshot: true });
  expect(await readAndStop(options)).toBe(100);
});

test('a state machine can be reused when it has applied no command', async () => {
  const options = optionsFor();
  expect(await readAndStop(options)).toBe(0);
  const storage = { ...memoryStorage(), open: () => Promise.reject(new Error('no disk')) };
  await expect(startNode({ ...options, storage })).rejects.toThrow('no disk');
  createNode({ ...options, transport: options.transport({ nodeId: 'never started' }) });
  expect(await readAndStop(options)).toBe(0);
});

test('a state machine with appliedIndex can be reused', async () => {
  const inner = commandCounter();
  let index = 0;
  const options = optionsFor({
    ...inner,
    appliedIndex: () => index,
    apply(entries) {
      index = entries.at(-1)!.index;
      return inner.apply(entries);
    },
  });
  await addAndStop(options);
  expect(await readAndStop(options)).toBe(100);
});

test('after a start that failed while restoring, the state machine can be reused only with a snapshot', async () => {
  const earlier = optionsFor();
  await addAndStop(earlier, { snapshot: true });
  const machine = counter();
  const failing: Counter = {
    ...machine,
    restore: (chunks) => machine.restore(chunks).then(() => Promise.reject(new Error('interrupted'))),
  };
  await expect(startNode({ ...earlier, stateMachine: failing })).rejects.toThrow('interrupted');
  await expect(startNode(optionsFor(machine))).rejects.toMatchObject(rejection('applied twice'));
  expect(await readAndStop({ ...earlier, stateMachine: machine })).toBe(100);
});

test('a state machine cannot be reused while it is still applying for a stopped node', async () => {
  const options = optionsFor(commandCounter());
  await addAndStop(options, { snapshot: true });
  const machine = commandCounter();
  let finish!: () => void;
  const gate = new Promise<void>((resolve) => (finish = resolve));
  let batch: Promise<readonly number[]> | undefined;
  const slow: Counter = { ...machine, apply: (entries) => (batch = gate.then(() => machine.apply(entries))) };
  const node = await startNode({ ...options, stateMachine: slow });
  await expect.poll(() => batch !== undefined).toBe(true);
  await node.stop();
  await expect(startNode({ ...options, stateMachine: slow })).rejects.toMatchObject(rejection('still running apply'));
  finish();
  await batch;
  expect(await readAndStop({ ...options, stateMachine: slow })).toBe(100);
});

test.for<[string, object]>([
  ['has no restore method', { restore: undefined }],
  [
    'must yield Uint8Array chunks, not String',
    {
      async *snapshot() {
        yield '{"n":1}';
      },
    },
  ],
  [
    'not an Error was thrown: {}',
    { snapshot: () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(Object.create(null)) }) }) },
  ],
])('a snapshot that could not be restored does not replace the log: %s', async ([message, overrides]) => {
  const options = { ...optionsFor({ ...counter(), ...overrides }), retainedEntries: 0 };
  await using node = await startNode(options);
  await node.propose(['add', 1]);
  await expect(node.snapshot({ timeoutMs: 5000 })).rejects.toBeDefined();
  expect(node.status().snapshotError).toContain(message);
  await node.stop();
  expect(await readAndStop({ ...options, stateMachine: counter() })).toBe(1);
});
