import type { Message } from '@raft/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SentMessages } from '../src/node/sent-messages.js';

it('counts messages only while the counts are in demand', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let send: ((messages: readonly Message[]) => void) | undefined;
  const messages = new SentMessages((sent) => {
    send = sent;
    return () => (send = undefined);
  });
  expect(send).toBeUndefined();
  expect(messages.counts()).toEqual([]);
  for (const count of [1, 2, 3]) {
    vi.advanceTimersByTime(1500);
    send?.([{ type: 'requestVote', to: '2', preVote: true } as Message]);
    expect(messages.counts()).toEqual([{ to: '2', kind: 'preVote', count }]);
  }
  vi.advanceTimersByTime(2000);
  expect(send).toBeUndefined();
  expect(messages.counts()).toEqual([]);
});
