import { InvalidArgumentError } from '../../errors.js';
import { verifyBackup } from '../backup/restore.js';
import type { OpenBackup, VerifiedBackup } from '../backup/restore.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import type { Restored } from '../../storage.js';

interface Starting {
  readonly options: ResolvedOptions;
  readonly isManaged: boolean;
  hasStopped(): boolean;
}

/** Returns the verified backup to found a cluster with, or undefined if the node already has data. */
export async function backupToRestore(
  restoreFrom: OpenBackup,
  restored: Restored,
  { options, isManaged, hasStopped }: Starting,
): Promise<VerifiedBackup | undefined> {
  const { bootstrap, clock, logger, raft } = options;
  if (restored.lastIndex > 0 || restored.snapshot !== undefined) return undefined;
  if (bootstrap === undefined && !isManaged)
    throw new InvalidArgumentError('cannot restore a backup on a node that joins a cluster; list the founding members');
  const backup = await verifyBackup(restoreFrom, {
    clock,
    commandVersion: raft.commandVersion ?? 0,
    hasStopped,
    options,
  });
  logger('info', `verified the backup of index ${backup.index}; it will be restored unless a cluster already exists`);
  return backup;
}
