import type { EventEmitter } from 'node:events';
import { status as Status } from '@grpc/grpc-js';
import type { Server, ServerUnaryCall, ServerWritableStream, sendUnaryData } from '@grpc/grpc-js';
import type { Clock, Timer } from '@raft/core';
import { bindContext } from '@raft/core/internal';
import type { ThrottledLog } from '@raft/net/internal';
import { asBuffer } from '../bytes.js';
import { message, smallField, stringOf } from './fields.js';
import { plainStatus } from '../status.js';

export const healthService = 'grpc.health.v1.Health';

/** The service name that reports readiness. All other names report liveness. */
const readinessName = 'readiness';

/** How long a readiness result is reused. Callers need no token, so they must not control how often it is checked. */
const readinessTtlMs = 500;

export interface HealthOptions {
  readonly isReady: (() => Promise<boolean>) | undefined;
  readonly clock: Clock;
  readonly log: ThrottledLog;
}

/** The numbers in health.proto. */
const ServingStatus = { serving: 1, notServing: 2, serviceUnknown: 3 } as const;
type ServingStatus = (typeof ServingStatus)[keyof typeof ServingStatus];

/** The name is wrapped in an object because grpc-js treats an empty string as a missing request. */
interface HealthRequest {
  readonly service: string;
}

type CheckCall = ServerUnaryCall<HealthRequest, Uint8Array>;
type WatchStream = ServerWritableStream<HealthRequest, Uint8Array>;

/** The standard health service. The empty service name stands for the whole server. */
export class Health {
  readonly #statuses = new Map<string, ServingStatus>();
  readonly #watchers = new Set<Watcher>();
  readonly #options: HealthOptions;
  /** Responds to the calls that are waiting for the readiness check in progress. */
  readonly #waiting = new Set<() => void>();
  /** Set while the last readiness result is fresh. */
  #expiry: Timer | undefined;
  #isChecking = false;
  #isClosed = false;

  constructor(options: HealthOptions) {
    this.#options = { ...options, isReady: options.isReady && bindContext(options.isReady) };
    if (options.isReady !== undefined) this.set(readinessName, false);
  }

  register(server: Server): void {
    const check = (call: CheckCall, callback: sendUnaryData<Uint8Array>): void =>
      this.#whenKnown(call, () => {
        const { service } = call.request;
        const status = this.#statuses.get(service);
        if (status !== undefined) return callback(null, encode(status));
        callback(plainStatus(Status.NOT_FOUND, `unknown service ${JSON.stringify(service)}`));
      });
    const watch = (stream: WatchStream): void => this.#watch(stream);
    server.register(`/${healthService}/Check`, check, asBuffer, decode, 'unary');
    server.register(`/${healthService}/Watch`, watch, asBuffer, decode, 'serverStream');
  }

  set(service: string, serving: boolean): void {
    this.#statuses.set(service, serving ? ServingStatus.serving : ServingStatus.notServing);
    for (const watcher of this.#watchers) if (watcher.service === service) watcher.send(this.#statusOf(service));
  }

  /** Reports every service as not serving, and ends the watchers' streams. */
  close(): void {
    this.#isClosed = true;
    this.#expiry?.cancel();
    for (const service of this.#statuses.keys()) this.set(service, false);
    this.#respond();
    for (const watcher of this.#watchers) watcher.end();
    this.#watchers.clear();
  }

  #watch(stream: WatchStream): void {
    const watcher = new Watcher(stream.request.service, stream);
    this.#watchers.add(watcher);
    stream.on('cancelled', () => this.#watchers.delete(watcher));
    this.#whenKnown(stream, () => watcher.send(this.#statusOf(watcher.service)));
  }

  /** Calls `respond` once the status of the requested service is up to date. */
  #whenKnown(call: CheckCall | WatchStream, respond: () => void): void {
    const { isReady } = this.#options;
    const isFresh = this.#expiry !== undefined || this.#isClosed;
    if (call.request.service !== readinessName || isReady === undefined || isFresh) return respond();
    this.#waiting.add(respond);
    (call as EventEmitter).on('cancelled', () => this.#waiting.delete(respond));
    void this.#checkReadiness(isReady);
  }

  /** Runs one check at a time, and repeats it only while a client is watching, so that an idle node does no work. */
  async #checkReadiness(isReady: () => Promise<boolean>): Promise<void> {
    if (this.#isChecking) return;
    const { clock, log } = this.#options;
    let serving = false;
    this.#isChecking = true;
    try {
      serving = await isReady();
    } catch (error) {
      /**
       * @event readiness_failed The readiness check of the gRPC health service threw unexpectedly. Report it with its
       * stack trace.
       */
      log('readiness', 'seldom', 'error', `the readiness check failed: ${String(error)}`, {
        event: 'readiness_failed',
        error,
      });
    }
    this.#isChecking = false;
    if (this.#isClosed) return;
    this.#expiry = clock.setTimer(clock.now() + readinessTtlMs, () => {
      this.#expiry = undefined;
      if ([...this.#watchers].some(({ service }) => service === readinessName)) void this.#checkReadiness(isReady);
    });
    this.set(readinessName, serving);
    this.#respond();
  }

  #respond(): void {
    for (const respond of this.#waiting) respond();
    this.#waiting.clear();
  }

  #statusOf(service: string): ServingStatus {
    return this.#statuses.get(service) ?? ServingStatus.serviceUnknown;
  }
}

/** Sends status changes to one client. A client that reads slowly skips outdated ones. */
class Watcher {
  readonly service: string;
  readonly #stream: WatchStream;
  #sent: ServingStatus | undefined;
  #latest: ServingStatus | undefined;
  #writing = false;

  constructor(service: string, stream: WatchStream) {
    this.service = service;
    this.#stream = stream;
  }

  send(status: ServingStatus): void {
    this.#latest = status;
    if (this.#writing || status === this.#sent) return;
    this.#writing = true;
    this.#sent = status;
    this.#stream.write(encode(status), () => {
      this.#writing = false;
      if (this.#latest !== undefined && !this.#stream.writableEnded) this.send(this.#latest);
    });
  }

  end(): void {
    this.#stream.emit('error', plainStatus(Status.UNAVAILABLE, 'the server is stopping'));
  }
}

function encode(status: ServingStatus): Uint8Array {
  return message(smallField(1, status));
}

/** Throws `DecodeError`. */
function decode(bytes: Uint8Array): HealthRequest {
  return { service: stringOf(bytes, 1) };
}
