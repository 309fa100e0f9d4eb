import type { Raft } from '../../consensus/raft.js';
import { type LoopBlock, warnOfBlock } from '../../util/blocked-loop.js';
import type { NodeEvents, NodeStatus } from '../api.js';
import type { EventEmitter } from '../event-emitter.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import { roleOf } from '../status.js';

/** With the default `peerTimeoutMs`, the network transports can report a peer as lost after little more than this. */
const PEER_SILENCE_MS = 2000;

interface AnnouncerHost {
  readonly options: ResolvedOptions;
  readonly events: EventEmitter;
  status(): NodeStatus;
}

/** Reports role changes in the log and as `role` events, and warns if a blocked event loop has cost the node its leadership. */
export class RoleAnnouncer {
  readonly #raft: Raft;
  readonly #host: AnnouncerHost;
  readonly #leaderLost: () => void;
  /** The state last reported to listeners: the last `role` event, or the initial status. */
  #announced: Omit<NodeEvents['role'], 'reason'>;
  #steppedAt = 0;
  /** The last time that this node, as the leader, was late enough for a follower to campaign. */
  #block: LoopBlock | undefined;
  #isStopped = false;

  constructor(raft: Raft, host: AnnouncerHost, leaderLost: () => void) {
    this.#raft = raft;
    this.#host = host;
    this.#leaderLost = leaderLost;
    this.#announced = { role: 'follower', term: raft.term, leaderId: undefined };
  }

  /** Detects a switch between follower and learner, which the Raft core does not report as a role change. */
  get isCurrent(): boolean {
    return roleOf(this.#raft, this.#host.options.raft.id) === this.#announced.role;
  }

  stepStarted(now: number): void {
    const raft = this.#raft;
    const minMs = this.#host.options.raft.electionTimeoutMs.min / 2;
    // Check the cheap condition first: a step can only be this late if the previous one was at least as long ago.
    if (now - this.#steppedAt > minMs && raft.role === 'leader' && now - raft.deadline > minMs)
      this.#block = { from: raft.deadline, to: now };
    // A leader that hands over does not lose leadership to the block.
    if (this.#block !== undefined && raft.isHandingOver) this.#block = undefined;
    this.#steppedAt = now;
  }

  /** A removed leader steps down whether or not it was blocked. */
  removed(): void {
    this.#block = undefined;
  }

  /** `hasSlowEntry` tells that this node has just run a slow command as the leader (`CommandRunner`). */
  changed(reason: string, hasSlowEntry: boolean = false): void {
    const { options, status } = this.#host;
    const { role, term, leaderId, membership } = status();
    // Log at debug level after prolonged failed elections, to avoid flooding the log.
    const level = this.#raft.isLongUnelected ? 'debug' : 'info';
    /** @event role The node's role, term or leader changed. */
    options.logger(level, `${role} in term ${term}: ${reason}`, { event: 'role', leaderId, voters: membership.voters });
    if (this.#block !== undefined && role !== 'leader') {
      const remedy = hasSlowEntry ? remedyForSlowRun(this.#block) : undefined;
      // After a short block, the node learns of its successor from a later message.
      if (this.#steppedAt - this.#block.to <= options.raft.electionTimeoutMs.max)
        warnOfBlock(options.clock, options.logger, this.#block, 'leadership', remedy);
      this.#block = undefined;
    }
    this.#announce(reason);
  }

  stopped(reason: string): void {
    this.#isStopped = true;
    this.#announce(reason);
  }

  /** Emits a `role` event built from the status, so the two always agree. A stopped node skips unchanged events. */
  #announce(reason: string): void {
    const { role, term, leaderId } = this.#host.status();
    const before = this.#announced;
    if (this.#isStopped && role === before.role && term === before.term && leaderId === before.leaderId) return;
    this.#announced = { role, term, leaderId };
    if (leaderId === undefined) this.#leaderLost();
    this.#host.events.emit('role', { role, term, leaderId, reason });
  }
}

/** The members learn to tolerate a slow command, but only until their transports report the silent leader as lost. */
function remedyForSlowRun({ from, to }: LoopBlock): string | undefined {
  if (to - from < PEER_SILENCE_MS) return undefined;
  const neededMs = 1000 * Math.ceil((2 * (to - from)) / 1000);
  return `if the transport has a peerTimeoutMs below ${neededMs}, raise it to that on all members, because it limits how long they wait for a slow leader`;
}
