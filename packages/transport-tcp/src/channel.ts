import { ChannelError } from '@raft/core';
import type { Address, Channel, ChannelErrorCode, Clock, Logger, Random, RequestOptions } from '@raft/core';
import { decodeReplies, encodeCalls } from '@raft/proto';
import type { Hello } from '@raft/proto';
import { Backoff, Requests } from '@raft/net/internal';
import type { Connection } from './connection.js';
import { dial } from './dial.js';
import type { DialEnd, Dialled } from './dial.js';
import { FrameError, FrameKind } from './frame.js';
import { ownBytes } from './bytes.js';
import type { Limits } from './limits.js';
import type { Sockets } from './sockets.js';

export interface ChannelContext {
  readonly hello: (token: string | undefined) => Hello;
  readonly limits: Limits;
  readonly maxRequests: number;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random: Random;
  readonly sockets: Sockets;
}

/** Most bytes that the encoding adds to a request's payload. */
const callOverheadBytes = 32;
/** A connection that was open this long counts as a success. */
const stableMs = 1000;
/** Fewer requests are not worth a system call before the end of the turn. */
const minEarlyRequests = 32;

/** Sends many requests over one connection, which opens when it is needed. */
export class TcpChannel implements Channel {
  readonly #address: Address;
  readonly #token: string | undefined;
  readonly #context: ChannelContext;
  readonly #backoff: Backoff;
  readonly #requests: Requests;
  #flushing = false;
  /** Requests since the last flush. */
  #unflushed = 0;
  #dialled: Dialled | undefined;
  /** Set while requests can be sent. */
  #connection: Connection | undefined;
  #openedAt = 0;
  /** No attempt is made before `until`. `reason` and `code` are those of the failure. */
  #pause:
    | {
        readonly until: number;
        readonly reason: string;
        readonly code: ChannelErrorCode;
        readonly failure: DialEnd['failure'];
      }
    | undefined;
  #closed = false;

  constructor(address: Address, context: ChannelContext, token: string | undefined) {
    this.#address = address;
    this.#token = token;
    this.#context = context;
    this.#backoff = new Backoff(context.limits.minBackoffMs, context.limits.maxBackoffMs, context.random);
    this.#requests = new Requests({
      address,
      clock: context.clock,
      headerBytes: 0,
      isReceiving: () => this.#dialled?.isReceiving === true,
      receivedBytes: () => this.#dialled?.receivedBytes,
      wake: () => this.#flushSoon(),
    });
  }

  get closed(): boolean {
    return this.#closed;
  }

  request(payload: Uint8Array, options: RequestOptions = {}): Promise<Uint8Array> {
    const rejection = this.#validate(payload, options);
    if (rejection !== undefined) return Promise.reject(rejection);
    const answer = this.#requests.add(payload, options);
    if (this.#connection !== undefined) this.#send();
    else if (this.#dialled === undefined) this.#dial();
    return answer;
  }

  close(): void {
    this.#closed = true;
    this.#dialled?.destroy('the channel was closed');
    this.#connection = undefined;
    this.#requests.failAll('RAFT_CHANNEL_LOST', `the channel to ${this.#address} was closed`);
  }

  /** Returns the error of a request that cannot be queued. */
  #validate(payload: Uint8Array, options: RequestOptions): ChannelError | undefined {
    const { clock, limits, maxRequests } = this.#context;
    if (this.#closed) return new ChannelError('RAFT_CHANNEL_LOST', `the channel to ${this.#address} is closed`, 'no');
    if (options.signal?.aborted === true) return new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no');
    if (payload.length > limits.maxFrameBytes - callOverheadBytes) {
      const message = `a request of ${payload.length} bytes does not fit a frame: send at most ${limits.maxFrameBytes - callOverheadBytes}`;
      return new ChannelError('RAFT_CHANNEL_REFUSED', message, 'no');
    }
    const { queuedBytes, size } = this.#requests;
    const unsentBytes = queuedBytes + (this.#connection?.unsentBytes ?? 0);
    if (size >= maxRequests || (unsentBytes > 0 && unsentBytes + payload.length > limits.maxQueuedBytes)) {
      const message = `${size} requests and ${unsentBytes} bytes wait for ${this.#address}: wait for answers`;
      return new ChannelError('RAFT_CHANNEL_BUSY', message, 'no');
    }
    if (this.#pause !== undefined && clock.now() < this.#pause.until) {
      return new ChannelError(this.#pause.code, this.#pause.reason, 'no', { failure: this.#pause.failure });
    }
    return undefined;
  }

  #dial(): void {
    const { hello, limits, clock, sockets } = this.#context;
    try {
      this.#dialled = dial({
        address: this.#address,
        hello: hello(this.#token),
        limits,
        clock,
        sockets,
        opened: (connection) => this.#onOpen(connection),
        frame: (kind, payload) => this.#onFrame(kind, payload),
        closed: (end) => this.#onClosed(end),
      });
    } catch (error) {
      // A malformed address looks to the caller like an unreachable one.
      this.#requests.failAll('RAFT_CHANNEL_LOST', error instanceof Error ? error.message : String(error));
    }
  }

  #onOpen(connection: Connection): void {
    this.#connection = connection;
    this.#openedAt = this.#context.clock.now();
    this.#pause = undefined;
    this.#flush();
  }

  #onClosed(end: DialEnd): void {
    const { clock, logger } = this.#context;
    this.#dialled = undefined;
    this.#connection = undefined;
    if (this.#closed) return;
    const what = end.refused ? 'refused by' : end.opened ? 'lost the connection to' : 'cannot reach';
    const reason = `${what} ${this.#address}: ${end.reason}`;
    const code = end.refused ? 'RAFT_CHANNEL_REFUSED' : 'RAFT_CHANNEL_LOST';
    logger(end.fault ? 'warn' : 'debug', reason);
    const now = clock.now();
    if (end.opened && now - this.#openedAt >= stableMs) this.#backoff.reset();
    else this.#pause = { until: now + this.#backoff.next(), reason, code, failure: end.failure };
    this.#requests.failAll(code, reason, end.failure);
  }

  #onFrame(kind: number, payload: Uint8Array): void {
    if (kind !== FrameKind.replies) throw new FrameError(`a frame of kind ${kind} does not belong here`);
    for (const { id, payload: answer, error } of decodeReplies(ownBytes(payload)))
      this.#requests.receive(id, answer, error);
  }

  /**
   * Sends a burst in parts, so that the server works on the first while this process makes the rest: otherwise each would
   * wait for the other. The more requests the server has already, the larger the parts.
   */
  #send(): void {
    if (++this.#unflushed >= Math.max(minEarlyRequests, this.#requests.size / 8)) this.#flush();
    else this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    // The next tick comes after the microtasks of this turn, so their requests go in the same frame.
    process.nextTick(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    this.#unflushed = 0;
    const connection = this.#connection;
    if (connection === undefined) return;
    for (let calls = this.#requests.take(); calls !== undefined; calls = this.#requests.take()) {
      connection.write(FrameKind.calls, encodeCalls(calls));
      this.#dialled?.wrote();
    }
  }
}
