import { constants } from 'node:http2';
import type { ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type { Clock } from '@raft/core';
import { checksPerTimeout, strangerIdleMs } from '@raft/net/internal';
import type { ThrottledLog } from '@raft/net/internal';
import { Activity, isWriteBlocked } from './activity.js';
import type { MethodKind } from './internals.js';
import type { ResolvedLimits } from './limits.js';
import { RequestProgress } from './request-progress.js';

/**
 * Timeouts of silence for which a write may wait. The system accepts more only when a third of its buffer of up to 4 MiB
 * is free, which takes 45 s at 256 kbit/s.
 */
const blockedTimeouts = 12;

/** Bytes of requests and answers that the anonymous calls of one connection may hold together. */
const maxAnonymousBytes = 1024 * 1024;

/**
 * `isSending`: the other side has accepted bytes since the last check, or may be taking them from the system's buffer. `now` is in milliseconds of the clock. Returns
 * whether the connection is in use, and so has to be checked again.
 */
export type SendingCheck = (isSending: boolean, now: number) => boolean;

export interface ConnectionContext {
  readonly limits: ResolvedLimits;
  readonly clock: Clock;
  readonly log: ThrottledLog;
  /** Milliseconds between two checks. */
  readonly stepMs: number;
  /** The connections that are checked. An idle one leaves this set, so that thousands of them take no time. */
  readonly inUse: Set<AcceptedConnection>;
}

interface OpenStream {
  readonly stream: ServerHttp2Stream;
  readonly kind: MethodKind;
  /** See `AnonymousCalls`. */
  readonly isAnonymous: boolean;
  readonly progress: RequestProgress;
  /** Bytes of requests that grpc-js or a unary handler holds. */
  heldBytes: number;
  /** The first check since which the stream has waited for the other side without progress. */
  stalledSince: number | undefined;
  /** The first check since which it has waited for the rest of one message, in either direction. */
  incompleteSince?: number | undefined;
  /** The first check that has found that it {@link holdsStatus}. */
  statusHeldSince?: number;
  /** An earlier check has found it {@link isLeftOver}. */
  wasLeftOver?: boolean;
}

/** Holds a connection that another process has opened, and all its streams, to the limits of time and size. */
export class AcceptedConnection {
  readonly socket: Socket;
  /** Whether it has carried a node's stream, or a call that was not anonymous. */
  isKnown = false;
  /** See {@link reportOn}. */
  reportStream: Writable | undefined;
  readonly #name: string;
  readonly #context: ConnectionContext;
  readonly #activity: Activity;
  readonly #streams = new Set<OpenStream>();
  readonly #checks = new Set<SendingCheck>();
  /** Set once the other side has begun HTTP/2. */
  #session: ServerHttp2Session | undefined;
  /** When it was accepted, later when it was last checked. */
  #usedAt: number;
  #heldBytes = 0;
  #hadStream = false;
  #isPinging = false;
  #isDismissed = false;
  #closesAt: number | undefined;

  constructor(socket: Socket, name: string, context: ConnectionContext) {
    this.socket = socket;
    this.#name = name;
    this.#context = context;
    this.#usedAt = context.clock.now();
    this.#activity = new Activity(socket, this.#usedAt);
    this.#wake();
  }

  get idleMs(): number {
    if (this.#hadStream && !this.isKnown) return strangerIdleMs;
    return this.#context.inUse.has(this) ? 0 : this.#context.clock.now() - this.#usedAt;
  }

  /** Bytes of answers that the other side has not accepted yet. */
  get unsentBytes(): number {
    let bytes = 0;
    for (const { stream } of this.#streams) bytes += stream.writableLength;
    return bytes;
  }

  established(session: ServerHttp2Session): void {
    this.#session = session;
  }

  /** Takes a stream that grpc-js has just begun to serve. */
  opened(stream: ServerHttp2Stream, kind: MethodKind, isAnonymous: boolean): void {
    const progress = new RequestProgress();
    const open: OpenStream = { stream, kind, isAnonymous, progress, heldBytes: 0, stalledSince: undefined };
    this.#hadStream = true;
    this.#streams.add(open);
    this.#wake();
    stream.on('data', (chunk: Buffer) => this.#onData(open, chunk));
    // The answer is another message, with its own time.
    stream.on('end', () => (open.incompleteSince = undefined));
    // It may be left over from now on. The other kinds keep their connection in use until they have ended.
    if (kind === 'bidi') stream.on('finish', () => this.#wake());
    stream.on('close', () => {
      this.#streams.delete(open);
      this.#heldBytes -= open.heldBytes;
    });
  }

  /** Writes empty messages to `stream` while a large message is arriving, because pings are queued behind it. */
  reportOn(stream: Writable): void {
    this.reportStream = stream;
    // Do not retain a closed stream, which may hold half a message.
    stream.once('close', () => {
      if (this.reportStream === stream) this.reportStream = undefined;
    });
  }

  /** Calls `check` regularly while the connection is in use, until the returned function is called. */
  observe(check: SendingCheck): () => void {
    this.#checks.add(check);
    return () => void this.#checks.delete(check);
  }

  /**
   * This side has rejected or ended a stream. The connection is closed after that status unless it has other streams:
   * it would keep a place that no limit of clients counts.
   */
  dismiss(): void {
    this.#isDismissed = true;
    this.#wake();
  }

  /** Closes at once, with a line in the log. */
  fail(reason: string): void {
    if (this.socket.destroyed) return;
    this.#context.log('socket', 10, 'warn', `closed the connection from ${this.#name}: ${reason}`);
    this.socket.destroy();
  }

  /** `isLate`: this process was blocked, so bytes may have arrived that it has not read. */
  check(now: number, isLate: boolean): void {
    const { limits, stepMs } = this.#context;
    if (this.#session === undefined) {
      // A handshake of TLS has the same deadline and a more exact line in the log, so it gets a step's lead.
      const isOver = !isLate && now - this.#usedAt >= limits.handshakeTimeoutMs + stepMs;
      if (isOver) this.fail(`no handshake within ${limits.handshakeTimeoutMs} ms`);
      return;
    }
    this.#usedAt = now;
    const progress = this.#activity.check(now, isLate);
    const { silentMs, isReceiving } = progress;
    const isPatient = isWriteBlocked(this.socket) && silentMs < blockedTimeouts * limits.silenceTimeoutMs;
    const isSending = progress.isSending || isPatient;
    if (isReceiving && this.reportStream?.writable === true) this.reportStream.write(new Uint8Array(0));
    let isServed = false;
    for (const check of this.#checks) isServed = check(isSending || isLate, now) || isServed;
    isServed = this.#checkAnonymous() || isServed;
    let isAwaited = false;
    for (const open of this.#streams) {
      // On a slow link a stream may wait for the bytes of the others.
      isAwaited = this.#checkStream(open, now, isReceiving || isSending || isLate) || isAwaited;
      if (!isLate && now - (open.incompleteSince ?? now) > limits.frameTimeoutMs) {
        return this.fail(`a message was not complete within ${limits.frameTimeoutMs} ms`);
      }
      isServed ||= open.kind === 'unary' && !open.stream.writableEnded;
    }
    // A stream that waits for the other side has a deadline of its own.
    if (isAwaited) return;
    if (!isServed) this.#onIdle(this.#session, now);
    else if (this.#isPinging && !isPatient && silentMs > limits.silenceTimeoutMs - stepMs) this.socket.destroy();
    else if (silentMs >= limits.silenceTimeoutMs / checksPerTimeout) this.#ping(this.#session);
  }

  /**
   * A paused stream takes a whole window of flow control, which is made for the entries of peers, and what arrives for
   * it wakes no check. Returns whether an anonymous stream is paused.
   */
  #checkAnonymous(): boolean {
    const anonymous = [...this.#streams].filter(({ isAnonymous }) => isAnonymous);
    let bytes = 0;
    for (const { stream, heldBytes } of anonymous) bytes += heldBytes + stream.readableLength + stream.writableLength;
    if (bytes <= maxAnonymousBytes) {
      // After its status, grpc-js discards what a stream brings.
      for (const { stream } of anonymous) if (stream.writableEnded) stream.resume();
      return anonymous.some(({ stream }) => stream.isPaused() && !stream.readableEnded);
    }
    const reason = `they hold ${bytes} bytes, at most ${maxAnonymousBytes} are allowed`;
    this.#context.log('socket', 10, 'warn', `ended the anonymous calls from ${this.#name}: ${reason}`);
    for (const { stream } of anonymous) reset(stream, constants.NGHTTP2_ENHANCE_YOUR_CALM);
    return false;
  }

  #onIdle(session: ServerHttp2Session, now: number): void {
    this.#isDismissed &&= [...this.#streams].every(({ stream }) => stream.writableEnded);
    if (!this.#isDismissed) {
      this.#context.inUse.delete(this);
    } else if (this.#closesAt === undefined) {
      // The other side gets a moment to read its status and to close by itself.
      this.#closesAt = now + this.#context.stepMs;
      session.close();
    } else if (now >= this.#closesAt) {
      this.socket.destroy();
    }
  }

  /** Returns whether the stream waits for the other side: for the rest of a request, or for an answer to be read. */
  #checkStream(open: OpenStream, now: number, isMoving: boolean): boolean {
    const { stream, kind, progress } = open;
    if (isLeftOver(open)) return this.#release(open, now);
    const isIncomplete = kind === 'bidi' ? progress.partialBytes > 0 : !stream.readableEnded;
    const lacksRequest = isIncomplete && !stream.isPaused() && !stream.writableEnded;
    // A pipelined stream has its own check for the answers.
    const isUnread = kind !== 'bidi' && stream.writableLength > 0;
    const isAwaited = lacksRequest || isUnread;
    open.stalledSince = isAwaited && !isMoving ? (open.stalledSince ?? now) : undefined;
    open.incompleteSince = isAwaited ? (open.incompleteSince ?? now) : undefined;
    const { silenceTimeoutMs } = this.#context.limits;
    if (now - (open.stalledSince ?? now) < silenceTimeoutMs) return isAwaited;
    if (isUnread) this.fail(`the client does not read its answers: ${this.unsentBytes} bytes wait`);
    else if (kind === 'bidi') this.fail(`the rest of a request did not come within ${silenceTimeoutMs} ms`);
    else reset(stream, constants.NGHTTP2_CANCEL);
    return true;
  }

  /** Resets a left-over stream at the second check, so that its status can leave first. Returns whether it waits for that. */
  #release(open: OpenStream, now: number): boolean {
    if (holdsStatus(open.stream)) {
      open.statusHeldSince ??= now;
      if (now - open.statusHeldSince < this.#context.limits.silenceTimeoutMs) return true;
    }
    if (open.wasLeftOver !== true) return (open.wasLeftOver = true);
    const unread = open.stream.writableLength;
    if (unread > 0) {
      const reason = `it has ended with ${unread} bytes of answers unread`;
      this.#context.log('socket', 10, 'warn', `reset a stream from ${this.#name}: ${reason}`);
    }
    reset(open.stream, unread > 0 ? constants.NGHTTP2_CANCEL : constants.NGHTTP2_NO_ERROR);
    return false;
  }

  #onData(open: OpenStream, chunk: Uint8Array): void {
    if (open.stream.closed) return;
    this.#wake();
    open.stalledSince = undefined;
    const unlessComplete = open.progress.partialBytes + chunk.length;
    open.progress.push(chunk);
    if (open.kind === 'bidi' && open.progress.partialBytes < unlessComplete) open.incompleteSince = undefined;
    const heldBytes = open.kind === 'bidi' ? open.progress.partialBytes : open.heldBytes + chunk.length;
    this.#heldBytes += heldBytes - open.heldBytes;
    open.heldBytes = heldBytes;
    const { limits, log } = this.#context;
    const maxBytes = limits.maxClientRequestBytes + limits.maxMessageBytes;
    if (this.#heldBytes <= maxBytes || heldBytes === 0) return;
    log('socket', 10, 'warn', `refused a request from ${this.#name}: more than ${maxBytes} bytes are in flight`);
    this.#heldBytes -= heldBytes;
    open.heldBytes = 0;
    // Clients of gRPC report this code as RESOURCE_EXHAUSTED.
    reset(open.stream, constants.NGHTTP2_ENHANCE_YOUR_CALM);
  }

  #ping(session: ServerHttp2Session): void {
    if (this.#isPinging || session.destroyed) return;
    this.#isPinging = true;
    session.ping(() => (this.#isPinging = false));
  }

  #wake(): void {
    if (!this.socket.destroyed) this.#context.inUse.add(this);
  }
}

/**
 * Whether this side has ended a stream that stays open, as at its deadline or for a bad message. grpc-js keeps its
 * requests, and the answers of a pipelined client, though no limit counts them any more.
 */
function isLeftOver({ stream, kind }: OpenStream): boolean {
  if (!stream.writableEnded) return false;
  return stream.writableLength > 0 ? kind === 'bidi' : !stream.readableEnded;
}

/** Whether only the status is still to be sent. On a slow link it waits for flow control, or behind other streams. */
function holdsStatus(stream: ServerHttp2Stream): boolean {
  if (stream.closed || !stream.headersSent || stream.writableLength > 0) return false;
  return stream.sentTrailers === undefined && stream.sentHeaders['grpc-status'] === undefined;
}

/** Ends a stream whose request must not reach its handler, even if the last bytes have arrived. */
function reset(stream: ServerHttp2Stream, code: number): void {
  stream.close(code);
  stream.destroy();
}
