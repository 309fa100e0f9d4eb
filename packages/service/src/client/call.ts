import type { RaftError } from '@raft/core';
import type { ErrorResponse } from '../wire/response.js';
import type { Batch } from './batch.js';
import { type Answer, type BatchAnswer, isBatchAnswer, isError, type PreparedRequest } from './request.js';
import { unknownOutcome } from './retry.js';
import type { CommandSlot } from './sessions.js';

/** The state of a call across its attempts. A call carries one request, which may be a batch of commands. */
export class ClientCall {
  readonly request: PreparedRequest;
  /** The number of commands in a batch, and 1 for any other request. */
  readonly size: number;
  readonly timeoutMs: number;
  readonly deadline: number;
  /** Milliseconds that an attempt may run past the deadline while transferring a large request or response. */
  readonly overtimeMs: number;
  readonly signal: AbortSignal | undefined;
  /** How much of `maxInFlight` the call holds. */
  admitted = 0;
  /** The server and the history id of the last attempt. */
  address = '';
  historyId = 0;
  /** Set while the commands hold session slots. */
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
    size: number,
    timeoutMs: number,
    overtimeMs: number,
    deadline: number,
    signal: AbortSignal | undefined,
  ) {
    this.request = request;
    this.size = size;
    this.timeoutMs = timeoutMs;
    this.deadline = deadline;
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

  /** Ignores a response in which nothing succeeded, because a later attempt may still succeed. */
  answeredLate(response: Answer): void {
    if (isBatchAnswer(response) ? !response.answers.every(isError) : !isError(response))
      this.#giveLateAnswer?.(response);
  }

  /** Returns a call that continues with some commands of this batch, under the same deadline and sequence numbers. */
  part(from: number, to: number): ClientCall {
    const batch = (this.request as Batch).slice(from, to);
    const part = new ClientCall(batch, to - from, this.timeoutMs, this.overtimeMs, this.deadline, this.signal);
    part.admitted = part.size;
    part.address = this.address;
    part.historyId = this.historyId;
    part.slot = this.slot?.slice(from, to);
    part.epoch = this.epoch;
    part.failures = this.failures;
    part.historyRejections = this.historyRejections;
    part.lostSessions = this.lostSessions;
    part.lastError = this.lastError;
    part.isUncertain = this.isUncertain;
    if (this.lateAnswer !== undefined) {
      void part.expectLateAnswer();
      void this.lateAnswer.then((late) => part.answeredLate(sliceAnswer(late as BatchAnswer, from, to)));
    }
    return part;
  }
}

/** Consecutive commands of a batch that continue as one call. */
export interface Part {
  readonly from: number;
  readonly to: number;
  /** The outcome of their last attempt, if it has not been handled yet. */
  readonly response?: Answer | undefined;
}

export function singleParts(size: number): Part[] {
  return Array.from({ length: size }, (_, from) => ({ from, to: from + 1 }));
}

/** Divides a batch into runs of commands that all succeeded, or all failed with the same error. */
export function partsByOutcome(response: BatchAnswer): Part[] {
  const { answers } = response;
  const parts: Part[] = [];
  for (let from = 0, to = 1; from < answers.length; from = to++) {
    const first = answers[from]!;
    while (to < answers.length && isSameOutcome(first, answers[to]!)) to++;
    parts.push({ from, to, response: isError(first) ? first : sliceAnswer(response, from, to) });
  }
  return parts;
}

function isSameOutcome(a: Answer, b: Answer): boolean {
  return isError(a) ? isError(b) && isSameError(a, b) : !isError(b);
}

function isSameError(a: ErrorResponse, b: ErrorResponse): boolean {
  return a.maybeDone === b.maybeDone && a.error.code === b.error.code && a.error.message === b.error.message;
}

function sliceAnswer({ answers }: BatchAnswer, from: number, to: number): Answer | BatchAnswer {
  return to - from === 1 ? answers[from]! : { type: 'batch', answers: answers.slice(from, to) };
}
