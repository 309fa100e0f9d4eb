import type { RaftNode } from '@raft/core';

type Node = RaftNode<never, unknown, never, unknown>;

/** The part of a node that does not depend on its state machine. Requests for a missing optional method are rejected. */
export type ClusterNode = Pick<
  Node,
  | 'status'
  | 'on'
  | 'snapshot'
  | 'registerSession'
  | 'keepSession'
  | 'closeSession'
  | 'changeMembership'
  | 'previewMembership'
  | 'transferLeadership'
> &
  Partial<Pick<Node, 'configure' | 'check'>>;
