import { type CallOptions, type Clock, TimeoutError, UnknownOutcomeError } from '@raft/core';

export type RequestLimits = CallOptions & { readonly timeoutMs: number };

/** Lets consecutive requests share one timeout. The returned function yields the limits for the next one. */
export function countDown(clock: Clock, { timeoutMs, signal }: RequestLimits): () => RequestLimits {
  const deadline = clock.now() + timeoutMs;
  return () => ({ timeoutMs: Math.max(1, Math.ceil(deadline - clock.now())), signal });
}

/**
 * Returns the error for an operation that passes the rest of its timeout to another call. If that call has used it up, its
 * message would name only the rest.
 */
export function withWholeTimeout(error: unknown, clock: Clock, deadline: number, timeoutMs: number): unknown {
  // An earlier timeout has another limit. The margin allows for rounding the rest to milliseconds.
  if (clock.now() < deadline - 1) return error;
  const isUnknown = error instanceof UnknownOutcomeError;
  const timeout = isUnknown ? error.cause : error;
  if (!(timeout instanceof TimeoutError) || timeout.reason === undefined) return error;
  const { reason, cause, maybeDone } = timeout;
  const whole = new TimeoutError(`timed out after ${timeoutMs} ms: ${reason}`, { reason, cause, maybeDone });
  return isUnknown ? new UnknownOutcomeError(whole.message, { cause: whole }) : whole;
}
