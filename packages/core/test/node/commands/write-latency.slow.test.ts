// These tests use the system clock, because a virtual clock has no busy event loop. Load can only raise the latency.
import { setImmediate } from 'node:timers/promises';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { defineStateMachine, startNode } from '../../../src/index.js';
import type { Storage } from '../../../src/index.js';
import { instrumentsOf } from '../../../src/node/instruments/instruments.js';
import { tappedStorage } from '../support/tapped-storage.js';

const writeMs = 60;

const block = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

async function waitInBusyLoop(ms: number): Promise<void> {
  const end = performance.now() + ms;
  while (performance.now() < end) {
    await setImmediate();
    block(2);
  }
}

test.each<[string, (ms: number) => Promise<void>]>([
  ['synchronous backend', async (ms) => block(ms)],
  ['backend under a busy event loop', waitInBusyLoop],
])('a slow %s reports its whole write latency', async (_, wait) => {
  const inner = tappedStorage();
  const storage: Storage = {
    ...inner,
    async append(batch) {
      await wait(writeMs);
      await inner.append(batch);
    },
  };
  const node = await startNode({
    id: '1',
    bootstrap: { 1: 'a' },
    isNew: true,
    transport: memoryNetwork().transport,
    storage,
    stateMachine: defineStateMachine({
      initial: { count: 0 },
      commands: { add: (state) => ++state.count },
      queries: {},
    })(),
    logger() {},
  });
  onTestFinished(() => node.stop());
  const synced: number[] = [];
  instrumentsOf(node)!.observer.watch(node, { synced: (ms) => void synced.push(ms) });
  for (let writes = 0; writes < 4; writes++) await node.propose(['add']);
  // The moving average starts at 0, and is within a sixteenth of the latency after four writes.
  expect.soft(node.status().writeMs).toBeGreaterThan(0.9 * writeMs);
  expect(synced.length).toBeGreaterThanOrEqual(4);
  expect(Math.min(...synced)).toBeGreaterThan(0.9 * writeMs);
});
