import { ConfigurationLog } from '../../consensus/configuration-log.js';
import { InvalidArgumentError, StorageError } from '../../errors.js';
import { resumeIndexOf } from '../../consensus/extensions/safety/recovery.js';
import type { Restored } from '../../storage.js';
import type { LogIndex } from '../../types.js';
import { replayLog } from '../commands/replay.js';
import { restoreSnapshot } from '../snapshots/restore.js';
import type { Starting, Startup } from '../starting.js';
import { FirstSnapshot } from './first-snapshot.js';

/**
 * Advances the log of a recovered node to the resume index (see `recovery.ts`). Any other startup is returned
 * unchanged. The node applies its whole log and stores the result as a snapshot at the resume index. The gap then looks
 * like an ordinary compacted prefix, both to the storage and to the other members, which receive the snapshot.
 *
 * Committing the snapshot is the atomic step. After a crash before the commit, the next start repeats the process.
 * After a crash following the commit, the next start drops the log, as it does when the installation of a leader's
 * snapshot was interrupted.
 */
export async function finishRecovery(starting: Starting, startup: Startup): Promise<Startup> {
  const { restored, initial } = startup;
  const index = pendingJump(restored);
  if (index === undefined) return startup;
  if (initial.needsSnapshot === true) {
    const message =
      'cannot finish the recovery: the snapshot is corrupt, or the state is older than its checkpoint; recover another copy of the data';
    throw new StorageError('RAFT_STORAGE_CORRUPT', message);
  }
  const { logger, machine, storage } = starting;
  const { appliedIndex } = startup;
  await replayLog(starting, { appliedIndex, lastIndex: restored.lastIndex, failure: 'cannot finish the recovery' });
  const { term } = restored.hardState;
  const { configuration } = new ConfigurationLog(initial.configurations).latest;
  const snapshot = { index, term, configuration, configurationIndex: index };
  try {
    await new FirstSnapshot(starting).store(snapshot, { hasPredecessor: false, isRestored: true });
  } catch (error) {
    // Continue without the jump if the state cannot be snapshotted, so that the application still gets its data back.
    // This is not possible if the state machine has already been notified of the jump.
    if (!(error instanceof InvalidArgumentError) || machine.recovered !== undefined) throw error;
    const consequence = 'the recovered log continues without a jump, so log indexes and session ids will be reused';
    logger('error', `cannot snapshot the state (${error.message}); ${consequence}: restart all clients`, {
      event: 'snapshot_failed',
      error,
    });
    return withLogApplied(startup);
  }
  const hardState = { ...restored.hardState, commitIndex: index };
  await storage.append({ hardState, resetTo: { index, term }, entries: [] });
  const stored = await restoreSnapshot(storage, starting);
  logger('info', `recovered ${restored.lastIndex} log entries; the log continues after index ${index}`);
  const log = { hardState, snapshot, firstIndex: index + 1, lastIndex: index, terms: [{ index, term }] };
  return {
    ...startup,
    restored: { ...restored, ...log, configurations: [] },
    initial: { ...initial, ...log, configurations: [{ index, configuration }] },
    appliedIndex: index,
    baseline: { stored, entries: 0, bytes: 0, covered: 0 },
  };
}

function withLogApplied(startup: Startup): Startup {
  const { restored, initial } = startup;
  const hardState = { ...restored.hardState, commitIndex: restored.lastIndex };
  return { ...startup, initial: { ...initial, hardState }, appliedIndex: restored.lastIndex };
}

/**
 * Returns the resume index if the jump is still pending. A release that does not support the jump ignores it and may
 * have run the cluster in the meantime. In that case the log or the term has advanced, and it is too late to jump.
 */
function pendingJump({ configurations, hardState, lastIndex }: Restored): LogIndex | undefined {
  const entry = configurations.at(-1);
  if (entry?.index !== lastIndex || entry.term !== hardState.term) return undefined;
  return resumeIndexOf(entry.data);
}
