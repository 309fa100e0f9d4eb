import { memoryNetwork } from '@raft/transport-memory';
import { expect, test } from 'vitest';
import type { Raft } from '../../src/consensus/raft.js';
import { WakeThrottle } from '../../src/node/steps/wake-throttle.js';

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
  expect(waiting(100, false)).toBe(36);
  expect(waiting(100, true)).toBe(36);
});
