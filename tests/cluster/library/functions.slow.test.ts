import { deserialize, serialize } from 'node:v8';
import { defineStateMachine, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, test, vi } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const initial: { accounts: Record<string, number> } = { accounts: {} };

const bank = defineStateMachine({
  initial,
  commands: {
    deposit: (state, account: string, amount: number) =>
      (state.accounts[account] = (state.accounts[account] ?? 0) + amount),
    withdraw(state, account: string, amount: number) {
      const balance = state.accounts[account] ?? 0;
      if (balance < amount) throw new Error(`${account} has only ${balance}`);
      state.accounts[account] = balance - amount;
      return { left: balance - amount };
    },
    touch() {},
  },
  queries: {
    balance: (state, account: string) => state.accounts[account] ?? 0,
    all: (state) => state.accounts,
  },
});

test('three nodes replicate a state machine defined by functions, and close their transports', async () => {
  const port = await freeBasePort();
  const bootstrap = { 1: `127.0.0.1:${port}`, 2: `127.0.0.1:${port + 1}`, 3: `127.0.0.1:${port + 2}` };
  const start = (id: string) =>
    startNode({ id, bootstrap, stateMachine: bank(), storage: memoryStorage(), transport: tcpTransport });
  const nodes = await Promise.all(Object.keys(bootstrap).map(start));
  const [a, b, c] = nodes as [(typeof nodes)[0], (typeof nodes)[0], (typeof nodes)[0]];

  const balance: number = await a.propose(['deposit', 'ann', 5]);
  expect(balance).toBe(5);
  const { left } = await b.propose(['withdraw', 'ann', 2]);
  expect(left).toBe(3);
  expect(await c.propose(['touch'])).toBeUndefined();
  expect(await c.read(['balance', 'ann'])).toBe(3);

  await expect(b.propose(['withdraw', 'ann', 9])).rejects.toMatchObject({
    code: 'RAFT_COMMAND_REJECTED',
    message: 'ann has only 3',
  });
  const session = await b.openSession();
  await expect(session.propose(['withdraw', 'ann', 9])).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
  expect(await session.propose(['withdraw', 'ann', 1])).toEqual({ left: 2 });

  const all = await a.read(['all']);
  all['ann'] = 1000;
  expect(await a.read(['all'])).toEqual({ ann: 2 });

  await Promise.all(nodes.map((node) => node.stop()));
  // The addresses are free again.
  const again = await start('1');
  await again.stop();
});

test('a new node gets the state from a snapshot', async () => {
  const network = memoryNetwork();
  const storage = memoryStorage();
  const options = { id: '1', bootstrap: { 1: 'a' }, transport: network.transport, storage, retainedEntries: 0 };
  const node = await startNode({ ...options, stateMachine: bank() });
  await node.propose(['deposit', 'ann', 5]);
  await node.snapshot();
  await node.propose(['deposit', 'ann', 1]);
  await node.stop();
  const again = await startNode({ ...options, stateMachine: bank() });
  expect(await again.read(['all'])).toEqual({ ann: 6 });
  await again.stop();
});

test('rejects a value that the codec cannot hold with its path, and an unknown function with its name', async () => {
  expect(() => defineStateMachine({ initial: { since: /x/ }, commands: {}, queries: {} })).toThrow(
    /initial\.since is a RegExp/,
  );
  const any = defineStateMachine({
    initial: {},
    commands: { put: (_, value: unknown) => value, odd: () => /x/ },
    queries: {},
  });
  const node = await startNode({
    id: '1',
    bootstrap: { 1: 'a' },
    stateMachine: any(),
    storage: memoryStorage(),
    transport: memoryNetwork().transport,
  });
  const cycle: { self?: unknown } = {};
  cycle.self = cycle;
  for (const [value, what] of [
    [Number.NaN, /\[1\] is NaN/],
    [{ a: [1, /x/] }, /\[1\]\.a\[1\] is a RegExp/],
    [[undefined], /\[1\]\[0\] is undefined/],
    [cycle, /contains itself/],
  ] as const)
    await expect(node.propose(['put', value])).rejects.toThrow(what);
  expect(await node.propose(['put', { a: undefined, b: 1 }])).toEqual({ b: 1 });
  await expect(node.propose(['odd'])).rejects.toThrow(/the result of odd is a RegExp/);
  // @ts-expect-error there is no such function
  await expect(node.propose(['pot', 1])).rejects.toThrow(/unknown function pot; .* defines: put, odd/);
  await node.stop();
});

