import type { Raft } from '../../consensus/raft.js';
import type { ForwardedCommand, Message, ProposeResponse } from '../../messages.js';
import { EntryType } from '../../types.js';
import type { LogIndex, Term } from '../../types.js';
import { calleeTimeoutMs } from '../../util/callee-timeout.js';
import { headerBytes } from '../../util/message-bytes.js';
import { LeaderBackoff } from '../calls/leader-backoff.js';
import { validateSessionEntry } from '../sessions/entries.js';
import type { SessionOrder } from '../sessions/order.js';
import type { ProposalQueue } from './proposal-queue.js';
import type { Proposal } from './proposal.js';
import type { SizeLimits } from './size-limits.js';

export interface ForwardingOptions {
  readonly runner?: { readonly runsCommands: boolean } | undefined;
  /** Maximum command bytes per message. A message always carries at least one command. */
  readonly maxMessageBytes: number;
  /** Maximum command bytes awaiting the leader's response. Further commands stay queued. */
  readonly maxInflightBytes: number;
  /** The transport's limits, which also count the overhead of each command. */
  readonly sizes: SizeLimits;
  /** Backoff after the leader rejects commands, in milliseconds. */
  readonly retryDelayMs: number;
  /** The shortest wait for the leader's response before a message is presumed lost, in milliseconds. */
  readonly minResponseTimeoutMs: number;
}

/** Bounds the size of a message of very small commands, which `maxMessageBytes` hardly limits. */
const MAX_MESSAGE_COMMANDS = 65_536;
/** How many retry delays later calls wait for a call that spans messages. The bound matters if a response is lost. */
const MAX_HOLD_DELAYS = 10;
const MAX_RESPONSE_TIMEOUT_MS = 5000;
const MAX_FORWARDED_TIMEOUT_MS = 2 ** 31;
/** The response timeout allows for a link this slow, so that retries do not pile up behind a large message. */
const MIN_BYTES_PER_MS = 64;

/** The commands that one proposal contributes to a message: `count` of them, from its `next`. */
export interface ForwardedPart {
  readonly proposal: Proposal;
  count: number;
  /** The bytes that count toward `maxInflightBytes`. */
  bytes: number;
  /** Set once the commands have failed, so that a late response does not apply to them. */
  isDropped: boolean;
}

class ForwardedMessage {
  /** The message ID, which the response echoes. */
  id = 0;
  readonly term: Term;
  readonly parts: ForwardedPart[] = [];
  /** By ordered session, the sequence number after its last command in this message. */
  readonly sessions = new Map<LogIndex, number>();
  /** The proposals that were left out because an earlier command of their session is missing. */
  readonly outOfOrder: Proposal[] = [];
  /** The totals of the parts whose callers are still waiting. */
  count = 0;
  bytes = 0;
  /** The size that the message may have in the transport's queue. */
  queuedBytes = headerBytes;
  /** Whether the last proposal has more commands to send after the response. */
  isUnfinished = false;
  sentAt = 0;
  /** When the message is presumed lost; Infinity once that has been handled. */
  lostAt = 0;

  constructor(term: Term) {
    this.term = term;
  }
}

/**
 * Forwards a follower's commands to the leader, which responds with their log position or a rejection. A command is
 * never resent from here, because it may already have been applied. If the message or its response seems lost, the
 * commands of sessions are given up, so that this node or their client retries them without waiting for a timeout.
 *
 * A message carries the commands of many calls. A call that is too large for one message is sent in parts, each after
 * the response to the previous one. Otherwise, the leader could reject one part and accept the next, and retrying the
 * first would reorder the commands. For the same reason, and because a message can be lost, the commands of an ordered
 * session wait while earlier ones are in another message. Other calls pass them.
 */
export class Forwarding {
  readonly #options: ForwardingOptions;
  readonly #order: SessionOrder;
  readonly #backoff: LeaderBackoff;
  readonly #messages = new Map<number, ForwardedMessage>();
  readonly #inflight = new Map<Proposal, { readonly message: ForwardedMessage; readonly part: ForwardedPart }>();
  #inflightBytes = 0;
  /** Until when the queue waits for the rest of a call that spans messages, so that later calls do not overtake it. */
  #heldUntil: number | undefined;
  /** Follows the round trip time, and doubles when it expires, so that a distant follower still gets its responses. */
  #responseTimeoutMs: number;

