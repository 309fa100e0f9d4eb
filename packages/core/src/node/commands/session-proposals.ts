import { SessionExpiredError } from '../../errors.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import { encodeSessionCommands } from '../sessions/command-entries.js';
import { decodeSessionCommand, positionOf } from '../sessions/entries.js';
import { Rejection } from '../sessions/outcomes.js';
import type { SessionPool } from '../sessions/pool.js';
import type { SessionWindow } from '../sessions/window.js';
import type { WithDetails } from './logged-proposals.js';
import type { Proposal } from './proposal.js';

export interface SessionProposalsHost {
  /** Whether the session exists in this node's state. */
  hasSession(id: LogIndex): boolean;
  /** Proposes to add a session to the pool. */
  register(pool: SessionPool<Proposal>): void;
  /** Queues the commands of the proposal that have no outcome, wherever they are. */
  resend(proposal: Proposal): void;
  readonly withDetails: WithDetails;
}

/**
 * The client side of sessions (thesis, section 6.3), for calls in this process. A command gets its sequence number just before it
 * is first sent. It is sent again whenever it may have been lost, and the session table lets only one copy through.
 *
 * A copy can reach the log without this node learning where, so outcomes are matched by sequence number and not by log index.
 *
 * When the leader changes, all commands without an outcome return to the queue, which is in the order of their calls. Each leader
 * therefore gets the commands of a call from the first pending one, and no command is applied before an earlier one of its call.
 */
export class SessionProposals {
  readonly #host: SessionProposalsHost;
  /** The sessions with pending commands, by id. */
  readonly #busy = new Map<
    LogIndex,
    { readonly window: SessionWindow<Proposal>; readonly pool: SessionPool<Proposal> }
  >();

  constructor(host: SessionProposalsHost) {
    this.#host = host;
  }

  get isEmpty(): boolean {
    return this.#busy.values().every(({ window }) => window.isIdle);
  }

  /**
   * Numbers the commands of the queued proposals, as far as their sessions have capacity, and registers sessions for the rest.
   * Returns the proposals that have nothing to send now.
   */
  number(queued: readonly Proposal[]): Proposal[] {
    const idle: Proposal[] = [];
    let waiting: Map<SessionPool<Proposal>, number> | undefined;
    let isBlocked = false;
    for (const proposal of queued) {
      const { pool } = proposal;
      // The node's session must not change the order of calls.
      const mustWait = isBlocked && proposal.mayWait;
      if (pool !== undefined && waiting?.has(pool) !== true) this.#number(proposal, pool);
      const rest = proposal.data.length - proposal.numbered;
      if (pool !== undefined && rest > 0 && !this.#failIfHopeless(proposal, pool)) {
        (waiting ??= new Map()).set(pool, (waiting.get(pool) ?? 0) + rest);
        isBlocked ||= pool.options.holdsOtherCalls;
      }
      if (mustWait || (pool !== undefined && proposal.nextRun() <= proposal.next)) idle.push(proposal);
    }
    for (const [pool, commands] of waiting ?? [])
      for (let count = pool.missingFor(commands); count > 0; count--) this.#host.register(pool);
    return idle;
  }

  #number(proposal: Proposal, pool: SessionPool<Proposal>): void {
    // A large call is not in the queue while a part of it is being forwarded.
    if (pool.unfinished && pool.unfinished.numbered >= pool.unfinished.data.length) pool.unfinished = undefined;
    if (pool.unfinished && pool.unfinished.serial < proposal.serial) return;
    while (proposal.numbered < proposal.data.length) {
      const window = pool.windows.find(({ capacity }) => capacity > 0);
      if (window === undefined) return void (pool.unfinished = proposal);
      // An idle session has no keep-alives. Checking it here saves a round trip.
      if (window.isIdle && !this.#host.hasSession(window.id)) pool.remove(window);
      else this.#numberIn(window, proposal, pool);
    }
    if (pool.unfinished === proposal) pool.unfinished = undefined;
  }

