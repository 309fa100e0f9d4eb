import type { RaftError } from '@raft/core';
import { type Answer, isError, type PreparedRequest } from './request.js';
import { unknownOutcome } from './retry.js';
import type { CommandSlot } from './sessions.js';

/** A call, and what its attempts have shown so far. */
export class ClientCall {
  readonly request: PreparedRequest;
  readonly timeoutMs: number;
  readonly deadline: number;
  /** Milliseconds by which an attempt may outlast the deadline while a long request or answer is moving. */
  readonly overtimeMs: number;
  readonly signal: AbortSignal | undefined;
  /** Set while a command has a place in a session. */
  slot: CommandSlot | undefined;
  /** The `KnownHistory.epoch` of the attempts so far. */
  epoch = 0;
  failures = 0;
  /** Attempts that were rejected for their history id. */
  historyRejections = 0;
  lostSessions = 0;
  /** Why the last attempt failed. */
  lastError: RaftError | undefined;
  /** An attempt of a change may have done it. */
  isUncertain = false;
  /** An answer to an attempt that has timed out counts like any other, as the cluster does a command of a session once. */
  lateAnswer: Promise<Answer> | undefined;
  #giveLateAnswer: ((answer: Answer) => void) | undefined;

  constructor(
    request: PreparedRequest,
    timeoutMs: number,
    overtimeMs: number,
    now: number,
    signal: AbortSignal | undefined,
  ) {
    this.request = request;
    this.timeoutMs = timeoutMs;
    this.deadline = now + timeoutMs;
    this.overtimeMs = overtimeMs;
    this.signal = signal;
  }

  /** The call may be repeated although an earlier attempt may have succeeded. */
  get mayRepeat(): boolean {
    return this.request.kind === 'read' || this.slot !== undefined;
  }

  /** The error that the caller gets when the call ends with this one. */
  finalError(error: RaftError): RaftError {
    return this.isUncertain ? unknownOutcome(error) : error;
  }

  expectLateAnswer(): Promise<Answer> {
    return (this.lateAnswer ??= new Promise((resolve) => (this.#giveLateAnswer = resolve)));
  }

  answeredLate(response: Answer): void {
    if (!isError(response)) this.#giveLateAnswer?.(response);
  }
}
