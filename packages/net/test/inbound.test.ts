import { systemClock } from '@raft/core';
import { PROTOCOL_VERSION } from '@raft/proto/internal';
import { expect, test, vi } from 'vitest';
import type { ThrottledLog } from '../src/log/throttled-log.js';
import { InboundConnections } from '../src/server/inbound.js';
import type { Inbound } from '../src/server/inbound.js';

test('refuses the bulk connection of a peer that has just disconnected, without a warning', () => {
  const log = vi.fn<ThrottledLog>();
  const context = { self: { clusterId: 'raft', nodeId: '1' }, limits: {}, clock: systemClock(), log };
  const connections = new InboundConnections(context as never);
  const reply = vi.fn<Inbound['reply']>();
  const inbound: Inbound = { noun: 'connection', reply, finish() {}, destroy() {} };
  const hello = {
    version: PROTOCOL_VERSION,
    kind: 'peer',
    clusterId: 'raft',
    nodeId: '2',
    address: '',
    targetId: '1',
  } as const;

  connections.handshake(inbound, () => ({ ...hello, bulk: true }));
  connections.handshake(inbound, () => ({ ...hello, bulk: true, clusterId: 'other' }));
  expect(reply.mock.calls.map(([{ accepted }]) => accepted)).toEqual([false, false]);
  expect(log.mock.calls.map((call) => call[2])).toEqual(['info', 'warn']);
});
