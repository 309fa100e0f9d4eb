import type { RaftNode } from '@raft/core';

/** The part of a node that is independent of its state machine. Requests for a missing optional method fail. */
export type ClusterNode = Pick<
  RaftNode<never, unknown, never, unknown>,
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
  Partial<Pick<RaftNode<never, unknown, never, unknown>, 'configure' | 'check' | 'backup'>>;
