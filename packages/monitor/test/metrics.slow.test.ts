import { spawnSync } from 'node:child_process';
import { createNode, defineStateMachine, startNode } from '@raft/core';
import { instrumentsOf } from '@raft/core/internal';
import type { StateMachine } from '@raft/core';
import type { InternalProposeOptions } from '@raft/core/internal';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { pick } from '../src/live/watch.js';
import { loadPromClient, Metrics } from '../src/metrics.js';
import { describe } from '../src/status.js';

const stateMachine: StateMachine<Uint8Array, undefined, undefined, undefined> = {
  apply: (entries) => entries.map(() => undefined),
  query: () => undefined,
  async *snapshot() {},
  async restore() {},
};
const network = memoryNetwork();
const transport = Object.assign(network.transport({ nodeId: '1' }), { standalone: true });
const node = createNode({
  id: '1',
  transport,
  storage: memoryStorage(),
  stateMachine,
  bootstrap: { 1: '1' },
  // Running promtool blocks the event loop, and a leader that stalls for an election timeout steps down.
  electionTimeoutMs: { min: 30_000, max: 60_000 },
  heartbeatIntervalMs: 50,
});
let metrics: Metrics;
let text = '';

beforeAll(async () => {
  await transport.start();
  await node.start();
  await node.read(undefined, { timeoutMs: 5000 });
  await loadPromClient();
  metrics = new Metrics(instrumentsOf(node)!);
  for (let i = 0; i < 32; i++) await node.propose(new Uint8Array(1));
  await node.snapshot();
  text = await metrics.render([], { version: '1.2.3' });
});
afterAll(async () => {
  await node.stop();
  await transport.close();
});

test('reports an overload', async () => {
  expect(text).toContain('\nraft_overloaded 0\n');
  await expect(node.propose(new Uint8Array(1) as never, { waitedMs: 5000 } as InternalProposeOptions)).rejects.toThrow(
    'overloaded',
  );
  expect(await metrics.render([], { version: '1.2.3' })).toContain('\nraft_overloaded 1\n');
});

test('counts bugs in commands and queries', async () => {
  const functions = { parse: (_: object, json: string): unknown => JSON.parse(json) };
  const faulty = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    transport: memoryNetwork().transport,
    storage: memoryStorage(),
    stateMachine: defineStateMachine({ initial: {}, commands: functions, queries: functions }),
    logger() {},
  });
  onTestFinished(() => faulty.stop());
  await expect(faulty.propose(['parse', '{'])).rejects.toThrow('JSON');
  await expect(faulty.read(['parse', '{'])).rejects.toThrow('JSON');
  expect(text).toContain('\nraft_state_machine_bugs_total 0\n');
  const rendered = await new Metrics(instrumentsOf(faulty)!).render([], { version: '1.2.3' });
  expect(rendered).toContain('\nraft_state_machine_bugs_total 2\n');
});

test('reports stalled replication', async () => {
  expect(text).toContain('\nraft_replication_stalled 0\n');
  const stalled = { ...node.status(), replicationStalled: true };
  const status = vi.spyOn(node, 'status').mockReturnValue(stalled);
  onTestFinished(() => status.mockRestore());
  expect(await metrics.render([], { version: '1.2.3' })).toContain('\nraft_replication_stalled 1\n');
});

