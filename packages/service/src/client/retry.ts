import { AbortedError, ChannelError, type NotLeaderError, type RaftError, UnknownOutcomeError } from '@raft/core';
import type { LeaderHint } from './servers.js';

/** The next step after an attempt that failed. */
export type RetryDecision =
  | { readonly type: 'retry'; readonly where: 'here' }
  | { readonly type: 'retry'; readonly where: 'elsewhere'; readonly hint?: LeaderHint }
  | { readonly type: 'fail'; readonly error: RaftError };

/**
 * Decides by the error of the last attempt. `isUncertain`: an attempt of a change may have done it. Such a change is repeated only if that is
 * harmless (`mayRepeat`), as it is in a session.
 */
export function decideRetry(error: RaftError, isUncertain: boolean, mayRepeat: boolean): RetryDecision {
  if (isUncertain && !mayRepeat) return { type: 'fail', error: unknownOutcome(error) };
  switch (error.code) {
    case 'RAFT_NOT_LEADER':
      return { type: 'retry', where: 'elsewhere', hint: error as NotLeaderError };
    case 'RAFT_HISTORY_CHANGED':
    case 'RAFT_OVERLOADED':
    case 'RAFT_CHANNEL_BUSY':
    case 'RAFT_PROPOSAL_DROPPED':
      return { type: 'retry', where: 'here' };
    case 'RAFT_CHANNEL_LOST':
    case 'RAFT_CHANNEL_REFUSED':
    case 'RAFT_NODE_STOPPED':
    case 'RAFT_TIMEOUT':
    case 'RAFT_UNKNOWN_OUTCOME':
      return { type: 'retry', where: 'elsewhere' };
    case 'RAFT_ABORTED':
      return { type: 'fail', error: new AbortedError(error.message, { cause: error }) };
    default:
      return { type: 'fail', error };
  }
}

/** Whether a change whose attempt ended in this error may be done. `maybeDone` is what the server reports with its own errors. */
export function isMaybeDone(error: RaftError, maybeDone: boolean): boolean {
  if (maybeDone) return true;
  // The service fails a call without a response only before it has started a change.
  return error instanceof ChannelError && error.delivered === 'maybe' && error.code !== 'RAFT_CHANNEL_REFUSED';
}

/** The error for a change that may have taken effect. A failed leadership transfer keeps its code if it says so itself. */
export function unknownOutcome(error: RaftError): RaftError {
  const saysSo = error instanceof UnknownOutcomeError || (error.code === 'RAFT_TRANSFER_FAILED' && error.maybeDone);
  return saysSo ? error : new UnknownOutcomeError(error.message, { cause: error });
}
