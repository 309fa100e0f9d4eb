import { EntryType } from '../types.js';
import type { Address, Configuration, LogIndex, NodeId } from '../types.js';
import { encodeConfiguration, isVoter, membersOf, withReturning } from './configuration.js';
import type { ChangeRejection } from './effects.js';
import { hasOtherStorage, storeOf, withStores } from './extensions/store-identity.js';
import { appendEntry, startHeartbeatRound } from './leader.js';
import type { Leader, RaftState } from './state.js';

// Membership changes by joint consensus (section 6). A change of the voters takes two entries: C(old,new), in which
// `outgoing` holds the old voters, and C(new). Between them every election and commit needs both majorities
// (`quorum.ts`).

/** A member that no list names stays what it is. */
export interface Change {
  /** Nodes that become voters, members or not. */
  readonly add?: readonly NodeId[] | undefined;
  readonly remove?: readonly NodeId[] | undefined;
  /** Nodes that become learners: voters that give up their votes, and others that join. */
  readonly learners?: readonly NodeId[] | undefined;
  readonly addresses?: Readonly<Record<NodeId, Address>> | undefined;
  /** The index of the configuration that the change applies to; refused (`conflict`) if another is in force. */
  readonly expected?: LogIndex | undefined;
}

/** With `refusal`, the change has not begun. */
export type ChangeOutcome =
  | {
      readonly refusal: undefined;
      /** The entry that begins the change; that of the configuration in force if the change changes nothing. */
      readonly index: LogIndex;
      /** A second entry ends the joint phase: the change is done when `configurationIndex`, after `index`, is committed. */
      readonly joint: boolean;
    }
  | { readonly refusal: ChangeRejection };

export interface ChangePreview {
  readonly refusal: undefined;
  readonly before: Composition;
  readonly after: Composition;
  readonly joint: boolean;
  /** New voters that lack entries of the leader; `lag` is undefined for a node that has never answered. */
  readonly behind: readonly { readonly id: NodeId; readonly lag: number | undefined }[];
}

export interface Composition {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly quorum: number;
}

/** Appends C(old,new), or C(new) at once if the voters stay the same. */
export function changeMembership(state: RaftState, change: Change): ChangeOutcome {
  if (!state.isLeader()) return { refusal: { why: 'notLeader' } };
  const next = plan(state, change);
  if ('refusal' in next) return next;
  const { configuration } = state;
  if (isSame(configuration, next)) return { refusal: undefined, index: state.configurationIndex, joint: false };
  const joint = !isEqual(next.voters, configuration.voters);
  const first = joint ? { ...next, outgoing: configuration.voters } : next;
  const index = appendEntry(state, EntryType.configuration, encodeConfiguration(first));
  return { refusal: undefined, index, joint };
}

/** After C(old,new) is committed, C(new) follows. After C(new) is committed, a leader without a vote steps down. */
export function configurationCommitted(state: Leader): void {
  const { configuration, now, options } = state;
  for (const progress of state.leader.progress.values()) {
    if (progress.removedBy !== undefined)
      progress.leavesAt = Math.min(progress.leavesAt, now + options.electionTimeoutMs.max);
  }
  if (configuration.outgoing.length > 0) {
    const demoted = configuration.learners.filter((id) => configuration.outgoing.includes(id));
    const stores = withStores(state, configuration.stores, demoted);
    const next = withReturning(configuration, { ...configuration, outgoing: [], stores });
    appendEntry(state, EntryType.configuration, encodeConfiguration(next));
  } else if (!isVoter(configuration, state.id)) {
    startHeartbeatRound(state);
    state.leader.mustStepDown = true;
  }
}

export function reportRemoval(state: RaftState): void {
  const { configurationIndex, configurations, id, log } = state;
  if (configurationIndex > log.commitIndex || configurationIndex === state.removalCheckedAt) return;
  state.removalCheckedAt = configurationIndex;
  // A node that is about to join is missing from the earlier configurations, too.
  const isNamed = configurations.since(0).map(({ configuration }) => membersOf(configuration).has(id));
  if (isNamed.includes(true) && isNamed.at(-1) === false) state.rareEffects.removed = configurationIndex;
}

export function previewMembership(
  state: RaftState,
  change: Change,
): ChangePreview | { readonly refusal: ChangeRejection } {
  if (!state.isLeader()) return { refusal: { why: 'notLeader' } };
  const next = plan(state, change);
  if ('refusal' in next) return next;
  const { configuration, leader, log } = state;
  const joining = next.voters.filter((id) => !configuration.voters.includes(id));
  const behind = joining.map((id) => {
    const known = leader.progress.get(id);
    return { id, lag: known?.hasAnswered === true ? log.lastIndex - known.matchIndex : undefined };
  });
  return {
    refusal: undefined,
    before: compositionOf(configuration),
    after: compositionOf(next),
    joint: !isEqual(next.voters, configuration.voters),
    behind: behind.filter(({ lag }) => lag !== 0),
  };
}

