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

/** Whether a node failed for lack of a resource that can become free: disk space, descriptors, its port or its lock. */
export function isTemporaryFailure(error: unknown): boolean {
  for (let cause = error, depth = 0; typeof cause === 'object' && cause !== null && depth < maxCauses; depth++) {
    if ('code' in cause && temporaryCodes.has(cause.code)) return true;
    cause = 'cause' in cause ? cause.cause : undefined;
  }
  return false;
}
