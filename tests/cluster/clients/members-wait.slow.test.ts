import { defineStateMachine, startNode } from '@raft/core';
import type { RaftNode } from '@raft/core';
import { nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const token = 'a-read-token-for-tests';
const stateMachine = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });
type Node = Pick<RaftNode<never, unknown, never, unknown>, 'id' | 'status' | 'stop'>;

async function startCluster() {
  const base = await freeBasePort();
  const at = (slot: number | string): string => `127.0.0.1:${base + Number(slot)}`;
  const disks = new Map(['1', '2', '3'].map((id) => [id, memoryStorage()]));

  async function start(id: string, options: object): Promise<Node> {
    const node = await startNode({
      id,
      transport: tcpTransport,
      storage: memoryStorage(),
      stateMachine,
      bootstrapFromClock: false,
      service: (served) =>
        nodeService(served, { tokens: (given) => (given === token ? { name: 'reader', role: 'read' } : undefined) }),
      heartbeatIntervalMs: 50,
      electionTimeoutMs: { min: 300, max: 600 },
      logger() {},
      ...options,
    });
    onTestFinished(() => node.stop());
    return node;
  }

  async function run(line: string, peers: readonly (number | string)[], env: Record<string, string> = {}) {
    const outcome = { code: -1, stdout: '', stderr: '' };
    outcome.code = await runClient(line.split(' '), {
      env: { RAFT_PEERS: peers.map(at).join(), RAFT_TRANSPORT: 'tcp', RAFT_TOKEN: token, ...env },
      directory: '.',
      stdout: (output) => void (outcome.stdout += String(output)),
      stderr: (text) => void (outcome.stderr += text),
    });
    return outcome;
  }

  const bootstrap = { 1: at(1), 2: at(2), 3: at(3) };
  const nodes = await Promise.all([...disks].map(async ([id, storage]) => start(id, { bootstrap, storage })));
  // Nothing listens at the first address.
  const { stdout } = await run('members wait --output json', [9, 2]);
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  expect(JSON.parse(stdout)).toEqual({ ready: true, leaderId: leader.id, voters: 3, faultTolerance: 1, unready: [] });
  const [first, second] = nodes.filter((node) => node !== leader) as [Node, Node];
  return { at, bootstrap, disks, start, run, leader, first, second };
}

test('names a stopped member, and returns once its replacement has its vote', async () => {
  const { at, start, run, leader, first } = await startCluster();
  await first.stop();
  const message = expect.stringContaining(`node ${first.id} does not respond at ${at(first.id)}: `);
  expect(await run('members wait --timeout 300ms', [leader.id])).toMatchObject({ code: 1, stdout: message });
  const { stdout } = await run('members wait --timeout 300ms --output json', [leader.id]);
  expect(JSON.parse(stdout)).toEqual({ ready: false, unready: [{ id: first.id, reason: 'unreachable', message }] });

  // The only server in --peers is down when the wait starts.
  const waiting = run('members wait', [first.id]);
  const { storeId } = (await start(first.id, { listen: at(first.id) })).status();
  expect(await waiting).toMatchObject({ code: 0, stdout: 'all members are ready; 1 of the 3 voters may be down\n' });
  expect(leader.status()).toMatchObject({
    stores: { [first.id]: storeId },
    membership: { voters: ['1', '2', '3'], outgoing: [] },
  });
}, 60_000);

test('an empty member that the leader has never reached lags, and is not ready', async () => {
  const { at, start, run, leader, first } = await startCluster();
  await first.stop();
  await start(first.id, { listen: at(7) });
  const [head = '', row = ''] = (await run('status --timeout 30s', [7, leader.id])).stdout.split('\n');
  expect(row.slice(head.indexOf('LAG')).split(' ')[0]).toBe(String(leader.status().lastIndex));
  expect(await run('members wait --timeout 300ms', [7, leader.id])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`node ${first.id} has not heard from leader ${leader.id}`),
  });
}, 60_000);

test('returns after a move only once every member has the new address', async () => {
  const { at, bootstrap, disks, start, run, leader, first, second } = await startCluster();
  await first.stop();
  const moved = await start(first.id, { bootstrap: { ...bootstrap, [first.id]: at(7) }, storage: disks.get(first.id) });
  expect(await run('members wait', [7, leader.id])).toMatchObject({ code: 0 });
  for (const node of [leader, second, moved]) expect(node.status().membership.addresses[first.id]).toBe(at(7));
}, 60_000);

test('fails without waiting if the servers reject the token', async () => {
  const { run } = await startCluster();
  const { code, stderr } = await run('members wait --timeout 1h --output json', [1], { RAFT_TOKEN: `not-${token}` });
  expect([code, JSON.parse(stderr).error.code]).toEqual([1, 'RAFT_UNAUTHENTICATED']);
}, 60_000);
