import type { saveBackup as save } from '@raft/storage-common';

/**
 * Saves a backup of `cluster.kv`, a node or a client. The file is replaced only after the backup is verified and on disk.
 * A backup of another cluster or of a later state is never replaced, but renamed to `FILE.UUID`.
 */
export const saveBackup: typeof save = async (...args) => (await import('@raft/storage-common')).saveBackup(...args);
