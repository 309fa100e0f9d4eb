import { StorageError, TransportError } from '@raft/core';

const temporaryCodes: ReadonlySet<unknown> = new Set([
  'RAFT_STORAGE_FULL',
  'RAFT_STORAGE_IN_USE',
  'RAFT_ADDRESS_IN_USE',
  'ENOSPC',
  'EDQUOT',
  'EMFILE',
  'ENFILE',
]);

/** A chain of causes can be circular. */
const maxCauses = 8;

/**
 * Whether a node failed for lack of a resource that can become free: disk space, descriptors, its port or its lock.
 * Only errors of the storage and the transport count, because a state machine can throw the same system errors.
 */
export function isTemporaryFailure(error: unknown): boolean {
  let isOurs = false;
  for (let cause = error, depth = 0; typeof cause === 'object' && cause !== null && depth < maxCauses; depth++) {
    isOurs ||= cause instanceof StorageError || cause instanceof TransportError;
    if (isOurs && 'code' in cause && temporaryCodes.has(cause.code)) return true;
    cause = 'cause' in cause ? cause.cause : undefined;
  }
  return false;
}
