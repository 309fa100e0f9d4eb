import { type Call, type CheckResult, startNode, TimeoutError } from '@raft/core';
import { encodeSet, KvClient, kvService, KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { connect, nodeService, type ServedNode } from '../src/index.js';
import { bank, closedAfterTest, startCluster } from './support.js';

skipStalls();

const statuses = ({ members }: CheckResult): string[] => members.map(({ id, status }) => `${id} ${status}`);

/** Makes a replica differ from those that have applied a deposit. */
const reset = (machine: ReturnType<typeof bank>): Promise<void> => machine.restore(bank().snapshot());

it('finds the replica of a custom state machine that has diverged', async () => {
  const machines = [bank(), bank(), bank()];
  const unused = [...machines];
  const { reach } = await startCluster(() => unused.shift()!);
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  await client.propose(['deposit', 'ada', 1]);
  expect((await client.check()).ok).toBe(true);
  await reset(machines[1]!);
  const result = await client.check();
  expect([result.ok, statuses(result)]).toEqual([false, ['1 agrees', '2 differs', '3 agrees']]);
});

it('warns in the log that the advised repair discards writes', async () => {
  const machines = new Map(['1', '2', '3'].map((id) => [id, bank()]));
  const logged: string[] = [];
  const { reach } = await startCluster((id) => machines.get(id)!, {
    logger: (_, message) => void logged.push(message),
  });
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  await client.propose(['deposit', 'ada', 1]);
  expect((await client.check()).ok).toBe(true);
  await reset(machines.get('2')!);
  await client.check();
  expect(logged).toContainEqual(expect.stringMatching(/--repair.*discards the writes.*acknowledged/));
});

it('repairs a replica, but not from a leader that the others disagree with', async () => {
  const machines = new Map(['1', '2', '3'].map((id) => [id, bank()]));
  const { reach, leader } = await startCluster((id) => machines.get(id)!);
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  await client.propose(['deposit', 'ada', 1]);
  const { id } = await leader();
  expect(await client.status(id)).not.toHaveProperty('lastCheck');
  expect(await client.check()).not.toHaveProperty('repaired');
  expect(await client.check({ repair: true })).toMatchObject({ ok: true, repaired: [] });
  await expect(client.check({ repair: 'no' as never })).rejects.toThrow('invalid repair');

  await reset(machines.get(id)!);
  await expect(client.check({ repair: true })).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
    maybeDone: false,
    message: expect.stringContaining('transfer-leader'),
  });
  expect((await client.status(id)).lastCheck?.differing).toEqual([id]);
  await client.transferLeadership();
  const { index, ...result } = await client.check({ repair: true });
  expect(result).toMatchObject({ ok: true, repaired: [id] });
  await expect.poll(async () => (await client.status(id)).lastCheck).toEqual({ index, differing: [] });
});

it('reports why automatic checks skip a server', async () => {
  const { reach, nodes } = await startCluster(bank);
  const status = { ...nodes[0]!.status(), autoCheckError: 'too large' };
  vi.spyOn(nodes[0]!, 'status').mockReturnValue(status);
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  expect((await client.status('1')).autoCheckError).toBe('too large');
});

it("reports the version of a server's state machine only if it has one", async () => {
  const { reach, nodes } = await startCluster(bank);
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  expect(await client.status('1')).not.toHaveProperty('stateMachineVersion');
  for (const stateMachineVersion of [
    { active: 0, latest: 1, waitingFor: [], isHeld: false },
    { active: 1, latest: 2, waitingFor: ['2', '3'], isHeld: true, error: 'cannot migrate', failingAlarms: 3 },
    { active: 1, latest: 1, waitingFor: [], isHeld: false, replicate: 'rows' as const },
  ]) {
    const status = { ...nodes[0]!.status(), stateMachineVersion };
    vi.spyOn(nodes[0]!, 'status').mockReturnValue(status);
    expect((await client.status('1')).stateMachineVersion).toStrictEqual(stateMachineVersion);
  }
});

it("reports a server's row counts only if it has tables", async () => {
  const { reach, nodes } = await startCluster(bank);
  const client = closedAfterTest(connect({ ...reach, stateMachine: bank }));
  expect(await client.status('1')).not.toHaveProperty('tables');
  const tables = [
    { name: 'orders', rows: 3 },
    { name: 'users', rows: 0 },
    { name: 'coupons', rows: 1, isUnknown: true },
  ];
  const status = { ...nodes[0]!.status(), tables };
  vi.spyOn(nodes[0]!, 'status').mockReturnValue(status);
  expect((await client.status('1')).tables).toStrictEqual(tables);
});

