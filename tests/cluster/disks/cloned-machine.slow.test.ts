import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createNode } from '@raft/core';
import type { Address, MemberIdentity, NodeId, RaftError, RaftNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelDatabase } from '@raft/storage-level';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { isLong, variants } from '../../support/tier.js';
import { until } from '../../support/until.js';
import { createProxy } from '../support/proxy.js';

interface Machine {
  readonly nodes: readonly RaftNode<Uint8Array, undefined, undefined, undefined>[];
  readonly failures: readonly RaftError[];
  peers(): NodeId[];
  stop(): Promise<void>;
}

const limits = { timeoutMs: 30_000 };
const write = ({ nodes }: Machine): Promise<unknown> =>
  Promise.all(nodes.map((node) => node.propose(new Uint8Array(1), limits)));
const stopsAsCopy = ({ nodes, failures }: Machine): Promise<void> =>
  until(() => failures.length === nodes.length, 'every group of the copy stops', limits.timeoutMs);

describe.each(
  variants([
    ['tcp', 'file'],
    ['grpc', 'level'],
  ]),
)('over %s with %s storage', (network, backend) => {
  let root: string;
  let port: number;
  let bootstrap: Record<NodeId, Address>;
  const address = (machine: number): Address => `127.0.0.1:${port + machine}`;
  const directory = (machine: number): string => join(root, String(machine));
  const clone = (from: number, to: number): void => cpSync(directory(from), directory(to), { recursive: true });

  beforeEach(async () => {
    root = temporaryDirectory();
    port = await freeBasePort();
    bootstrap = { 1: address(1), 2: address(2), 3: address(3) };
  });

  async function start(machine: number, { id = String(machine), groups = ['default'] } = {}): Promise<Machine> {
    const transport = (network === 'tcp' ? tcpTransport : grpcTransport)({
      nodeId: id,
      clusterId: 'raft',
      listen: address(machine),
      clusterToken: { tokens: ['the token of this test'] },
    });
    const database = levelDatabase({ directory: join(directory(machine), 'default'), reserveBytes: 0 });
    const nodes = groups.map((groupId) =>
      createNode<Uint8Array, undefined, undefined, undefined>({
        id,
        groupId,
        transport,
        ...(id in bootstrap && { bootstrap }),
        storage:
          backend === 'level'
            ? database.storage()
            : fileStorage({ directory: join(directory(machine), groupId), segmentBytes: 128 * 1024 }),
        stateMachine: {
          apply: (commands) => commands.map(() => undefined),
          query: () => undefined,
          async *snapshot() {},
          async restore() {},
        },
      }),
    );
    const failures: RaftError[] = [];
    for (const node of nodes) node.on('fatal', ({ error }) => failures.push(error));
    const stop = (): Promise<void> => Promise.all(nodes.map((node) => node.stop())).then(() => transport.close());
    onTestFinished(stop);
    await transport.start();
    // A shared database refuses the remaining groups as soon as it is marked.
    await Promise.all(nodes.map((node) => node.start().catch((error: RaftError) => failures.push(error))));
    return { nodes, failures, stop, peers: () => Object.keys(transport.stats().peers) };
  }

  async function form(): Promise<Machine[]> {
    const machines = await Promise.all(Object.keys(bootstrap).map((id) => start(Number(id))));
    await Promise.all(machines.map(write));
    return machines;
  }

  test.each(variants(['follower', 'leader', 'learner']))(
    'the copy of a running %s stops, and restarts only without its marker',
    async (role) => {
      const machines = await form();
      if (role === 'learner') {
        machines.push(await start(4));
        await machines[0]!.nodes[0]!.changeMembership({ learners: ['4'], addresses: { 4: address(4) } }, limits);
        await write(machines[3]!);
      }
      const original = machines.find(({ nodes }) => nodes[0]!.status().role === role)!;
      const { id } = original.nodes[0]!;
      clone(Number(id), 5);
      const copy = await start(5, { id });
      await stopsAsCopy(copy);
      expect(copy.failures[0]!.message).toContain(`is running at ${address(Number(id))}`);
      expect(copy.peers()).toEqual([]);
      await original.nodes[0]!.barrier(limits);
      await Promise.all([copy.stop(), original.stop()]);

      const restarted = await start(5, { id });
      const data = join(directory(5), 'default');
      const marker = readdirSync(data).find((name) => name.startsWith('COPY-'))!;
      expect(restarted.failures).toMatchObject([
        { code: 'RAFT_STORAGE_IDENTITY', message: expect.stringContaining(marker) },
      ]);
      await restarted.stop();
      rmSync(join(data, marker));
      await (await start(5, { id })).nodes[0]!.barrier(limits);
    },
  );

  test('after a recorded move, the process at the old address stops', async () => {
    const machines = await form();
    await machines[1]!.stop();
    clone(2, 5);
    const moved = await start(5, { id: '2' });
    await until(() => moved.nodes[0]!.status().membership.addresses[2] === address(5), 'the move is recorded');
    await stopsAsCopy(await start(2));
    await moved.nodes[0]!.barrier(limits);
  });

  test('a node that reaches itself through a proxy keeps running', async () => {
    let probes = 0;
    const proxy = await createProxy(() => (probes++, address(1)));
    onTestFinished(() => proxy.close());
    bootstrap = { 1: proxy.address };
    const [machine] = await form();
    // The node records its store id in a second configuration. That check starts only after the first has ended.
    await until(() => probes >= 2, 'the second check', limits.timeoutMs);
    await write(machine!);
  });

  if (!isLong) return;

  test('a copy that starts first stops if the original returns before a move is recorded', async () => {
    await Promise.all((await form()).map((machine) => machine.stop()));
    clone(2, 5);
    const copy = await start(5, { id: '2' });
    const original = await start(2);
    await start(1);
    await stopsAsCopy(copy);
    await original.nodes[0]!.barrier(limits);
  });

  test('all groups of a copy stop, although they do not fit in one handshake', async () => {
    bootstrap = { 1: address(1) };
    const groups = Array.from({ length: 40 }, (_, index) => `group-${index}`);
    const original = await start(1, { groups });
    await write(original);
    clone(1, 5);
    await stopsAsCopy(await start(5, { id: '1', groups: groups.toReversed() }));
    await write(original);
  });
});