test('a query cannot change the state of its node, and no function may be async', async () => {
  const lists = defineStateMachine({
    initial: { list: [{ n: 3 }, { n: 1 }] },
    commands: { first: ({ list }) => list[0] },
    queries: {
      sorted: ({ list }) => list.sort((a, b) => a.n - b.n),
      copied: ({ list }) => [...list].sort((a, b) => a.n - b.n),
      grown: ({ list }) => (list[0]!.n += 1),
      found: ({ list }) => list.includes(list.find(({ n }) => n === 1)!),
    },
  });
  const machine = lists();
  for (const name of ['sorted', 'grown'] as const)
    expect(() => machine.query([name])).toThrow('a query must not change the state');
  expect([machine.query(['copied']), machine.query(['found'])]).toEqual([[{ n: 1 }, { n: 3 }], true]);
  expect(await machine.apply([{ index: 1, term: 1, command: ['first'] }])).toEqual([{ n: 3 }]);
  // @ts-expect-error -- Checks the run-time error that JavaScript users get.
  expect(() => defineStateMachine({ initial: {}, commands: {} })).toThrow('queries is required');
  // @ts-expect-error -- As above.
  expect(() => defineStateMachine({ initial: {}, commands: { later: async () => 1 }, queries: {} })).toThrow(
    /commands\.later is async/,
  );
});

test('a node that cannot start closes its transport', async () => {
  const bootstrap = { 1: `127.0.0.1:${await freeBasePort()}` };
  const start = (storage = memoryStorage()) =>
    startNode({ id: '1', bootstrap, stateMachine: bank(), storage, transport: tcpTransport });
  const broken = memoryStorage();
  broken.open = () => Promise.reject(new Error('no disk'));
  await expect(start(broken)).rejects.toThrow('no disk');
  const node = await start();
  await node.stop();
});

test('a node that stops itself closes its transport', async () => {
  const bootstrap = { 1: `127.0.0.1:${await freeBasePort()}` };
  const start = (storage = memoryStorage()) =>
    startNode({ id: '1', bootstrap, stateMachine: bank(), storage, transport: tcpTransport });
  const broken = memoryStorage();
  const node = await start(broken);
  await node.propose(['touch']);
  broken.append = () => Promise.reject(new Error('no disk'));
  await expect(node.propose(['touch'])).rejects.toMatchObject({ code: 'RAFT_NODE_STOPPED' });
  // The address is free even though `stop` was never called.
  await vi.waitFor(async () => (await start()).stop());
});

test('a state that cannot be serialized fails the snapshot, and the node reports the error until a snapshot succeeds', async () => {
  const initial: { since?: unknown } = {};
  const clock = defineStateMachine({
    replicate: 'commands',
    initial,
    commands: {
      setDate: (state, ms: number) => void (state.since = new Date(ms)),
      setNumber: (state, ms: number) => void (state.since = ms),
    },
    queries: {},
  });
  const logged: string[] = [];
  const node = await startNode({
    id: '1',
    bootstrap: { 1: 'a' },
    stateMachine: clock(),
    bootstrapFromClock: false,
    snapshotThresholdEntries: 4,
    storage: memoryStorage(),
    transport: memoryNetwork().transport,
    logger: (level, message) => void (level === 'warn' && logged.push(message)),
  });
  const failures: unknown[] = [];
  node.on('snapshotFailed', ({ error }) => void failures.push(error));
  await node.propose(['setDate', 0], { retry: false });
  const reason = expect.stringMatching(/^state\.since is a Date, which JSON cannot hold/);
  await vi.waitFor(() => expect(node.status().snapshotError).toEqual(reason));
  expect(failures).toEqual([expect.objectContaining({ message: reason })]);
  expect(logged).toEqual([expect.stringContaining('a snapshot could not be taken: state.since is a Date')]);
  await node.propose(['setNumber', 0]);
  await node.snapshot();
  expect(node.status().snapshotError).toBeUndefined();
  await node.stop();
});

