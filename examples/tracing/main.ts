// Runs three nodes in one process, proposes one command and prints its trace.
import { trace } from '@opentelemetry/api';
import type { HrTime } from '@opentelemetry/api';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { defineStateMachine, proposeTraced, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';

const exporter = new InMemorySpanExporter();
trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }));

const { transport } = memoryNetwork();
const bootstrap = { 1: 'node-1', 2: 'node-2', 3: 'node-3' };
const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { increment: (state) => ++state.count },
  queries: {},
});
const start = (id: string) => startNode({ id, bootstrap, transport, storage: memoryStorage(), stateMachine: counter });
const nodes = await Promise.all([start('1'), start('2'), start('3')]);

await proposeTraced(trace.getTracer('raft'), nodes[0], ['increment']);

const afterMs = (from: HrTime, to: HrTime): string =>
  `after ${((to[0] - from[0]) * 1000 + (to[1] - from[1]) / 1_000_000).toFixed(1)} ms`;
for (const { name, attributes, startTime, events, endTime } of exporter.getFinishedSpans()) {
  const steps = events.map((event) => `${event.name} ${afterMs(startTime, event.time)}`);
  console.log(
    `${name} on node ${String(attributes['raft.node'])}: ${[...steps, `applied ${afterMs(startTime, endTime)}`].join(', ')}`,
  );
}
for (const each of nodes) await each.stop();
