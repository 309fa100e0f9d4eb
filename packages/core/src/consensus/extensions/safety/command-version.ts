import type { AppendEntries, MemberVersion, RequestVote, RequestVoteResponse } from '../../../messages.js';
import type { Configuration, NodeId } from '../../../types.js';
import { commonVersion, coveringVersion, supportsVersion, withAppVersionOf } from './version-pairs.js';
import { membersOf } from '../../configuration.js';
import type { Progress } from '../../progress.js';
import type { Follower, Leader, RaftState } from '../../state.js';

// During a rolling upgrade, members that run different versions apply the same log. Each member reports the highest
// command version that its state machine supports. Once all of them support a newer version, the leader records it in a
// configuration entry. Commands of that version come later in the log, so a member always sees the entry first.
//
// The entry ends the option to roll back. So above `automaticVersion`, the leader writes it only on request: from its own
// host, or in the reply of a follower that has a command of that version waiting, or whose own `automaticVersion` is
// higher than the leader's.
//
// The first entry of a cluster cannot carry a version, because every node writes it independently and they may run
// different releases. Instead, the first leader holds back commands until it has heard from the members. A member
// can fail between the bootstrap and the first election, so the vote messages of a new cluster also spread the versions
// that the members reported while they were bootstrapping it.

type Versions = { readonly memberVersions: readonly MemberVersion[] } | undefined;

/** The version that this member reports. A limit only delays a version, and cannot take back the one in use. */
export function ownVersion({ configuration, options }: RaftState): number | undefined {
  const { appVersionLimit, commandVersion } = options;
  if (appVersionLimit === undefined || commandVersion === undefined) return commandVersion;
  const limit = coveringVersion(withAppVersionOf(commandVersion, appVersionLimit), configuration.commandVersion ?? 0);
  return commonVersion(commandVersion, limit);
}

/** The highest command version that a member supports, or undefined if this node has not been told. */
function versionOf(state: RaftState, id: NodeId): number | undefined {
  if (id === state.id) return ownVersion(state) ?? 0;
  if (!state.isLeader()) return state.memberVersions.get(id);
  const progress = state.leader.progress.get(id);
  return progress?.hasAnswered === true ? progress.commandVersion : versionOfSilent(state, id);
}

/**
 * The version of a member that has not responded to this leader. A definition with a `version` may be unable to run any
 * command before its first switch, so a majority of the founders must be enough for that switch. A founder that has never
 * been seen has no data to roll back to. Like a member that is added later, it has to arrive with the cluster's version.
 */
function versionOfSilent(state: Leader, id: NodeId): number | undefined {
  const { absentFounders, configuration, leader, memberVersions, now, options } = state;
  const isNew = isNewCluster(state);
  // The member may have restarted with another release since the bootstrap, so give it time to say so.
  if (isNew && !absentFounders.has(id) && now < leader.since + options.electionTimeoutMs.max) return undefined;
  if (!awaitsFirstSwitch(state)) return isNew ? memberVersions.get(id) : undefined;
  const { stores, voters } = configuration;
  const isUnseen = voters.includes(id) && !stores[id] && (isNew || Boolean(stores[state.id]));
  if (isUnseen) return memberVersions.get(id) ?? versionOf(state, state.id);
  return state.hasSeenBootstrap ? memberVersions.get(id) : undefined;
}

function awaitsFirstSwitch(state: RaftState): boolean {
  const { versionedFrom } = state.options;
  if (versionedFrom === undefined || !supportsVersion(automaticVersion(state), versionedFrom)) return false;
  return !supportsVersion(state.configuration.commandVersion ?? 0, versionedFrom);
}

/** The highest command version that every member is known to support. */
function commonCommandVersion(state: RaftState): number {
  let common = state.options.commandVersion ?? 0;
  for (const id of membersOf(state.configuration)) common = commonVersion(common, versionOf(state, id) ?? 0);
  return common;
}

const automaticVersion = ({ options }: RaftState): number => options.automaticVersion ?? options.commandVersion ?? 0;

/** The version for a cluster that one member bootstraps alone, after all the others have reported theirs. */
export const initialCommandVersion = (state: RaftState): number =>
  commonVersion(commonCommandVersion(state), automaticVersion(state));

function expectsMembers({ configuration, expectedMembers: { ids, until }, now }: RaftState): boolean {
  return now < until && ids.some((id) => !membersOf(configuration).has(id));
}

