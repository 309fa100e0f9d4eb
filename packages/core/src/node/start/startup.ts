import { ConfigurationLog } from '../../consensus/configuration-log.js';
import { bootstrapConfiguration, decodeConfiguration, membersOf } from '../../consensus/configuration.js';
import type { ConfigurationAt, InitialState } from '../../consensus/options.js';
import type { Logger } from '../../logger.js';
import type { Codec } from '../../state-machine.js';
import type { Restored, Storage } from '../../storage.js';
import type { Address, Configuration, LogIndex, NodeId } from '../../types.js';
import type { CommandNames } from '../commands/command-names.js';
import { validateMemberVersion } from '../commands/command-versions.js';
import { checkLoggedCommands } from './missing-commands.js';
import { entriesBetween, persistentStateIndex, replaySessions } from './persistent-state.js';
import { dropConflictingLog, isCorrupt, restoreSessions, restoreSnapshot } from '../snapshots/restore.js';
import type { Restorable } from '../snapshots/restore.js';

export interface StartupOptions extends Restorable {
  readonly id: NodeId;
  readonly bootstrap: Readonly<Record<NodeId, Address>> | undefined;
  readonly bootstrapFromClock?: boolean | undefined;
  /** The highest command version that this node supports. */
  readonly commandVersion?: number | undefined;
  readonly commandNames?: CommandNames | undefined;
  /** Decodes the commands for `commandNames`. */
  readonly codec?: Pick<Codec<unknown>, 'decode'> | undefined;
  readonly logger: Logger;
}

export interface Startup {
  readonly restored: Restored;
  readonly initial: InitialState;
  readonly appliedIndex: LogIndex;
}

/**
 * Restores the state machine from the stored snapshot, unless its own persistent state is at least as recent, and
 * builds the initial state of the Raft core from the opened storage.
 */
export async function prepareStartup(storage: Storage, opened: Restored, options: StartupOptions): Promise<Startup> {
  for (const repair of opened.repairs) options.logger('warn', repair, { event: 'storage_repaired' });
  const restored = await dropConflictingLog(storage, opened);
  const configurations = configurationsOf(restored);
  // The entry of a recovery has no version of its own, and inherits that of the previous configuration.
  const tooOld = validateMemberVersion(options, new ConfigurationLog(configurations).latest.configuration);
  if (tooOld !== undefined) throw tooOld;
  const { snapshot, hardState } = restored;
  const snapshotIndex = snapshot?.index ?? 0;
  const persistentIndex = await persistentStateIndex(storage, restored, options.machine);
  const appliedIndex = Math.max(snapshotIndex, persistentIndex);
  const { id, commandNames: names, codec } = options;
  if (names !== undefined) {
    const unapplied = entriesBetween(storage, Math.max(appliedIndex + 1, restored.firstIndex), restored.lastIndex);
    await checkLoggedCommands({ id, names, codec }, configurations, unapplied);
  }
  const restore = persistentIndex < snapshotIndex ? restoreSnapshot : restoreSessions;
  const isRestored =
    snapshot === undefined || (await isReadable(() => restore(storage, options), configurations, options));
  if (isRestored) await replaySessions(storage, options.sessions, snapshotIndex + 1, persistentIndex);
  if (isRestored) {
    options.machine.upgraded?.(new ConfigurationLog(configurations).at(appliedIndex).configuration.commandVersion ?? 0);
  }
  // Applied entries are committed, even if the stored commit index lags behind.
  const commitIndex = Math.max(hardState.commitIndex, appliedIndex);
  return {
    restored,
    initial: {
      hardState: { ...hardState, commitIndex },
      firstIndex: restored.firstIndex,
      lastIndex: restored.lastIndex,
      terms: restored.terms,
      configurations,
      snapshot,
      needsSnapshot: !isRestored,
      founding: newClusterOf(restored, options),
      foundsFromClock: options.bootstrapFromClock,
    },
    appliedIndex: isRestored ? appliedIndex : 0,
  };
}

/** Returns the configuration to bootstrap a new cluster with, if the storage is new and `bootstrap` is set. */
function newClusterOf(
  restored: Restored,
  { bootstrap, bootstrapFromClock, logger }: StartupOptions,
): Configuration | undefined {
  if (restored.lastIndex > 0 || restored.snapshot !== undefined || bootstrap === undefined) return undefined;
  // A node that starts the log from the clock stores term 1 before its first snapshot, and may have crashed in between.
  if (restored.hardState.term <= (bootstrapFromClock === true ? 1 : 0)) return bootstrapConfiguration(bootstrap);
  // An empty log with a nonzero term is left by a repair that could not salvage any entries. The original cluster may
  // still be running, so do not bootstrap a second one.
  logger(
    'warn',
    'the log is empty but the storage is not new; waiting for the existing leader instead of bootstrapping a cluster',
    { event: 'bootstrap_skipped' },
  );
  return undefined;
}

function configurationsOf({ snapshot, configurations }: Restored): ConfigurationAt[] {
  const base =
    snapshot === undefined ? [] : [{ index: snapshot.configurationIndex, configuration: snapshot.configuration }];
  const later = configurations.filter((entry) => entry.index > (snapshot?.index ?? 0));
  return [...base, ...later.map((entry) => ({ index: entry.index, configuration: decodeConfiguration(entry.data) }))];
}

/**
 * Returns false if the snapshot is corrupt and must be fetched from the leader. Throws if there is no other member to
 * fetch it from.
 */
async function isReadable(
  restore: () => Promise<void>,
  configurations: readonly ConfigurationAt[],
  options: StartupOptions,
): Promise<boolean> {
  try {
    await restore();
    return true;
  } catch (error) {
    const members = membersOf(configurations.at(-1)!.configuration);
    members.delete(options.id);
    if (!isCorrupt(error) || members.size === 0) throw error;
    const others = [...members].join(', ');
    const message = `cannot read the snapshot: ${error.message}; fetching a new one from the leader (other members: ${others})`;
    options.logger('error', message, { event: 'snapshot_corrupt', error });
    return false;
  }
}
