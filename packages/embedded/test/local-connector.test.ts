import { kvV1 } from '@raft/proto';
import { LocalChannel } from '@raft/service/internal';
import { channelSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, it, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { watch } from '../../kv/test/support/outcome.js';
import { localAddress, localConnector } from '../src/local-connector.js';

const status = kvV1.Request.encode({ timeoutMs: 7, status: {} }).finish();

it('asks the node to forward every request', async () => {
  const channel = localConnector((call) => call.respond(call.payload)).connect(localAddress);
  expect(kvV1.Request.decode(await channel.request(status))).toMatchObject({
    body: 'status',
    timeoutMs: 7,
    forward: true,
  });
});

it("refuses another member's address, instead of responding in its place", async () => {
  const channel = localConnector((call) => call.respond(call.payload)).connect('2');
  await expect(channel.request(status)).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', delivered: 'no' });
});

it('cancels a call whose late response does not arrive within receivingTimeoutMs', async () => {
  const clock = virtualClock();
  const oncancel = vi.fn();
  const channel = new LocalChannel((call) => (call.oncancel = oncancel), undefined, clock);
  const response = watch(channel.request(status, { timeoutMs: 10, receivingTimeoutMs: 50, onLateAnswer() {} }));
  await clock.advance(49);
  expect([response.code, oncancel.mock.calls.length]).toEqual(['RAFT_TIMEOUT', 0]);
  await clock.advance(1);
  expect([oncancel.mock.calls.length, clock.timers]).toEqual([1, 0]);
});

testSuite(channelSuite({ name: 'in-process', open: async (onCall) => ({ channel: new LocalChannel(onCall) }) }));
