import { type CallOptions, RaftError, TimeoutError, UnknownOutcomeError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { clientParts } from '@raft/kv/internal';

/** Runs one operation on the cluster, with the options that decide how long it may wait. */
export type Call = <Result>(send: (options: CallOptions) => Promise<Result>) => Promise<Result>;

type ClientDispatcher = NonNullable<ReturnType<typeof clientParts.get>>['dispatcher'];

/** The timeout of a call to a cluster that has a leader. */
const busyTimeoutMs = 30_000;
/** Allows for several split votes. Followers report a crashed leader until their election timeout, which adds to this. */
const outageMs = 5000;
const checkIntervalMs = 100;
const statusTimeoutMs = 400;

const detectors = new WeakMap<object, OutageDetector>();

/** The stores of one client share a detector, so that a request does not wait for each store to notice an outage. */
export function callUnlessDown(kv: object): Call {
  const dispatcher = clientParts.get(kv)?.dispatcher;
  // A wrapper or a test double has no servers to ask, so its own timeout applies.
  if (dispatcher === undefined) return (send) => send({});
  const detector = detectors.get(kv) ?? new OutageDetector(kv as KvClient, dispatcher);
  detectors.set(kv, detector);
  return (send) => detector.call(send);
}

/**
 * Tells a cluster that is down from one that is busy, which a timeout cannot do. While calls wait and none succeeds, it
 * asks the servers for their leader. Once they have had none for `outageMs`, each further check aborts the waiting calls.
 * Calls are always sent, so the first one after an outage succeeds.
 */
class OutageDetector {
  readonly #kv: KvClient;
  readonly #dispatcher: ClientDispatcher;
  /** Shared, because only commands with the same signal can be batched. */
  #controller = new AbortController();
  #waiting = 0;
  #successes = 0;
  #isWatching = false;
  /** Adds up the nominal durations of the checks. A clock would also count the time that the application blocks its member. */
  #leaderlessMs = 0;

  constructor(kv: KvClient, dispatcher: ClientDispatcher) {
    this.#kv = kv;
    this.#dispatcher = dispatcher;
  }

  async call<Result>(send: (options: CallOptions) => Promise<Result>): Promise<Result> {
    const { signal } = this.#controller;
    this.#waiting++;
    if (!this.#isWatching) void this.#watch();
    try {
      const result = await send({ timeoutMs: busyTimeoutMs, signal });
      this.#successes++;
      this.#leaderlessMs = 0;
      return result;
    } catch (error) {
      if (!signal.aborted || !(error instanceof RaftError)) throw error;
      const reason = String(signal.reason);
      if (error.code === 'RAFT_UNKNOWN_OUTCOME') throw new UnknownOutcomeError(reason, { cause: error });
      throw error.code === 'RAFT_ABORTED' ? new TimeoutError(reason, { reason, cause: error }) : error;
    } finally {
      this.#waiting--;
    }
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    while (this.#waiting > 0) {
      const successes = this.#successes;
      await this.#dispatcher.pause(checkIntervalMs);
      if (this.#waiting === 0 || this.#successes > successes) continue;
      const errors = await this.#findLeader();
      // The client was closed, which ends its calls.
      if (errors?.some(({ code }) => code === 'RAFT_ABORTED')) break;
      if (errors === undefined || this.#successes > successes) this.#leaderlessMs = 0;
      else this.#noteNoLeader(errors);
    }
    this.#isWatching = false;
  }

  /** Resolves with undefined as soon as a server knows a leader, and otherwise with an error for each server. */
  #findLeader(): Promise<RaftError[] | undefined> {
    const checks = this.#dispatcher.servers.addresses.map(async (address) => {
      const status = await this.#kv.status(address, { timeoutMs: statusTimeoutMs });
      if (status.leaderId === undefined) throw new RaftError('RAFT_NOT_LEADER', `node ${status.id} has no leader`);
    });
    return Promise.any(checks).then(
      () => undefined,
      ({ errors }: AggregateError) => errors as RaftError[],
    );
  }

  #noteNoLeader(errors: readonly RaftError[]): void {
    this.#leaderlessMs += checkIntervalMs + (errors.some(({ code }) => code === 'RAFT_TIMEOUT') ? statusTimeoutMs : 0);
    if (this.#leaderlessMs < outageMs) return;
    const details = this.#dispatcher.missingCluster.reason(outageMs) ?? errors.map(({ message }) => message).join('; ');
    const controller = this.#controller;
    this.#controller = new AbortController();
    controller.abort(`no leader has been reachable for over ${outageMs} ms: ${details}`);
  }
}
