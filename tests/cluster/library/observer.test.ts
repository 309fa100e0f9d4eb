import { defineStateMachine, Observer, proposeTraced, startNode } from '@raft/core';
import type { Tracer } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });

/** Starts two nodes that share one observer. */
async function observed() {
  const logger = vi.fn();
  const observer = new Observer({ logger });
  const network = memoryNetwork();
  const start = async (id: string) =>
    startNode({
      id,
      bootstrap: { 1: 'a', 2: 'b' },
      stateMachine: counter(),
      storage: observer.storage(memoryStorage()),
      transport: (options) => observer.transport(network.transport(options)),
    });
  const [one, two] = await Promise.all([start('1'), start('2')]);
  onTestFinished(async () => void (await Promise.all([one.stop(), two.stop()])));
  await one.propose(['add']);
  const [leader, follower] = one.status().role === 'leader' ? [one, two] : [two, one];
  return { observer, logger, leader, follower };
}

test('an observer reports only on the watched node until it is stopped, even if its listeners throw', async () => {
  const { observer, logger, leader, follower } = await observed();
  const seen = new Set<string>();
  const note = (what: string): never => {
    seen.add(what);
    throw new Error('listener error');
  };
  const stop = observer.watch(leader, {
    synced: () => note('synced'),
    applied: () => note('applied'),
    roundTrip: (peer) => note(`trip to ${peer}`),
    sent: ([message]) => note(`sent by ${message?.from}`),
  });
  expect(await leader.propose(['add'])).toBe(2);
  const all = ['synced', 'applied', `trip to ${follower.id}`, `sent by ${leader.id}`];
  await expect.poll(() => seen).toEqual(new Set(all));
  expect(logger).toHaveBeenCalled();
  stop();
  seen.clear();
  await leader.propose(['add']);
  expect(seen.size).toBe(0);
});

test('a span records the stages or the error of a forwarded command', async () => {
  const { follower } = await observed();
  const steps: unknown[] = [];
  const tracer: Tracer = {
    startSpan: () => ({
      setAttribute: () => {},
      addEvent: (name) => steps.push(name),
      recordException: () => steps.push('exception'),
      setStatus: ({ code }) => steps.push(code),
      end: () => steps.push('end'),
    }),
  };
  expect(await proposeTraced(tracer, follower, ['add'])).toBe(2);
  await follower.stop();
  await expect(proposeTraced(tracer, follower, ['add'])).rejects.toThrow('is stopped');
  expect(steps).toEqual(['appended', 'committed', 'end', 'exception', 2, 'end']);
});
