import { status as Status } from '@grpc/grpc-js';
import type { Caller, CallHandler, Clock } from '@raft/core';
import { DecodeError, encodeReplies } from '@raft/proto';
import type { EncodedReply } from '@raft/proto';
import { decodeCallBatch, ServedCalls, strangerIdleMs, targetEnvelopeBytes } from '@raft/net/internal';
import { ownBytes } from './bytes.js';
import { endStream } from './inbound-peer.js';
import type { ServerStream } from './inbound-peer.js';
import { readOneAhead } from './internals.js';
import type { Limits } from './limits.js';
import { StreamWriter } from './writer.js';
import { plainStatus } from './status.js';

/** Approximate bytes of an answer beside its payload. */
const replyHeaderBytes = 32;

/** Bytes that are read from one client in a turn of the event loop, so that heartbeats do not wait behind requests. */
const maxBytesPerTurn = 256 * 1024;

export interface ServedClientEvents {
  readonly onCall: CallHandler;
  readonly caller: Caller;
  readonly isStranger: boolean;
  /** Closes the connection, because the client does not read. */
  readonly cut: () => void;
  /** This side has ended the stream with an error, so the connection is of no more use to it. */
  readonly dismiss: () => void;
  /** Called once. `fault` is set if the client broke the protocol or a limit. */
  readonly closed: (fault: string | undefined) => void;
}

/** A client's pipelined stream, after the handshake: the calls in flight, and the answers that wait to be sent. */
export class ServedClient {
  readonly #stream: ServerStream;
  readonly #limits: Limits;
  readonly #clock: Clock;
  readonly #events: ServedClientEvents;
  readonly #writer: StreamWriter;
  readonly #calls: ServedCalls;
  #replies: EncodedReply[] = [];
  #replyBytes = 0;
  #paused = false;
  /** Bytes of requests since this stream last let the event loop turn. */
  #bytesInTurn = 0;
  /** Since when answers have waited without progress, and the number of messages accepted at the last check. */
  #readAt: number | undefined;
  #accepted = 0;
  /** Since when the present message has waited. Answers to pings look like progress too, so that has a limit. */
  #waitingSince: number | undefined;
  /** When the client connected, or was last sent answers. */
  #usedAt: number;
  /** The client has ended its side of the stream. */
  #halfClosed = false;
  /** Further requests are ignored. */
  #finishing = false;
  /** Another client has got its place. */
  #isReplaced = false;
  /** How the client has broken the protocol. */
  #fault: string | undefined;
  #ended = false;

