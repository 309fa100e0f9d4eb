import { table } from '@raft/core';
import type { IndexValue, StandardSchema, TableReader, TableWriter } from '@raft/core';

// The part of the market that has constraints. A release may lack them, and a version that logs commands always does, so a
// stricter leader also meets duplicates and invalid rows.

export interface Member {
  team: string;
  /** Unique, unless it is 0. */
  badge: number;
  /** A negative one is invalid. */
  credit: number;
}

type Indexes = Record<'byBadge' | 'byTeam', IndexValue>;
export type Members = Pick<
  TableWriter<Member, Indexes, Indexes>,
  'all' | 'count' | 'delete' | 'find' | 'get' | 'insert'
>;
export type ClubCommand = (
  environment: { readonly isStrict: boolean },
  db: { readonly members: Members },
  ...args: [team: string, amount: number, id: string, delayMs: number]
) => unknown;

export const clubIndexes = {
  byBadge: ({ badge }: Member): IndexValue | false => badge !== 0 && [badge],
  byTeam: ({ credit, team }: Member): IndexValue => [team, credit],
};

export const isValid = ({ credit }: Member): boolean => credit >= 0;

const schema: StandardSchema<Member> = {
  '~standard': {
    version: 1,
    validate: (row) => (isValid(row as Member) ? { value: row as Member } : { issues: [{ message: 'in debt' }] }),
  },
};

export function membersTable(isStrict: boolean): object {
  const { byBadge, byTeam } = clubIndexes;
  const members = isStrict ? table(schema).unique('byBadge', byBadge) : table<Member>().index('byBadge', byBadge);
  return members.index('byTeam', byTeam);
}

const badgeOf = (amount: number): number => amount % 6;

export const census = (members: Pick<TableReader<Member, Indexes>, 'count'>): number[] => [
  members.count(),
  members.count({ from: 'o3', before: 'o7' }),
  members.count({ index: 'byBadge' }),
  members.count({ index: 'byTeam', before: 'c' }),
];

export const clubCommands = {
  enroll(_, { members }, team, amount, id, delayMs) {
    members.insert(id, { team, badge: badgeOf(amount), credit: (delayMs % 9) - 1 });
    return census(members);
  },
  /** Changes a row in place, and looks up both values afterward. */
  rebadge({ isStrict }, { members }, team, amount, id) {
    const holderOf = (badge: number): unknown =>
      (isStrict ? members.find('byBadge', badge) : members.all({ index: 'byBadge', match: [badge] })[0])?.key ?? null;
    const member = members.get(id);
    if (member === undefined) return holderOf(badgeOf(amount));
    const old = member.badge;
    Object.assign(member, { team, badge: badgeOf(amount) });
    return [old === member.badge || holderOf(old), census(members)];
  },
  /** Rotates the badges of a team, and charges its members. */
  rotate(_, { members }, team, amount) {
    const rows = members.all({ index: 'byTeam', from: team }).map(({ row }) => row);
    const badges = rows.map(({ badge }) => badge);
    for (const [at, row] of rows.entries()) row.badge = badges.at(at - 1)!;
    if (rows[0] !== undefined) rows[0].credit += (amount % 7) - 4;
    return badges;
  },
  expel(_, { members }, team) {
    const keys = members.all({ index: 'byTeam', match: [team] }).map(({ key }) => key);
    for (const key of keys) members.delete(key);
    return [keys, census(members)];
  },
} satisfies Record<string, ClubCommand>;
