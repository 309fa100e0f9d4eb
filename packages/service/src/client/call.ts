import type { RaftError } from '@raft/core';
import type { Batch } from './batch.js';
import type { Answer, PreparedRequest } from './request.js';
import { unknownOutcome } from './retry-policy.js';
import { HistoryState } from './stages/history.js';
import { RetryState } from './stages/retry.js';
import { SessionState } from './stages/session.js';

/** What the batching stage decides when it starts a call. */
export interface CallLimits {
  readonly timeoutMs: number;
  readonly deadline: number;
  /** Milliseconds that the call may run past the deadline while transferring a large request or response. */
  readonly overtimeMs: number;
  readonly signal: AbortSignal | undefined;
  /** Whether the call counts toward `maxInFlight`. */
  readonly isCounted: boolean;
}

/** Settles the promises of those who wait for a call. */
export interface Caller {
  resolve(answer: Answer): void;
  reject(error: unknown): void;
}

/**
 * What the stages pass to each other: one request, which may be a batch of commands. A stage that needs state for the
 * call has its own object, which the other stages can only read.
 */
export class ClientCall {
  readonly request: PreparedRequest;
  readonly caller: Caller;
  /** The number of commands in a batch, and 1 for any other request. */
  readonly size: number;
  readonly limits: CallLimits;
  readonly session: Readonly<SessionState>;
  readonly history: Readonly<HistoryState>;
  readonly retry: Readonly<RetryState>;

  constructor(
    request: PreparedRequest,
    caller: Caller,
    size: number,
    limits: CallLimits,
    session: SessionState = new SessionState(),
    history: HistoryState = new HistoryState(),
    retry: RetryState = new RetryState(),
  ) {
    this.request = request;
    this.caller = caller;
    this.size = size;
    this.limits = limits;
    this.session = session;
    this.history = history;
    this.retry = retry;
  }

  get deadline(): number {
    return this.limits.deadline + this.session.extensionMs;
  }

  /** The overtime that has not been used to extend the deadline. */
  get overtimeMs(): number {
    return this.limits.overtimeMs - this.session.extensionMs;
  }

  /** Whether the call is safe to retry even if an earlier attempt succeeded. */
  get isRetrySafe(): boolean {
    return this.request.kind === 'read' || this.session.slot !== undefined;
  }

  /** Converts an error to the one that is reported to the caller. */
  finalError(error: RaftError): RaftError {
    return this.retry.isUncertain ? unknownOutcome(error) : error;
  }

  /** Returns a call that continues with some commands of this batch, under the same deadline and sequence numbers. */
  part(from: number, to: number): ClientCall {
    const { request, limits, session, history, retry } = this;
    const batch = (request as Batch).slice(from, to);
    return new ClientCall(batch, batch, to - from, limits, session.part(from, to), history.part(), retry.part());
  }
}
