import type { MembershipChange } from '@raft/core';
import { shellQuote, splitList, UsageError } from '@raft/cli/internal';
import { findDuplicate, hasAddress, parseId, parseMember } from './addresses.js';

/** The request of `members …`. */
export type MembersRequest =
  | { readonly action: 'list' }
  | { readonly action: 'wait' }
  | {
      readonly action: 'change';
      /** Only describes the change. */
      readonly dryRun: boolean;
      readonly change: MembershipChange;
    };

const changes = ['add', 'add-learner', 'move', 'promote', 'remove', 'replace'] as const;
/** The words after `members`. */
export const memberActions: readonly string[] = ['list', 'wait', 'plan', ...changes];

export const membersUsage: string =
  'members list, members wait, or [plan] add ID=HOST:PORT … | add-learner ID=HOST:PORT … | move ID=HOST:PORT … | promote ID … | remove ID … | replace OLD NEW=HOST:PORT';

/** Throws {@link UsageError}. */
export function readMembers(words: readonly string[]): MembersRequest {
  const [action = 'list', ...rest] = words;
  if (action === 'list' || action === 'wait') {
    if (rest.length > 0)
      throw new UsageError(`unexpected argument ${JSON.stringify(rest[0])}; members ${action} takes no arguments`);
    return { action };
  }
  if (action === 'plan') return { action: 'change', dryRun: true, change: readChange(rest) };
  return { action: 'change', dryRun: false, change: readChange(words) };
}

function readChange([action, ...words]: readonly string[]): MembershipChange {
  if (action === undefined) throw new UsageError(`members plan needs a membership change to preview: ${membersUsage}`);
  if (!changes.some((change) => change === action)) {
    throw new UsageError(`unknown command: members ${action}; usage: ${membersUsage}`);
  }
  const members = words.flatMap(splitList);
  if (action === 'replace') return readReplacement(members);
  if (members.length === 0) throw new UsageError(`members ${action} needs a member: ${membersUsage}`);
  if (action === 'promote') return { add: readIds(members) };
  if (action === 'remove') return { remove: readIds(members) };
  const named = members.map(parseMember);
  const ids = named.map(({ id }) => id);
  checkUnique(ids);
  const address = findDuplicate(named.map((member) => member.address.toLowerCase()));
  if (address !== undefined) throw new UsageError(`${address} is listed twice; each node needs a unique address`);
  const addresses = Object.fromEntries(named.map(({ id, address }) => [id, address]));
  if (action === 'move') return { addresses };
  return action === 'add' ? { add: ids, addresses } : { learners: ids, addresses };
}

function readReplacement(members: readonly string[]): MembershipChange {
  const [old, replacement, ...rest] = members;
  if (old === undefined || replacement === undefined || rest.length > 0) {
    throw new UsageError('members replace needs the old node and the new one: members replace OLD NEW=HOST:PORT');
  }
  const { id, address } = parseMember(replacement);
  if (id === parseId(old, 'members')) {
    throw new UsageError(
      `cannot replace node ${old} with itself; give the new node an unused ID, or run members move ${shellQuote(`${old}=HOST:PORT`)}`,
    );
  }
  return { add: [id], remove: readIds([old]), addresses: { [id]: address } };
}

function readIds(members: readonly string[]): readonly string[] {
  const member = members.find(hasAddress);
  if (member !== undefined)
    throw new UsageError(`invalid node ID ${JSON.stringify(member)}: pass only the ID, such as 4`);
  const ids = members.map((text) => parseId(text, 'members'));
  checkUnique(ids);
  return ids;
}

function checkUnique(ids: readonly string[]): void {
  const twice = findDuplicate(ids);
  if (twice !== undefined) throw new UsageError(`member ${twice} is listed twice`);
}
