import type { NodeId } from '@raft/core';
import type { Hello } from '@raft/proto';
import { ClusterSecret } from '../security/cluster-secret.js';
import type { ClusterToken } from '../security/cluster-secret.js';

/** The node that uses a connector to ask the servers of others. */
export interface ConnectorMember {
  readonly nodeId: NodeId;
  readonly clusterToken?: ClusterToken | undefined;
}

/** What a connector says of its clients. */
export interface ClientIdentity {
  /** The cluster to accept; empty for any. */
  readonly clusterId: string;
  /** The node id to accept; empty for any. */
  readonly targetId: string;
  readonly member?: ConnectorMember | undefined;
}

/** Returns the function that makes the Hello of each connection. Throws {@link InvalidArgumentError}. */
export function clientHellos({ clusterId, targetId, member }: ClientIdentity): (token: string | undefined) => Hello {
  const secret = member?.clusterToken && new ClusterSecret(member.clusterToken);
  return (token) => {
    const hello: Hello = { kind: 'client', clusterId, nodeId: member?.nodeId ?? '', targetId, address: '', token };
    return secret?.prove(hello) ?? hello;
  };
}