  constructor(stream: ServerStream, limits: Limits, clock: Clock, events: ServedClientEvents) {
    this.#clock = clock;
    this.#usedAt = clock.now();
    this.#stream = stream;
    this.#limits = limits;
    this.#events = events;
    this.#calls = new ServedCalls(
      events.onCall,
      (id, payload, error) => this.#onEnded(id, payload, error),
      () => this.#unsentBytes,
      events.caller,
    );
    this.#writer = new StreamWriter(stream, () => this.#nextBatch());
    readOneAhead(stream);
    stream.on('data', (bytes: Uint8Array) => this.#onData(bytes));
    stream.on('end', () => {
      this.#halfClosed = true;
      this.#endWhenAnswered();
    });
    stream.on('cancelled', () => this.#close(undefined));
  }

  /** Requests in flight. */
  get requests(): number {
    return this.#calls.size;
  }

  /** Milliseconds without a request. 0 for a client that has no place left to give. */
  get idleMs(): number {
    if (this.#isReplaced) return 0;
    if (this.#events.isStranger) return strangerIdleMs;
    return this.#isBusy ? 0 : this.#clock.now() - this.#usedAt;
  }

  get #isBusy(): boolean {
    return this.requests > 0 || this.#unsentBytes > 0;
  }

  /**
   * Closes the connection if the client accepts none of its answers for `silenceTimeoutMs`. To be called regularly after
   * a request, for as long as it returns true.
   */
  checkReading(isSending: boolean, now: number): boolean {
    const { unsentBytes, accepted } = this.#writer;
    if (unsentBytes === 0) this.#readAt = undefined;
    else if (this.#readAt === undefined || isSending || accepted !== this.#accepted) this.#readAt = now;
    else if (now - this.#readAt >= this.#limits.silenceTimeoutMs) this.#tooSlow();
    if (unsentBytes === 0) this.#waitingSince = undefined;
    else if (this.#waitingSince === undefined || accepted !== this.#accepted) this.#waitingSince = now;
    else if (now - this.#waitingSince > this.#limits.frameTimeoutMs) this.#tooSlow();
    this.#accepted = accepted;
    return this.#isBusy;
  }

  /** Sends the answers that are ready, then ends the stream with a reason. */
  finish(reason: string): void {
    this.#endAfterAnswers(Status.UNAVAILABLE, reason);
  }

  /** Gives its place to another client. It counts until it has read its answers, but makes room only this once. */
  makeRoom(): void {
    this.#isReplaced = true;
    this.finish('it was idle, and another client needs its place');
  }

  /** A status waits behind the answers. Until they are read, the client keeps its place and stays under the limits. */
  #endAfterAnswers(code: Status, reason: string): void {
    if (this.#ended || this.#finishing) return;
    this.#finishing = true;
    this.#calls.cancelAll();
    this.#writer.drain(() => {
      this.#close(undefined);
      endStream(this.#stream, plainStatus(code, reason));
      this.#events.dismiss();
    });
  }

  #onEnded(id: number, payload: Uint8Array | undefined, error: string | undefined): void {
    this.#throttle();
    if (payload !== undefined && payload.length > this.#limits.maxMessageBytes - replyHeaderBytes) {
      this.#reply({ id, payload: undefined, error: `the answer of ${payload.length} bytes is too large` });
    } else {
      this.#reply({ id, payload, error });
    }
  }

  #onData(bytes: Uint8Array): void {
    if (this.#ended || this.#finishing) return;
    try {
      for (const { id, payload, cancel } of decodeCallBatch(ownBytes(bytes))) {
        if (cancel === true) this.#calls.cancel(id);
        else this.#calls.begin(id, payload);
        if (this.#ended) return;
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#fault = error.message;
      return this.#endAfterAnswers(Status.INVALID_ARGUMENT, error.message);
    }
    this.#bytesInTurn += bytes.length;
    if (this.#bytesInTurn >= maxBytesPerTurn) {
      setImmediate(() => {
        this.#bytesInTurn = 0;
        this.#throttle();
      });
    }
    this.#throttle();
  }

  /** Reads requests only while there is room for them and their answers. */
  #throttle(): void {
    const { maxClientRequests, maxClientRequestBytes } = this.#limits;
    const full =
      this.#bytesInTurn >= maxBytesPerTurn ||
      this.#calls.size >= maxClientRequests ||
      this.#calls.bytes >= maxClientRequestBytes ||
      this.#unsentBytes >= maxClientRequestBytes;
    if (full === this.#paused || this.#ended) return;
    this.#paused = full;
    if (full) this.#stream.pause();
    else this.#stream.resume();
  }

  get #unsentBytes(): number {
    return this.#replyBytes + this.#writer.unsentBytes;
  }

  #reply(reply: EncodedReply): void {
    if (this.#ended) return;
    this.#replies.push(reply);
    this.#replyBytes += replyHeaderBytes + (reply.payload?.length ?? 0);
    if (this.#unsentBytes > this.#limits.maxClientReplyBytes) return this.#tooSlow();
    this.#writer.wake();
    this.#endWhenAnswered();
  }

  #nextBatch(): Uint8Array | undefined {
    const replies = this.#takeReplies();
    this.#usedAt = this.#clock.now();
    // In the next tick the taken answers count as unsent.
    process.nextTick(() => this.#calls.grantRoom());
    this.#throttle();
    return replies.length === 0 ? undefined : encodeReplies(replies);
  }

  #takeReplies(): EncodedReply[] {
    const replies = this.#replies;
    if (this.#replyBytes <= targetEnvelopeBytes) {
      this.#replies = [];
      this.#replyBytes = 0;
      return replies;
    }
    let bytes = 0;
    let count = 0;
    while (count < replies.length && (count === 0 || bytes < targetEnvelopeBytes)) {
      bytes += replyHeaderBytes + (replies[count]?.payload?.length ?? 0);
      count += 1;
    }
    this.#replyBytes -= bytes;
    return replies.splice(0, count);
  }

  #endWhenAnswered(): void {
    if (!this.#halfClosed || this.#finishing || this.#ended || this.#calls.size > 0) return;
    this.#writer.drain(() => {
      this.#close(undefined);
      this.#stream.end();
    });
  }

  #tooSlow(): void {
    if (this.#ended) return;
    this.#close(`the client does not read its answers: ${this.#unsentBytes} bytes wait`);
    this.#events.cut();
  }

  #close(fault: string | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#writer.stop();
    this.#replies = [];
    this.#calls.cancelAll();
    this.#events.closed(this.#fault ?? fault);
  }
}
