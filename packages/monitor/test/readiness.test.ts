import type { NodeStatus } from '@raft/core';
import { expect, it } from 'vitest';
import { Readiness } from '../src/readiness.js';

it('is not ready until the vote of a wiped member counts, which the member learns only as it catches up', async () => {
  let awaitsReadmission = false;
  let isReadmitted = false;
  const readiness = new Readiness({
    status: () => ({ state: 'running', leaderId: '1', awaitsReadmission }) as NodeStatus,
    barrier() {
      awaitsReadmission = !isReadmitted;
      return Promise.resolve();
    },
  });
  expect(await readiness.check()).toBe('the node has lost its data, and its vote does not count yet');
  isReadmitted = true;
  expect(await readiness.check()).toBeUndefined();
});

it('is ready with discovery only between joining and stopping, although reads succeed throughout', async () => {
  const check = async (autopilot: object): Promise<string | undefined> =>
    new Readiness({
      status: () => ({ state: 'running', leaderId: '1', autopilot }) as NodeStatus,
      barrier: async () => {},
    }).check();
  expect(await check({ phase: 'joining', waitingFor: 'a vote' })).toBe('the node is joining: waiting for a vote');
  expect(await check({ phase: 'member' })).toBeUndefined();
  expect(await check({ phase: 'stopping' })).toBe('the node is stopping');
});

it('is not ready while it leads with a hung disk, although reads succeed', async () => {
  const status = { state: 'running', role: 'leader', leaderId: '1', healthy: false } as NodeStatus;
  expect(await new Readiness({ status: () => status, barrier: async () => {} }).check()).toContain('stalled');
});

it('is not ready while it leads but commits nothing, although reads succeed', async () => {
  const status = { state: 'running', role: 'leader', leaderId: '1', replicationStalled: true } as NodeStatus;
  const readiness = new Readiness({ status: () => status, barrier: async () => {} });
  expect(await readiness.check()).toContain('replication is stalled');
});
