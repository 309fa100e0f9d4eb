import { EntryType } from '@raft/core';
import type { Message } from '@raft/core';
import { encodeEnvelope } from '@raft/proto';
import { expect, test } from 'vitest';
import { Receivers } from '../src/peer/receivers.js';

const route = { from: '1', to: '2', term: 1 };
const position = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, round: 1, quiesce: false };
const heartbeat: Message = { type: 'appendEntries', ...route, ...position, entries: [] };

test.each([1, 1000])('a payload of %i bytes does not point into the buffer that it arrived in', (bytes) => {
  const command = { type: EntryType.command, data: new Uint8Array(bytes).fill(7) };
  const append: Message = { ...heartbeat, entries: [{ index: 1, term: 1, ...command }] };
  const propose: Message = { type: 'propose', ...route, id: 1, commands: [command] };
  for (const messages of [[append], [heartbeat, append], [propose]]) {
    const received: Message[] = [];
    const receivers = new Receivers('2');
    receivers.attach('g', { receive: (some) => void received.push(...some) });
    const envelope = encodeEnvelope('g', messages);
    const shared = new Uint8Array(65_536);
    shared.set(envelope);
    receivers.deliver('1', shared.subarray(0, envelope.length));
    shared.fill(0);
    expect(received).toMatchObject(messages);
  }
});