async function clientWithCheck(check: NonNullable<ServedNode['check']>) {
  const { reach, nodes } = await startCluster(bank);
  for (const node of nodes) node.check = check;
  return { nodes, client: closedAfterTest(connect({ ...reach, stateMachine: bank })) };
}

it.each(['timeout', 'internal error', 'lost connection', 'abort'])('does not retry a repair (%s)', async (fault) => {
  const timeouts: number[] = [];
  const controller = new AbortController();
  const { client, nodes } = await clientWithCheck(async (options) => {
    timeouts.push(options!.timeoutMs!);
    if (fault === 'timeout') throw new TimeoutError('too slow', { maybeDone: true });
    if (fault === 'internal error' || timeouts.length > 1) throw new Error('a bug');
    if (fault === 'abort') controller.abort();
    else void nodes.find((node) => node.status().role === 'leader')!.stop();
    return new Promise(() => {});
  });
  await expect(client.check({ repair: true, signal: controller.signal })).rejects.toMatchObject({
    code: 'RAFT_UNKNOWN_OUTCOME',
  });
  expect(timeouts).toHaveLength(1);
  expect(timeouts[0]).toBeGreaterThan(240_000);
});

/** Simulates a server version without checks, which fails the request as unknown. */
function withoutCheck(node: ServedNode): (call: Call) => void {
  const serve = nodeService(node);
  return (call) => (kvV1.Request.decode(call.payload).check ? call.fail('unknown request type') : serve(call));
}

it('finds a server that can run the check, and fails quickly if there is none', async () => {
  const mixed = await startCluster(bank, {
    service: (node) => (node.id === '3' ? nodeService(node) : withoutCheck(node)),
  });
  await mixed.nodes[0]!.propose(['deposit', 'ada', 1]);
  const client = closedAfterTest(connect({ ...mixed.reach, peers: ['1'], stateMachine: bank }));
  expect((await client.check()).ok).toBe(true);

  const old = await startCluster(bank, { service: withoutCheck });
  await expect(closedAfterTest(connect({ ...old.reach, stateMachine: bank })).check()).rejects.toMatchObject({
    code: 'RAFT_CHANNEL_REFUSED',
    maybeDone: false,
  });
});

it('reports agreement under load between key-value replicas that applied the log, restarted or installed a snapshot', async () => {
  const network = memoryNetwork();
  const storages = { 1: memoryStorage(), 2: memoryStorage(), 3: memoryStorage() };
  const start = async (id: '1' | '2' | '3', stateMachine = new KvStateMachine()) => {
    const node = await startNode({
      id,
      bootstrap: { 1: '1', 2: '2', 3: '3' },
      storage: storages[id],
      transport: network.transport,
      stateMachine,
      service: kvService,
      retainedEntries: 0,
    });
    onTestFinished(() => node.stop());
    return node;
  };
  const [one, two, three] = await Promise.all([start('1'), start('2'), start('3')]);
  const client = closedAfterTest(new KvClient({ peers: ['1', '2', '3'], connector: network.connector() }));
  let writes = 0;
  const write = (): Promise<unknown> => {
    const key = `key${(++writes * 7) % 300}`;
    return writes % 5 === 0 ? client.delete(key) : client.set(key, `${writes}`.repeat(300));
  };

  await write();
  await three.stop();
  await Promise.all(Array.from({ length: 1000 }, write));
  const { lastIndex } = three.status();
  // The leader keeps entries for a follower until it has been silent for a while.
  await vi.waitFor(async () => {
    await write();
    await Promise.all([one.snapshot(), two.snapshot()]);
    expect(Math.min(one.status().firstIndex, two.status().firstIndex)).toBeGreaterThan(lastIndex + 1);
  });
  const machine = new KvStateMachine();
  const installed = await start('3', machine);
  await vi.waitFor(() => expect(installed.status().snapshotIndex).toBeGreaterThan(lastIndex));
  await two.stop();
  await start('2');
  await write();

  const load = new AbortController();
  const writers = Array.from({ length: 16 }, async () => {
    while (!load.signal.aborted) await write();
  });
  const before = writes;
  for (let round = 0; round < 10; round++) {
    expect(statuses(await client.check())).toEqual(['1 agrees', '2 agrees', '3 agrees']);
  }
  expect(writes).toBeGreaterThan(before + 10);
  load.abort();
  await Promise.all(writers);

  const stray = new TextEncoder().encode('stray');
  machine.apply([{ index: installed.status().appliedIndex, term: 1, command: encodeSet(stray, stray) }]);
  expect(statuses(await client.check())).toEqual(['1 agrees', '2 agrees', '3 differs']);
});
