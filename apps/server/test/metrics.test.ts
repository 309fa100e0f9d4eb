import { spawnSync } from 'node:child_process';
import { createNode } from '@raft/core';
import type { Message, StateMachine } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Metrics } from '../src/node/metrics.js';
import { RoundTrips } from '../src/node/round-trips.js';

const stateMachine: StateMachine<Uint8Array, undefined, undefined, undefined> = {
  apply: (entries) => entries.map(() => undefined),
  query: () => undefined,
  async *snapshot() {},
  async restore() {},
};
const transport = memoryNetwork().transport({ nodeId: '1' });
const node = createNode({
  id: '1',
  transport,
  storage: memoryStorage(),
  stateMachine,
  bootstrap: { 1: '1' },
});
let text = '';

beforeAll(async () => {
  await transport.start();
  await node.start();
  await node.read(undefined, { timeoutMs: 5000 });
  const metrics = new Metrics(node, '1.2.3');
  for (let i = 0; i < 32; i++) {
    const answer = node.propose(new Uint8Array(1));
    metrics.proposed(answer);
    await answer;
  }
  await node.snapshot();
  text = await metrics.render();
});
afterAll(async () => {
  await node.stop();
  await transport.close();
});

test('tell what the node did, with one change in 16 timed', () => {
  const { term, commitIndex } = node.status();
  const lines = text.split('\n');
  expect(lines).toEqual(
    expect.arrayContaining([
      ...['raft_leader 1', 'raft_leader_known 1', 'raft_healthy 1', 'raft_members{kind="voter"} 1'],
      ...[`raft_term ${term}`, `raft_commit_index ${commitIndex}`, `raft_applied_index ${commitIndex}`],
      ...['raft_proposal_seconds_count 2', 'raft_snapshots_taken_total 1', 'raft_build_info{version="1.2.3"} 1'],
    ]),
  );
  expect(Number(/^raft_apply_seconds_count (\d+)$/m.exec(text)?.[1])).toBeGreaterThan(0);
});

test('keep the conventions of Prometheus', (context) => {
  const checked = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
  if (checked.error !== undefined) return context.skip('needs promtool (Debian package prometheus)');
  expect([checked.status, checked.stderr]).toEqual([0, '']);
});

test('time a round from its first message to its first answer, and no outage', () => {
  const times: number[] = [];
  const trips = new RoundTrips((_, ms) => times.push(ms));
  const send = (round: number, now: number, term = 1): void =>
    trips.sent([{ type: 'appendEntries', to: '2', term, round } as Message], now);
  const answer = (round: number, now: number, term = 1): void =>
    trips.received([{ type: 'appendEntriesResponse', from: '2', term, round } as Message], now);
  send(1, 0);
  send(1, 2);
  answer(1, 5);
  send(1, 6);
  answer(1, 7);
  // The second round is lost.
  send(2, 100);
  send(3, 200);
  answer(3, 205);
  send(4, 300);
  send(1, 400, 2);
  answer(4, 401);
  answer(1, 403, 2);
  expect(times).toEqual([5, 3]);
});
