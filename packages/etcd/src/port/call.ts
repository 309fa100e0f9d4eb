import type { Caller } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { ClientRole } from '@raft/service';
import type { EtcdContext } from '../context.js';
import { etcdError, unknownOutcome } from '../errors.js';
import { runSteps } from '../large-jobs.js';
import type { EtcdStream, Method, StreamHandler } from '../method.js';
import { isLarge } from '../wire/large.js';
import type { Connection } from './connection.js';
import type { Protocol } from './protocol.js';
import { type RequestConsumer, RequestReader } from './request-reader.js';
import { ResponseWriter } from './response-writer.js';
import { statusOf } from './status.js';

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
  enqueue(request: QueuedRequest): void;
}

export interface CallMetadata {
  readonly caller: Caller | undefined;
  /** The time that the client allows in milliseconds, or 0 if it has no deadline. */
  readonly clientTimeoutMs: number;
  readonly requiresLeader: boolean;
}

const maxLeaderlessMs = 2500;

/** Runs one method for a client: passes each request to the method's handler, and decides when the call ends. */
export class Call implements EtcdStream<unknown>, RequestConsumer {
  timeoutMs: number;
  waitedMs = 0;
  readonly #deadline: number;
  readonly #requiresLeader: boolean;
  readonly #host: CallHost;
  readonly #connection: Connection;
  readonly #protocol: Protocol;
  readonly #method: Method;
  readonly #caller: Caller | undefined;
  readonly #requests: RequestReader;
  readonly #responses: ResponseWriter;
  #handler: StreamHandler<unknown> | undefined;
  #controller: AbortController | undefined;
  #hasStarted = false;
  #isEnded = false;
  #leaderlessSince: number | undefined;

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
    connection.add(this, protocol.output);
    this.#requests = new RequestReader(this, connection, protocol, 'handle' in method);
    this.#responses = new ResponseWriter(this, connection, protocol);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#isEnded) this.#controller.abort();
    return this.#controller.signal;
  }

  get isWritable(): boolean {
    return this.#responses.isWritable;
  }

  get isBacklogged(): boolean {
    return this.#responses.isBacklogged;
  }

  authorize(role: ClientRole): void {
    this.#host.context.authorize(role, this.#caller);
  }

  logRejection(reason: string): void {
    this.#caller?.logRejection(reason);
  }

  whenRoom(bytes: number): Promise<void> {
    return this.#responses.whenRoom(bytes, this.#host.context.service.answers);
  }

  releaseRoom(): void {
    this.#responses.releaseRoom();
  }

  send(response: unknown): void {
    if (this.#isEnded || !this.#checkRole()) return;
    this.#responses.write(this.#protocol.encode(this.#method.response, response));
  }

  end(error?: unknown): void {
    if (this.#isEnded) return;
    this.#responses.end(error === undefined ? undefined : statusOf(error, this.#host.context, this.#mayWrite));
    this.#ended();
  }

  onRequest(message: Buffer | undefined): void {
    const isUrgent = this.#method.isUrgent === true;
    this.#host.enqueue({ call: this, message, requests: 1, bytes: message?.length ?? 0, isUrgent });
  }

  onRequestsEnd(): void {
    if (this.#handler === undefined) this.end();
    else this.#handler.onRequestsEnd?.();
  }

  /** Handles a request that has left the server's queue. `message` is undefined for an empty request body. */
  start({ message }: QueuedRequest, waitedMs: number): void {
    this.waitedMs = waitedMs;
    if (this.#lacksLeader && this.#handler === undefined) return this.reject(etcdError('noLeader'));
    const { role, isDiagnostic } = this.#method;
    const admitting =
      this.#isEnded || role === undefined ? undefined : this.#host.context.state.admit(this.timeoutMs, isDiagnostic);
    if (admitting === undefined) return this.#handle(message);
    admitting.then(
      () => this.#handle(message),
      (error: unknown) => this.reject(error),
    );
  }

  /** Fails the current request. */
  reject(error: unknown): void {
    this.end(error);
    this.#requests.handled();
  }

  wake(): void {
    if (this.#isEnded) return;
    this.#responses.wake();
    this.#requests.wake();
    if (this.#responses.takeDrain()) this.#guard(() => this.#handler?.onDrain?.());
  }

  check(now: number): void {
    if (this.#isEnded || (this.#handler !== undefined && !this.#checkRole())) return;
    // A client that asks for a leader wants to leave a partitioned member, but not because of a normal election.
    const needsLeader = this.#lacksLeader && 'open' in this.#method;
    this.#leaderlessSince = needsLeader ? (this.#leaderlessSince ?? now) : undefined;
    if (now - (this.#leaderlessSince ?? now) >= maxLeaderlessMs) return this.end(etcdError('noLeader'));
    this.#requests.check(now);
  }

  stop(isForced: boolean): void {
    if (!this.#hasStarted || this.#method.isWaiting === true) this.end(etcdError('stopped'));
    else if (isForced) this.end(this.#mayWrite ? unknownOutcome('the server is stopping') : etcdError('stopped'));
  }

  closed(): void {
    if (!this.#isEnded) this.#ended();
    this.#responses.closed();
    this.#connection.remove(this);
  }

  #handle(message: Buffer | undefined): void {
    if (this.#isEnded || !this.#checkRole()) return this.#requests.handled();
    const method = this.#method;
    const fail = (error: unknown): void => this.reject(error);
    try {
      if (!this.#admitIfWaiting()) throw etcdError('tooManyRequests');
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
        Promise.resolve(this.#handler?.onRequest(request)).then(() => this.#requests.handled(), fail);
      }
    } catch (error) {
      fail(error);
    }
  }

  /** A stream holds no request while it waits. */
  #admitIfWaiting(): boolean {
    const method = this.#method;
    const { waitingCalls } = this.#connection;
    if ('open' in method) return waitingCalls.admit(this, 0, method.isUrgent);
    return method.isWaiting !== true || waitingCalls.admit(this, this.#requests.reservedBytes);
  }

  #respond(response: unknown): void {
    const type = this.#method.response;
    if (this.#isEnded || !isLarge(type, response)) return this.#endWith(() => [this.#protocol.encode(type, response)]);
    this.#host.context.largeJobs
      .run('encode', () => runSteps(this.#protocol.encodeInSteps(type, response), this.signal))
      .then(
        (chunks) => this.#endWith(() => chunks),
        (error: unknown) => this.reject(error),
      );
  }

  #endWith(encode: () => Uint8Array[]): void {
    this.#guard(() => {
      if (this.#isEnded) return;
      this.#responses.end(undefined, encode());
      this.#ended();
    });
    this.#requests.handled();
  }

  #ended(): void {
    this.#isEnded = true;
    this.#requests.stop();
    this.#responses.stop();
    this.#controller?.abort();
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
    return this.#requiresLeader && !this.#host.context.service.role.hearsLeader;
  }

  /** A transaction needs only the read role until it is known to write. */
  get #mayWrite(): boolean {
    return this.#hasStarted && (this.#method.role === 'write' || this.#method.name === 'KV/Txn');
  }
}
