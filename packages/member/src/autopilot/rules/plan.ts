import type { NodeId } from '@raft/core';
import { countInZone, inSpreadOrder } from './zones.js';

// The leader's decisions, as pure functions of what it knows about the members. Discovery plays no part in them.

export interface MemberFacts {
  readonly id: NodeId;
  readonly isVoter: boolean;
  readonly isLeader: boolean;
  readonly priority: number;
  /** Empty if it has none, or if it is unknown. */
  readonly zone: string;
  /** False for a member with fixed peers. It cannot rejoin, so it is never promoted, demoted or removed. */
  readonly isAutomatic: boolean;
  /**
   * `stop`: the member will return with its data. `leave`: it will not return. `retire`: it gives up its vote now, and
   * leaves when its application has finished.
   */
  readonly intent: 'stay' | 'stop' | 'retire' | 'leave';
  /** It has a scratch directory, and was not told to leave. See {@link withKeptVotes}. */
  readonly mayReturn: boolean;
  /** It is stopping, but its application still uses the cluster. */
  readonly isDraining: boolean;
  /** It cannot wait any longer for a successor. */
  readonly isUrgent: boolean;
  /** It has responded a moment ago, and since the last member arrived or announced its departure. */
  readonly isResponsive: boolean;
  /** It has been silent for seconds, or has announced that it has stopped. */
  readonly isDead: boolean;
  /** It has been silent for `removeAfterMs`, or another member has its address. */
  readonly isExpired: boolean;
  /** It has caught up and, if it is automatic, has told this leader its intent. False for the leader. */
  readonly isCurrent: boolean;
  /** It has been current for a while without interruption. */
  readonly isStable: boolean;
  /** It has neither restarted nor been silent for much longer, so it is unlikely to lose a new vote again. */
  readonly isProven: boolean;
}

export interface Situation {
  readonly members: readonly MemberFacts[];
  readonly targetVoters: number;
  /** An instance has asked to join and has not been added yet. */
  readonly hasApplicants: boolean;
  /** An instance may be starting, and has not asked to join yet. */
  readonly expectsApplicants: boolean;
}

export interface Plan {
  readonly promote: readonly MemberFacts[];
  readonly demote: readonly MemberFacts[];
  readonly remove: readonly MemberFacts[];
}

const isLost = (member: MemberFacts): boolean => member.isAutomatic && (member.intent !== 'stay' || member.isDead);
const keptVoters = (members: readonly MemberFacts[]): MemberFacts[] =>
  members.filter((one) => one.isVoter && !isLost(one));
const leaves = (member: MemberFacts): boolean => member.intent === 'leave';
const isCandidate = (member: MemberFacts): boolean => !member.isVoter && member.isAutomatic && !isLost(member);

export const mayPromote = (member: MemberFacts): boolean =>
  isCandidate(member) && member.isStable && member.isResponsive;

/** The leader transfers leadership instead of retiring, which pauses writes for a shorter time. */
const mayDemote = ({ isLeader, isAutomatic }: MemberFacts): boolean => !isLeader && isAutomatic;

const isGoing = (member: MemberFacts): boolean => leaves(member) || member.intent === 'retire';

const stays = ({ intent, isDead }: MemberFacts): boolean => intent === 'stay' && !isDead;

const isReliable = (one: MemberFacts): boolean => stays(one) && (one.isLeader || (one.isResponsive && one.isCurrent));

/** If every member is stopping, those whose applications still use the cluster keep it running. */
export function withCaretakers(members: readonly MemberFacts[]): readonly MemberFacts[] {
  if (members.some(stays)) return members;
  return members.map((member) => (member.isDraining ? { ...member, intent: 'stay' } : member));
}

/** Whether the members that keep running would have no majority once the others have stopped. */
function wouldBeStranded(members: readonly MemberFacts[]): boolean {
  const voters = members.filter(({ isVoter }) => isVoter);
  const reliable = voters.filter(isReliable);
  return members.some(stays) && 2 * reliable.length <= voters.length;
}

/**
 * A voter with a scratch directory keeps its vote when it stops, as it does when it crashes, so that any majority can
 * restart the cluster. It leaves only if it would strand the members that keep running. They may be about to stop too, so
 * that decision waits until no further stop has been announced for a while (`isQuiet`), or for caretakers to finish.
 */
