import { type Caller, AbortedError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { DecodeError } from '@raft/proto';
import type { ClientRole } from '@raft/service';
import type { EtcdContext } from '../context.js';
import { Code, EtcdError, etcdError, toEtcdError, unknownOutcome } from '../errors.js';
import type { EtcdStream, Method, StreamHandler } from '../method.js';
import type { Connection, OpenCall, PortLimits } from './connection.js';
import type { Protocol } from './protocol.js';

/** A complete request in the server's queue. */
export interface QueuedRequest {
  readonly call: Call;
  readonly message: Buffer | undefined;
  readonly requests: 1;
  readonly bytes: number;
  readonly isUrgent: boolean;
}

export interface CallHost {
  readonly context: EtcdContext;
  readonly limits: PortLimits;
  enqueue(request: QueuedRequest): void;
}

export interface CallMetadata {
  readonly caller: Caller | undefined;
  /** The time that the client allows in milliseconds, or 0 if it has no deadline. */
  readonly clientTimeoutMs: number;
  readonly requiresLeader: boolean;
}

/** What a request costs beyond its size. This also bounds the requests that run on after their client has canceled. */
const requestOverheadBytes = 1024;
/** A stream stops reading, or reports that it is not writable, once it has buffered this much. */
const bufferBytes = 64 * 1024;
const maxLeaderlessMs = 2500;

/** Runs one method for a client: reads its requests one at a time, and sends the responses with backpressure. */
export class Call implements EtcdStream<unknown>, OpenCall {
  timeoutMs: number;
  waitedMs = 0;
  readonly #deadline: number;
  readonly #requiresLeader: boolean;
  readonly #host: CallHost;
  readonly #connection: Connection;
  readonly #protocol: Protocol;
  readonly #method: Method;
  readonly #caller: Caller | undefined;
  #handler: StreamHandler<unknown> | undefined;
  #controller: AbortController | undefined;
  /** `busy` while a request is queued or being handled, and `done` after the last one. */
  #input: 'reading' | 'waiting' | 'busy' | 'done' = 'reading';
  #hasAllInput = false;
  #hasStarted = false;
  #isEnded = false;
  #isClosed = false;
  #needsDrain = false;
  #requestBytes = 0;
  #unreadBytes = 0;
  #reservedBytes = 0;
  #waitingForRoom: (() => void)[] | undefined;
  #leaderlessSince: number | undefined;
  #silentSince: number | undefined;
  #incompleteSince: number | undefined;

  constructor(host: CallHost, connection: Connection, protocol: Protocol, method: Method, metadata: CallMetadata) {
    this.#host = host;
    this.#connection = connection;
    this.#protocol = protocol;
    this.#method = method;
    this.#caller = metadata.caller;
    // Respond before the client's deadline. Some clients retry a write when that passes, although it may be applied.
    const allowedMs = Math.ceil(0.9 * metadata.clientTimeoutMs);
    this.timeoutMs = host.context.service.timeout(allowedMs);
    this.#deadline = allowedMs === 0 ? Infinity : realTime.now() + allowedMs;
    this.#requiresLeader = metadata.requiresLeader;
    connection.calls.add(this);
    protocol.output.on('close', () => this.closed());
    protocol.input.on('data', (chunk: Buffer) => {
      if (this.#isEnded || (this.#input !== 'reading' && this.#input !== 'waiting' && 'handle' in method)) return;
      this.#silentSince = undefined;
      protocol.reader.push(chunk);
      this.#read();
    });
    protocol.input.on('end', () => {
      this.#hasAllInput = true;
      this.#read();
    });
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#isEnded) this.#controller.abort();
    return this.#controller.signal;
  }

  get isWritable(): boolean {
    const isWritable = !this.#isEnded && this.#unreadBytes < bufferBytes && this.#connection.mayWrite(this);
    this.#needsDrain ||= !isWritable;
    return isWritable;
  }

  authorize(role: ClientRole): void {
    this.#host.context.authorize(role, this.#caller);
  }

  logRejection(reason: string): void {
    this.#caller?.logRejection(reason);
  }

  async whenRoom(bytes: number): Promise<void> {
    // `bytes` is an estimate, so the responses that were built during the wait may have used up the capacity.
    do {
      this.#reserveReply(0);
      while (!this.#isEnded && !this.#connection.mayWrite(this)) {
        await new Promise<void>((resolve) => (this.#waitingForRoom ??= []).push(resolve));
      }
      if (this.#isEnded) throw new AbortedError('the call has ended');
      this.#reserveReply(bytes);
      await new Promise<void>((resolve) => this.#host.context.service.answers.schedule(undefined, bytes, resolve));
    } while (this.#isEnded || this.#connection.isBacklogged);
  }

  send(response: unknown): void {
    if (this.#isEnded || !this.#checkRole()) return;
    const bytes = this.#protocol.encode(this.#method.response, response);
    this.#addUnread(bytes.length);
    this.#reserveReply(0);
    this.#needsDrain ||= this.#unreadBytes >= bufferBytes;
    this.#protocol.begin();
    this.#protocol.output.write(bytes, () => {
      this.#addUnread(-bytes.length);
      if (this.#needsDrain) this.wake();
    });
  }

  end(error?: unknown): void {
    if (this.#isEnded) return;
    this.#protocol.end(error === undefined ? undefined : this.#statusOf(error));
    this.#ended();
  }

  /** Handles a request that has left the server's queue. `message` is undefined for an empty request body. */
  start({ message }: QueuedRequest, waitedMs: number): void {
    this.waitedMs = waitedMs;
    if (this.#lacksLeader && 'handle' in this.#method) return this.reject(etcdError('noLeader'));
    const enabling = this.#isEnded ? undefined : this.#host.context.enable(this.#method);
    if (enabling === undefined) return this.#handle(message);
    enabling.then(
      () => this.#handle(message),
      (error: unknown) => this.reject(error),
    );
  }

  /** Fails the current request. */
  reject(error: unknown): void {
    this.end(error);
    this.#handled();
  }

  wake(): void {
    if (this.#isEnded) return;
    for (const resolve of this.#waitingForRoom?.splice(0) ?? []) resolve();
    if (this.#input === 'waiting') this.#input = 'reading';
    this.#read();
    if (!this.#needsDrain || !this.isWritable) return;
    this.#needsDrain = false;
    this.#guard(() => this.#handler?.onDrain?.());
  }

  check(now: number): void {
    if (this.#isEnded || (this.#handler !== undefined && !this.#checkRole())) return;
    // A client that asks for a leader wants to leave a partitioned member, but not because of a normal election.
    const needsLeader = this.#lacksLeader && 'open' in this.#method;
    this.#leaderlessSince = needsLeader ? (this.#leaderlessSince ?? now) : undefined;
    if (now - (this.#leaderlessSince ?? now) >= maxLeaderlessMs) return this.end(etcdError('noLeader'));
    const expectsInput = this.#requestBytes > 0 || 'handle' in this.#method;
    if (this.#input !== 'reading' || !expectsInput) return;
    const { silenceTimeoutMs, frameTimeoutMs } = this.#host.limits;
    const isLate =
      now - (this.#silentSince ??= now) >= silenceTimeoutMs || now - (this.#incompleteSince ??= now) >= frameTimeoutMs;
    if (isLate) this.end(new EtcdError(Code.deadlineExceeded, 'timed out waiting for the rest of the request'));
  }

  stop(isForced: boolean): void {
    if (!this.#hasStarted || this.#method.isWaiting === true) this.end(etcdError('stopped'));
    else if (isForced) this.end(this.#mayWrite ? unknownOutcome('the server is stopping') : etcdError('stopped'));
  }

  closed(): void {
    if (this.#isClosed) return;
    if (!this.#isEnded) this.#ended();
    this.#addUnread(-this.#unreadBytes);
    this.#isClosed = true;
    this.#connection.remove(this);
  }

  #read(): void {
    const { input, reader } = this.#protocol;
    try {
      if (this.#input === 'reading' && !this.#isEnded) this.#readMessage();
    } catch (error) {
      this.end(error);
    }
    const isReceiving = this.#input === 'reading' && this.#requestBytes > 0;
    if (!this.#isEnded && !isReceiving && reader.length >= bufferBytes) input.pause();
    else if (input.isPaused()) input.resume();
  }

  #readMessage(): void {
    const { reader } = this.#protocol;
    const isUnary = 'handle' in this.#method;
    if (!isUnary && this.#requestBytes === 0 && !this.isWritable) return;
    const size = reader.nextSize();
    if (size !== undefined && this.#requestBytes === 0) {
      if (!this.#connection.reserve(this, size + requestOverheadBytes)) return void (this.#input = 'waiting');
      this.#requestBytes = size + requestOverheadBytes;
    }
    const message = size === undefined ? undefined : reader.take();
    if (message === undefined) {
      if (!this.#hasAllInput) return;
      if (reader.length > 0) throw new DecodeError('the request is truncated');
      if (!isUnary) {
        this.#input = 'done';
        return this.#handler === undefined ? this.end() : this.#handler.onRequestsEnd?.();
      }
    }
    this.#input = 'busy';
    this.#incompleteSince = undefined;
    const isUrgent = this.#method.isUrgent === true;
    this.#host.enqueue({ call: this, message, requests: 1, bytes: message?.length ?? 0, isUrgent });
  }

  #handle(message: Buffer | undefined): void {
    if (this.#isEnded || !this.#checkRole()) return this.#handled();
    const method = this.#method;
    const fail = (error: unknown): void => this.reject(error);
    try {
      const request = message ? this.#protocol.decode(method.request, message) : method.request.create();
      if ('handle' in method) {
        this.timeoutMs = Math.min(this.timeoutMs, Math.ceil(this.#deadline - realTime.now()));
        if (this.timeoutMs <= 0) throw etcdError('timeout');
        this.#hasStarted = true;
        method.handle(request, this).then((response) => this.#respond(response), fail);
      } else {
        this.#handler ??= method.open(this);
        if (this.#isEnded) this.#closeHandler();
        // Always asynchronous, so that many buffered requests do not recurse.
        Promise.resolve(this.#handler?.onRequest(request)).then(() => this.#handled(), fail);
      }
    } catch (error) {
      fail(error);
    }
  }

  #respond(response: unknown): void {
    this.#guard(() => {
      if (this.#isEnded) return;
      const bytes = this.#protocol.encode(this.#method.response, response);
      this.#addUnread(bytes.length);
      this.#protocol.end(undefined, bytes);
      this.#ended();
    });
    this.#handled();
  }

  #handled(): void {
    this.#input = 'reading';
    this.#releaseRequest();
    if (!this.#isEnded) this.#read();
  }

  #ended(): void {
    this.#isEnded = true;
    if (this.#input !== 'busy') this.#releaseRequest();
    this.#reserveReply(0);
    this.#controller?.abort();
    for (const resolve of this.#waitingForRoom?.splice(0) ?? []) resolve();
    // Discard the rest of the request, so that the connection stays usable.
    if (this.#protocol.input.isPaused()) this.#protocol.input.resume();
    this.#closeHandler();
  }

  #closeHandler(): void {
    const handler = this.#handler;
    this.#handler = undefined;
    handler?.onClose?.();
  }

  #checkRole(): boolean {
    const { role } = this.#method;
    if (role !== undefined && this.#caller !== undefined) this.#guard(() => this.authorize(role));
    return !this.#isEnded;
  }

  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.end(error);
    }
  }

  get #lacksLeader(): boolean {
    return this.#requiresLeader && !this.#host.context.service.role.hasLeader;
  }

  /** A transaction needs only the read role until it is known to write. */
  get #mayWrite(): boolean {
    return this.#hasStarted && (this.#method.role === 'write' || this.#method.name === 'KV/Txn');
  }

  #statusOf(error: unknown): EtcdError {
    const status = toEtcdError(error);
    if (status !== undefined) return status;
    this.#host.context.service.logger('error', 'internal error in an etcd request', { event: 'internal_error', error });
    const message = 'internal server error; see the server log';
    return this.#mayWrite ? unknownOutcome(message) : new EtcdError(Code.internal, message);
  }

  #releaseRequest(): void {
    this.#connection.release(this.#requestBytes);
    this.#requestBytes = 0;
  }

  #reserveReply(bytes: number): void {
    this.#connection.addReplyBytes(bytes - this.#reservedBytes);
    this.#connection.estimatedBytes += bytes - this.#reservedBytes;
    this.#reservedBytes = bytes;
  }

  #addUnread(change: number): void {
    if (this.#isClosed) return;
    this.#unreadBytes += change;
    this.#connection.addReplyBytes(change);
  }
}
