import type { Raft } from '../../consensus/raft.js';
import type { CommandVersionError } from '../../errors.js';
import { EntryType } from '../../types.js';
import type { Configuration, LogIndex, NodeId, Term } from '../../types.js';
import { coveringVersion, supportsVersion } from '../../consensus/extensions/safety/version-pairs.js';
import { blockedCommands, commandBlockedError } from './command-names.js';
import type { Blocked } from './command-names.js';
import { isSupportedByAll, versionNotEnabledError } from './command-versions.js';
import type { ProposalQueue } from './proposal-queue.js';
import type { Payload } from '../calls/payload.js';
import type { Proposal } from './proposal.js';

export interface CommandGateOptions {
  readonly forward: boolean;
  readonly self: NodeId;
  /** This node's record for `Configuration.commandNames`. */
  readonly commandNames: string | undefined;
  /** See `RaftOptions.versionedFrom`. */
  readonly versionedFrom?: number | undefined;
  /** See `Versions.isUsed`. */
  readonly isUsed?: (() => boolean) | undefined;
}

/** How long commands wait for members to report, per term. A longer wait would outlast a client's attempt. */
const MAX_REPORT_WAIT_MS = 1000;
/** The same limit if other commands of the lane have to wait too. A running member reports well within it. */
const MAX_LANE_DELAY_MS = 200;
/** How long commands wait for the switch to a definition's version, per term. A faulty migration postpones it indefinitely. */
const MAX_SWITCH_WAIT_MS = 1000;

/** `pending` means that the command waits for this node to catch up, or for the leader to record something. */
type Verdict = 'allowed' | 'pending' | Unsupported;

interface Unsupported {
  /** Whether a member may be about to report that it supports the command. */
  readonly mayChange: boolean;
  error(): CommandVersionError;
}

/**
 * A group of proposals that must keep their order. Each ordered session and each pool has a lane, so `cluster.kv` and `cluster.app` do not delay
 * each other. The others, such as etcd requests and lease renewals, are grouped by kind.
 */
type Lane = LogIndex | NonNullable<Proposal['pool']> | 'session' | 'named' | 'unnamed';

function laneOf({ ordered, names, pool, type }: Proposal): Lane {
  if (ordered !== undefined) return ordered.id;
  if (pool !== undefined) return pool;
  if (type !== EntryType.command) return 'session';
  return names === undefined ? 'unnamed' : 'named';
}

const none: readonly Proposal[] = [];

/**
 * Keeps a command out of the log unless every member supports its version, its name and its arguments.
 *
 * Just after a start or an election, a member that seems to lack a command may only be late to report it, so the command
 * waits briefly. Other lanes pass it. Its own lane cannot, so the command is rejected sooner if it delays that lane.
 * The limits apply per term and not per command, or a stream of such commands would delay their lane again and again.
 * If all members do run the new release, a caller that gets `RAFT_COMMAND_VERSION` after this wait can retry.
 *
 * A new command also waits for a version switch that is due, in a new cluster until its own timeout. And after a start, a node's
 * first proposals wait up to one election timeout for the leader to record the commands of its definition.
 */
export class CommandGate {
  /** When the next wait for a report ends; Infinity if there is none. */
  retryAt: number = Number.POSITIVE_INFINITY;
  readonly #options: CommandGateOptions;
  /** The highest command version among the queued proposals that have not passed yet. */
  #uncheckedVersion = 0;
  #hasUncheckedNames = false;
  /** The commands that some member lacks or takes fewer arguments for, cached per configuration. */
  #blocked: { readonly configuration: Configuration; readonly commands: ReadonlyMap<string, Blocked> } | undefined;
  #reportWait: { readonly term: Term; readonly since: number } | undefined;
  #switchWait: { readonly term: Term; readonly inUse: number; readonly until: number } | undefined;

  constructor(options: CommandGateOptions) {
    this.#options = options;
  }

  added({ versions, names }: Payload): void {
    if (versions !== undefined) this.#uncheckedVersion = versions.reduce(coveringVersion, this.#uncheckedVersion);
    if (names !== undefined) this.#hasUncheckedNames = true;
  }

  /** Rejects the queued commands that some member lacks, and returns the proposals that must stay in the queue. */
  check(queue: ProposalQueue, raft: Raft, now: number): readonly Proposal[] {
    this.retryAt = Number.POSITIVE_INFINITY;
    const held = this.#allowsAll(raft, now) ? none : this.#checkEach(queue, raft, now);
    if (held.length === 0) {
      this.#uncheckedVersion = 0;
      this.#hasUncheckedNames = false;
    }
    return held;
  }

  #allowsAll(raft: Raft, now: number): boolean {
    if (this.#uncheckedVersion !== 0 && !supportsVersion(raft.commandVersion, this.#uncheckedVersion)) return false;
    return !this.#hasUncheckedNames || (!raft.awaitsCommandNames(false, now) && this.#blockedNames(raft).size === 0);
  }