  #numberIn(window: SessionWindow<Proposal>, proposal: Proposal, pool: SessionPool<Proposal>): void {
    const { data, numbered: start } = proposal;
    const commands = data.slice(start, start + window.capacity);
    const entries = encodeSessionCommands(window.id, window.next, window.firstUnacknowledged, commands);
    for (const entry of entries) {
      window.add(proposal, proposal.numbered);
      data[proposal.numbered++] = entry;
    }
    if (start > 0 && proposal.sessionId !== window.id) proposal.mustStayInSession = true;
    proposal.sessionId = window.id;
    if (!this.#busy.has(window.id)) this.#busy.set(window.id, { window, pool });
    pool.options.used();
  }

  /** Fails the commands without a number if they will never get one, and returns whether it did. */
  #failIfHopeless(proposal: Proposal, { isClosed, lastId, refusal }: SessionPool<Proposal>): boolean {
    if (!isClosed && proposal.serial >= (refusal?.serial ?? 0)) return false;
    proposal.fail(proposal.numbered, proposal.data.length, isClosed ? new SessionExpiredError(lastId) : refusal!.error);
    proposal.numbered = proposal.data.length;
    proposal.mustStayInSession = true;
    return true;
  }

  /** Settles the commands that were applied. `outcomes` has one element for each entry. */
  applied(entries: readonly Entry[], outcomes: readonly unknown[]): void {
    for (let at = 0; at < entries.length; at++) {
      const { type, data, unstored } = entries[at]!;
      if (type !== EntryType.sessionCommand) continue;
      const { id, sequence } = positionOf(data);
      const window = this.#busy.get(id)?.window;
      const proposal = window?.callOf(sequence);
      const outcome = outcomes[at];
      if (proposal === undefined || (outcome instanceof Rejection && outcome.error instanceof SessionExpiredError))
        continue;
      proposal.settle(
        window!.positionOf(sequence),
        unstored === undefined ? outcome : this.#host.withDetails(outcome, unstored),
      );
    }
    // The session table is in step with the outcomes only here. During a batch or a restore, it runs ahead.
    for (const [id, { window, pool }] of this.#busy) {
      if (!window.isIdle && this.#host.hasSession(id)) continue;
      this.#busy.delete(id);
      if (!window.isIdle) this.#expired(window, pool);
    }
  }

  get isBusy(): boolean {
    return this.#busy.size > 0;
  }

  /**
   * This node has applied the end of the session without seeing these commands succeed, and no later copy can. They move to a
   * new session, unless `Proposal.mustStayInSession`.
   */
  #expired(window: SessionWindow<Proposal>, pool: SessionPool<Proposal>): void {
    pool.remove(window);
    const error = new SessionExpiredError(window.id);
    const moving = new Set<Proposal>();
    for (const [proposal, position] of window.pending()) {
      if (pool.isClosed || proposal.mustStayInSession) proposal.fail(position, position + 1, error);
      else moving.add(proposal);
    }
    for (const proposal of moving) {
      this.#host.resend(proposal);
      for (let at = 0; at < proposal.numbered; at++)
        proposal.data[at] = decodeSessionCommand(proposal.data[at]!).command;
      proposal.numbered = proposal.maybeLogged = 0;
    }
  }

  /** The proposals that have left this node, and wait for outcomes. */
  sent(): Set<Proposal> {
    const sent = new Set<Proposal>();
    for (const { window } of this.#busy.values())
      for (const [proposal, position] of window.pending()) if (position < proposal.sentEnd) sent.add(proposal);
    return sent;
  }

  /** A snapshot has replaced entries, which may have included any command that was sent. Only its session can tell. */
  skipped(): void {
    for (const proposal of this.sent()) {
      proposal.mustStayInSession = true;
      this.#host.resend(proposal);
    }
  }
}
