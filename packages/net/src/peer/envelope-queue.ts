import { isBulk, messageBytes } from '@raft/core';
import type { GroupId, Logger, Message, NodeId } from '@raft/core';
import { encodeEnvelopeWith } from '@raft/proto/internal';
import { allocate, allocatePooled } from '@raft/proto/wire';
import type { PeerLimits } from '../limits.js';
import { MessageQueue } from './message-queue.js';
import type { Batch } from './message-queue.js';
import type { ThrottledLog } from '../log/throttled-log.js';

/** Counters for one peer, starting from its first message or membership. */
export interface PeerCounters {
  /** Messages that were dropped because the peer was unreachable or the queue full. */
  readonly droppedMessages: number;
  readonly sentMessages: number;
  readonly sentBytes: number;
  /** Envelopes sent; each holds several messages. */
  readonly sentEnvelopes: number;
  readonly receivedMessages: number;
  readonly receivedBytes: number;
}

export interface PeerStats extends PeerCounters {
  /** Whether messages can be sent to the peer now. */
  readonly connected: boolean;
  /** Approximate bytes waiting to be sent. */
  readonly queuedBytes: number;
}

/** Urgent messages may exceed the queue limit by this fraction. */
const urgentShare = 0.25;

export interface EnvelopeQueueContext {
  readonly limits: PeerLimits;
  readonly logger: Logger;
  readonly log: ThrottledLog;
  /** Whether connections copy small envelopes, which can then be allocated from a shared pool. */
  readonly copiesEnvelopes?: boolean;
}

/** The messages that one connection sends, in envelopes. */
export interface EnvelopeSource {
  /** Approximate bytes waiting to be sent. */
  readonly bytes: number;
  /** Takes the next envelope that holds no snapshot chunk. */
  take(): Uint8Array | undefined;
  /** Takes the next envelope with a snapshot chunk. */
  takeChunk(): Uint8Array | undefined;
  /** @deprecated Use `takeChunk`. */
  takePiece(): Uint8Array | undefined;
  /** Takes the next envelope of either kind, for a connection that sends one at a time. */
  next(): Uint8Array | undefined;
}

/**
 * A bounded queue of messages to one peer, which are encoded as they are taken. It feeds either one connection (`all`)
 * or two (`urgent` and `bulk`).
 */
export class EnvelopeQueue {
  /** Whether the peer has two connections. With a single connection, messages stay in order. */
  inLanes = false;
  readonly all: EnvelopeSource;
  /** Small messages, such as heartbeats and votes, which must not wait behind entries and snapshots. */
  readonly urgent: EnvelopeSource;
  readonly bulk: EnvelopeSource;
  readonly #peer: NodeId;
  readonly #context: EnvelopeQueueContext;
  readonly #urgent = new MessageQueue();
  readonly #bulk = new MessageQueue();
  readonly counters: { -readonly [Name in keyof PeerCounters]: number } = {
    droppedMessages: 0,
    sentMessages: 0,
    sentBytes: 0,
    sentEnvelopes: 0,
    receivedMessages: 0,
    receivedBytes: 0,
  };

  constructor(peer: NodeId, context: EnvelopeQueueContext) {
    this.#peer = peer;
    this.#context = context;
    this.urgent = this.#source([this.#urgent]);
    this.bulk = this.#source([this.#bulk]);
    // Urgent messages may be left over from an earlier pair of connections.
    this.all = this.#source([this.#urgent, this.#bulk]);
  }

  /** Approximate bytes waiting to be sent. */
  get bytes(): number {
    return this.#urgent.bytes + this.#bulk.bytes;
  }

  /**
   * Queues a message, or drops it and returns false if the queue is full. `unsentBytes`, the bytes buffered in the
   * connection, count toward the limit.
   */
  add(group: GroupId, message: Message, unsentBytes: number): boolean {
    const { maxQueuedBytes } = this.#context.limits;
    const bytes = messageBytes(message);
    const waiting = this.bytes + unsentBytes;
    const isUrgent = this.inLanes && !isBulk(message);
    // Give urgent messages extra capacity, so that large messages cannot crowd them out.
    const limit = isUrgent ? maxQueuedBytes * (1 + urgentShare) : maxQueuedBytes;
    if (waiting + bytes > limit) {
      this.#drop(1, `the send queue is full (${waiting} bytes queued, limit ${limit})`);
      return false;
    }
    // Limit snapshot chunks, so that they cannot crowd out heartbeats.
    const { chunkBytes } = this.#bulk;
    if (message.type === 'installSnapshot' && chunkBytes > 0 && chunkBytes + bytes > maxQueuedBytes / 4) {
      this.#drop(
        1,
        `too many snapshot chunks are queued (${chunkBytes} bytes, limit is a quarter of ${maxQueuedBytes})`,
      );
      return false;
    }
    (isUrgent ? this.#urgent : this.#bulk).add(group, message, bytes);
    return true;
  }

  dropGroup(group: GroupId): void {
    this.counters.droppedMessages += this.#urgent.dropGroup(group) + this.#bulk.dropGroup(group);
  }

  dropChunks(): void {
    this.counters.droppedMessages += this.#bulk.dropChunks();
  }

  /** @deprecated Use `dropChunks`. */
  dropPieces(): void {
    this.dropChunks();
  }

  dropAll(): void {
    this.counters.droppedMessages += this.#urgent.messages + this.#bulk.messages;
    this.#urgent.clear();
    this.#bulk.clear();
  }

  #source(queues: readonly MessageQueue[]): EnvelopeSource {
    const first = (take: (queue: MessageQueue) => Batch | undefined) => (): Uint8Array | undefined =>
      this.#encoded(() => {
        for (const queue of queues) {
          const batch = take(queue);
          if (batch !== undefined) return batch;
        }
        return undefined;
      });
    return {
      get bytes() {
        return queues.reduce((sum, queue) => sum + queue.bytes, 0);
      },
      take: first((queue) => queue.take()),
      takeChunk: first((queue) => queue.takeChunk()),
      takePiece: first((queue) => queue.takeChunk()),
      next: first((queue) => queue.next()),
    };
  }

  #encoded(take: () => Batch | undefined): Uint8Array | undefined {
    for (let batch = take(); batch !== undefined; batch = take()) {
      const envelope = this.#encode(batch);
      if (envelope === undefined) continue;
      this.counters.sentMessages += batch.messages.length;
      this.counters.sentBytes += envelope.length;
      this.counters.sentEnvelopes += 1;
      return envelope;
    }
    return undefined;
  }

  #encode({ group, messages }: Batch): Uint8Array | undefined {
    const { limits, logger, copiesEnvelopes = false } = this.#context;
    try {
      const envelope = encodeEnvelopeWith(copiesEnvelopes ? allocatePooled : allocate, group, messages);
      if (envelope.length <= limits.maxEnvelopeBytes) return envelope;
      this.#drop(
        messages.length,
        `an envelope of ${envelope.length} bytes is too large; raise ${limits.maxEnvelopeName}`,
      );
    } catch (error) {
      // The message contains a number above 2^53 - 1 or nonconsecutive entries, so no receiver could decode it.
      logger('error', `cannot encode a message to peer ${this.#peer}: ${String(error)}`);
      this.#drop(messages.length, 'they cannot be encoded');
    }
    return undefined;
  }

  #drop(messages: number, why: string): void {
    this.counters.droppedMessages += messages;
    const total = this.counters.droppedMessages;
    this.#context.log(`drop ${this.#peer}`, 1, 'warn', `dropped messages to peer ${this.#peer}: ${why}`, { total });
  }
}
