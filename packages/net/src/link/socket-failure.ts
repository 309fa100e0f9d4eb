import type { ChannelFailure } from '@raft/core';

/** Classifies the error of a socket. Connecting to a name with several addresses fails with one error for each. */
export function socketFailure(error: Error): ChannelFailure | undefined {
  const errors = error instanceof AggregateError ? (error.errors as Error[]) : [error];
  return errors.some((each) => 'code' in each && each.code === 'ECONNREFUSED') ? 'noListener' : undefined;
}
