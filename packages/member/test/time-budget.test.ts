import { defineStateMachine, seededRandom, startNode } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { busyClock } from '../../../tests/support/busy-clock.js';
import { AppCall, ComposedMachine } from '../src/app/composed-machine.js';

async function start() {
  const clock = busyClock();
  const counts = { runs: 0 };
  const app = defineStateMachine({
    initial: {},
    commands: {},
    queries: { page: () => (clock.work(1), ++counts.runs > 0), time: () => (counts.runs++, Date.now()) },
  });
  const node = await clock.done(
    startNode({
      id: '1',
      bootstrap: { 1: '1' },
      clock,
      random: seededRandom(1),
      storage: memoryStorage(),
      transport: memoryNetwork({ clock }).transport,
      stateMachine: new ComposedMachine(new KvStateMachine(), app()),
      logger() {},
    }),
  );
  onTestFinished(() => clock.done(node.stop()));
  await clock.done(node.barrier());
  return { clock, counts, node };
}

test("the store's reads, on which locks depend, do not wait behind the application's", async () => {
  const { clock, counts, node } = await start();
  const reads = Promise.all(Array.from({ length: 1000 }, () => node.read(new AppCall(['page']))));
  await clock.until(() => counts.runs > 0, 'the reads are queued');
  await clock.done(node.read({ type: 'lease', id: 1 } as never));
  expect(counts.runs).toBeLessThan(300);
  await clock.done(reads);
});

test("the application's queued subscriptions share a run", async () => {
  const { clock, counts, node } = await start();
  let results = 0;
  for (let viewer = 0; viewer < 1000; viewer++) node.subscribe(new AppCall(['page']), () => results++);
  await clock.until(() => results === 1000, 'every viewer has a result');
  expect(counts.runs).toBeLessThan(60);
});

test("reruns a subscription to an application's query that reads the clock", async () => {
  const { clock, counts, node } = await start();
  node.subscribe(new AppCall(['time']), () => {});
  const startedAt = clock.now();
  await clock.until(() => counts.runs === 3, 'the query has run again twice');
  expect(clock.now() - startedAt).toBe(2000);
});
