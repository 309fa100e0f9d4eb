import { RaftError, ResultForgottenError, TimeoutError, TransferError } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { nodeService } from '../../src/index.js';
import { clusterResponseFrom, encodeError, protoRequest } from '../../src/internal.js';
import { ask, BytesNode, settled } from '../fakes/node.js';

describe('an error for a request that may have taken effect', () => {
  it.each([
    new ResultForgottenError(5, 1, 'not kept'),
    new TransferError('not confirmed', { maybeDone: true }),
    new TimeoutError('the snapshot may still be taken', { maybeDone: true }),
    new RaftError('RAFT_COMMAND_REJECTED', 'no money', { maybeDone: true }),
  ])('keeps its code and maybeDone on the wire: $code', (error) => {
    const expected = { maybeDone: true, error: { code: error.code, maybeDone: true } };
    expect(clusterResponseFrom(kvV1.Response.decode(encodeError(error)))).toMatchObject(expected);
  });
});

describe('the service reports an unknown outcome', () => {
  it.each(['changeMembers', 'transferLeadership'] as const)('after an internal error in %s', async (type) => {
    const node = new BytesNode();
    const fail = (): Promise<never> => Promise.reject(new TypeError('oops'));
    node.changeMembership = fail;
    node.transferLeadership = fail;
    const call = ask(nodeService(node), protoRequest({ [type]: {} })({ timeoutMs: 700 }));
    await settled();
    expect(call.response?.error).toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true });
  });
});
