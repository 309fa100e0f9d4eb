import type { Configuration, Entry, LogIndex, NodeId, Term } from '../types.js';
import type { ActiveRole } from './effects.js';
import { isDiskHealthy, isDiskSlow } from './extensions/disk-health.js';
import { CAMPAIGNS_UNTIL_NOTICE } from './extensions/missing-votes.js';
import { readmission, wipedMembers } from './extensions/readmission.js';
import { hasCaughtUp } from './followers.js';
import type { Change } from './membership.js';
import type { ConfigurationAt } from './options.js';
import type { Progress } from './progress.js';
import type { RaftState } from './state.js';
import { campaignsItself, nextDeadline, nextWakeAt } from './tick.js';

const noProgress: ReadonlyMap<NodeId, Progress> = new Map();

/** The state of a server that the host may read at any time. */
export class RaftStatus {
  protected readonly state: RaftState;

  constructor(state: RaftState) {
    this.state = state;
  }

  // Deadlines

  /** When `tick` has to be called next, in milliseconds; Infinity: never. */
  get deadline(): number {
    return nextDeadline(this.state);
  }

  /**
   * When `tick` gives the whole group something to do: without a leader this node campaigns or asks for one, and a
   * quiescent leader probes an unreachable member. Infinity: never.
   */
  get wakesAt(): number {
    return nextWakeAt(this.state);
  }

  get wouldCampaign(): boolean {
    return !this.state.isLeader() && campaignsItself(this.state);
  }

  // State

  get role(): ActiveRole {
    return this.state.role;
  }

  get term(): Term {
    return this.state.currentTerm;
  }

  get votedFor(): NodeId | undefined {
    return this.state.votedFor;
  }

  get leaderId(): NodeId | undefined {
    return this.state.leaderId;
  }

  get commitIndex(): LogIndex {
    return this.state.log.commitIndex;
  }

  /** Committed, and durable on this node: a restart finds at least these entries again. */
  get applicableIndex(): LogIndex {
    return Math.min(this.state.log.commitIndex, this.state.log.durableIndex);
  }

  get firstIndex(): LogIndex {
    return this.state.log.firstIndex;
  }

  get lastIndex(): LogIndex {
    return this.state.log.lastIndex;
  }

  get durableIndex(): LogIndex {
    return this.state.log.durableIndex;
  }

  termAt(index: LogIndex): Term | undefined {
    return this.state.log.termAt(index);
  }

  /** Recent entries from memory; undefined if `from` must be read from the storage. */
  cachedEntries(from: LogIndex, to: LogIndex, maxBytes: number): readonly Entry[] | undefined {
    return this.state.log.cached(from, to, maxBytes);
  }

  get configuration(): Configuration {
    return this.state.configuration;
  }

  /** The entry that put the configuration into force; 0 before there is one. */
  get configurationIndex(): LogIndex {
    return this.state.configurationIndex;
  }

  /** The configuration in force at `index`, for a snapshot's metadata. `index` is not before the latest snapshot. */
  configurationAt(index: LogIndex): ConfigurationAt {
    return this.state.configurations.at(index);
  }

  /** `Configuration.clusterUuid` once it is committed; empty before. */
  get clusterUuid(): string {
    return this.state.clusterUuid;
  }

  /** `Configuration.commandVersion` once it is committed; 0 before. */
  get commandVersion(): number {
    return this.configurationAt(this.commitIndex).configuration.commandVersion ?? 0;
  }

  get progress(): ReadonlyMap<NodeId, Readonly<Progress>> {
    return this.state.leader?.progress ?? noProgress;
  }

  /** On the leader: whether the member gets what is written in less than an election timeout. */
  hasCaughtUp(id: NodeId): boolean {
    return this.state.isLeader() && hasCaughtUp(this.state, id);
  }

  /** On the leader: members that have another storage than the one they were admitted with. */
  get wipedMembers(): readonly NodeId[] {
    return this.state.isLeader() ? wipedMembers(this.state) : [];
  }

  /** The next change that restores wiped members, if any: to be handed to `changeMembership`. */
  get readmission(): Change | undefined {
    return this.state.isLeader() ? readmission(this.state) : undefined;
  }

  /** The leader sends no heartbeats, or a follower expects none. */
  get isQuiescent(): boolean {
    return this.state.quiescence.isQuiescent;
  }

  /** This node has campaigned in vain for so long that another campaign is no news. */
  get isLongUnelected(): boolean {
    return this.state.attempts.campaigns > CAMPAIGNS_UNTIL_NOTICE;
  }

  /** False while the disk is full, or the disk or the state machine is stalled. Then this node should not lead. */
  get isHealthy(): boolean {
    return isDiskHealthy(this.state) && !this.isApplyStalled;
  }

  /** The wait that the host reports with `applying` has reached the maximum election timeout. */
  get isApplyStalled(): boolean {
    return this.state.apply.isStalled;
  }

  /** Milliseconds that a durable write takes on this node, the latest counting most; undefined before the first. */
  get writeMs(): number | undefined {
    return this.state.disk.writeTimes.averageMs;
  }

  /** The largest election timeout while the disk is too slow for that of the options; undefined otherwise. */
  get stretchedTimeoutMs(): number | undefined {
    return isDiskSlow(this.state) ? this.state.electionTimeoutsMs.max : undefined;
  }

  // Former names

  /** @deprecated Use `hasCaughtUp`. */
  keepsUp(id: NodeId): boolean {
    return this.hasCaughtUp(id);
  }

  /** @deprecated Use `isQuiescent`. */
  get isResting(): boolean {
    return this.isQuiescent;
  }
}
