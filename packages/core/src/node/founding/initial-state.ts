import type { Logger } from '../../logger.js';
import { describeThrown } from '../../util/thrown.js';
import type { SnapshotsHost } from '../snapshots/host.js';
import { restoreSnapshot } from '../snapshots/restore.js';
import type { StoredSnapshot } from '../snapshots/restore.js';

/** Restoring a larger state could outlast the grace period of a stop. */
const MAX_BYTES = 64 * 1024 * 1024;

export function warnOfReset(logger: Logger): void {
  const message =
    'restoring the state that the cluster began with, because appliedIndex is 0; changes that were not made by commands are discarded';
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
    logger('warn', `the restore failed, so the next start will retry it: ${describeThrown(error)}`, {
      event: 'state_reset',
      error,
    });
  }
}
