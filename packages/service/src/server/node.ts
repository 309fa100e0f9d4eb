import type { RaftNode } from '@raft/core';

type Node = RaftNode<never, unknown, never, unknown>;

/** The part of a node that is independent of its state machine. Requests for a missing optional method fail. */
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