test("reports the node's activity and times one in 16 proposals", () => {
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

test('reports failing alarms', async () => {
  expect(text).toContain('\nraft_failing_alarms 0\n');
  const stateMachineVersion = { active: 1, latest: 1, waitingFor: [], isHeld: false, failingAlarms: 3 };
  const status = { ...node.status(), stateMachineVersion };
  const spy = vi.spyOn(node, 'status').mockReturnValue(status);
  onTestFinished(() => spy.mockRestore());
  expect(await metrics.render([], { version: '1.2.3' })).toContain('\nraft_failing_alarms 3\n');
});

test('reports a deploy and the row counts, and drops their series afterward', async () => {
  const stateMachineVersion = { active: 1, latest: 2, waitingFor: ['a"\\\n'], isHeld: true, error: 'cannot migrate' };
  const status = { ...node.status(), stateMachineVersion, tables: [{ name: 'orders', rows: 7 }] };
  const spy = vi.spyOn(node, 'status').mockReturnValue(status);
  onTestFinished(() => spy.mockRestore());
  const render = async () => (await metrics.render([], { version: '' })).match(/^raft_(definition|deploy|table)_.*/gm);
  expect(await render()).toEqual([
    'raft_definition_active_version 1',
    'raft_definition_latest_version 2',
    'raft_deploy_held 1',
    'raft_deploy_failing 1',
    String.raw`raft_deploy_waiting_for{member="a\"\\\n"} 1`,
    'raft_table_rows{table="orders"} 7',
  ]);
  spy.mockReturnValue({ ...status, role: 'follower', tables: undefined });
  expect(await render()).toHaveLength(4);
});

test('reports the last check in the metrics, /status and /events', async () => {
  expect(text).toContain('\nraft_differing_members 0\n');
  const found = { lastCheck: { index: 7, differing: ['2', '3'] }, autoCheckError: 'too large' };
  const status = { ...node.status(), ...found };
  const spy = vi.spyOn(node, 'status').mockReturnValue(status);
  onTestFinished(() => spy.mockRestore());
  expect((await metrics.render([], { version: '1.2.3' })).split('\n')).toEqual(
    expect.arrayContaining(['raft_differing_members 2', 'raft_last_check_index 7', 'raft_auto_check_skipped 1']),
  );
  expect([describe(status, ''), pick(status)]).toMatchObject([found, found]);
});

test('reports a peer that does not respond or has lost its vote, although its lag is 0', async () => {
  const { lastIndex } = node.status();
  const marks = { responsive: false, awaitsReadmission: true };
  const peer = { id: '2', matchIndex: lastIndex, nextIndex: lastIndex + 1, inflightMessages: 0, inflightBytes: 0 };
  const status = { ...node.status(), awaitsReadmission: true, peers: [{ ...peer, ...marks, state: 'probe' as const }] };
  const spy = vi.spyOn(node, 'status').mockReturnValue(status);
  onTestFinished(() => spy.mockRestore());
  const lines = (await metrics.render([], { version: '1.2.3' })).split('\n');
  expect(lines).toContain('raft_peer_responsive{peer="2"} 0');
  expect(lines).toContain('raft_peer_awaits_readmission{peer="2"} 1');
  expect(describe(status, '')).toMatchObject({ awaitsReadmission: true, peers: [marks] });
  expect(pick(status)).toMatchObject({ awaitsReadmission: true, peers: [{ awaitsReadmission: true }] });
});

test('does not count the indexes that the cluster skipped when it formed as lag', async () => {
  const start = 1_799_174_009_590_000;
  const peer = {
    id: '2',
    matchIndex: 0,
    nextIndex: start + 9,
    inflightMessages: 0,
    inflightBytes: 0,
    state: 'probe',
  } as const;
  const log = { firstIndex: start + 1, lastIndex: start + 8, commitIndex: start + 7, appliedIndex: 0 };
  const spy = vi.spyOn(node, 'status').mockReturnValue({ ...node.status(), ...log, peers: [peer] });
  onTestFinished(() => spy.mockRestore());
  const lines = (await metrics.render([], { version: '1.2.3' })).split('\n');
  expect(lines).toContain('raft_peer_lag_entries{peer="2"} 9');
  expect(lines).toContain('raft_unapplied_entries 8');
  expect(lines).toContain('raft_last_index 1799174009590008');
});

test('follows the Prometheus conventions', (context) => {
  const checked = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
  if (checked.error !== undefined) return context.skip('needs promtool (Debian package prometheus)');
  expect([checked.status, checked.stderr]).toEqual([0, '']);
});

test('drops the round-trip series of a removed member', async () => {
  await using other = await startNode({
    id: '2',
    listen: '2',
    transport: network.transport,
    storage: memoryStorage(),
    stateMachine: { ...stateMachine },
  });
  await node.changeMembership({ learners: [other.id], addresses: { 2: '2' } });
  await expect
    .poll(async () => metrics.render([], { version: '1.2.3' }))
    .toContain('raft_peer_round_trip_seconds_count{peer="2"}');
  await node.changeMembership({ remove: [other.id] });
  expect(await metrics.render([], { version: '1.2.3' })).not.toContain('raft_peer_round_trip_seconds_count');
});