test('reports the startup error even if closing the transport also fails', async () => {
  const storage = memoryStorage();
  storage.open = () => Promise.reject(new Error('no disk'));
  const logged: string[] = [];
  const transport = memoryNetwork().transport({ nodeId: '1' });
  transport.close = () => Promise.reject(new Error('busy'));
  const options = { id: '1', bootstrap: { 1: 'a' }, stateMachine: bank(), storage, transport };
  await expect(startNode({ ...options, logger: (_, message) => void logged.push(message) })).rejects.toThrow('no disk');
  expect(logged).toContain('closing the transport failed');
});

const alone = () => ({
  id: '1',
  bootstrap: { 1: 'a' },
  transport: memoryNetwork().transport,
  storage: memoryStorage(),
});

test.each(['touch', undefined, { type: 'touch' }])(
  'rejects the call %j and describes the expected form',
  async (call) => {
    await using node = await startNode({ ...alone(), stateMachine: bank() });
    await expect(node.propose(call as never)).rejects.toThrow(/must be an array/);
    await expect(node.read(call as never)).rejects.toThrow(/must be an array/);
  },
);

test('a custom codec replaces JSON in the log, in results and in snapshots', async () => {
  const visits = defineStateMachine({
    codec: { encode: serialize, decode: deserialize },
    initial: { last: new Map<bigint, Date>(), count: new Uint8Array(1) },
    commands: {
      visit({ last, count }, user: bigint, at: Date) {
        count[0] = last.set(user, at).size;
        return last;
      },
    },
    queries: { last: ({ last }) => [...last], count: ({ count }) => count[0] },
  });
  const options = { ...alone(), retainedEntries: 0 };
  await using node = await startNode({ ...options, stateMachine: visits() });
  const session = await node.openSession();
  const result = await session.propose(['visit', 1n, new Date(1)]);
  expect(result).toEqual(new Map([[1n, new Date(1)]]));
  result.clear();
  await session.close();
  await node.snapshot();
  await node.propose(['visit', 2n, new Date(2)]);
  await node.stop();

  await using again = await startNode({ ...options, stateMachine: visits() });
  expect(await again.read(['last'])).toEqual([1, 2].map((n) => [BigInt(n), new Date(n)]));
  // This codec decodes to views of its input, so check that the shared initial state was not modified.
  expect(visits().query?.(['count'])).toBe(0);
});

test('rejects an invalid definition and names the invalid part', () => {
  const define = (part: object) => () => defineStateMachine({ initial: {}, commands: {}, queries: {}, ...part });
  expect(define({ commands: null })).toThrow(/commands is required/);
  expect(define({ codec: JSON })).toThrow(/codec must have encode and decode functions/);
  expect(define({ codec: { encode: JSON.stringify, decode: JSON.parse } })).toThrow(/must return a Uint8Array/);
});

test('a codec may reuse its buffer', () => {
  const buffer = Buffer.alloc(100);
  const encode = (value: unknown): Uint8Array => buffer.subarray(0, serialize(value).copy(buffer));
  const codec = { encode, decode: deserialize };
  const make = defineStateMachine({ codec, initial: { n: 1 }, commands: {}, queries: { next: ({ n }) => n + 1 } });
  expect([make().query(['next']), make().query(['next'])]).toEqual([2, 2]);
});
