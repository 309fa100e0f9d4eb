import type { Caller, CallHandler } from '@raft/core';
import { encodeReplies, encodeReplyHead } from '@raft/proto';
import type { EncodedReply } from '@raft/proto';
import { decodeCallBatch, ServedCalls, targetEnvelopeBytes } from '@raft/net/internal';
import type { Connection } from './connection.js';
import { FrameKind } from './frame.js';
import { ownBytes } from './bytes.js';
import type { Limits } from './limits.js';

/** A new frame starts after this many bytes of answers, and none starts while as many are unsent. */
const targetRepliesBytes = targetEnvelopeBytes;

/**
 * An answer this long has a frame of its own, and is not copied into it: V8 starts a full garbage collection for about
 * every 40 MB of such copies.
 */
const ownFrameBytes = 32 * 1024;

/** An answer this short is always sent: an error in its place would be as long, and would hide a result. */
const shortAnswerBytes = 4096;

/** A waiting answer takes at least so much memory. */
const minReplyBytes = 32;

/** Requests are not read while more bytes of answers than this wait. */
const pauseAtReplyBytes = 4 * 1024 * 1024;

/** Bytes that are read from one client in a turn of the event loop, so that heartbeats do not wait behind requests. */
const maxBytesPerTurn = 256 * 1024;

/**
 * The server's side of a client's connection: the calls in flight, and their answers, of which those of one turn go
 * together.
 */
export class ServedClient {
  readonly #connection: Connection;
  readonly #limits: Limits;
  readonly #calls: ServedCalls;
  #paused = false;
  #replies: EncodedReply[] = [];
  #replyBytes = 0;
  #flushing = false;
  #isLost = false;

  constructor(connection: Connection, onCall: CallHandler, limits: Limits, caller: Caller) {
    this.#connection = connection;
    this.#limits = limits;
    this.#calls = new ServedCalls(
      onCall,
      (id, payload, error) => this.#onEnded(id, payload, error),
      () => this.#waitingReplyBytes,
      caller,
    );
    connection.maxBytesPerTurn = maxBytesPerTurn;
    connection.onStall(limits.silenceTimeoutMs, () => this.#stalled());
    connection.onDrain(() => this.flush(targetRepliesBytes));
  }

  get requests(): number {
    return this.#calls.size;
  }

  /** Takes a CallBatch. Throws `DecodeError`. */
  receive(payload: Uint8Array): void {
    for (const { id, payload: request, cancel } of decodeCallBatch(ownBytes(payload))) {
      if (this.#isLost) return;
      if (cancel === true) this.#calls.cancel(id);
      else this.#calls.begin(id, request);
    }
    this.#adjustReading();
  }

  /** To be called when the connection has ended. Cancels the calls. */
  lost(): void {
    this.#isLost = true;
    this.#replies = [];
    this.#calls.cancelAll();
  }

  /** Sends the answers that are ready, while less than `maxUnsentBytes` are unsent. */
  flush(maxUnsentBytes: number): void {
    this.#flushing = false;
    if (this.#isLost) return;
    let from = 0;
    while (from < this.#replies.length && this.#connection.unsentBytes < maxUnsentBytes) {
      const to = this.#endOfFrame(from);
      this.#write(this.#replies.slice(from, to));
      from = to;
    }
    if (from === this.#replies.length) this.#replies = [];
    else this.#replies.splice(0, from);
    this.#calls.grantRoom();
    this.#adjustReading();
  }

  #write(replies: readonly EncodedReply[]): void {
    const { id, payload } = replies[0] as EncodedReply;
    if (payload !== undefined && payload.length >= ownFrameBytes) {
      this.#connection.writeParts(FrameKind.replies, encodeReplyHead(id, payload.length), payload);
    } else this.#connection.write(FrameKind.replies, encodeReplies(replies));
  }

  #onEnded(id: number, payload: Uint8Array | undefined, error: string | undefined): void {
    if (this.#paused) this.#adjustReading();
    if (this.#isLost) return;
    const rejection = payload === undefined ? error : this.#validateAnswer(payload.length);
    const reply = { id, payload: rejection === undefined ? payload : undefined, error: rejection };
    this.#replyBytes += bytesOf(reply);
    this.#replies.push(reply);
    if (this.#flushing) return;
    this.#flushing = true;
    // The next tick comes after the microtasks of this turn, so their answers go in the same frame.
    process.nextTick(() => this.flush(targetRepliesBytes));
  }

  /** Returns the reason why an answer cannot be sent, or undefined. */
  #validateAnswer(bytes: number): string | undefined {
    const { maxFrameBytes, maxClientReplyBytes } = this.#limits;
    if (bytes > maxFrameBytes - 32) return `the answer of ${bytes} bytes does not fit a frame`;
    const waiting = this.#waitingReplyBytes;
    if (bytes <= shortAnswerBytes || waiting === 0 || waiting + bytes <= maxClientReplyBytes) return undefined;
    return `${waiting} bytes of answers wait to be read: ask for less at a time`;
  }

  get #waitingReplyBytes(): number {
    return this.#replyBytes + this.#connection.unsentBytes;
  }

  /** Returns the position after the answers that fit in the next frame, and stops counting them as waiting. */
  #endOfFrame(from: number): number {
    let bytes = 0;
    let last = 0;
    let to = from;
    while (to < this.#replies.length && bytes < targetRepliesBytes) {
      const next = bytesOf(this.#replies[to] as EncodedReply);
      if (to > from && Math.max(next, last) >= ownFrameBytes) break;
      bytes += next;
      last = next;
      to += 1;
    }
    this.#replyBytes -= bytes;
    return to;
  }

  /** Stops reading while the client has too many requests in flight; later ones wait in its socket. */
  #adjustReading(): void {
    const { maxClientRequests, maxClientRequestBytes } = this.#limits;
    const pause =
      this.#calls.size >= maxClientRequests ||
      this.#calls.bytes >= maxClientRequestBytes ||
      this.#waitingReplyBytes >= pauseAtReplyBytes;
    if (pause === this.#paused) return;
    this.#paused = pause;
    if (pause) this.#connection.pause();
    else this.#connection.resume();
  }

  #stalled(): void {
    const { unsentBytes } = this.#connection;
    const reason =
      unsentBytes > 0
        ? `the client does not read its answers: ${unsentBytes} bytes wait`
        : `the rest of a request did not come within ${this.#limits.silenceTimeoutMs} ms`;
    this.#connection.destroy({ reason, fault: true });
  }
}

/** Errors and empty answers count too, or a client that reads nothing could pile them up without end. */
function bytesOf({ payload, error }: EncodedReply): number {
  return Math.max(minReplyBytes, payload?.length ?? error?.length ?? 0);
}
