import { defineStateMachine, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

skipStalls();

const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state, _padding: string) => ++state.count },
  queries: { count: (state) => state.count },
});

it.each([
  ['tcp', tcpTransport],
  ['grpc', grpcTransport],
] as const)('a leader that stops under load is replaced without a timeout, over %s', async (_, transport) => {
  const base = await freeBasePort();
  const ids = ['1', '2', '3'];
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${base + Number(id)}`]));
  const nodes = await Promise.all(
    ids.map((id) => startNode({ id, bootstrap, transport, storage: memoryStorage(), stateMachine: counter() })),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  await Promise.all(nodes.map((node) => node.propose(['add', ''])));
  // From now on, only a successor can be elected before the test times out.
  for (const node of nodes) node.configure({ electionTimeoutMs: { min: 500_000, max: 600_000 } });
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const { term } = leader.status();
  let acknowledged = 0;
  const write = async (): Promise<void> => {
    for (;;) acknowledged = Math.max(await leader.propose(['add', 'x'.repeat(50_000)]), acknowledged);
  };
  const writers = Promise.allSettled(Array.from({ length: 32 }, write));
  await until(() => acknowledged > 100, 'the first writes');
  await Promise.all([leader.stop(), writers]);
  const survivor = nodes.find((node) => node !== leader)!;
  expect(await survivor.read(['count'])).toBeGreaterThanOrEqual(acknowledged);
  expect(survivor.status().term).toBe(term + 1);
});
