import { NotLeaderError, type ReadLevel } from '@raft/core';
import type { ClusterNode } from './node.js';

export const needsLeader = (level: ReadLevel): boolean => level === 'linearizable' || level === 'lease';

/**
 * Tracks whether the node is the leader, knows a leader, and is a member. Every request needs this information, and
 * calling `node.status()` costs more than a write.
 */
export class NodeRole {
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

  notLeader(): NotLeaderError {
    const { leaderId, membership } = this.#node.status();
    return new NotLeaderError(leaderId, leaderId === undefined ? undefined : membership.addresses[leaderId]);
  }

  #follow(): boolean {
    this.#node.on('role', ({ role, leaderId }) => {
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
