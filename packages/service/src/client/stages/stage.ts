import type { ClientCall } from '../call/call.js';
import type { Answer } from '../call/request.js';

/**
 * One step on a call's way to a server. The stages are batching, session, history, retry and connection, in this order.
 * Between the last two, the unit is one attempt instead of a call.
 *
 * A stage that passes a call on gets exactly one outcome for each of its commands. They may arrive in several parts if
 * a later stage has split the batch. Stages use callbacks, because a promise per stage would add about 10% each to the
 * cost of a call. Neither method throws, and either may be called while the other is running.
 */
export interface Stage {
  /** Takes a call from the previous stage. */
  send(call: ClientCall): void;
  /** Takes the outcome of a call from the next stage. */
  receive(call: ClientCall, outcome: StageOutcome): void;
}

/** A stage's neighbors. */
export interface StageLinks {
  /** The next stage's `send`. */
  readonly send: Stage['send'];
  /** The previous stage's `receive`. */
  readonly respond: Stage['receive'];
}

/** A result, an `ErrorResponse` that some stage may still recover from, or a {@link CallFailure}. */
export type StageOutcome = Answer;

/** Ends a call. Every stage passes it on. */
export interface CallFailure {
  readonly type: 'failure';
  /** What the caller gets. */
  readonly error: unknown;
}

export function failure(error: unknown): CallFailure {
  return { type: 'failure', error };
}

export function isFailure(outcome: StageOutcome): outcome is CallFailure {
  return outcome.type === 'failure';
}
