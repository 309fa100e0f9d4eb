import { expect, it } from 'vitest';
import type { Message } from '../../src/messages.js';
import { SentMessages } from '../../src/node/instruments/sent-messages.js';
import { ProposalLatency } from '../../src/node/instruments/proposal-latency.js';

it('counts messages only while the counts are being polled', () => {
  let now = 0;
  let send: ((messages: readonly Message[]) => void) | undefined;
  const messages = new SentMessages({ now: () => now }, (sent) => {
    send = sent;
    return () => (send = undefined);
  });
  const preVote = { type: 'requestVote', to: '2', preVote: true } as Message;
  expect(send).toBeUndefined();
  expect(messages.counts()).toEqual([]);
  for (const count of [1, 2, 3]) {
    now += 1500;
    send?.([preVote]);
    expect(messages.counts()).toEqual([{ to: '2', kind: 'preVote', count }]);
  }
  now += 2000;
  send?.([preVote]);
  expect(send).toBeUndefined();
  expect(messages.counts()).toEqual([]);
});

it('times writes only while the percentile is being polled', async () => {
  let now = 0;
  const times = new ProposalLatency({ now: () => now });
  const write = async (ms: number): Promise<void> => {
    const result = Promise.resolve();
    times.proposed(result);
    now += ms;
    await result;
  };
  await write(40);
  expect(times.p99()).toBe(0);
  await write(30);
  await write(6);
  expect(times.p99()).toBe(30);
  now += 2001;
  await write(50);
  expect(times.p99()).toBe(0);
});
