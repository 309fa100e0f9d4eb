import { NotLeaderError, type ReadLevel } from '@raft/core';
import { membershipControlOf } from '@raft/core/internal';
import type { ClusterNode } from './node.js';

export const needsLeader = (level: ReadLevel): boolean => level === 'linearizable' || level === 'lease';

/** The error of a node that cannot name a leader. It says what the node is waiting for, if it has no cluster. */
export function noLeaderError(node: object): NotLeaderError {
  return new NotLeaderError(undefined, undefined, membershipControlOf(node)?.missingCluster);
}

/**
 * Tracks whether the node is the leader, knows a leader, and is a member. Every request needs this information, and
 * calling `node.status()` costs more than a write.
 */
export class NodeRole {
  /** Increases whenever the node's role, term or leader changes. */
  changes = 0;
  readonly #node: ClusterNode;
  /** Undefined until the first request, because a server creates the service before its node. */
  #isLeader: boolean | undefined;
  #hasLeader = false;
  #isRemoved = false;

  constructor(node: ClusterNode) {
    this.#node = node;
  }

  get isLeader(): boolean {
    return this.#isLeader ?? this.#follow();
  }

  get hasLeader(): boolean {
    if (this.#isLeader === undefined) this.#follow();
    return this.#hasLeader;
  }

  /** Like {@link hasLeader}, but also false on a learner that is cut off from its leader. */
  get hearsLeader(): boolean {
    return this.hasLeader && membershipControlOf(this.#node)?.isLeaderSilent !== true;
  }

  /** Throws {@link NotLeaderError}. */
  checkLeader(): void {
    if (!this.isLeader) throw this.notLeader();
  }

  /** Throws {@link NotLeaderError} on a node that was removed from the cluster: it never receives later changes. */
  checkMember(): void {
    if (this.#isLeader === undefined) this.#follow();
    if (this.#isRemoved) throw this.notLeader();
  }

  /**
   * Throws {@link NotLeaderError} if the read would have to wait for a leader, because the client may find one sooner
   * through another server.
   */
  checkHasLeader(level: ReadLevel): void {
    if (this.#isLeader === undefined) this.#follow();
    if (!this.#hasLeader && needsLeader(level)) throw this.notLeader();
  }

  /**
   * Throws {@link NotLeaderError} if the node has no working cluster. A request may wait here for an election. If it
   * waited for a cluster, its client would time out without learning the cause, or that a write was not applied.
   */
  checkHasCluster(): void {
    const reason = membershipControlOf(this.#node)?.missingCluster;
    if (reason !== undefined) throw new NotLeaderError(undefined, undefined, reason);
  }

  notLeader(): NotLeaderError {
    const { leaderId, membership } = this.#node.status();
    return leaderId === undefined
      ? noLeaderError(this.#node)
      : new NotLeaderError(leaderId, membership.addresses[leaderId]);
  }

  #follow(): boolean {
    this.#node.on('role', ({ role, leaderId }) => {
      this.changes++;
      this.#isLeader = role === 'leader';
      this.#hasLeader = leaderId !== undefined;
    });
    const updateRemoved = (): void => {
      this.#isRemoved = this.#node.status().removed;
    };
    this.#node.on('removed', updateRemoved);
    // A removed node may be added again.
    this.#node.on('membership', updateRemoved);
    updateRemoved();
    const { role, leaderId } = this.#node.status();
    this.#hasLeader = leaderId !== undefined;
    this.#isLeader = role === 'leader';
    return this.#isLeader;
  }
}
