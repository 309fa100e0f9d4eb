import { ChannelError } from '@raft/core';
import type { Address, Channel, ChannelErrorCode, Logger, Random, RequestOptions } from '@raft/core';
import { decodeReplies, encodeCalls } from '@raft/proto';
import type { Hello } from '@raft/proto';
import { Backoff, Requests } from '@raft/net/internal';
import type { DialledLink, LinkEnd } from '@raft/net/internal';
import { dial } from './dial.js';
import type { ClientStream, DialContext } from './dial.js';
import { StreamWriter } from './writer.js';

export interface ChannelContext extends DialContext {
  readonly hello: (token: string | undefined) => Hello;
  /** The method of the stream: `/package.Service/Method`. */
  readonly callPath: string;
  readonly maxRequests: number;
  readonly logger: Logger;
  readonly random: Random;
}

/** Most bytes that the encoding adds to a request's payload. */
const requestHeaderBytes = 32;
/** A stream that was open this long counts as a success and resets the pauses. */
const stableMs = 1000;
/** An answer keeps its whole batch in memory. It is copied out of one with more bytes than this. */
const maxSharedBytes = 256 * 1024;
const nothing = new Uint8Array(0);

/** The client's side of a pipelined stream. */
export class GrpcChannel implements Channel {
  readonly #address: Address;
  readonly #name: string;
  readonly #token: string | undefined;
  readonly #context: ChannelContext;
  readonly #backoff: Backoff;
  readonly #requests: Requests;
  #dialled: DialledLink | undefined;
  /** Set while requests can be written. */
  #writer: StreamWriter | undefined;
  #openedAt = 0;
  /** No attempt is made before `until`. `reason` is that of the failure. */
  #pause: Pick<LinkEnd, 'reason' | 'failure'> & { readonly until: number } = { until: -Infinity, reason: '' };
  /** Empty messages, by which the server reports that a long request is arriving. Bytes would count pings too. */
  #reports = 0;
  #closed = false;

  constructor(address: Address, context: ChannelContext, token: string | undefined) {
    this.#address = address;
    this.#name = `the channel to ${address}`;
    this.#token = token;
    this.#context = context;
    this.#backoff = new Backoff(context.limits.minBackoffMs, context.limits.maxBackoffMs, context.random);
    this.#requests = new Requests({
      address,
      clock: context.clock,
      headerBytes: requestHeaderBytes,
      isReceiving: () => this.#dialled?.isReceiving === true,
      receivedBytes: () => this.#dialled?.receivedBytes,
      receivedReports: () => this.#reports,
      wake: () => this.#writer?.wake(),
    });
  }

  get closed(): boolean {
    return this.#closed;
  }

  request(payload: Uint8Array, options: RequestOptions = {}): Promise<Uint8Array> {
    const rejection = this.#validate(payload, options.signal);
    if (rejection !== undefined) return Promise.reject(rejection);
    const answer = this.#requests.add(payload, options);
    if (this.#writer !== undefined) this.#writer.wake();
    else if (this.#dialled === undefined) this.#dial();
    return answer;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#dialled === undefined) this.#failAll('RAFT_CHANNEL_LOST', 'it was closed');
    else this.#dialled.destroy('it was closed');
  }

  /** Returns the error of a request that cannot be queued. */
  #validate(payload: Uint8Array, signal: AbortSignal | undefined): ChannelError | undefined {
    const { limits, maxRequests, clock } = this.#context;
    const to = this.#name;
    if (this.#closed) return unsent('RAFT_CHANNEL_LOST', `${to} is closed`);
    if (signal?.aborted === true) return unsent('RAFT_ABORTED', 'the request was aborted before it was sent');
    if (payload.length > limits.maxMessageBytes - requestHeaderBytes) {
      const message = `a request of ${payload.length} bytes is too large: at most ${limits.maxMessageBytes} fit a message`;
      return unsent('RAFT_CHANNEL_REFUSED', message);
    }
    const bytes = this.#requests.queuedBytes + (this.#writer?.unsentBytes ?? 0);
    if (bytes > 0 && bytes + payload.length > limits.maxQueuedBytes) {
      return unsent('RAFT_CHANNEL_BUSY', `${bytes} bytes wait to be sent on ${to}: wait for answers`);
    }
    if (this.#requests.size >= maxRequests) {
      return unsent('RAFT_CHANNEL_BUSY', `${maxRequests} requests wait for answers on ${to}: wait for some`);
    }
    if (this.#dialled === undefined && clock.now() < this.#pause.until) {
      const { reason, failure } = this.#pause;
      return new ChannelError('RAFT_CHANNEL_LOST', `${to} is not connected: ${reason}`, 'no', { failure });
    }
    return undefined;
  }

  #dial(): void {
    try {
      this.#dialled = dial({
        ...this.#context,
        address: this.#address,
        path: this.#context.callPath,
        hello: this.#context.hello(this.#token),
        opened: (stream) => this.#onOpen(stream),
        message: (bytes) => this.#onReplies(bytes),
        receiving: (stream) => void stream.write(nothing),
        closed: (end) => this.#onClosed(end),
      });
    } catch (error) {
      // A malformed address looks to the caller like an unreachable one.
      this.#failAll('RAFT_CHANNEL_LOST', error instanceof Error ? error.message : String(error));
    }
  }

  #onOpen(stream: ClientStream): void {
    this.#writer = new StreamWriter(stream, () => this.#nextMessage());
    this.#openedAt = this.#context.clock.now();
    this.#writer.flush();
  }

  #onClosed(end: LinkEnd): void {
    const { clock, logger } = this.#context;
    this.#dialled = undefined;
    this.#writer?.stop();
    this.#writer = undefined;
    if (end.opened && clock.now() - this.#openedAt >= stableMs) this.#backoff.reset();
    else this.#pause = { until: clock.now() + this.#backoff.next(), reason: end.reason, failure: end.failure };
    if (!this.#closed) {
      const what = end.opened ? 'lost the connection to' : end.refused ? 'refused by' : 'cannot reach';
      logger('debug', `${what} ${this.#address}: ${end.reason}`);
    }
    this.#failAll(end.refused ? 'RAFT_CHANNEL_REFUSED' : 'RAFT_CHANNEL_LOST', end.reason, end.failure);
  }

  #onReplies(bytes: Uint8Array): void {
    if (bytes.length === 0) this.#reports++;
    for (const { id, payload, error } of decodeReplies(bytes)) {
      const isCopied = payload !== undefined && bytes.length > maxSharedBytes && payload.length < bytes.length / 2;
      const answer = isCopied ? payload.slice() : payload;
      this.#requests.receive(id, answer, error && `refused by ${this.#address}: ${error}`);
    }
  }

  #nextMessage(): Uint8Array | undefined {
    const calls = this.#requests.take();
    return calls && encodeCalls(calls);
  }

  #failAll(code: ChannelErrorCode, reason: string, failure?: LinkEnd['failure']): void {
    this.#requests.failAll(code, `${this.#name} was lost: ${reason}`, failure);
  }
}

function unsent(code: ChannelErrorCode, message: string): ChannelError {
  return new ChannelError(code, message, 'no');
}
