import type { RaftError, Timer } from '@raft/core';
import type { Batch } from './batch.js';
import type { History } from './known-history.js';
import { sliceAnswer } from './parts.js';
import { type Answer, type BatchAnswer, isBatchAnswer, isError, type PreparedRequest } from './request.js';
import { unknownOutcome } from './retry-policy.js';
import type { Slot } from './session-window.js';

/** The limits of a call. */
export interface CallLimits {
  readonly timeoutMs: number;
  readonly deadline: number;
  /** Milliseconds that an attempt may run past the deadline while transferring a large request or response. */
  readonly overtimeMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Settles the promises of those who wait for a call. */
export interface Caller {
  resolve(answer: Answer): void;
  reject(error: unknown): void;
}

/**
 * What the stages pass to each other: one request, which may be a batch of commands, and its state across attempts. The
 * fields are grouped by the stage that maintains them.
 */
export class ClientCall implements CallLimits {
  readonly request: PreparedRequest;
  readonly caller: Caller;
  /** The number of commands in a batch, and 1 for any other request. */
  readonly size: number;
  readonly timeoutMs: number;
  deadline: number;
  overtimeMs: number;
  readonly signal: AbortSignal | undefined;

  // Batching.
  /** Whether the call counts toward `maxInFlight`. */
  isCounted = false;

  // Session.
  /** The position of the first command among all commands of the client, from 1. */
  order = 0;
  /** Set while the commands hold sequence numbers. */
  slot: Slot | undefined;
  lostSessions = 0;
  /** When the commands left this stage, and the bytes that were in flight then. */
  sentAt = 0;
  bytesAhead = 0;

  // History.
  /** The history of the attempts so far. */
  history: History | undefined;
  historyId = 0;

  // Retry.
  /** Identifies the attempt whose response is awaited. Changing it abandons that attempt. */
  attempt = 0;
  /** The timeout of that attempt, and the time that the call had left when it started. */
  attemptMs = 0;
  leftMs = 0;
  failures = 0;
  /** Attempts that were rejected for their history id. */
  historyRejections = 0;
  /** Attempts that a server received and refused to handle. */
  refusals = 0;
  /** Why the last attempt failed. */
  lastError: RaftError | undefined;
  /** Whether an attempt may have applied the write. */
  isUncertain = false;
  /** The response to a timed-out attempt. It is still valid, because sessions deduplicate commands. */
  lateAnswer: Answer | undefined;
  /** Set while the call can use a late response immediately. */
  onLateAnswer: ((call: ClientCall) => void) | undefined;

  // Connection.
  /** The server of the last attempt. */
  address = '';
  /** Whether the last attempt acknowledged all earlier commands of its session. */
  wasOldest = false;

  /** Ends the call's wait, in whichever stage it is waiting. */
  timer: Timer | undefined;
  /** The calls that have replaced this one. */
  #parts: { readonly from: number; readonly part: ClientCall }[] | undefined;

  constructor(request: PreparedRequest, caller: Caller, size: number, limits: CallLimits) {
    this.request = request;
    this.caller = caller;
    this.size = size;
    this.timeoutMs = limits.timeoutMs;
    this.deadline = limits.deadline;
    this.overtimeMs = limits.overtimeMs;
    this.signal = limits.signal;
  }

  /** Whether the call is safe to retry even if an earlier attempt succeeded. */
  get isRetrySafe(): boolean {
    return this.request.kind === 'read' || this.slot !== undefined;
  }

  /** Converts an error to the one that is reported to the caller. */
  finalError(error: RaftError): RaftError {
    return this.isUncertain ? unknownOutcome(error) : error;
  }

  /** Moves the deadline toward `at`, as far as the overtime allows. */
  extendTo(at: number): void {
    const extraMs = Math.max(0, Math.min(at - this.deadline, this.overtimeMs));
    this.deadline += extraMs;
    this.overtimeMs -= extraMs;
  }

  stopWaiting(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Ignores a response in which nothing succeeded, because a later attempt may still succeed. */
  answeredLate(response: Answer): void {
    if (isBatchAnswer(response) ? response.answers.every(isError) : isError(response)) return;
    if (this.#parts === undefined) {
      this.lateAnswer = response;
      return this.onLateAnswer?.(this);
    }
    for (const { from, part } of this.#parts) {
      part.answeredLate(sliceAnswer(response as BatchAnswer, from, from + part.size));
    }
  }

  /** Returns a call that continues with some commands of this batch, under the same deadline and sequence numbers. */
  part(from: number, to: number): ClientCall {
    const batch = (this.request as Batch).slice(from, to);
    const part = new ClientCall(batch, batch, to - from, this);
    part.isCounted = this.isCounted;
    part.order = this.order + from;
    part.slot = this.slot?.slice(from, to);
    part.lostSessions = this.lostSessions;
    part.sentAt = this.sentAt;
    part.bytesAhead = this.bytesAhead;
    part.history = this.history;
    part.historyId = this.historyId;
    part.failures = this.failures;
    part.historyRejections = this.historyRejections;
    part.lastError = this.lastError;
    part.isUncertain = this.isUncertain;
    part.address = this.address;
    part.wasOldest = this.wasOldest && from === 0;
    (this.#parts ??= []).push({ from, part });
    return part;
  }
}