test.each([
  ['has an older configuration', { configurationIndex: 1 }, 'token'],
  ['has another store id', { storeId: 'other' }, 'token'],
  ['lacks the cluster token', {}, undefined],
])('a node does not yield to a process with its id that %s', async (_, difference, otherToken) => {
  const detections: Address[] = [];
  async function listen(
    token: string | undefined,
    identity: Partial<MemberIdentity>,
  ): Promise<ReturnType<typeof tcpTransport>> {
    const clusterToken = token === undefined ? undefined : { tokens: [token] };
    const transport = tcpTransport({ nodeId: '1', clusterId: 'raft', listen: '127.0.0.1:0', clusterToken });
    onTestFinished(() => transport.close());
    await transport.start();
    transport.attach('default', {
      identity: () => ({ clusterUuid: 'uuid', storeId: 'store', addresses: { 1: transport.address }, ...identity }),
      receive() {},
      copyDetected: (address) => void detections.push(address),
    });
    return transport;
  }
  let probes = 0;
  const proxy = await createProxy(() => (probes++, other.address));
  onTestFinished(() => proxy.close());
  const other = await listen(otherToken, { addresses: { 1: proxy.address }, configurationIndex: 3, ...difference });
  const own = await listen('token', { configurationIndex: 2 });
  own.checkForCopy!(proxy.address);
  own.checkForCopy!(proxy.address);
  await until(() => probes >= 2, 'the second check, which starts after the first has ended');
  expect(detections).toEqual([]);
});
