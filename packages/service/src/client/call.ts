import type { RaftError } from '@raft/core';
import { type Answer, isError, type PreparedRequest } from './request.js';
import { unknownOutcome } from './retry.js';
import type { CommandSlot } from './sessions.js';

/** The state of a call across its attempts. */
export class ClientCall {
  readonly request: PreparedRequest;
  readonly timeoutMs: number;
  readonly deadline: number;
  /** Milliseconds that an attempt may run past the deadline while transferring a large request or response. */
  readonly overtimeMs: number;
  readonly signal: AbortSignal | undefined;
  /** Set while the command holds a session slot. */
  slot: CommandSlot | undefined;
  /** The `KnownHistory.epoch` of the attempts so far. */
  epoch = 0;
  failures = 0;
  /** Attempts that were rejected for their history id. */
  historyRejections = 0;
  lostSessions = 0;
  /** Attempts that a server received and refused to handle. */
  refusals = 0;
  /** Why the last attempt failed. */
  lastError: RaftError | undefined;
  /** Whether an attempt may have applied the write. */
  isUncertain = false;
  /** Resolves with the response to a timed-out attempt. It is still valid, because sessions deduplicate commands. */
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

  /** Whether the call is safe to retry even if an earlier attempt succeeded. */
  get isRetrySafe(): boolean {
    return this.request.kind === 'read' || this.slot !== undefined;
  }

  /** Converts an error to the one that is reported to the caller. */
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
