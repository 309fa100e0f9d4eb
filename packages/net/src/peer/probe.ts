import { ChannelError } from '@raft/core';
import type { Address, GroupId, MemberIdentity, NodeId } from '@raft/core';
import type { Hello } from '@raft/proto/internal';
import { dial } from '../link/outbound.js';
import type { Dialer } from '../link/outbound.js';
import type { Self } from '../security/handshake.js';
import type { LinkEnd } from './peer.js';

/** Implements `Transport.probe`. Rejects for a malformed address. */
export function probe(
  dialer: Dialer,
  self: Self,
  address: Address,
  nodeId: NodeId,
): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
  return new Promise((resolve, reject) => {
    // Connect as a client, because a new peer connection would replace the existing one.
    const hello: Hello = { kind: 'client', ...self, nodeId: '', targetId: nodeId, address: '', probe: true };
    const link = dial(dialer, address, hello, {
      opened(_, { identities = [] }) {
        resolve(new Map(identities.map(({ groupId, ...identity }) => [groupId, identity])));
        link.destroy('the probe is complete');
      },
      closed: (end) => reject(errorOf(address, end)),
    });
  });
}

function errorOf(address: Address, { reason, refused, failure }: LinkEnd): ChannelError {
  if (refused)
    return new ChannelError('RAFT_CHANNEL_REFUSED', `handshake with ${address} failed: ${reason}`, 'no', { failure });
  const message =
    failure === 'noListener' ? `nothing is listening on ${address}` : `cannot reach the node at ${address}: ${reason}`;
  return new ChannelError('RAFT_CHANNEL_LOST', message, 'no', { failure });
}