  constructor(options: ForwardingOptions, order: SessionOrder) {
    this.#order = order;
    this.#options = options;
    this.#backoff = new LeaderBackoff(options.retryDelayMs);
    this.#responseTimeoutMs = options.minResponseTimeoutMs;
  }

  /** Number of forwarded messages whose response a caller is waiting for. */
  get inflight(): number {
    return this.#messages.size;
  }

  get retryAt(): number {
    return Math.min(this.#backoff.retryAt, this.#heldUntil ?? Number.POSITIVE_INFINITY);
  }

  get isBackingOff(): boolean {
    return this.#backoff.retryAt < Number.POSITIVE_INFINITY;
  }

  /** When the next message is presumed lost; Infinity if none will be. */
  get lostAt(): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { lostAt } of this.#messages.values()) earliest = Math.min(earliest, lostAt);
    return earliest;
  }

  /** A connection to or from the leader has closed or opened, so the messages in flight may be lost. */
  linkChanged(): void {
    for (const message of this.#messages.values()) message.lostAt = Number.NEGATIVE_INFINITY;
  }

  /** Backs off after a rejection. The backoff ends early if the leader changes. */
  rejected(raft: Raft, now: number): void {
    this.#backoff.rejected(raft, now);
  }

  /**
   * Takes proposals from the queue and sends them in order, up to the limits. Sends nothing without a leader. Returns
   * the proposals that it took but did not send, because an earlier command of their session is missing.
   */
  send(raft: Raft, queue: ProposalQueue, now: number): readonly Proposal[] {
    const outOfOrder: Proposal[] = [];
    if (this.#heldUntil !== undefined && now >= this.#heldUntil) this.#heldUntil = undefined;
    if (!this.#backoff.maySend(raft, now)) return outOfOrder;
    const { runner, sizes } = this.#options;
    const batchBytes = raft.leaderId === undefined ? Number.POSITIVE_INFINITY : sizes.batchBytes(raft.leaderId);
    while (queue.size > 0 && this.#heldUntil === undefined) {
      const message = this.#fill(raft.term, queue.list(), batchBytes);
      if (message.outOfOrder.length > 0) queue.take(message.outOfOrder);
      for (const proposal of message.outOfOrder) outOfOrder.push(proposal);
      const timeoutsMs = runner?.runsCommands === true ? timeoutsOf(message, now) : undefined;
      const id = message.count === 0 ? undefined : raft.forward(commandsOf(message), now, timeoutsMs);
      if (id === undefined) break;
      queue.take(message.parts.map(({ proposal }) => proposal));
      message.id = id;
      this.#messages.set(id, message);
      this.#inflightBytes += message.bytes;
      message.sentAt = now;
      message.lostAt = now + this.#responseTimeoutMs + Math.floor(this.#inflightBytes / MIN_BYTES_PER_MS);
      for (const part of message.parts) {
        part.proposal.forwarded = part.count;
        this.#inflight.set(part.proposal, { message, part });
      }
      if (message.isUnfinished) this.#heldUntil = now + MAX_HOLD_DELAYS * this.#options.retryDelayMs;
    }
    return outOfOrder;
  }

  /** Builds the next message. It is empty if too many bytes are in flight. */
  #fill(term: Term, proposals: readonly Proposal[], batchBytes: number): ForwardedMessage {
    const { maxMessageBytes, maxInflightBytes, sizes } = this.#options;
    const message = new ForwardedMessage(term);
    const room = Math.min(maxMessageBytes, maxInflightBytes - this.#inflightBytes);
    const queuedBytes = this.#queuedBytes;
    const queueRoom = queuedBytes === 0 ? Number.POSITIVE_INFINITY : sizes.windowBytes - queuedBytes;
    for (const proposal of proposals) {
      const end = proposal.nextRun();
      const { data, next, ordered } = proposal;
      if (ordered !== undefined && !this.#order.allows(ordered, next, term)) {
        const follows = ordered.sequence + next <= (message.sessions.get(ordered.id) ?? 0);
        if (!follows && !this.#isInflight(ordered.id)) message.outOfOrder.push(proposal);
        if (!follows) continue;
      }
      let count = 0;
      let bytes = 0;
      for (; next + count < end && message.count + count < MAX_MESSAGE_COMMANDS; count++) {
        const { length } = data[next + count] as Uint8Array;
        const isFirst = message.count + count === 0;
        const mayExceed = isFirst && (this.#inflightBytes === 0 || this.#inflightBytes + length <= maxInflightBytes);
        if (message.bytes + bytes + length > room && !mayExceed) break;
        const size = message.queuedBytes + bytes + length + (count + 1) * headerBytes;
        if (size > queueRoom || (size > batchBytes && !isFirst)) break;
        bytes += length;
      }
      // Splitting a call costs a round trip, so prefer to start the next message with it.
      if (count === 0 || (next + count < end && message.count > 0)) break;
      message.parts.push({ proposal, count, bytes, isDropped: false });
      if (ordered !== undefined) message.sessions.set(ordered.id, ordered.sequence + next + count);
      message.count += count;
      message.bytes += bytes;
      message.queuedBytes += bytes + count * headerBytes;
      message.isUnfinished = proposal.hasPending(next + count, data.length);
      if (message.isUnfinished) break;
    }
    return message;
  }

  get #queuedBytes(): number {
    let bytes = 0;
    for (const { queuedBytes } of this.#messages.values()) bytes += queuedBytes;
    return bytes;
  }

  #isInflight(session: LogIndex): boolean {
    for (const { sessions } of this.#messages.values()) if (sessions.has(session)) return true;
    return false;
  }

  /**
   * Removes and returns the parts that a response refers to, in send order. Returns an empty list if the response is
   * stale or does not match a request from this node.
   */
  take({ id, term, accepted, count }: ProposeResponse, now: number): readonly ForwardedPart[] {
    const message = this.#messages.get(id);
    // Only the leader of the term in which the commands were sent can have appended any.
    if (message === undefined || (accepted > 0 && message.term !== term)) return [];
    const isPartial =
      count > 0 && accepted === count && count < message.parts.reduce((sum, part) => sum + part.count, 0);
    // The leader works through the messages in order, so the later ones are not lost yet.
    for (const each of this.#messages.values())
      if (each.sentAt >= message.sentAt && Number.isFinite(each.lostAt))
        each.lostAt = Math.max(each.lostAt, now + this.#responseTimeoutMs);
    if (isPartial) return this.#takeFirst(message, count, now);
    if (message.isUnfinished) this.#heldUntil = now;
    this.#setResponseTimeout(2 * (now - message.sentAt));
    return this.#remove(message);
  }

  /**
   * Handles a response for only the first commands (`definitions/rows/forwarded-queue.ts`). The rest becomes a message with
   * the next ID.
   */
  #takeFirst(message: ForwardedMessage, count: number, now: number): readonly ForwardedPart[] {
    const taken: ForwardedPart[] = [];
    for (let left = count; left > 0;) {
      const part = message.parts[0]!;
      const accepted = Math.min(left, part.count);
      taken.push({ ...part, count: accepted });
      left -= accepted;
      part.count -= accepted;
      if (part.count === 0) this.#releaseBytes(message, message.parts.shift()!);
      if (part.isDropped) continue;
      message.count -= accepted;
      part.proposal.forwarded = part.count;
      if (part.count === 0) this.#inflight.delete(part.proposal);
    }
    this.#messages.delete(message.id);
    message.id += count;
    if (message.count > 0) this.#messages.set(message.id, message);
    // Later calls must keep waiting for the rest.
    if (this.#heldUntil !== undefined) this.#heldUntil = now + MAX_HOLD_DELAYS * this.#options.retryDelayMs;
    return taken;
  }

  /**
   * Removes and returns the parts of sessions in the messages that are presumed lost. Other commands cannot be retried,
   * so they keep waiting for a response that may only be late. After a disconnect, they no longer count as in flight.
   */
  takeLost(now: number): readonly ForwardedPart[] {
    const lost: ForwardedPart[] = [];
    let hasTimedOut = false;
    for (const message of this.#messages.values()) {
      if (now < message.lostAt) continue;
      const isDisconnected = message.lostAt === Number.NEGATIVE_INFINITY;
      hasTimedOut ||= !isDisconnected;
      message.lostAt = Number.POSITIVE_INFINITY;
      message.sessions.clear();
      if (isDisconnected) message.queuedBytes = 0;
      if (message.isUnfinished) this.#heldUntil = undefined;
      for (const part of message.parts) {
        if (part.isDropped) continue;
        if (isDisconnected) this.#releaseBytes(message, part);
        if (part.proposal.type === EntryType.command) continue;
        this.drop(part.proposal);
        lost.push(part);
      }
    }
    if (hasTimedOut) this.#setResponseTimeout(2 * this.#responseTimeoutMs);
    return lost;
  }

  #setResponseTimeout(timeoutMs: number): void {
    const { minResponseTimeoutMs } = this.#options;
    this.#responseTimeoutMs = Math.max(minResponseTimeoutMs, Math.min(timeoutMs, MAX_RESPONSE_TIMEOUT_MS));
  }

  /** Removes and returns the parts that were not sent in `term`, because a deposed leader may never respond. */
  takeOtherTerms(term: Term | undefined): readonly ForwardedPart[] {
    const messages = [...this.#messages.values()].filter((message) => message.term !== term);
    if (messages.length > 0) this.#heldUntil = undefined;
    return messages.flatMap((message) => this.#remove(message)).filter(({ isDropped }) => !isDropped);
  }

  /** Abandons a proposal. A message is dropped with its last waiting caller, because the response may never arrive. */
  drop(proposal: Proposal): void {
    const inflight = this.#inflight.get(proposal);
    if (inflight === undefined) return;
    const { message, part } = inflight;
    this.#inflight.delete(proposal);
    this.#releaseBytes(message, part);
    if (message.isUnfinished && part === message.parts.at(-1)) this.#heldUntil &&= message.sentAt;
    part.isDropped = true;
    proposal.forwarded = 0;
    message.count -= part.count;
    if (message.count === 0) this.#messages.delete(message.id);
  }

  #releaseBytes(message: ForwardedMessage, part: ForwardedPart): void {
    this.#inflightBytes -= part.bytes;
    message.bytes -= part.bytes;
    part.bytes = 0;
  }

  #remove({ id, parts, bytes }: ForwardedMessage): readonly ForwardedPart[] {
    this.#messages.delete(id);
    this.#inflightBytes -= bytes;
    for (const { proposal, isDropped } of parts) {
      if (isDropped) continue;
      this.#inflight.delete(proposal);
      proposal.forwarded = 0;
    }
    return parts;
  }
}

/**
 * The leader can only reject the whole rest of a message. The client of an ordered session sends such commands again. Any other
 * call would fail, so the commands before it get at least as much time as it has.
 */
function timeoutsOf({ count: total, parts }: ForwardedMessage, now: number): number[] {
  const timeouts = Array.from({ length: total }, () => 0);
  let [end, leastMs] = [total, 1];
  for (const { proposal, count } of parts.toReversed()) {
    const leftMs = Math.max(leastMs, proposal.mayBeShed ? proposal.call.deadline - now : Number.POSITIVE_INFINITY);
    if (proposal.ordered === undefined) leastMs = leftMs;
    timeouts.fill(leftMs > MAX_FORWARDED_TIMEOUT_MS ? 0 : Math.ceil(calleeTimeoutMs(leftMs)), end - count, end);
    end -= count;
  }
  return timeouts;
}

function commandsOf({ parts }: ForwardedMessage): ForwardedCommand[] {
  const commands: ForwardedCommand[] = [];
  for (const { proposal, count } of parts) {
    const { type, data, next } = proposal;
    for (let at = next; at < next + count; at++) commands.push({ type, data: data[at] as Uint8Array });
  }
  return commands;
}

/**
 * Returns the reason if a forwarded command is malformed. Such an entry must not reach the log, because every replica
 * would stop when it failed to decode it.
 */
export function validateForwarded(message: Message): string | undefined {
  if (message.type !== 'propose') return undefined;
  for (const { type, data } of message.commands) {
    const reason = validateSessionEntry(type, data);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