/** The version that the cluster can rise to now, or the one that it uses. */
function attainableVersion(state: Leader): number {
  const inUse = state.configuration.commandVersion ?? 0;
  // This runs on every leader flush, so the common case returns without looking at the members.
  const wanted = coveringVersion(automaticVersion(state), state.leader.wantedVersion);
  if (supportsVersion(inUse, wanted) || expectsMembers(state)) return inUse;
  const version = commonVersion(commonCommandVersion(state), coveringVersion(inUse, wanted));
  return supportsVersion(version, inUse) ? version : inUse;
}

/** The attainable version, if it includes a new version of a definition (`version-switch.ts`). */
export function switchVersionOf(state: Leader): number | undefined {
  const { versionedFrom } = state.options;
  if (versionedFrom === undefined) return undefined;
  const version = attainableVersion(state);
  const isSame = withAppVersionOf(version, state.configuration.commandVersion ?? 0) === version;
  return isSame || !supportsVersion(version, versionedFrom) ? undefined : version;
}

/** Whether the leader holds back commands, so that its host can rehearse the migration on the final state. */
export const holdsForSwitch = (state: Leader): boolean =>
  !state.leader.isSwitchPostponed && switchVersionOf(state) !== undefined;

/** Whether the version in use needs time entries (`log-time.ts`). */
export const logsTime = ({ configuration, options: { versionedFrom } }: RaftState): boolean =>
  versionedFrom !== undefined && supportsVersion(configuration.commandVersion ?? 0, versionedFrom);

/** Whether commands have to wait until the host has compared the voters' clocks. */
export const awaitsTime = (state: RaftState): boolean => state.logTime === undefined && logsTime(state);

/** Reads wait for a switch too, so that the first call to a new or restarted node does not see a version that is about to end. */
export function holdsReads(state: Leader): boolean {
  if (state.options.versionedFrom === undefined) return false;
  return state.log.commitIndex < state.leader.switchIndex || holdsForSwitch(state) || isChoosingCommandVersion(state);
}

/** Returns the configuration with a higher command version, or the same object if it cannot rise without a switch. */
export function withCommonCommandVersion(state: Leader): Configuration {
  const { configuration } = state;
  const inUse = configuration.commandVersion ?? 0;
  const attainable = attainableVersion(state);
  if (attainable === inUse) return configuration;
  const commandVersion = switchVersionOf(state) === undefined ? attainable : withAppVersionOf(attainable, inUse);
  return commandVersion > inUse ? { ...configuration, commandVersion } : configuration;
}

/** Ignores a request that cannot be met now. Its command fails, so it must not cause a switch after a later upgrade. */
export function recordWantedVersion(state: Leader, version: number): void {
  if (!supportsVersion(commonCommandVersion(state), version)) return;
  state.leader.wantedVersion = coveringVersion(state.leader.wantedVersion, version);
}

/**
 * Asks for a version that is enabled on demand. Returns whether a command should wait for it: either all members support
 * it, or the leader is new and may still hear from the others. The host repeats the call in each step while it waits,
 * which covers lost messages and elections.
 */
export function requestCommandVersion(state: RaftState, version: number): boolean {
  const isAutomatic = supportsVersion(automaticVersion(state), version);
  // A follower still has to ask, because the leader may enable this version only on demand.
  if (isAutomatic && !state.isFollower()) return state.isLeader() && supportsVersion(attainableVersion(state), version);
  const versions = [...(versionsOfMembers(state)?.values() ?? [undefined])];
  if (versions.some((supported) => supported !== undefined && !supportsVersion(supported, version))) return false;
  if (versions.includes(undefined)) {
    const since = state.leader?.since ?? state.follower?.since ?? state.now;
    if (isAutomatic || state.now >= since + state.options.electionTimeoutMs.max) return false;
  }
  // A follower asks even if its list has gaps, because the leader may have heard from everyone since its last heartbeat.
  if (state.isLeader()) {
    recordWantedVersion(state, version);
  } else if (state.isFollower()) {
    state.follower.wantedVersion = coveringVersion(state.follower.wantedVersion ?? 0, version);
    state.follower.mustReply = true;
  }
  return true;
}

/** Whether the log has only the bootstrap configuration and the empty entries of leaders, at most one per term. */
const isNewCluster = ({ configurationIndex, currentTerm, log }: RaftState): boolean =>
  configurationIndex === 1 && log.lastIndex <= currentTerm;

/**
 * Whether the leader of a new cluster must hold back commands because it may be about to raise the version. It waits
 * at most one election timeout for a member that does not respond.
 */
export function isChoosingCommandVersion(state: Leader): boolean {
  const { leader, log, now, options } = state;
  if (!isNewCluster(state) || automaticVersion(state) === 0) return false;
  if (log.commitIndex < leader.emptyEntryIndex || commonCommandVersion(state) > 0) return true;
  const hasOldMember = [...leader.progress.values()].some((each) => each.hasAnswered && each.commandVersion === 0);
  return !hasOldMember && now < leader.since + options.electionTimeoutMs.max;
}

