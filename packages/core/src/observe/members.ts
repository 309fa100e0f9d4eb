import type { NodeStatus } from '../node/api.js';

/** One member of a cluster, as `/status` and `raft-client status` list it. */
export interface MemberReport {
  readonly id: string;
  /** See `MemberStatus.label`. */
  readonly label?: string;
  /** See `MemberStatus.zone`. */
  readonly zone?: string;
  readonly address: string;
  readonly role: 'leader' | 'voter' | 'learner';
  /** Milliseconds since the leader last heard from the member: 0 for the leader itself, and null if unknown. */
  readonly lastContactMs: number | null;
}

/** The part of the leader's status that only the leader has. */
export interface LeaderContacts {
  readonly id: string;
  readonly peers: readonly { readonly id: string; readonly lastContactMs?: number | undefined }[];
}

/**
 * Lists the voters, then the learners. A voter that is being replaced counts as a voter until the change completes.
 * Without `leader`, the last contacts are those that automatic membership has relayed, if any.
 */
export function describeMembers(
  { membership, leaderId, autopilot }: Pick<NodeStatus, 'membership' | 'leaderId' | 'autopilot'>,
  leader: LeaderContacts | undefined,
): MemberReport[] {
  const voters = new Set([...membership.voters, ...membership.outgoing]);
  const contacts = new Map((leader?.peers ?? autopilot?.members)?.map(({ id, lastContactMs }) => [id, lastContactMs]));
  return [...new Set([...voters, ...membership.learners])].map((id) => {
    const contactMs = id === leader?.id ? 0 : contacts.get(id);
    const { label, zone } = autopilot?.members.find((member) => member.id === id) ?? {};
    return {
      id,
      ...(label !== undefined && { label }),
      ...(zone !== undefined && { zone }),
      address: membership.addresses[id] ?? '',
      role: id === leaderId ? 'leader' : voters.has(id) ? 'voter' : 'learner',
      lastContactMs: contactMs === undefined ? null : Math.round(contactMs),
    };
  });
}