  #checkEach(queue: ProposalQueue, raft: Raft, now: number): readonly Proposal[] {
    const proposals = queue.list();
    if (raft.leaderId === undefined) return proposals;
    const verdictOf = this.#verdicts(raft, now);
    const busyLanes = new Set<Lane>();
    for (const proposal of proposals) {
      if (proposal.unsent().some((at) => typeof verdictOf(proposal, at) === 'string')) busyLanes.add(laneOf(proposal));
    }
    const heldLanes = new Set<Lane>();
    const held: Proposal[] = [];
    for (const proposal of proposals) {
      const lane = laneOf(proposal);
      const limitMs = busyLanes.has(lane) ? MAX_LANE_DELAY_MS : MAX_REPORT_WAIT_MS;
      for (const position of proposal.unsent()) {
        const verdict = verdictOf(proposal, position);
        if (verdict === 'allowed') continue;
        if (verdict === 'pending' || (verdict.mayChange && this.#waitForReports(limitMs, raft.term, now)))
          heldLanes.add(lane);
        else proposal.fail(position, position + 1, verdict.error());
      }
      if (!proposal.hasPending(proposal.next, proposal.data.length)) queue.delete(proposal);
      else if (heldLanes.has(lane)) held.push(proposal);
    }
    return held;
  }

  /** Starts or continues the wait of this term. Returns false once it has lasted `limitMs`. */
  #waitForReports(limitMs: number, term: Term, now: number): boolean {
    if (this.#reportWait?.term !== term) this.#reportWait = { term, since: now };
    const until = this.#reportWait.since + limitMs;
    if (now >= until) return false;
    this.retryAt = Math.min(this.retryAt, until);
    return true;
  }

  /** Returns a function that is valid for one step, and asks the Raft core once per version and name. */
  #verdicts(raft: Raft, now: number): (proposal: Proposal, position: number) => Verdict {
    const known = new Map<number | string, Verdict>();
    return ({ versions, names, argumentCounts }, position) => {
      const [version, name, count = 0] = [versions?.[position], names?.[position], argumentCounts?.[position]];
      const verdict =
        version === undefined
          ? 'allowed'
          : known.getOrInsertComputed(version, () => this.#checkVersion(version, raft, now));
      if (verdict !== 'allowed' || name === undefined) return verdict;
      return known.getOrInsertComputed(`${count}:${name}`, () => this.#checkName(name, count, raft, now));
    };
  }

  #checkVersion(version: number, raft: Raft, now: number): Verdict {
    if (supportsVersion(raft.commandVersion, version)) return 'allowed';
    if (!raft.isCommandVersionKnown) return 'pending';
    const { commandVersion, memberVersions } = raft;
    const isSupported = memberVersions !== undefined && isSupportedByAll(version, memberVersions);
    // A follower that does not forward redirects the caller, so the request is left to the leader.
    const mayPropose = raft.role === 'leader' || this.#options.forward;
    const mayChange = mayPropose ? raft.requestCommandVersion(version, now) : isSupported;
    // Either the leader's next heartbeat has the list, or the leader omits it because it has already appended the entry
    // that enables this node's version.
    if (memberVersions === undefined) return 'pending';
    if (mayChange && isSupported && this.#waitForVersion(version, raft, now)) return 'pending';
    const isReportExpected = mayChange && !isSupported;
    const error = () => versionNotEnabledError(version, commandVersion, memberVersions, isReportExpected);
    return { mayChange: isReportExpected, error };
  }

  /** Whether to keep waiting for a version that all members support. */
  #waitForVersion(version: number, { commandVersion: inUse, term }: Raft, now: number): boolean {
    const { isUsed, versionedFrom } = this.#options;
    if (versionedFrom === undefined || !supportsVersion(version, versionedFrom)) return true;
    // With nothing to migrate, the switch cannot fail. It only has to commit, like the command itself.
    if (isUsed?.() === false) return true;
    if (this.#switchWait?.term !== term || this.#switchWait.inUse !== inUse)
      this.#switchWait = { term, inUse, until: now + MAX_SWITCH_WAIT_MS };
    if (now >= this.#switchWait.until) return false;
    this.retryAt = Math.min(this.retryAt, this.#switchWait.until);
    return true;
  }

  #checkName(name: string, argumentCount: number, raft: Raft, now: number): Verdict {
    if (raft.awaitsCommandNames(false, now)) return 'pending';
    const blocked = this.#blockedNames(raft).get(name);
    if (blocked === undefined || argumentCount <= blocked.maxArguments) return 'allowed';
    return { mayChange: raft.awaitsCommandNames(true, now), error: () => commandBlockedError(name, blocked) };
  }

  #blockedNames({ configuration }: Raft): ReadonlyMap<string, Blocked> {
    const { self, commandNames } = this.#options;
    if (this.#blocked?.configuration !== configuration)
      this.#blocked = { configuration, commands: blockedCommands(configuration, self, commandNames) };
    return this.#blocked.commands;
  }
}
