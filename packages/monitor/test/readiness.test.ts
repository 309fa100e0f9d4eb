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
