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
  const detector = detectors.getOrInsertComputed(kv, () => new OutageDetector(kv as KvClient, dispatcher));
  return (send) => detector.call(send);
}

/**
 * Tells a cluster that is down from one that is busy, which a timeout cannot do. While calls wait, it asks the servers
 * for their status. Once they have had no leader or have been stalled for `outageMs`, each further check aborts the
 * waiting calls. Calls are always sent, so the first one after an outage succeeds.
 */
class OutageDetector {
  readonly #kv: KvClient;
  readonly #dispatcher: ClientDispatcher;
  /** Shared, because only commands with the same signal can be batched. */
  #controller = new AbortController();
  #olderCalls: AbortController | undefined;
  #waiting = 0;
  #round = 0;
  /** The number of waiting calls that began before the current round of `#watch`. */
  #slowCalls = 0;
  #successes = 0;
  #isWatching = false;
  /** Adds up the nominal durations of the checks. A clock would also count the time that the application blocks its member. */
  #leaderlessMs = 0;
  #stalledMs = 0;
  /** Each server's applied index at its latest check. */
  readonly #positions = new Map<string, number>();

  constructor(kv: KvClient, dispatcher: ClientDispatcher) {
    this.#kv = kv;
    this.#dispatcher = dispatcher;
  }

  async call<Result>(send: (options: CallOptions) => Promise<Result>): Promise<Result> {
    const { signal } = this.#controller;
    const round = this.#round;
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
      if (round < this.#round) this.#slowCalls--;
    }
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    while (this.#waiting > 0) {
      const successes = this.#successes;
      this.#round++;
      this.#slowCalls = this.#waiting;
      await this.#dispatcher.pause(checkIntervalMs);
      const isServing = this.#waiting === 0 || (this.#successes > successes && this.#slowCalls === 0);
      if (isServing && this.#stalledMs === 0) continue;
      const problems = await this.#findProblems();
      // The client was closed, which ends its calls.
      if (problems?.some(({ code }) => code === 'RAFT_ABORTED')) break;
      if (problems === undefined) this.#leaderlessMs = this.#stalledMs = 0;
      else this.#note(problems, this.#successes > successes);
    }
    this.#isWatching = false;
  }

  /** Resolves with undefined as soon as one server works, and otherwise with the problem of each server. */
  #findProblems(): Promise<RaftError[] | undefined> {
    const { addresses } = this.#dispatcher.servers;
    for (const address of this.#positions.keys()) if (!addresses.includes(address)) this.#positions.delete(address);
    return Promise.any(addresses.map((address) => this.#check(address))).then(
      () => undefined,
      ({ errors }: AggregateError) => errors as RaftError[],
    );
  }

  async #check(address: string): Promise<void> {
    const status = await this.#kv.status(address, { timeoutMs: statusTimeoutMs });
    if (status.leaderId === undefined) throw new RaftError('RAFT_NOT_LEADER', `node ${status.id} has no leader`);
    // A busy server can be unhealthy or have uncommitted entries at every check, but it keeps applying entries.
    const hasAdvanced = this.#positions.get(address) !== status.appliedIndex;
    this.#positions.set(address, status.appliedIndex);
    if (!hasAdvanced && (!status.healthy || status.commitIndex < status.lastIndex)) throw new Stall(status);
  }

  #note(problems: readonly RaftError[], hasSucceeded: boolean): void {
    const checkMs = checkIntervalMs + (problems.some(({ code }) => code === 'RAFT_TIMEOUT') ? statusTimeoutMs : 0);
    const stalls = problems.filter((problem) => problem instanceof Stall);
    const isLeaderless = stalls.length === 0 && !hasSucceeded;
    // A stalled cluster can still serve reads, so a success counts only if it may have come from a leader that was too
    // busy to report its status.
    const isStalled = stalls.some(({ isLeader }) => isLeader || !hasSucceeded || stalls.length === problems.length);
    this.#leaderlessMs = isLeaderless ? this.#leaderlessMs + checkMs : 0;
    // An election interrupts the count, but does not repair a disk.
    if (!isLeaderless) this.#stalledMs = isStalled ? this.#stalledMs + checkMs : 0;
    const details = problems.map(({ message }) => message).join('; ');
    if (this.#leaderlessMs >= outageMs) {
      const reason = `no leader has been reachable for over ${outageMs} ms: ${this.#dispatcher.missingCluster.reason(outageMs) ?? details}`;
      this.#abortOlderCalls(reason);
      this.#olderCalls?.abort(reason);
    } else if (this.#stalledMs >= outageMs)
      this.#abortOlderCalls(`writes have been stalled for over ${outageMs} ms: ${details}`);
  }

  /** Spares the calls that began since the previous time, so that reads can complete during a stall. */
  #abortOlderCalls(reason: string): void {
    const older = this.#olderCalls;
    this.#olderCalls = this.#controller;
    this.#controller = new AbortController();
    older?.abort(reason);
  }
}

/** A server knows a leader, but has applied nothing since the previous check although it has work to do. */
class Stall extends RaftError {
  readonly isLeader: boolean;

  constructor({ id, role, healthy, diskFull }: Awaited<ReturnType<KvClient['status']>>) {
    const fault = diskFull ? 'has a full disk' : 'is waiting for its disk, its state machine or a quorum';
    super('RAFT_OVERLOADED', `node ${id} ${healthy ? 'is waiting for a quorum to store its entries' : fault}`);
    this.isLeader = role === 'leader';
  }
}
