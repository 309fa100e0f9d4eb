import { membersOf } from '../../consensus/configuration.js';
import type { MeasuredCommand } from '../../consensus/extensions/safety/forwarding.js';
import { quorumValue } from '../../consensus/quorum.js';
import type { Raft } from '../../consensus/raft.js';
import { InvalidArgumentError } from '../../errors.js';
import type { AppendEntries, ForwardedCommand, Message, Propose } from '../../messages.js';
import type { SendLimits, Transport } from '../../transport.js';
import type { EntryType, GroupId, NodeId } from '../../types.js';
import { MAX_HEADER_BYTES } from '../sessions/command-entries.js';
import type { ProposalQueue } from './proposal-queue.js';

type LimitedTransport = Pick<Transport, 'sendLimits' | 'isConnecting'>;

/**
 * Fits a node's messages to the limits of its transport. A message that is dropped for its size would be resent forever,
 * and block everything behind it.
 *
 * A batch or a snapshot chunk uses at most half of a message, which leaves room for headers of any realistic size. Only a
 * single command can be larger, and it is measured exactly.
 */
export class SizeLimits {
  /** Maximum bytes in flight to one peer. By default, one more batch still fits in the transport's queue. */
  readonly windowBytes: number;
  /** Maximum bytes of snapshot chunks in flight to one peer. With their headers, they may use a quarter of the queue. */
  readonly snapshotWindowBytes: number;
  readonly #limits: SendLimits | undefined;
  readonly #transport: LimitedTransport;
  readonly #groupId: GroupId;
  readonly #self: NodeId;
  /** The smallest {@link batchBytes} of any member. Followers that get the same batches share their encoding. */
  #commonBytes = Number.POSITIVE_INFINITY;
  #isStale = true;

  /** `inflightBytes` is the option `maxInflightBytes`, if the application has set it. */
  constructor(transport: LimitedTransport, groupId: GroupId, self: NodeId, inflightBytes: number = 0) {
    const limits = transport.sendLimits;
    const queuedBytes = limits?.maxQueuedBytes ?? Number.POSITIVE_INFINITY;
    // On a long link, most of the bytes in flight have left the queue, so the application may ask for more.
    this.windowBytes = Math.max(queuedBytes / 2, inflightBytes);
    this.snapshotWindowBytes = queuedBytes / 5;
    this.#limits = limits;
    this.#groupId = groupId;
    this.#self = self;
    this.#transport = transport;
  }

  /** Maximum bytes of a batch or a snapshot chunk for the peer. */
  batchBytes(peer: NodeId): number {
    const messageBytes = this.#limits?.maxMessageBytes(peer) ?? Number.POSITIVE_INFINITY;
    const queuedBytes = this.#limits?.maxQueuedBytes ?? Number.POSITIVE_INFINITY;
    return Math.max(1, Math.floor(Math.min(messageBytes / 2, queuedBytes / 4)));
  }

  /** Call when the membership changes or a peer connects. */
  invalidate(): void {
    this.#isStale = true;
  }

  /** Sets the size of the leader's batches, up to the option `maxMessageBytes`. Called at the start of each step. */
  update(raft: Raft, maxMessageBytes: number): void {
    if (!this.#isStale || this.#limits === undefined) return;
    this.#isStale = false;
    // A removed follower still gets entries for a while.
    const peers = [...membersOf(raft.configuration), ...raft.progress.keys()].filter((id) => id !== this.#self);
    this.#commonBytes = Math.min(...peers.map((id) => this.batchBytes(id)));
    raft.setMaxMessageBytes(Math.min(maxMessageBytes, this.#commonBytes));
  }

  /** Fails the queued commands that a follower cannot forward, or that the leader cannot replicate. */
  rejectQueued(raft: Raft, queue: ProposalQueue): void {
    if (queue.bytes <= this.#commonBytes) return;
    let ahead = 0;
    for (const proposal of queue.list()) {
      const { type, data } = proposal;
      for (const position of proposal.unsent()) {
        const command = data[position]!;
        const needsHeader = position >= proposal.numbered && command.length > this.#commonBytes;
        const sized = needsHeader ? new Uint8Array(MAX_HEADER_BYTES + command.length) : command;
        const tooLarge = this.#validate(raft, { type, data: sized }, ++ahead);
        if (tooLarge !== undefined) proposal.fail(position, position + 1, tooLargeError(tooLarge));
      }
      if (!proposal.hasPending(proposal.next, data.length)) queue.delete(proposal);
    }
  }

  /** Marks the forwarded commands that the leader cannot replicate. The follower does not know all the limits. */
  measured(raft: Raft, message: Propose): Propose {
    if (raft.role !== 'leader' || message.commands.every(({ data }) => data.length <= this.#commonBytes))
      return message;
    const commands = message.commands.map((command, position): MeasuredCommand => ({
      ...command,
      tooLarge: this.#validate(raft, command, position + 1),
    }));
    return { ...message, commands };
  }

  /** Describes the limit that would keep the leader from replicating its next entry, if that had this size. */
  validateNext(raft: Raft, type: EntryType, bytes: number): string | undefined {
    return bytes <= this.#commonBytes ? undefined : this.#validate(raft, { type, data: new Uint8Array(bytes) }, 1);
  }

  /** Whether the message holds a single entry, which the transport drops for its size. */
  isUnsendable(message: Message): message is AppendEntries {
    if (message.type !== 'appendEntries' || message.entries.length !== 1) return false;
    const { data, unstored } = message.entries[0]!;
    const isLarge = data.length + (unstored?.length ?? 0) > this.#commonBytes;
    return isLarge && this.#limits?.validateSize(this.#groupId, message) !== undefined;
  }

  /**
   * Describes the limit that keeps the command from reaching the leader or, on the leader, a quorum. `ahead` counts the
   * earlier commands of the same step, plus one for a time entry.
   */
  #validate(raft: Raft, command: ForwardedCommand, ahead: number): string | undefined {
    if (command.data.length <= this.#commonBytes || raft.leaderId === undefined) return undefined;
    const validate = (to: NodeId): string | undefined =>
      this.#limits?.validateSize(this.#groupId, raft.messageWith(to, command, ahead));
    if (raft.role !== 'leader') return validate(raft.leaderId);
    let tooLarge: string | undefined;
    const reachesQuorum = quorumValue(raft.configuration, (id) => {
      const reason = id === this.#self ? undefined : validate(id);
      tooLarge ??= reason;
      // The command would block all later ones until that voter returns, perhaps with a lower limit.
      return Number(reason === undefined && (id === this.#self || this.#transport.isConnecting?.(id) !== true));
    });
    return reachesQuorum > 0 ? undefined : tooLarge;
  }
}

export function tooLargeError(why: string): InvalidArgumentError {
  return new InvalidArgumentError(`cannot replicate the command: ${why}`);
}
