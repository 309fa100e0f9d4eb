import type { NodeId } from '@raft/core';
import type { Hello } from '@raft/proto/internal';
import { ClusterSecret } from '../security/cluster-secret.js';
import type { ClusterToken } from '../security/cluster-secret.js';

/** The node on whose behalf a connector sends requests to other nodes. */
export interface ConnectorMember {
  readonly nodeId: NodeId;
  readonly clusterToken?: ClusterToken | undefined;
}

/** The identity that a connector presents in its handshakes. */
export interface ClientIdentity {
  /** The cluster to accept; empty for any. */
  readonly clusterId: string;
  /** The node id to accept; empty for any. */
  readonly targetId: string;
  readonly member?: ConnectorMember | undefined;
}

/** Returns a function that creates the Hello for each connection. Throws `InvalidArgumentError`. */
export function clientHellos({ clusterId, targetId, member }: ClientIdentity): (token: string | undefined) => Hello {
  const secret = member?.clusterToken && new ClusterSecret(member.clusterToken);
  return (token) => {
    const hello: Hello = { kind: 'client', clusterId, nodeId: member?.nodeId ?? '', targetId, address: '', token };
    return secret?.prove(hello) ?? hello;
  };
}
