import { ConfigurationLog } from '../../consensus/configuration-log.js';
import { bootstrapConfiguration, decodeConfiguration, membersOf } from '../../consensus/configuration.js';
import type { ConfigurationAt, InitialState } from '../../consensus/options.js';
import { StorageError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { Codec } from '../../state-machine.js';
import type { Restored, Storage } from '../../storage.js';
import type { Address, Configuration, LogIndex, NodeId } from '../../types.js';
import type { CommandNames } from '../commands/command-names.js';
import { validateMemberVersion } from '../commands/command-versions.js';
import { checkLoggedCommands } from './missing-commands.js';
import { entriesBetween, hashState, persistentState, replaySessions } from './persistent-state.js';
import { StaleStateError } from '../snapshots/format/checkpoint.js';
import { dropConflictingLog, isCorrupt, restoreSnapshot } from '../snapshots/restore.js';
import type { Restorable, StoredSnapshot } from '../snapshots/restore.js';
import type { SnapshotBaseline } from '../snapshots/taking/taker.js';

export interface StartupOptions extends Restorable {
  readonly id: NodeId;
  readonly bootstrap: Readonly<Record<NodeId, Address>> | undefined;
  readonly bootstrapFromClock?: boolean | undefined;
  /** See {@link InitialState}. */
  readonly hasUniqueId?: boolean | undefined;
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
  readonly baseline: SnapshotBaseline;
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
  const own = await persistentState(storage, restored, options.machine);
  const appliedIndex = Math.max(snapshotIndex, own.appliedIndex);
  const { id, commandNames: names, codec } = options;
  if (names !== undefined) {
    const unapplied = entriesBetween(storage, Math.max(appliedIndex + 1, restored.firstIndex), restored.lastIndex);
    await checkLoggedCommands({ id, names, codec }, configurations, unapplied);
  }
  if (snapshotIndex === 1 && own.appliedIndex === 0 && options.machine.appliedIndex !== undefined) {
    const message =
      'restoring the state that the cluster began with, because appliedIndex is 0; changes that were not made by commands are discarded';
    options.logger('warn', message, { event: 'state_reset' });
  }
  const stored = snapshot && (await tryRestore(() => restoreSnapshot(storage, options, own), configurations, options));
  const isRestored = snapshot === undefined || stored !== undefined;
  const baseline = { stored, entries: 0, bytes: 0 };
  if (isRestored) {
    baseline.entries = appliedIndex - snapshotIndex;
    baseline.bytes = await replaySessions(storage, options.sessions, snapshotIndex + 1, appliedIndex);
    options.machine.upgraded?.(new ConfigurationLog(configurations).at(appliedIndex).configuration.commandVersion ?? 0);
  }
  // Applied entries are committed, even if the stored commit index lags behind.
  const commitIndex = Math.max(hardState.commitIndex, appliedIndex);
  const founding = newClusterOf(restored, options);
  const hasCofounders = founding !== undefined && founding.voters.length > 1;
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
      founding,
      stateHash: hasCofounders ? await hashState(options.machine, options.logger) : undefined,
      foundsFromClock: options.bootstrapFromClock,
      storesInitialState: options.machine.appliedIndex !== undefined,
      hasUniqueId: options.hasUniqueId,
    },
    appliedIndex: isRestored ? appliedIndex : 0,
    baseline,
  };
}

/** Returns the configuration to bootstrap a new cluster with, if the storage is new and `bootstrap` is set. */
function newClusterOf(
  restored: Restored,
  { bootstrap, bootstrapFromClock, id, logger }: StartupOptions,
): Configuration | undefined {
  if (restored.lastIndex > 0 || restored.snapshot !== undefined || bootstrap === undefined) return undefined;
  // A founder stores term 1 before its first snapshot, and may have crashed in between (`founding.ts`).
  const { term, votedFor } = restored.hardState;
  if (term <= (bootstrapFromClock === true || votedFor === id ? 1 : 0)) return bootstrapConfiguration(bootstrap);
  // An empty log with a nonzero term is left by a repair that could not salvage any entries. The original cluster may
  // still be running, so do not bootstrap a second one.
  logger(
    'warn',
    'the log is empty but the storage is not new; waiting for the existing leader instead of bootstrapping a cluster (after a failed restore, retry it, or delete the log and the state)',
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
 * Returns undefined if a snapshot must be fetched from the leader, because the stored one is corrupt or the state is
 * older than its checkpoint. Throws if there is no other member to fetch it from.
 */
async function tryRestore(
  restore: () => Promise<StoredSnapshot>,
  configurations: readonly ConfigurationAt[],
  options: StartupOptions,
): Promise<StoredSnapshot | undefined> {
  try {
    return await restore();
  } catch (error) {
    const { configuration } = configurations.at(-1)!;
    if (error instanceof StaleStateError) {
      reportStaleState(error, configuration, options);
      return undefined;
    }
    const members = membersOf(configuration);
    members.delete(options.id);
    if (!isCorrupt(error) || members.size === 0) throw error;
    const others = [...members].join(', ');
    const message = `cannot read the snapshot: ${error.message}; fetching a new one from the leader (other members: ${others})`;
    options.logger('error', message, { event: 'snapshot_corrupt', error });
    return undefined;
  }
}

/** Throws if this node is the only voter, because a learner cannot become the leader that would send a snapshot. */
function reportStaleState(
  error: StaleStateError,
  { voters, outgoing }: Configuration,
  { id, logger }: StartupOptions,
): void {
  if ([...voters, ...outgoing].every((voter) => voter === id)) {
    const fix = "no other voter can send a snapshot, so put the state machine's files back or restore a backup";
    throw new StorageError(error.code, `cannot start node ${id}: ${error.message}; ${fix}`);
  }
  logger('error', `${error.message}; fetching a snapshot from the leader`, { event: 'state_lost', error });
}