const compositionOf = ({ voters, learners }: Configuration): Composition => ({
  voters,
  learners,
  quorum: (voters.length >> 1) + 1,
});

// The next configuration

/** C(new), or why the change cannot begin. */
function plan(state: Leader, change: Change): Configuration | { readonly refusal: ChangeRejection } {
  const rejection = validateMoment(state, change) ?? validateChange(state.configuration, change);
  if (rejection !== undefined) return { refusal: rejection };
  const next = apply(state, change);
  const wiped = next.voters.filter((id) => hasOtherStorage(next, id, storeOf(state, id)));
  if (wiped.length === 0 || 2 * (next.voters.length - wiped.length) > next.voters.length) return next;
  const message = `too many of the voters to be have lost their storages: make ${wiped.join()} learners first`;
  return { refusal: { why: 'invalid', message } };
}

/** Rejects a second change at a time, and any before the leader knows the committed entries. */
function validateMoment(state: Leader, { expected }: Change): ChangeRejection | undefined {
  const { configurationIndex: index, log } = state;
  if (log.commitIndex < state.leader.emptyEntryIndex) return { why: 'notReady' };
  if (index > log.commitIndex || state.configuration.outgoing.length > 0) return { why: 'inProgress', index };
  if (state.disk.retryAt !== undefined) return { why: 'diskFull' };
  if (state.transfer !== undefined) return { why: 'transferring' };
  return expected === undefined || expected === index ? undefined : { why: 'conflict', index };
}

function validateChange(configuration: Configuration, change: Change): ChangeRejection | undefined {
  const { add = [], remove = [], learners = [], addresses = {} } = change;
  const invalid = (message: string): ChangeRejection => ({ why: 'invalid', message });
  const named = [...add, ...remove, ...learners];
  const twice = named.find((id, place) => named.indexOf(id) !== place);
  if (twice !== undefined) return invalid(`node ${twice} is named twice: say once what becomes of it`);
  const malformed = named.find((id) => typeof id !== 'string' || id.length < 1 || id.length > 64);
  if (malformed !== undefined) return invalid(`a node id has 1 to 64 characters: "${malformed}" has not`);
  const members = membersOf(configuration);
  const nonMember = remove.find((id) => !members.has(id));
  if (nonMember !== undefined) return invalid(`node ${nonMember} is no member: there is nothing to remove`);
  const unknown = Object.keys(addresses).find((id) => remove.includes(id) || !(members.has(id) || named.includes(id)));
  if (unknown !== undefined) return invalid(`an address was given for node ${unknown}, which is no member: add it too`);
  const voters = configuration.voters.filter((id) => !remove.includes(id) && !learners.includes(id));
  return voters.length + add.length > 0 ? undefined : invalid('nobody would be left to vote: keep or add a voter');
}

function apply(state: Leader, { add = [], remove = [], learners = [], addresses }: Change): Configuration {
  const { configuration } = state;
  const without = (ids: readonly NodeId[], other: readonly NodeId[]): NodeId[] =>
    ids.filter((id) => !other.includes(id));
  const merged = (ids: readonly NodeId[], more: readonly NodeId[]): NodeId[] => [...new Set([...ids, ...more])].sort();
  const remaining = <T>(record: Readonly<Record<NodeId, T>>): Record<NodeId, T> =>
    Object.fromEntries(Object.entries(record).filter(([id]) => !remove.includes(id)));
  const next = {
    clusterUuid: configuration.clusterUuid,
    commandVersion: configuration.commandVersion,
    voters: merged(without(configuration.voters, [...remove, ...learners]), add),
    outgoing: [],
    learners: merged(without(configuration.learners, [...remove, ...add]), learners),
    addresses: { ...remaining(configuration.addresses), ...addresses },
  };
  // A new voter takes part with its present storage. A voter that becomes a learner keeps the storage of its votes.
  const joining = [...add, ...learners].filter((id) => !configuration.voters.includes(id));
  return withReturning(configuration, { ...next, stores: withStores(state, remaining(configuration.stores), joining) });
}

const isEqual = (a: readonly NodeId[], b: readonly NodeId[]): boolean =>
  a.length === b.length && a.every((id, place) => id === b[place]);

function isSame(a: Configuration, b: Configuration): boolean {
  const [one, other] = [encodeConfiguration(a), encodeConfiguration(b)];
  return one.length === other.length && one.every((byte, place) => byte === other[place]);
}
