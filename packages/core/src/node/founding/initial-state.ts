import type { Logger } from '../../logger.js';
import type { LogIndex } from '../../types.js';
import { describeThrown } from '../../util/thrown.js';
import type { SnapshotsHost } from '../snapshots/host.js';
import { restoreSnapshot } from '../snapshots/restore.js';
import type { StoredSnapshot } from '../snapshots/restore.js';

/** Enough for a schema and its seed rows. A larger import is left alone, because a stop may be cut short. */
const MAX_BYTES = 256 * 1024;

/** Called at startup with the index of an on-disk state whose only snapshot is the founder's. */
export function warnOfUnusedState(logger: Logger, appliedIndex: LogIndex): void {
  if (appliedIndex === 0) warnOfReset(logger);
  if (appliedIndex !== 1) return;
  const message =
    'the cluster has formed but this node has applied no command; data that was added to this database since then is not replicated, so the members differ unless all of them got the same change';
  /**
   * @event state_unverified A founder with on-disk state has restarted before the first command. This is harmless
   * unless you have changed the database on only some members. To add data, use commands, or [import
   * it](docs/operations/backups.md#import-an-existing-database) into a new cluster.
   */
  logger('warn', message, { event: 'state_unverified' });
}

function warnOfReset(logger: Logger): void {
  const message =
    'restoring the state that the cluster began with, because appliedIndex is 0; changes that were not made by commands are discarded';
  /**
   * @event state_reset The state machine's `appliedIndex` is 0, so the node restores its first snapshot. This is
   * expected once if a founder stops or restarts before the first command.
   */
  logger('warn', message, { event: 'state_reset' });
}

/**
 * An on-disk state that has seen no command has index 0, like a lost one, so the next start would replace it with the
 * snapshot. By then, a new release may have added tables to it. A clean stop therefore does that restore in advance, which
 * gives the state an index.
 */
export async function indexInitialState(host: SnapshotsHost, stored: StoredSnapshot | undefined): Promise<void> {
  const { logger, machine, storage } = host;
  if (machine.appliedIndex === undefined || machine.stateIndex > 0 || storage.volatile === true) return;
  if (stored === undefined || stored.stateIndex !== undefined || stored.bytes > MAX_BYTES) return;
  warnOfReset(logger);
  try {
    await restoreSnapshot(storage, host);
  } catch (error) {
    logger('warn', `restoring the initial state failed, so the next start will retry it: ${describeThrown(error)}`, {
      event: 'state_reset',
      error,
    });
  }
}
