import type { Raft } from '../../consensus/raft.js';
import { NotLeaderError, OverloadedError } from '../../errors.js';
import type { Transport } from '../../transport.js';

/**
 * Creates an error with the leader's ID and address, if known. Prefers the address at which the transport reached the
 * leader over the one in the configuration.
 */
export function notLeaderError({ leaderId, configuration }: Raft, transport: Transport): NotLeaderError {
  if (leaderId === undefined) return new NotLeaderError(undefined, undefined);
  return new NotLeaderError(leaderId, transport.reachedAt?.(leaderId) ?? configuration.addresses[leaderId]);
}

export function diskFullError(): OverloadedError {
  return new OverloadedError(
    "the leader's disk is full; free some space or inodes, and try again",
    'RAFT_STORAGE_FULL',
  );
}
