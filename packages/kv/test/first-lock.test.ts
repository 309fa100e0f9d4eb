import type { ServiceContext } from '@raft/service/internal';
import { expect, it } from 'vitest';
import { LockDelays } from '../src/server/lock-delays.js';
import type { StoreNode } from '../src/server/node.js';
import type { StoreQuery, StoreResult } from '../src/types.js';

it.each([
  [false, { holdsLock: true }],
  [true, { holdsLock: false, delayMs: 9000 }],
])('a new cluster decides on a lock only after its wait (sign of a predecessor: %s)', async (hasSign, expected) => {
  const timers: (() => void)[] = [];
  const history = { lockWaitMs: 1000, isChanging: false, onPredecessor() {} };
  const clock = { now: () => 0, setTimer: (_at: number, task: () => void) => timers.push(task) };
  const node = {
    read: async ({ hasPredecessor }: StoreQuery & { type: 'lockDelay' }) => ({
      delayMs: hasPredecessor ? 9000 : 0,
      markerTtlMs: 60_000,
    }),
    // The marker is never committed, so only this server knows of the sign.
    propose: () => new Promise(() => {}),
  };
  const delays = new LockDelays(node as unknown as StoreNode, { history, clock } as unknown as ServiceContext);
  await delays.review([{ type: 'grantLease', id: 1, holdsLock: false }]);
  expect(timers).toEqual([]);

  const replies: StoreResult[] = [{ type: 'grantLease', id: 2, holdsLock: true }];
  const reviewed = delays.review(replies);
  if (hasSign) history.onPredecessor();
  timers[0]!();
  await reviewed;
  expect(replies[0]).toMatchObject(expected);
});