export function withKeptVotes(members: readonly MemberFacts[], isQuiet: boolean): readonly MemberFacts[] {
  const offering = members.filter((one) => one.mayReturn && one.isVoter && isGoing(one));
  const isScalingDown = isQuiet && members.some((one) => stays(one) && !one.isDraining);
  if (wouldBeStranded(members) && (isScalingDown || offering.some(({ isUrgent }) => isUrgent))) return members;
  return members.map((one) => (offering.includes(one) ? { ...one, intent: 'stop' } : one));
}

const hasLiveMajority = (voters: readonly MemberFacts[]): boolean =>
  2 * voters.filter(({ isResponsive }) => isResponsive).length > voters.length;

/** A cluster that is switching from fixed peers keeps its size until all voters have switched. */
function wantedVoters({ members, targetVoters }: Situation): number {
  const voters = members.filter(({ isVoter }) => isVoter);
  return voters.every(({ isAutomatic }) => isAutomatic) ? targetVoters : Math.max(targetVoters, voters.length);
}

/** Whether the cluster needs another voter, and an applicant or a learner may soon become one. */
function expectsSuccessor(situation: Situation, promote: readonly MemberFacts[] = []): boolean {
  const { members, hasApplicants } = situation;
  if (keptVoters(members).length + promote.length >= wantedVoters(situation)) return false;
  return hasApplicants || members.some((member) => isCandidate(member) && !promote.includes(member));
}

/**
 * The voter to which a stopping leader transfers leadership. Voters with fixed peers come last, because they do not run
 * the autopilot.
 */
export function successorOf({ members }: Situation): MemberFacts | undefined {
  if (members.some(({ isLeader, intent }) => isLeader && intent === 'stay')) return undefined;
  const ready = keptVoters(members)
    .filter(({ isResponsive, isCurrent }) => isResponsive && isCurrent)
    .toSorted((a, b) => b.priority - a.priority);
  return ready.find(({ isAutomatic }) => isAutomatic) ?? ready[0];
}

export function planOf(situation: Situation): Plan {
  const { members } = situation;
  const voters = members.filter(({ isVoter }) => isVoter);
  const learners = members.filter(({ isVoter, isAutomatic }) => !isVoter && isAutomatic);
  const gone = learners.filter((learner) => leaves(learner) || (learner.isDead && learner.isExpired));
  const vacancies = Math.max(0, wantedVoters(situation) - keptVoters(members).length);
  // Wait until a silent voter responds or is dead. If it has crashed, the learner must replace it and not join it, because
  // three live voters of four do not survive another crash.
  const isInDoubt = keptVoters(members).some(({ isAutomatic, isResponsive }) => isAutomatic && !isResponsive);
  const promote = isInDoubt && voters.length < wantedVoters(situation) ? [] : successors(members, vacancies);
  const retiring = retiringVoters(situation, promote);
  const swap = promote.length + retiring.length === 0 ? zoneSwap(members) : undefined;
  if (swap !== undefined) return { ...swap, remove: gone };
  const next = [...voters, ...promote].filter((member) => !retiring.includes(member));
  // Wait until it is clear which voters are alive, because a change that lacks a quorum cannot be undone.
  if (!hasLiveMajority(next)) return { promote: [], demote: [], remove: gone };
  return { promote, demote: retiring.filter((one) => !leaves(one)), remove: [...gone, ...retiring.filter(leaves)] };
}

/**
 * The learners to promote now. A vacancy stays open for a learner in a better zone that has caught up, because within
 * seconds it is either eligible or no longer current. Otherwise the first to respond would win, which favors the leader's zone.
 */
function successors(members: readonly MemberFacts[], vacancies: number): MemberFacts[] {
  if (vacancies === 0) return [];
  const awaited = members.filter((one) => isCandidate(one) && one.zone !== '' && one.isCurrent && !mayPromote(one));
  return inSpreadOrder([...members.filter(mayPromote), ...awaited], keptVoters(members))
    .slice(0, vacancies)
    .filter(mayPromote);
}

/**
 * While all voters are healthy, replaces one with a learner whose zone has at least two voters fewer. Each swap makes the
 * distribution more even, so the swaps end. The leader keeps its vote, because such a zone always has another voter.
 */
function zoneSwap(members: readonly MemberFacts[]): Omit<Plan, 'remove'> | undefined {
  const voters = members.filter(({ isVoter }) => isVoter);
  if (!voters.every(isReliable)) return undefined;
  const byVoters = (a: MemberFacts, b: MemberFacts): number => countInZone(voters, a) - countInZone(voters, b);
  const learner = members.filter((one) => mayPromote(one) && one.isProven && one.zone !== '').toSorted(byVoters)[0];
  const voter = voters.filter(mayDemote).toSorted(byVoters).at(-1);
  return learner && voter && byVoters(voter, learner) >= 2 ? { promote: [learner], demote: [voter] } : undefined;
}

