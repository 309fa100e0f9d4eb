import type { Channel } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { encodeCompareAndSet, kvService, kvUnaryService } from '../src/index.js';
import { ask, FakeNode, requestOf } from './support/node.js';

const unknown = { code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true };
const unreadable = Uint8Array.of(0x0a, 0x50, 1);

describe('the service reports an unknown outcome', () => {
  it('after an internal error while sending a large compare-and-set response', async () => {
    const node = new FakeNode();
    const current = { value: new Uint8Array(5000), revision: 2 };
    node.onPropose = async () => ({ type: 'compareAndSet', swapped: false, current });
    const call = ask(kvService(node), requestOf(encodeCompareAndSet('k', { absent: true }, 'v')));
    const respond = call.respond.bind(call);
    call.respond = (bytes) => {
      if (bytes.length > 5000) throw new RangeError('oops');
      respond(bytes);
    };
    await expect.poll(() => call.ends).toBe(1);
    expect(call.response?.error).toMatchObject(unknown);
  });

  it("when the leader's response to a forwarded change is malformed", async () => {
    const node = new FakeNode();
    const membership = { ...node.currentStatus.membership, addresses: { '2': 'h:2' } };
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2', membership };
    const channel: Channel = { closed: false, request: async () => unreadable, close() {} };
    const { methods } = kvUnaryService(node, { connector: { connect: () => channel } });
    await expect(methods['ChangeMembers']?.(new Uint8Array())).rejects.toMatchObject(unknown);
  });
});
