import type { NodeStatus } from '@raft/core';
import { describe } from '../../../values.js';
import type { Application } from '../clients/application.js';
import type { Invariants } from './invariants.js';
import { replay } from '../cluster/machine.js';
import type { NodeMember } from '../cluster/member.js';
import { must } from '../../shared/violation.js';

/** The voters and learners in the leader's configuration. */
export function participants(members: readonly NodeMember[], { membership }: NodeStatus): NodeMember[] {
  return members.filter(({ id }) => membership.voters.includes(id) || membership.learners.includes(id));
}

/**
 * Returns why the cluster has not converged, or undefined if it has: all members follow one leader and have applied the
 * same log, and no message or write is in flight.
 */
export function disagreement(members: readonly NodeMember[], leader: NodeMember | undefined): string | undefined {
  const leading = leader?.status;
  if (leader === undefined || leading === undefined) return 'there is no leader';
  if (leading.membership.outgoing.length > 0) return 'a joint consensus phase is still in progress';
  const present = participants(members, leading);
  for (const { id, status, disk, address } of present) {
    if (status === undefined) return `${id} is down`;
    // A single node has no peer that could report its address.
    const known = leading.membership.addresses[id];
    if (known !== address && present.length > 1)
      return `${id} is at ${address}, but the leader has its address as ${known}`;
    if (status.leaderId !== leader.id) return `${id} follows ${status.leaderId}, not ${leader.id}`;
    const { appliedIndex, lastIndex } = status;
    if (appliedIndex !== leading.lastIndex || lastIndex !== leading.lastIndex)
      return `${id} has applied ${appliedIndex} of ${lastIndex}, the leader has ${leading.lastIndex}`;
    if (describe(status.membership) !== describe(leading.membership))
      return `${id} has a different membership than the leader`;
    if (disk.written.configuration().stores[id] !== disk.storeId) return `the store id of ${id} is not recorded`;
    if (disk.unsynced > 0) return `${id} is still writing`;
  }
  for (const { id, inflightMessages, inflightBytes, matchIndex, state } of leading.peers) {
    if (inflightMessages > 0 || inflightBytes > 0) return `${inflightBytes} bytes are in flight to ${id}`;
    if (state !== 'replicate' || matchIndex !== leading.lastIndex)
      return `${id} matches up to ${matchIndex} (${state})`;
  }
  return undefined;
}

/** Checks that every state machine equals a new one that applied the same commands without faults. */
export async function checkContents(
  application: Application,
  commands: Invariants['commands'],
  members: readonly NodeMember[],
  leader: NodeMember | undefined,
): Promise<void> {
  const machine = application.createMachine();
  await replay(machine, commands);
  const expected = await application.contents(machine);
  const leading = leader?.status;
  for (const { id, machine: own } of leading === undefined ? [] : participants(members, leading)) {
    const content = await application.contents(own);
    must(content === expected, () => `${id} has state ${content}, but replaying the commands gives ${expected}`);
  }
}
