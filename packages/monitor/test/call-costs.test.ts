import { createNode, defineStateMachine } from '@raft/core';
import { instrumentsOf } from '@raft/core/internal';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { memberSource } from '../src/live/member.js';
import { loadPromClient, Metrics } from '../src/metrics.js';

async function start(commands: readonly string[], queries: readonly string[]) {
  const clock = virtualClock();
  let spentMs = 0;
  const functionsOf = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, (_: object, ms: number) => void (spentMs += ms)]));
  const transport = Object.assign(memoryNetwork({ clock }).transport({ nodeId: '1' }), { standalone: true });
  const node = createNode({
    id: '1',
    bootstrap: { 1: '1' },
    clock: { ...clock, now: () => clock.now() + spentMs },
    // A fractional election time would make the durations inexact.
    random: () => 0,
    transport,
    storage: memoryStorage(),
    stateMachine: defineStateMachine({ initial: {}, commands: functionsOf(commands), queries: functionsOf(queries) })(),
    logger() {},
  });
  await transport.start();
  await node.start();
  onTestFinished(() => node.stop().then(() => transport.close()));
  await clock.until(() => node.status().role === 'leader', 'the node leads');
  return { node, instruments: instrumentsOf(node)! };
}

test('the metrics have escaped counters for every command and query, even without showNames', async () => {
  const odd = 'a"\\\n';
  const { node, instruments } = await start(['sell', odd], ['report']);
  await node.proposeMany([
    ['sell', 5],
    ['sell', 20],
  ]);
  await node.read(['report', 40]);
  await loadPromClient();
  const text = await new Metrics(instruments).render([], { version: '' });
  expect(text.match(/^(# TYPE )?raft_(command|query)_.*/gm)).toEqual([
    '# TYPE raft_command_runs_total counter',
    'raft_command_runs_total{name="sell"} 2',
    String.raw`raft_command_runs_total{name="a\"\\\n"} 0`,
    'raft_command_runs_total{name="$rows"} 2',
    '# TYPE raft_command_seconds_total counter',
    'raft_command_seconds_total{name="sell"} 0.025',
    String.raw`raft_command_seconds_total{name="a\"\\\n"} 0`,
    'raft_command_seconds_total{name="$rows"} 0',
    '# TYPE raft_query_runs_total counter',
    'raft_query_runs_total{name="report"} 1',
    '# TYPE raft_query_seconds_total counter',
    'raft_query_seconds_total{name="report"} 0.04',
  ]);
});

test('the dashboard gets the five calls with the highest total time', async () => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  const { node, instruments } = await start(names, ['report']);
  const source = memberSource(instruments);
  onTestFinished(() => source.release());
  expect(source.report(false)).not.toHaveProperty('costliest');
  for (const [at, name] of names.entries()) await node.propose([name, at + 1]);
  for (let i = 0; i < 4; i++) await node.read(['report', 2]);
  const { costliest = [] } = source.report(false);
  expect(costliest.map(({ name }) => name)).toEqual(['report', 'f', 'e', 'd', 'c']);
  expect(costliest[0]).toEqual({ kind: 'query', name: 'report', runs: 4, totalMs: 8 });
});
