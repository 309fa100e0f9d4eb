import { mkdir } from 'node:fs/promises';
import { InvalidArgumentError, type Logger, type RaftError, StorageError } from '@raft/core';
import { checkOptional, checkOptions, checkType, guardLogger } from '@raft/core/internal';
import type { ClusterClient } from '@raft/service';
import type { RowLogClient } from '@raft/service/internal';
import { lockDirectory } from '@raft/storage-common';
import { findArchive } from '../files/catalog.js';
import { Archiver } from './archiver.js';
import { ArchiveWriter } from './writer.js';

const DAY_MS = 86_400_000;

export interface ArchiveOptions {
  /** Stops the archiver. `archive` then resolves. */
  readonly signal?: AbortSignal | undefined;
  /** Resolves as soon as the archive has caught up, and rejects instead of retrying. Default: false. */
  readonly once?: boolean | undefined;
  /** How far back a restore or a cursor must work, in milliseconds. Older files are deleted. Default: 7 days. */
  readonly keepMs?: number | undefined;
  /** The longest time between two backups, in milliseconds. Heavy writes and migrations cause more. Default: 24 hours. */
  readonly backupEveryMs?: number | undefined;
  /** Receives the events `archive_backup`, `archive_behind`, `archive_caught_up`, `archive_gap` and `archive_corrupt`. */
  readonly logger?: Logger | undefined;
}

/**
 * Copies a cluster's backups and committed row entries into `directory`, and continues where an earlier call has ended. The cluster
 * must use `defineTables` without `replicate: 'commands'`. It keeps nothing for the archive: if every member has compacted entries that
 * the archive lacks, a new backup takes their place.
 *
 * Retries while the cluster is unavailable. Rejects with the errors of `node:fs`, with `RAFT_STORAGE_IN_USE` if the directory has
 * another archiver, and with `RAFT_HISTORY_CHANGED` if the cluster needs {@link acceptCluster}.
 *
 * @param client The result of `connect`, or `cluster.kv`. It needs the `admin` role.
 */
export async function archive(client: ClusterClient, directory: string, options: ArchiveOptions = {}): Promise<void> {
  checkOptions('archive', options, ['signal', 'once', 'keepMs', 'backupEveryMs', 'logger']);
  checkOptional('once', options.once, 'boolean');
  checkOptional('logger', options.logger, 'function');
  for (const name of ['keepMs', 'backupEveryMs'] as const) {
    const { [name]: ms = 0 } = options;
    if (typeof ms !== 'number' || !(ms >= 0))
      throw new InvalidArgumentError(`invalid ${name} ${String(ms)}: must be a number of milliseconds, at least 0`);
  }
  await run(client, directory, options, false);
}

/**
 * Makes an archive continue with a cluster that was restored, healed, or restarted with older or no data. Consumers then get the
 * difference as a `gap`, and earlier points can still be restored. Stop the archiver first, and start it again afterward.
 */
export async function acceptCluster(client: ClusterClient, directory: string): Promise<void> {
  checkType('directory', directory, 'string');
  await findArchive(directory);
  // This does not know the archiver's `keepMs`, so it must delete nothing.
  await run(client, directory, { once: true, keepMs: Infinity, backupEveryMs: Infinity }, true);
}

async function run(
  given: ClusterClient,
  directory: string,
  options: ArchiveOptions,
  acceptsHistory: boolean,
): Promise<void> {
  const client = given as ClusterClient & RowLogClient;
  if (typeof client?.readRowLog !== 'function')
    throw new InvalidArgumentError('client must be the result of connect() from @raft/service, or cluster.kv');
  checkType('directory', directory, 'string');
  const { backupEveryMs = DAY_MS, keepMs = 7 * DAY_MS, once = false, signal } = options;
  const logger = guardLogger(options.logger);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const unlock = await lock(directory, logger);
  const writer = new ArchiveWriter(directory, keepMs);
  try {
    await writer.open(logger);
    await new Archiver(client, writer, { directory, backupEveryMs, once, acceptsHistory, signal, logger }).run();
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
    return await lockDirectory(directory, (message) => logger('warn', message, { event: 'archive_lock' }));
  } catch (cause) {
    if ((cause as RaftError).code !== 'RAFT_STORAGE_IN_USE') throw cause;
    const message = `cannot write the archive ${directory}: another archiver or a node is using this directory`;
    throw new StorageError('RAFT_STORAGE_IN_USE', message, { cause });
  }
}
