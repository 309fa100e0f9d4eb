import { memoryNetwork } from '@raft/transport-memory';
import { expect, test } from 'vitest';
import type { Raft } from '../../../src/consensus/raft.js';
import { WakeThrottle } from '../../../src/node/steps/wake-throttle.js';

test('groups that are probing for a leader do not delay elections of other groups in the process', () => {
  const transport = memoryNetwork().transport({ nodeId: '1' });
  /** Whether a group whose election timeout has elapsed has to wait for others. */
  const hasToWait = (wouldCampaign: boolean): boolean => {
    let isHeld = false;
    const hold = (held: boolean): void => void (isHeld = held);
    const raft = { role: 'follower', leaderId: undefined, isQuiescent: false, wakesAt: 0, wouldCampaign, hold };
    const throttle = new WakeThrottle(transport, 1000, () => {});
    throttle.step(raft as unknown as Raft, 0, false);
    return isHeld;
  };
  const waiting = (count: number, wouldCampaign: boolean): number =>
    Array.from({ length: count }, () => hasToWait(wouldCampaign)).filter(Boolean).length;
  expect(waiting(100, false)).toBe(76);
  expect(waiting(100, true)).toBe(36);
});

test('an awake group renews its slot with each new configuration, at most eight times', () => {
  const throttle = new WakeThrottle(memoryNetwork().transport({ nodeId: '1' }), 1000, () => {});
  const step = (now: number, configurationIndex: number, wakesAt = Infinity): number => {
    const raft = { role: 'leader', isQuiescent: false, configurationIndex, wakesAt, hold() {} };
    throttle.step(raft as unknown as Raft, now, false);
    return throttle.deadline;
  };
  expect([step(0, 1, 0), step(100, 1)]).toEqual([1000, 1000]);
  const deadlines = Array.from({ length: 10 }, (_, change) => step(500 * (change + 1), change + 2));
  expect(deadlines).toEqual([1500, 2000, 2500, 3000, 3500, 4000, 4500, 5000, 5000, Infinity]);
});
