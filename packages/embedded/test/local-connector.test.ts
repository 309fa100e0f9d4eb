import type { Call, Channel } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { expect, it, vi } from 'vitest';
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

it.each<[string, (channel: Channel, controller: AbortController) => void]>([
  ['RAFT_TIMEOUT', () => {}],
  ['RAFT_ABORTED', (_, controller) => controller.abort()],
  ['RAFT_CHANNEL_LOST', (channel) => channel.close()],
])('cancels the call and reports that it may have been delivered after %s', async (code, interrupt) => {
  const oncancel = vi.fn();
  const channel = localConnector((call: Call) => (call.oncancel = oncancel)).connect(localAddress);
  const controller = new AbortController();
  const response = channel.request(status, { timeoutMs: 1, signal: controller.signal });
  interrupt(channel, controller);
  await expect(response).rejects.toMatchObject({ code, delivered: 'maybe' });
  channel.close();
  expect(oncancel).toHaveBeenCalledOnce();
});
