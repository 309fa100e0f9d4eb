import type { LinkEnd } from '../peer/peer.js';

/** Describes a socket error. Connecting to a name with several addresses fails with one error per address. */
export function socketEnd(error: NodeJS.ErrnoException): Pick<LinkEnd, 'reason' | 'failure'> {
  const errors = error instanceof AggregateError ? (error.errors as NodeJS.ErrnoException[]) : [error];
  return {
    reason: errors.map(({ message }) => message).join(', ') || error.code || 'unknown error',
    failure: errors.some(({ code }) => code === 'ECONNREFUSED') ? 'noListener' : undefined,
  };
}
