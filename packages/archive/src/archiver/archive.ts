import { mkdir } from 'node:fs/promises';
import { InvalidArgumentError, type Logger, type RaftError, StorageError } from '@raft/core';
import { checkOptional, checkOptions, guardLogger } from '@raft/core/internal';
import type { ClusterClient } from '@raft/service';
import type { RowLogClient } from '@raft/service/internal';
import { lockDirectory } from '@raft/storage-common';
import { checkDirectoryPath } from '@raft/storage-common/internal';
import { findArchive } from '../files/catalog.js';
import { Archiver } from './archiver.js';
import { ArchiveWriter } from './writer.js';

const HOUR_MS = 3_600_000;

const switches = ['once', 'deleteOlder', 'groupReadable'] as const;
const durations = ['keepMs', 'backupEveryMs', 'verifyEveryMs'] as const;

export interface ArchiveOptions {
  /** Stops the archiver. `archive` then resolves. */
  readonly signal?: AbortSignal | undefined;
  /** Resolves as soon as the archive has caught up, and rejects instead of retrying. Default: false. */
  readonly once?: boolean | undefined;
  /**
   * The retention: how far back a restore or a cursor must work, in milliseconds. Older files are deleted. The archive stores it, and
   * a shorter one needs `deleteOlder`. With `once` and `backupEveryMs: 0`, 0 erases the history and leaves the retention unchanged.
   * Default: the stored retention, or 7 days for a new archive.
   */
  readonly keepMs?: number | undefined;
  /** Confirms that `keepMs` may shorten the retention, which deletes the older history. Default: false. */
  readonly deleteOlder?: boolean | undefined;
  /** The longest time between two backups, in milliseconds. Heavy writes and migrations cause more. Default: 24 hours. */
  readonly backupEveryMs?: number | undefined;
  /** How often to verify the newest backup and one older one, each with its log, in milliseconds. Default: 1 hour. */
  readonly verifyEveryMs?: number | undefined;
  /** Lets the group of the files read them. Later files inherit that permission, even without this option. Default: false. */
  readonly groupReadable?: boolean | undefined;
  /** Like {@link acceptCluster}, but only for the one change whose `RAFT_HISTORY_CHANGED` error has named this value. */
  readonly accept?: string | undefined;
  /** Receives the archiver's events, whose names start with `archive_`. */
  readonly logger?: Logger | undefined;
}

/**
 * Copies a cluster's backups and committed row entries into `directory`, and continues where an earlier call has ended. The cluster
 * must use `defineTables` without `replicate: 'commands'`. It keeps nothing for the archive: if every member has compacted entries that
 * the archive lacks, a new backup takes their place.
 *
 * Retries while the cluster is unavailable. Rejects with the errors of `node:fs`, with `RAFT_STORAGE_IN_USE` if the directory has
 * another archiver, and with `RAFT_HISTORY_CHANGED` if the cluster needs {@link acceptCluster}. It also rejects if its token is
 * refused, or if the cluster has no such tables.
 *
 * @param client The result of `connect`, or `cluster.kv`. It needs the `admin` role.
 */
export async function archive(client: ClusterClient, directory: string, options: ArchiveOptions = {}): Promise<void> {
  checkOptions('archive', options, ['signal', 'logger', 'accept', ...switches, ...durations]);
  for (const name of switches) checkOptional(name, options[name], 'boolean');
  checkOptional('accept', options.accept, 'string');
  checkOptional('logger', options.logger, 'function');
  for (const name of durations) {
    const { [name]: ms = 0 } = options;
    if (typeof ms !== 'number' || !(ms >= 0))
      throw new InvalidArgumentError(`invalid ${name} ${String(ms)}: must be a number of milliseconds, at least 0`);
  }
  if (options.deleteOlder === true && options.keepMs === undefined)
    throw new InvalidArgumentError('deleteOlder (--delete-older) needs keepMs (--keep)');
  await run(client, directory, options, (change) => change === options.accept);
}

/**
 * Makes an archive continue with a cluster that was restored, healed, or restarted with older or no data. Consumers then get the
 * difference as a `gap`, and earlier points can still be restored. Stop the archiver first, and start it again afterward.
 */
export async function acceptCluster(client: ClusterClient, directory: string): Promise<void> {
  checkDirectoryPath(directory);
  await findArchive(directory);
  await run(client, directory, { once: true, backupEveryMs: Infinity }, () => true);
}

async function run(
  given: ClusterClient,
  directory: string,
  options: ArchiveOptions,
  accepts: (change: string) => boolean,
): Promise<void> {
  const client = given as ClusterClient & RowLogClient;
  if (typeof client?.readRowLog !== 'function')
    throw new InvalidArgumentError('client must be the result of connect() from @raft/service, or cluster.kv');
  checkDirectoryPath(directory);
  const { backupEveryMs = 24 * HOUR_MS, verifyEveryMs = HOUR_MS, once = false, signal } = options;
  const { keepMs, deleteOlder = false, groupReadable = false } = options;
  const logger = guardLogger(options.logger);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const unlock = await lock(directory, logger);
  const writer = new ArchiveWriter(directory, {
    keepMs,
    deleteOlder,
    erases: once && keepMs === 0 && (backupEveryMs === 0 || deleteOlder),
    once,
    groupReadable,
    logger,
  });
  try {
    await writer.open();
    await new Archiver(client, writer, {
      directory,
      backupEveryMs,
      verifyEveryMs,
      once,
      accepts,
      signal,
      logger,
    }).run();
  } finally {
    try {
      await writer.close();
    } finally {
      await unlock();
    }
  }
}

async function lock(directory: string, logger: Logger): Promise<() => Promise<void>> {
  try {
    /**
     * @event archive_lock The archive's directory has only a [weak
     * lock](docs/library/storage.md#the-data-directory). Make sure that only one archiver uses it.
     */
    return await lockDirectory(directory, (message) => logger('warn', message, { event: 'archive_lock' }));
  } catch (cause) {
    if ((cause as RaftError).code !== 'RAFT_STORAGE_IN_USE') throw cause;
    const message = `cannot write the archive ${directory}: another archiver or a node is using this directory`;
    throw new StorageError('RAFT_STORAGE_IN_USE', message, { cause });
  }
}
