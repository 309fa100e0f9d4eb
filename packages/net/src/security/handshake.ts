import type { ChannelFailure, NodeId } from '@raft/core';
import { PROTOCOL_VERSION } from '@raft/proto';
import type { GroupIdentity, Hello, HelloReply } from '@raft/proto';
import { isSame } from './cluster-secret.js';
import type { ClusterSecret } from './cluster-secret.js';

export interface Self {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  /** The node's identities in its current groups. */
  readonly identities?: readonly GroupIdentity[] | undefined;
  /** The cluster token. If undefined, peers do not need one. */
  readonly secret?: ClusterSecret | undefined;
}

export type VersionedHello = Hello & { readonly version: number };

/** Returns the reason to reject a connection with this Hello, or undefined if it is valid. */
export function validateHello(self: Self, hello: VersionedHello): string | undefined {
  const { version, kind, clusterId, nodeId, targetId } = hello;
  if (version !== PROTOCOL_VERSION) return `protocol version ${version} is not spoken here, only ${PROTOCOL_VERSION}`;
  const acceptsAnyCluster = kind === 'client' && clusterId === '';
  if (!acceptsAnyCluster && clusterId !== self.clusterId) {
    return `cluster ${JSON.stringify(clusterId)} is another one: this is cluster ${JSON.stringify(self.clusterId)}`;
  }
  const acceptsAnyTarget = kind === 'client' && targetId === '';
  if (!acceptsAnyTarget && targetId !== self.nodeId) {
    return `node ${JSON.stringify(targetId)} is not here: this is node ${JSON.stringify(self.nodeId)}`;
  }
  if (kind === 'peer' && nodeId === '') return 'a peer has to tell its node id';
  if (kind === 'peer' && nodeId === self.nodeId) return `node id ${JSON.stringify(nodeId)} is this node's own`;
  const unproven = kind === 'peer' ? self.secret?.validate(hello) : undefined;
  if (unproven !== undefined) return unproven;
  const who = nodeId === '' ? 'the node that asks' : `node ${JSON.stringify(nodeId)}`;
  return validateClusterUuid(who, hello, `node ${JSON.stringify(self.nodeId)}`, self);
}

/** Returns the reply that accepts a connection. */
export function acceptingReply(self: Self, hello: Hello): HelloReply {
  const { clusterId, nodeId, identities, secret } = self;
  const proof = secret?.answer(hello);
  const own = { clusterId, nodeId, identities, ...(proof === undefined ? {} : { proof }) };
  return { accepted: true, ...own, reason: '' };
}

/** Returns whether a peer's store ID matches the one recorded for it, or undefined if that is unknown. */
export function hasRecordedStore(self: Self, { nodeId, identities = [] }: Hello): boolean | undefined {
  const recorded = new Map(self.identities?.map(({ groupId, stores }) => [groupId, stores?.[nodeId] ?? '']));
  const known = identities.filter(({ groupId, storeId }) => storeId !== '' && (recorded.get(groupId) ?? '') !== '');
  return known.length === 0 ? undefined : known.some(({ groupId, storeId }) => recorded.get(groupId) === storeId);
}

type Identified = Pick<Self, 'identities'>;

/**
 * Compares the UUIDs generated at bootstrap, which distinguish clusters with the same name. The check fails only if
 * none of the shared groups match. When many groups share a connection, the Raft core rejects a single foreign group
 * without disconnecting the others.
 */
function validateClusterUuid(who: string, one: Identified, whom: string, other: Identified): string | undefined {
  const known = new Map(other.identities?.map(({ groupId, clusterUuid }) => [groupId, clusterUuid]));
  const common = (one.identities ?? [])
    .map(({ groupId, clusterUuid }) => ({ groupId, theirs: clusterUuid, ours: known.get(groupId) ?? '' }))
    .filter(({ theirs, ours }) => theirs !== '' && ours !== '');
  const [first] = common;
  if (first === undefined || common.some(({ theirs, ours }) => theirs === ours)) return undefined;
  const where = first.groupId === 'default' ? '' : `, in group ${JSON.stringify(first.groupId)}`;
  const both = `${who} belongs to the cluster ${first.theirs}, and ${whom} to the cluster ${first.ours}${where}`;
  return `${both}: a node joins another cluster with an empty data directory`;
}

/** Classifies a reply that {@link validateReply} has rejected. */
export function replyFailure(hello: Hello, reply: HelloReply): ChannelFailure | undefined {
  const isExpectedNode = reply.clusterId === hello.clusterId && reply.nodeId === hello.targetId;
  const hasOtherUuid = validateClusterUuid('it', reply, 'this node', hello) !== undefined;
  return isExpectedNode && hasOtherUuid ? 'otherCluster' : undefined;
}

/**
 * Returns the reason why the connecting side rejects the node that it reached, or undefined if it is the expected one.
 */
export function validateReply(hello: Hello, reply: HelloReply): string | undefined {
  // A probe needs to identify the remote node even if that node rejects the connection.
  if (!reply.accepted && hello.probe !== true) return reply.reason || 'no reason given';
  if (hello.clusterId !== '' && reply.clusterId !== hello.clusterId) {
    return `it is of cluster ${JSON.stringify(reply.clusterId)}, not ${JSON.stringify(hello.clusterId)}`;
  }
  if (hello.targetId !== '' && reply.nodeId !== hello.targetId) {
    return `it is node ${JSON.stringify(reply.nodeId)}, not ${JSON.stringify(hello.targetId)}`;
  }
  if (reply.accepted && hello.expectedProof !== undefined && !isSame(hello.expectedProof, reply.proof)) {
    return 'it does not know the token of this cluster: start it with that';
  }
  return (
    validateClusterUuid('it', reply, 'this node', hello) ??
    (reply.accepted ? undefined : reply.reason || 'no reason given')
  );
}
