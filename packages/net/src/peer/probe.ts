import { ChannelError } from '@raft/core';
import type { Address, GroupId, MemberIdentity, NodeId } from '@raft/core';
import type { Hello, HelloReply } from '@raft/proto/internal';
import type { Self } from '../security/handshake.js';
import type { LinkEnd, PeerLink } from './peer.js';

export interface ProbeEvents {
  /** The other side replied to the handshake. */
  answered(reply: HelloReply): void;
  /** Never called synchronously by `dial`. */
  closed(end: LinkEnd): void;
}

/** Implements `Transport.probe`. `dial` connects and sends the handshake; it throws for a malformed address. */
export function probe(
  self: Self,
  address: Address,
  nodeId: NodeId,
  dial: (hello: Hello, events: ProbeEvents) => Pick<PeerLink, 'destroy'>,
): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
  return new Promise((resolve, reject) => {
    // Connect as a client, because a new peer connection would replace the existing one.
    const hello: Hello = { kind: 'client', ...self, nodeId: '', targetId: nodeId, address: '', probe: true };
    const link = dial(hello, {
      answered({ identities = [] }) {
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