function retiringVoters(situation: Situation, promote: readonly MemberFacts[]): MemberFacts[] {
  const voters = situation.members.filter(({ isVoter }) => isVoter);
  const rank = (one: MemberFacts): number =>
    [leaves(one), one.isDead, isLost(one), !one.isResponsive, true].indexOf(true);
  const others = voters.filter(mayDemote).toSorted((a, b) => rank(a) - rank(b));
  // Within a rank, a voter goes first if it leaves more voters behind in its zone.
  const certain = [...voters.filter((one) => !mayDemote(one)), ...promote];
  const leftBehind = (one: MemberFacts): number =>
    countInZone([...certain, ...others.slice(others.indexOf(one) + 1)], one);
  const ranked = others.toSorted((a, b) => rank(a) - rank(b) || leftBehind(b) - leftBehind(a));
  // A dead or stopping voter loses its vote only to a successor. Healthy voters are demoted only if they exceed the
  // target without counting a leader that is about to stop.
  const surplus = Math.max(0, voters.length + promote.length - wantedVoters(situation));
  const hasSpare = keptVoters(voters).length > wantedVoters(situation);
  const retiring = ranked.filter((one) => hasSpare || isLost(one)).slice(0, surplus);
  // Even below the target, a promoted learner replaces a dead voter. Keeping both would only raise the quorum.
  const dead = ranked.filter((one) => one.isDead && !retiring.includes(one));
  retiring.push(...dead.slice(0, Math.max(0, promote.length - retiring.length)));
  // A leaving voter gives up its vote even without a successor, but waits for an expected one while it has time.
  const mayGo = (one: MemberFacts): boolean =>
    (leaves(one) || (isGoing(one) && keptVoters(voters).length + promote.length > 0)) &&
    (one.isUrgent || !expectsSuccessor(situation, promote));
  retiring.push(...ranked.filter((one) => mayGo(one) && !retiring.includes(one)));
  const remaining = (): MemberFacts[] => [...voters, ...promote].filter((member) => !retiring.includes(member));
  // A leader that leaves and has nobody to transfer to passes the cluster on to the voters that will restart.
  const leader = voters.find(({ isLeader }) => isLeader);
  const heirs = remaining().filter((member) => member !== leader && !member.isDead);
  if (leader !== undefined && mayGo(leader) && heirs.length > 0 && heirs.every(({ intent }) => intent === 'stop'))
    retiring.push(leader);
  if (!retiring.some(isGoing)) return retiring;
  // If one of three voters is dead and another one leaves, the last one must not need the dead one for a quorum.
  for (const voter of remaining()) {
    if (voter.isDead && voter.isAutomatic && !hasLiveMajority(remaining())) retiring.push(voter);
  }
  return retiring;
}

/** Whether a member votes, or is certain not to be needed as a voter. */
export function hasJoined(situation: Situation, member: MemberFacts): boolean {
  const kept = keptVoters(situation.members);
  const areAlive = kept.every(({ isAutomatic, isResponsive }) => isResponsive || !isAutomatic);
  return member.isVoter || (kept.length >= wantedVoters(situation) && areAlive);
}

/** Whether a stopping member has nothing left to hand over. */
export function mayStop(situation: Situation, member: MemberFacts): boolean {
  const others = situation.members.filter(({ id, isDead }) => id !== member.id && !isDead);
  if (!member.isVoter) return !leaves(member);
  // The members that leave need a quorum to be removed.
  if (others.some(leaves)) return false;
  if (leaves(member))
    return others.every(({ isVoter }) => !isVoter) && !expectsSuccessor(situation) && !situation.expectsApplicants;
  if (member.mayReturn) {
    const { members, hasApplicants, expectsApplicants } = situation;
    // The directories may be deleted, so the last voters wait to pass the data on to a starting instance.
    // The handover's timeout limits that wait, by default to 10 s, or 6 s in `raft-server`.
    if (members.some(stays) ? wouldBeStranded(members) : hasApplicants || expectsApplicants) return false;
  }
  if (member.isUrgent) return true;
  if (member.isLeader && others.some((one) => one.isVoter && one.intent === 'stay')) return false;
  return !expectsSuccessor(situation);
}