/**
 * Whether the committed version is the one that the cluster uses, as far as this node can tell. It is not while the
 * node is starting or joining, while the cluster is being bootstrapped, or while a higher version is being committed.
 */
export function isCommandVersionKnown(state: RaftState): boolean {
  const { configurationIndex, currentTerm, leaderId, log } = state;
  if (leaderId === undefined || log.termAt(log.commitIndex) !== currentTerm) return false;
  // The leader may have raised the version, in this same term, while this node was down.
  if (state.isFollower() && log.commitIndex < (state.follower.firstCommit ?? Number.POSITIVE_INFINITY)) return false;
  if (configurationIndex > log.commitIndex) {
    const committed = state.configurations.at(log.commitIndex).configuration;
    return committed.commandVersion === state.configuration.commandVersion;
  }
  if (!state.isLeader()) return !isNewCluster(state);
  if (isChoosingCommandVersion(state) || holdsForSwitch(state)) return false;
  return withCommonCommandVersion(state) === state.configuration;
}

// Telling other members

function knownVersions(state: RaftState): Versions {
  const memberVersions: MemberVersion[] = [];
  for (const id of membersOf(state.configuration)) {
    const commandVersion = versionOf(state, id);
    if (commandVersion !== undefined) memberVersions.push({ id, commandVersion });
  }
  return { memberVersions };
}

const isForming = (state: RaftState): boolean => state.founding !== undefined || isNewCluster(state);

/** The versions to include in a vote request or response. */
export function initialVersions(state: RaftState): Versions {
  return (state.options.commandVersion ?? 0) > 0 && isForming(state) ? knownVersions(state) : undefined;
}

/** What a member says about itself replaces an earlier report. One that says nothing supports only version 0. */
export function recordInitialVersions(state: RaftState, message: RequestVote | RequestVoteResponse): void {
  if (!isForming(state)) return;
  state.hasSeenBootstrap = true;
  const { configuration, memberVersions } = state;
  for (const { id, commandVersion } of message.memberVersions ?? [{ id: message.from, commandVersion: 0 }]) {
    if (configuration.voters.includes(id) && (id === message.from || !memberVersions.has(id)))
      memberVersions.set(id, commandVersion);
  }
}

/** The versions to send to a follower that may have to reject a command, so that it can name the members at fault. */
export function versionsFor(state: Leader, { commandVersion, hasAnswered }: Progress, isHeartbeat: boolean): Versions {
  const own = state.options.commandVersion ?? 0;
  const inUse = state.configuration.commandVersion ?? 0;
  if ((hasAnswered ? commandVersion : own) <= inUse) return undefined;
  // A cluster may stay below a version that is enabled on demand forever, so keep the list off the write path.
  const isOnDemand = own > inUse && supportsVersion(inUse, automaticVersion(state));
  return isHeartbeat || !isOnDemand ? knownVersions(state) : undefined;
}

export function adoptLeaderVersions(state: Follower, { memberVersions }: AppendEntries): void {
  state.follower.since ??= state.now;
  if (memberVersions === undefined) return;
  // Keep the reports from the bootstrap for as long as this node may need them as the next leader.
  if (!isForming(state)) state.memberVersions.clear();
  for (const { id, commandVersion } of memberVersions) state.memberVersions.set(id, commandVersion);
  state.follower.hasLeaderVersions = true;
  requestAutomaticVersion(state);
}

/** Asks for as much of this node's automatic version as all members support, so that it need not become the leader. */
function requestAutomaticVersion(state: Follower): void {
  let wanted = automaticVersion(state);
  for (const id of membersOf(state.configuration)) wanted = commonVersion(wanted, versionOf(state, id) ?? 0);
  if (supportsVersion(state.configuration.commandVersion ?? 0, wanted)) return;
  state.follower.wantedVersion = coveringVersion(state.follower.wantedVersion ?? 0, wanted);
}

/** Each member's version as the leader knows it. Undefined until the leader has said. */
export function versionsOfMembers(state: RaftState): ReadonlyMap<NodeId, number | undefined> | undefined {
  const own = ownVersion(state);
  // The leader sends no list to a member that reports the version in use.
  if (!state.isLeader() && own !== state.options.commandVersion && own === (state.configuration.commandVersion ?? 0))
    return new Map([[state.id, own]]);
  if (!state.isLeader() && state.follower?.hasLeaderVersions !== true) return undefined;
  return new Map([...membersOf(state.configuration)].map((id) => [id, versionOf(state, id)]));
}
