import { DecodeError } from '@raft/proto';
import { Code, EtcdError } from '../errors.js';
import type { Connection, OpenCall } from './connection.js';
import { bufferBytes, type Protocol } from './protocol.js';

/** What a request costs beyond its size. This also bounds the requests that run on after their client has canceled. */
const requestOverheadBytes = 1024;

export interface RequestConsumer extends OpenCall {
  /** A stream gets no further request while this is true. */
  readonly isBacklogged: boolean;
  /** `message` is undefined for an empty request body. The next request waits for {@link RequestReader.handled}. */
  onRequest(message: Buffer | undefined): void;
  /** The client of a stream will send no more requests. */
  onRequestsEnd(): void;
  end(error: unknown): void;
}

/** Reads the requests of one call one at a time, within the connection's memory limit. */
export class RequestReader {
  readonly #call: RequestConsumer;
  readonly #connection: Connection;
  readonly #protocol: Protocol;
  readonly #isUnary: boolean;
  /** `waiting` for capacity, `busy` while a request is queued or being handled, and `done` after the last one. */
  #state: 'reading' | 'waiting' | 'busy' | 'done' = 'reading';
  #hasAllInput = false;
  #isStopped = false;
  #reservedBytes = 0;
  #silentSince: number | undefined;
  #incompleteSince: number | undefined;

  constructor(call: RequestConsumer, connection: Connection, protocol: Protocol, isUnary: boolean) {
    this.#call = call;
    this.#connection = connection;
    this.#protocol = protocol;
    this.#isUnary = isUnary;
    protocol.input.on('data', this.#onData).on('end', this.#onEnd);
  }

  readonly #onData = (chunk: Buffer): void => {
    if (this.#isUnary && this.#state === 'busy') return;
    this.#silentSince = undefined;
    this.#protocol.reader.push(chunk);
    this.#read();
  };

  readonly #onEnd = (): void => {
    this.#hasAllInput = true;
    this.#read();
  };

  /** What the current request counts toward the connection's limit. */
  get reservedBytes(): number {
    return this.#reservedBytes;
  }

  /** Releases the memory of the current request, and reads the next one. */
  handled(): void {
    this.#state = 'reading';
    this.#release();
    if (!this.#isStopped) this.#read();
  }

  wake(): void {
    if (this.#state === 'waiting') this.#state = 'reading';
    this.#read();
  }

  /** Ends the call if the client takes too long to send a request. */
  check(now: number): void {
    if (!this.#isIncomplete) return;
    const { silenceTimeoutMs, frameTimeoutMs } = this.#connection.limits;
    // A client cannot send while its request waits for capacity.
    this.#silentSince = this.#state === 'waiting' ? undefined : (this.#silentSince ?? now);
    this.#incompleteSince ??= now;
    const isLate =
      now - (this.#silentSince ?? now) >= silenceTimeoutMs || now - this.#incompleteSince >= frameTimeoutMs;
    if (isLate) this.#call.end(new EtcdError(Code.deadlineExceeded, 'timed out waiting for the rest of the request'));
  }

  /** A request that is being handled keeps its memory until {@link handled}. */
  stop(): void {
    this.#isStopped = true;
    if (this.#state !== 'busy') this.#release();
    // Discard the rest of the request, so that the connection stays usable. Listeners would keep the call in memory.
    this.#protocol.input.off('data', this.#onData).off('end', this.#onEnd);
    if (this.#protocol.input.isPaused()) this.#protocol.input.resume();
  }

  /** A stream may be idle between requests. */
  get #isIncomplete(): boolean {
    if (this.#state !== 'reading') return this.#state === 'waiting';
    return this.#isUnary || this.#reservedBytes > 0 || (this.#protocol.reader.length > 0 && !this.#call.isBacklogged);
  }

  #read(): void {
    const { input, reader } = this.#protocol;
    try {
      if (this.#state === 'reading' && !this.#isStopped) this.#readMessage();
    } catch (error) {
      this.#call.end(error);
    }
    const isReceiving = this.#state === 'reading' && this.#reservedBytes > 0;
    if (!this.#isStopped && !isReceiving && reader.length >= bufferBytes) input.pause();
    else if (input.isPaused()) input.resume();
  }

  #readMessage(): void {
    const { reader } = this.#protocol;
    if (!this.#isUnary && this.#reservedBytes === 0 && this.#call.isBacklogged) return;
    const size = reader.nextSize();
    if (size !== undefined && this.#reservedBytes === 0) {
      if (!this.#connection.reserve(this.#call, size + requestOverheadBytes)) return void (this.#state = 'waiting');
      this.#reservedBytes = size + requestOverheadBytes;
    }
    const message = size === undefined ? undefined : reader.take();
    if (message === undefined) {
      if (!this.#hasAllInput) return;
      if (reader.length > 0) throw new DecodeError('the request is truncated');
      if (!this.#isUnary) {
        this.#state = 'done';
        return this.#call.onRequestsEnd();
      }
    }
    // The size of a JSON request may have been an upper bound, which a call that waits must not keep.
    const excess = this.#reservedBytes - requestOverheadBytes - (message?.length ?? 0);
    if (excess > 0) this.#release(excess);
    this.#state = 'busy';
    this.#silentSince = this.#incompleteSince = undefined;
    this.#call.onRequest(message);
  }

  #release(bytes: number = this.#reservedBytes): void {
    this.#connection.release(bytes);
    this.#reservedBytes -= bytes;
  }
}
