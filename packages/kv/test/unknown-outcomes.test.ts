import { RaftError, ResultForgottenError, TimeoutError, TransferError } from '@raft/core';
import type { Channel } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { encodeCompareAndSet, kvService, kvUnaryService } from '../src/index.js';
import { protoRequest } from '@raft/service/internal';
import { decodeResponse, encodeError } from '../src/wire/response.js';
import { ask, FakeNode, requestOf, settled } from './support/node.js';
import { world } from './support/world.js';

const unknown = { code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true };
const unreadable = Uint8Array.of(0x0a, 0x50, 1);

describe('an error for a request that may have taken effect', () => {
  it.each([
    new ResultForgottenError(5, 1, 'not kept'),
    new TransferError('not confirmed', { maybeDone: true }),
    new TimeoutError('the snapshot may still be taken', { maybeDone: true }),
    new RaftError('RAFT_COMMAND_REJECTED', 'no money', { maybeDone: true }),
  ])('keeps its code and maybeDone on the wire: $code', (error) => {
    const expected = { maybeDone: true, error: { code: error.code, maybeDone: true } };
    expect(decodeResponse(encodeError(error))).toMatchObject(expected);
  });

  it('reaches the caller of a leadership transfer with its code, without a retry', async () => {
    const { servers, client } = world();
    servers.on('a', (asked) => asked.error(new TransferError('not confirmed', { maybeDone: true })));
    await expect(client.transferLeadership('2')).rejects.toMatchObject({
      code: 'RAFT_TRANSFER_FAILED',
      maybeDone: true,
    });
    expect(servers.order).toBe('a');
  });

  it('has maybeDone set if the response to a settings change is malformed', async () => {
    const { servers, client } = world({ peers: ['a:1'] });
    servers.on('a:1', ({ raw }) => raw(unreadable));
    await expect(client.configure('a:1', { maxPending: 5 })).rejects.toMatchObject({ maybeDone: true });
  });
});

describe('the service reports an unknown outcome', () => {
  it.each(['changeMembers', 'transferLeadership'] as const)('after an internal error in %s', async (type) => {
    const node = new FakeNode();
    const fail = (): Promise<never> => Promise.reject(new TypeError('oops'));
    node.changeMembership = fail;
    node.transferLeadership = fail;
    const call = ask(kvService(node), protoRequest({ [type]: {} })({ timeoutMs: 700 }));
    await settled();
    expect(call.response?.error).toMatchObject(unknown);
  });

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
