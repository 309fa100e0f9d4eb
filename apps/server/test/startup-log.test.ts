import type { CallOptions, NodeStatus } from '@raft/core';
import { Readiness } from '@raft/monitor/internal';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { logStartup } from '../src/node/startup-log.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A node that is replaying its log and serves reads only after it has applied all entries. */
function replayingNode() {
  const status = {
    state: 'running',
    leaderId: '1',
    appliedIndex: 3,
    commitIndex: 10,
    membership: { voters: ['1'] as readonly string[] },
  } as NodeStatus;
  const node = { status, reads: 0 };
  const barrier = ({ timeoutMs = 0 }: CallOptions = {}): Promise<void> => {
    node.reads++;
    if (node.status.appliedIndex === node.status.commitIndex) return Promise.resolve();
    return new Promise((_, reject) => setTimeout(() => reject(new Error('not done in time')), timeoutMs));
  };
  return Object.assign(node, { api: { status: () => node.status, barrier } });
}

it('reports replay progress, and is ready only after a read succeeds', async () => {
  const node = replayingNode();
  const readiness = new Readiness(node.api);
  const checks = Promise.all([readiness.check(), readiness.check()]);
  await vi.advanceTimersByTimeAsync(1000);
  const reason = 'applying the log: at entry 3 of 10';
  expect(await checks).toEqual([reason, reason]);
  expect(node.reads).toBe(1);
  node.status = { ...node.status, appliedIndex: 10 };
  expect(await readiness.check()).toBeUndefined();
  node.status = { ...node.status, leaderId: undefined };
  expect(await readiness.check()).toBe('no leader is known');
});

it('logs the progress of a slow startup, then logs readiness once', async () => {
  const node = replayingNode();
  const lines: string[] = [];
  const stop = logStartup(
    node.api,
    (_, message) => void lines.push(message),
    1000,
    (waitsFor) => void lines.push(`up ${waitsFor}`),
  );
  await vi.advanceTimersByTimeAsync(11_000);
  expect(lines).toEqual([
    'not ready yet: applied the log up to index 3 of 10',
    'not ready yet: applied the log up to index 3 of 10',
  ]);
  node.status = { ...node.status, appliedIndex: 10 };
  await vi.advanceTimersByTimeAsync(11_000);
  expect(lines.slice(2)).toEqual(['up undefined', 'ready: serving reads']);
  stop();
});

it.each([
  { voters: [], appliedIndex: 10, early: ['a cluster to add it'], late: ['a cluster to add it'] },
  { voters: ['1', '2'], appliedIndex: 10, early: [], late: ['a leader'] },
  { voters: ['1', '2'], appliedIndex: 3, early: [], late: [] },
])('is up without a leader only if it depends on other nodes: $late', async ({ voters, appliedIndex, early, late }) => {
  const node = replayingNode();
  node.status = {
    ...node.status,
    leaderId: undefined,
    appliedIndex,
    membership: { ...node.status.membership, voters },
  };
  const ups: unknown[] = [];
  const lines: string[] = [];
  logStartup(
    node.api,
    (_, message) => void lines.push(message),
    1000,
    (waitsFor) => void ups.push(waitsFor),
  );
  await vi.advanceTimersByTimeAsync(2500);
  expect(ups).toEqual(early);
  await vi.advanceTimersByTimeAsync(3000);
  expect(ups).toEqual(late);
  expect(lines).toEqual(appliedIndex === 3 ? ['not ready yet: applied the log up to index 3 of 10'] : []);
  node.status = { ...node.status, leaderId: '2', appliedIndex: 10 };
  await vi.advanceTimersByTimeAsync(1000);
  expect([ups.length, lines.at(-1)]).toEqual([1, 'ready: serving reads']);
});

it('is eventually up even if every read times out', async () => {
  const status = { ...replayingNode().status, appliedIndex: 10 };
  const node = { status: () => status, barrier: () => Promise.reject(new Error('not in time')) };
  const ups: unknown[] = [];
  const stop = logStartup(
    node,
    () => {},
    1000,
    (waitsFor) => void ups.push(waitsFor),
  );
  await vi.advanceTimersByTimeAsync(11_000);
  stop();
  expect(ups).toEqual(['a leader that confirms reads in time']);
});
