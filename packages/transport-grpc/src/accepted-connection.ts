import { constants } from 'node:http2';
import type { ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type { Clock } from '@raft/core';
import { checksPerTimeout, strangerIdleMs, WaitingCalls } from '@raft/net/internal';
import type { ThrottledLog } from '@raft/net/internal';
import { Activity, isWriteBlocked } from './activity.js';
import type { MethodKind } from './internals.js';
import { maxStreams, type ResolvedLimits } from './limits.js';
import { RequestProgress } from './request-progress.js';

/**
 * How long a write may stay blocked, in multiples of `silenceTimeoutMs`. The kernel accepts more data only once a third
 * of its send buffer (up to 4 MiB) is free, which takes 45 s at 256 kbit/s.
 */
const blockedTimeouts = 12;

/** Maximum total bytes of requests and responses buffered for the anonymous calls on one connection. */
const maxAnonymousBytes = 1024 * 1024;

/**
 * A periodic check. `isSending` is true if the other side has accepted data since the last check, or may still be
 * draining the kernel's send buffer. `now` is the clock time in milliseconds. Returns whether the connection is in use
 * and must be checked again.
 */
export type SendingCheck = (isSending: boolean, now: number) => boolean;

export interface ConnectionContext {
  readonly limits: ResolvedLimits;
  readonly clock: Clock;
  readonly log: ThrottledLog;
  /** Milliseconds between two checks. */
  readonly stepMs: number;
  /** The connections to check. Idle connections are removed, so that they cost no CPU time. */
  readonly inUse: Set<AcceptedConnection>;
}

interface OpenStream {
  readonly stream: ServerHttp2Stream;
  readonly kind: MethodKind;
  /** See `AnonymousCalls`. */
  readonly isAnonymous: boolean;
  readonly progress: RequestProgress;
  /** Request bytes buffered by grpc-js or held by a unary handler. */
  heldBytes: number;
  /** When a check first found the stream waiting for the other side without making progress. */
  stalledSince: number | undefined;
  /** When a check first found the stream waiting for the current message to complete, in either direction. */
  incompleteSince?: number | undefined;
  /** When a check first found {@link holdsStatus} to be true. */
  statusHeldSince?: number;
  /** Whether an earlier check found {@link isLeftOver} to be true. */
  wasLeftOver?: boolean;
}

/** Enforces time and size limits on an inbound connection and all of its streams. */
export class AcceptedConnection {
  readonly socket: Socket;
  /** Whether it has carried a node's stream, or a call that was not anonymous. */
  isKnown = false;
  /** See {@link reportOn}. */
  reportStream: Writable | undefined;
  /** Unary calls only. A pipelined stream has separate limits. */
  readonly waitingCalls: WaitingCalls;
  readonly #name: string;
  readonly #context: ConnectionContext;
  readonly #activity: Activity;
  readonly #streams = new Set<OpenStream>();
  readonly #checks = new Set<SendingCheck>();
  /** Set once the other side has sent its HTTP/2 settings. */
  #session: ServerHttp2Session | undefined;
  /** The time of the last check, or initially the time the connection was accepted. */
  #usedAt: number;
  #heldBytes = 0;
  #hadStream = false;
  #isPinging = false;
  #isDismissed = false;
  #closesAt: number | undefined;

  constructor(socket: Socket, name: string, context: ConnectionContext) {
    this.socket = socket;
    this.waitingCalls = new WaitingCalls(maxStreams, context.limits.maxClientRequestBytes);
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

  /** Response bytes that the other side has not accepted yet. */
  get unsentBytes(): number {
    let bytes = 0;
    for (const { stream } of this.#streams) bytes += stream.writableLength;
    return bytes;
  }

  established(session: ServerHttp2Session): void {
    this.#session = session;
  }

  /** Starts tracking a stream that grpc-js has just begun to serve. */
  opened(stream: ServerHttp2Stream, kind: MethodKind, isAnonymous: boolean): void {
    const progress = new RequestProgress();
    const open: OpenStream = { stream, kind, isAnonymous, progress, heldBytes: 0, stalledSince: undefined };
    this.#hadStream = true;
    this.#streams.add(open);
    this.#wake();
    stream.on('data', (chunk: Buffer) => this.#onData(open, chunk));
    // The response is a separate message, so it gets its own timeout.
    stream.on('end', () => (open.incompleteSince = undefined));
    // Resume checks in case the stream lingers after this side ends it. Other kinds of stream keep the connection in
    // use until they end.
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
   * Called after this side rejects or ends a stream. Unless it has other streams, the connection is closed after the
   * status is sent. Otherwise it would stay open without counting toward any client limit.
   */
  dismiss(): void {
    this.#isDismissed = true;
    this.#wake();
  }

  /** Logs the reason and closes the connection immediately. */
  fail(reason: string): void {
    if (this.socket.destroyed) return;
    this.#context.log('socket', 10, 'warn', `closed the connection from ${this.#name}: ${reason}`, {
      event: 'connection_closed',
    });
    this.socket.destroy();
  }

  /** Enforces the timeouts. `isLate` means that the event loop was blocked, so received data may still be unread. */
  check(now: number, isLate: boolean): void {
    const { limits, stepMs } = this.#context;
    if (this.#session === undefined) {
      // Wait one extra interval so that the TLS handshake timeout, which logs a more specific message, fires first.
      const isOver = !isLate && now - this.#usedAt >= limits.handshakeTimeoutMs + stepMs;
      if (isOver) this.fail(`no handshake within ${limits.handshakeTimeoutMs} ms`);
      return;
    }
    this.#usedAt = now;
    const progress = this.#activity.check(now, isLate);
    const { silentMs, isReceiving } = progress;
    const isInGracePeriod = isWriteBlocked(this.socket) && silentMs < blockedTimeouts * limits.silenceTimeoutMs;
    const isSending = progress.isSending || isInGracePeriod;
    if (isReceiving && this.reportStream?.writable === true) this.reportStream.write(new Uint8Array(0));
    let isServed = false;
    for (const check of this.#checks) isServed = check(isSending || isLate, now) || isServed;
    isServed = this.#checkAnonymous() || isServed;
    let isAwaited = false;
    for (const open of this.#streams) {
      // Progress on any stream counts, because on a slow link one stream can be queued behind the others.
      isAwaited = this.#checkStream(open, now, isReceiving || isSending || isLate) || isAwaited;
      if (!isLate && now - (open.incompleteSince ?? now) > limits.frameTimeoutMs) {
        return this.fail(`a message was not complete within ${limits.frameTimeoutMs} ms`);
      }
      isServed ||= open.kind === 'unary' && !open.stream.writableEnded;
    }
    // A stream that is waiting for the other side has its own deadline.
    if (isAwaited) return;
    if (!isServed) this.#onIdle(this.#session, now);
    else if (this.#isPinging && !isInGracePeriod && silentMs > limits.silenceTimeoutMs - stepMs) this.socket.destroy();
    else if (silentMs >= limits.silenceTimeoutMs / checksPerTimeout) this.#ping(this.#session);
  }

  /**
   * Limits the memory used by anonymous calls. A paused stream can buffer a full flow-control window, which is sized
   * for replication, and its incoming data does not trigger a check. Returns whether any anonymous stream is paused, in
   * which case checks must continue.
   */
  #checkAnonymous(): boolean {
    const anonymous = [...this.#streams].filter(({ isAnonymous }) => isAnonymous);
    let bytes = 0;
    for (const { stream, heldBytes } of anonymous) bytes += heldBytes + stream.readableLength + stream.writableLength;
    if (bytes <= maxAnonymousBytes) {
      // Drain streams that have ended. grpc-js discards data that arrives after it has sent the status.
      for (const { stream } of anonymous) if (stream.writableEnded) stream.resume();
      return anonymous.some(({ stream }) => stream.isPaused() && !stream.readableEnded);
    }
    const reason = `too much buffered data (${bytes} bytes, limit ${maxAnonymousBytes})`;
    this.#context.log('socket', 10, 'warn', `ended the anonymous calls from ${this.#name}: ${reason}`, {
      event: 'request_refused',
    });
    for (const { stream } of anonymous) reset(stream, constants.NGHTTP2_ENHANCE_YOUR_CALM);
    return false;
  }

  #onIdle(session: ServerHttp2Session, now: number): void {
    this.#isDismissed &&= [...this.#streams].every(({ stream }) => stream.writableEnded);
    if (!this.#isDismissed) {
      this.#context.inUse.delete(this);
    } else if (this.#closesAt === undefined) {
      // Give the other side one interval to read the status and close the connection.
      this.#closesAt = now + this.#context.stepMs;
      session.close();
    } else if (now >= this.#closesAt) {
      this.socket.destroy();
    }
  }

  /** Returns whether the stream is waiting for the other side to finish a request or to read a response. */
  #checkStream(open: OpenStream, now: number, isMoving: boolean): boolean {
    const { stream, kind, progress } = open;
    if (isLeftOver(open)) return this.#release(open, now);
    const isIncomplete = kind === 'bidi' ? progress.partialBytes > 0 : !stream.readableEnded;
    const lacksRequest = isIncomplete && !stream.isPaused() && !stream.writableEnded;
    // Pipelined streams have a separate check for unread responses.
    const isUnread = kind !== 'bidi' && stream.writableLength > 0;
    const isAwaited = lacksRequest || isUnread;
    open.stalledSince = isAwaited && !isMoving ? (open.stalledSince ?? now) : undefined;
    open.incompleteSince = isAwaited ? (open.incompleteSince ?? now) : undefined;
    const { silenceTimeoutMs } = this.#context.limits;
    if (now - (open.stalledSince ?? now) < silenceTimeoutMs) return isAwaited;
    if (isUnread) this.fail(`the client is not reading its responses (${this.unsentBytes} bytes pending)`);
    else if (kind === 'bidi') this.fail(`the rest of a request did not arrive within ${silenceTimeoutMs} ms`);
    else reset(stream, constants.NGHTTP2_CANCEL);
    return true;
  }

  /**
   * Resets a lingering stream on the second check, so that its status can be sent first. Returns whether the reset is
   * still pending.
   */
  #release(open: OpenStream, now: number): boolean {
    if (holdsStatus(open.stream)) {
      open.statusHeldSince ??= now;
      if (now - open.statusHeldSince < this.#context.limits.silenceTimeoutMs) return true;
    }
    if (open.wasLeftOver !== true) return (open.wasLeftOver = true);
    const unread = open.stream.writableLength;
    if (unread > 0) {
      const reason = `it ended with ${unread} bytes of unread responses`;
      /**
       * @event stream_reset A gRPC stream was reset, because the other side broke the protocol, stopped reading or
       * exceeded a [limit](docs/reference/limits.md#connections).
       */
      this.#context.log('socket', 10, 'warn', `reset a stream from ${this.#name}: ${reason}`, {
        event: 'stream_reset',
      });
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
    log('socket', 10, 'warn', `refused a request from ${this.#name}: more than ${maxBytes} bytes are in flight`, {
      event: 'request_refused',
    });
    this.#heldBytes -= heldBytes;
    open.heldBytes = 0;
    // gRPC clients report this code as RESOURCE_EXHAUSTED.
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
 * Whether a stream is still open after this side ended it, for example at its deadline or after a malformed message.
 * grpc-js keeps buffering its requests, and a pipelined client's responses, although they no longer count toward any
 * limit.
 */
function isLeftOver({ stream, kind }: OpenStream): boolean {
  if (!stream.writableEnded) return false;
  return stream.writableLength > 0 ? kind === 'bidi' : !stream.readableEnded;
}

/** Whether only the status remains to be sent. On a slow link, flow control or other streams can delay it. */
function holdsStatus(stream: ServerHttp2Stream): boolean {
  if (stream.closed || !stream.headersSent || stream.writableLength > 0) return false;
  return stream.sentTrailers === undefined && stream.sentHeaders['grpc-status'] === undefined;
}

/** Resets a stream so that its request never reaches the handler, even if it has been fully received. */
function reset(stream: ServerHttp2Stream, code: number): void {
  stream.close(code);
  stream.destroy();
}
