import type { NodeStatus } from '@raft/core';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Readiness } from '../src/node/readiness.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A node that replays its log, and answers reads when it has applied it. */
function replayingNode() {
  const status = {
    state: 'running',
    leaderId: '1',
    appliedIndex: 3,
    commitIndex: 10,
    membership: { voters: ['1'] as readonly string[] },
  } as NodeStatus;
  const node = { status, reads: 0 };
  const read = ({ timeoutMs = 0 }) => {
    node.reads++;
    if (node.status.appliedIndex === node.status.commitIndex) return Promise.resolve();
    return new Promise((_, reject) => setTimeout(() => reject(new Error('not done in time')), timeoutMs));
  };
  return Object.assign(node, { readiness: new Readiness({ status: () => node.status, read }) });
}

it('says how far the log is applied, and is ready only when a read is answered', async () => {
  const node = replayingNode();
  const checks = Promise.all([node.readiness.check(), node.readiness.check()]);
  await vi.advanceTimersByTimeAsync(1000);
  const reason = 'entry 3 of 10 is applied';
  expect(await checks).toEqual([reason, reason]);
  expect(node.reads).toBe(1);
  node.status = { ...node.status, appliedIndex: 10 };
  expect(await node.readiness.check()).toBeUndefined();
  node.status = { ...node.status, leaderId: undefined };
  expect(await node.readiness.check()).toBe('no leader is known');
});

it('logs the progress of a long start, then once that reads are answered', async () => {
  const node = replayingNode();
  const lines: string[] = [];
  node.readiness.announce(
    (_, message) => void lines.push(message),
    1000,
    (waitsFor) => void lines.push(`up ${waitsFor}`),
  );
  await vi.advanceTimersByTimeAsync(11_000);
  expect(lines).toEqual(['not ready yet: entry 3 of 10 is applied', 'not ready yet: entry 3 of 10 is applied']);
  node.status = { ...node.status, appliedIndex: 10 };
  await vi.advanceTimersByTimeAsync(11_000);
  expect(lines.slice(2)).toEqual(['up undefined', 'ready: reads are answered']);
  node.readiness.close();
});

it.each([
  { voters: [], appliedIndex: 10, early: ['a cluster to add it'], late: ['a cluster to add it'] },
  { voters: ['1', '2'], appliedIndex: 10, early: [], late: ['a leader'] },
  { voters: ['1', '2'], appliedIndex: 3, early: [], late: [] },
])('is up without a leader only if others have to help: $late', async ({ voters, appliedIndex, early, late }) => {
  const node = replayingNode();
  node.status = {
    ...node.status,
    leaderId: undefined,
    appliedIndex,
    membership: { ...node.status.membership, voters },
  };
  const ups: unknown[] = [];
  const lines: string[] = [];
  node.readiness.announce(
    (_, message) => void lines.push(message),
    1000,
    (waitsFor) => void ups.push(waitsFor),
  );
  await vi.advanceTimersByTimeAsync(2500);
  expect(ups).toEqual(early);
  await vi.advanceTimersByTimeAsync(3000);
  expect(ups).toEqual(late);
  expect(lines).toEqual(appliedIndex === 3 ? ['not ready yet: entry 3 of 10 is applied'] : []);
  node.status = { ...node.status, leaderId: '2', appliedIndex: 10 };
  await vi.advanceTimersByTimeAsync(1000);
  expect([ups.length, lines.at(-1)]).toEqual([1, 'ready: reads are answered']);
});

it('is up in the end when every read is too slow', async () => {
  const status = { ...replayingNode().status, appliedIndex: 10 };
  const readiness = new Readiness({ status: () => status, read: () => Promise.reject(new Error('not in time')) });
  const ups: unknown[] = [];
  readiness.announce(
    () => {},
    1000,
    (waitsFor) => void ups.push(waitsFor),
  );
  await vi.advanceTimersByTimeAsync(11_000);
  readiness.close();
  expect(ups).toEqual(['a leader that confirms reads in time']);
});
