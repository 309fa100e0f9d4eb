import type { Membership, MembershipChange, NodeId } from '@raft/core';

/** The membership that the accepted commands should have produced. It is computed without asking the cluster. */
export class Intent {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];

  constructor(voters: readonly NodeId[] = [], learners: readonly NodeId[] = []) {
    this.voters = voters;
    this.learners = learners;
  }

  get members(): NodeId[] {
    return [...this.voters, ...this.learners];
  }

  after({ add = [], remove = [], learners = [] }: MembershipChange): Intent {
    const isUnaffected = (id: NodeId): boolean => ![...add, ...remove, ...learners].includes(id);
    return new Intent(
      [...this.voters.filter(isUnaffected), ...add],
      [...this.learners.filter(isUnaffected), ...learners],
    );
  }

  /** Whether a majority of the voters passes the test. */
  hasMajority(test: (id: NodeId) => boolean): boolean {
    return 2 * this.voters.filter(test).length > this.voters.length;
  }

  /** Whether the cluster works without these members. */
  canSpare(...ids: readonly NodeId[]): boolean {
    return this.hasMajority((id) => !ids.includes(id));
  }

  /** Whether `actual` has the intended voters. A voter that has lost its disk is a learner until it is readmitted. */
  hasVotersOf(actual: Membership, hasLostDisk: (id: NodeId) => boolean): boolean {
    const isPresent = (id: NodeId): boolean =>
      actual.voters.includes(id) || (hasLostDisk(id) && actual.learners.includes(id));
    return this.voters.every(isPresent) && actual.voters.every((id) => this.voters.includes(id));
  }

  toString(): string {
    return describeRoles(this);
  }
}

export function describeRoles({ voters, learners }: Pick<Membership, 'voters' | 'learners'>): string {
  return `voters [${voters.toSorted().join()}] and learners [${learners.toSorted().join()}]`;
}
