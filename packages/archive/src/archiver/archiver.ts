import { InvalidArgumentError, type Logger, RaftError } from '@raft/core';
import { sleep } from '@raft/core/internal';
import { type RowLogPage, rowLogStatuses } from '@raft/service/internal';
import { type Backup, pathOf } from '../files/format.js';
import { BackupSchedule } from './backup-schedule.js';
import { Failures } from './failures.js';
import { LogSource, type Received } from './log-source.js';
import type { LogClient } from './log-stream.js';
import { PendingBackup } from './pending-backup.js';
import { describeRetention } from './retention.js';
import { Verifier } from './verifier.js';
import type { ArchiveWriter } from './writer.js';

const RETRY_MS = 250;
/** A failover makes one backup unusable, so only this many failures in a row are an error. */
const UNUSABLE_BACKUPS = 3;

export interface ArchiverSettings {
  readonly directory: string;
  readonly backupEveryMs: number;
  readonly verifyEveryMs: number;
  readonly once: boolean;
  /** Whether the archive may continue with another history. `change` identifies the old history and the new cluster. */
  readonly accepts: (change: string) => boolean;
  readonly signal: AbortSignal | undefined;
  readonly logger: Logger;
}

/** Moves the cluster's log and backups into the archive. */
export class Archiver {
  readonly #client: LogClient;
  readonly #writer: ArchiveWriter;
  readonly #settings: ArchiverSettings;
  readonly #failures: Failures;
  readonly #source: LogSource;
  readonly #schedule: BackupSchedule;
  readonly #verifier: Verifier;
  #backup: PendingBackup | undefined;
  #isConfirmed = false;

  constructor(client: LogClient, writer: ArchiveWriter, settings: ArchiverSettings) {
    this.#client = client;
    this.#writer = writer;
    this.#settings = settings;
    this.#failures = new Failures(settings);
    this.#source = new LogSource(client, this.#failures, settings.signal);
    this.#schedule = new BackupSchedule(settings.backupEveryMs, settings.once);
    this.#verifier = new Verifier(settings.directory, writer, settings.verifyEveryMs);
  }

  async run(): Promise<void> {
    const { signal } = this.#settings;
    const closeStream = (): void => this.#source.close();
    signal?.addEventListener('abort', closeStream);
    try {
      while (signal?.aborted !== true) {
        if (this.#backup === undefined) await this.#verifier.poll();
        try {
          if ((await this.#step()) && this.#settings.once) return;
        } catch (error) {
          this.#source.reset();
          this.#failures.throwOrWarn(error);
          await sleep(RETRY_MS, signal);
        }
      }
    } finally {
      signal?.removeEventListener('abort', closeStream);
      closeStream();
      await this.#verifier.cancel();
      // The next start does this too, so a failure must not hide why the archiver has stopped.
      await this.#dropBackup().catch((error: unknown) => this.#failures.logBehind('cannot cancel a backup', error));
    }
  }

  /** Handles one page. Resolves with whether the archive is complete. */
  async #step(): Promise<boolean> {
    const received = await this.#source.next(this.#writer.end);
    if (received === undefined) return false;
    const { at, page, stream } = received;
    if (page.status === rowLogStatuses.otherHistory) {
      this.#changeHistory(page);
      return false;
    }
    await this.#store(received);
    if (stream.address !== undefined) return false;

    if (!page.logsRows && page.isConfirmed) throw notRows();
    this.#isConfirmed ||= page.isConfirmed;
    this.#backup?.observe(page, at !== 'end');
    // The end of a download closes the stream, so an open one has checked the history since then.
    if (this.#source.isOpen(stream)) await this.#settleBackup();
    if (page.isConfirmed && this.#schedule.failures === 0) this.#failures.recovered();

    if (!page.isLast || !this.#isConfirmed || this.#backup !== undefined) return false;
    if (!this.#schedule.isDue(this.#writer)) return true;
    if (!this.#schedule.isPausing) await this.#beginBackup(page);
    return false;
  }

  #changeHistory({ clusterUuid }: RowLogPage): void {
    const { end, lastBackup } = this.#writer;
    const { accepts, directory } = this.#settings;
    const change = `${end?.history}-${clusterUuid}`;
    // Following a cluster that has restarted empty would make that the latest state, and tell each consumer to delete its rows.
    if (lastBackup === undefined || accepts(change)) return this.#source.follow(clusterUuid);
    const cause =
      clusterUuid === end?.clusterUuid
        ? 'the cluster has restarted with older data'
        : `it belongs to the cluster with UUID ${end?.clusterUuid}, but these servers have ${clusterUuid}, so they are another cluster, or one that was restored, healed or restarted empty`;
    throw new RaftError(
      'RAFT_HISTORY_CHANGED',
      `cannot continue the archive ${directory}: ${cause}; check the addresses, and only if these servers now have the production data, run "raft-client archive accept" or acceptCluster, or start the archiver with --accept ${change}`,
    );
  }

  async #store({ at, page }: Received): Promise<void> {
    const writer = this.#writer;
    // An archive that already has rows still gets those before the switch to logged commands.
    if (!page.logsRows && (at !== 'end' || writer.backups.length === 0)) throw notRows();
    if (at === 'gap') {
      const { index } = writer.end!.start;
      const message = `the archive has a gap: the cluster has compacted the entries after index ${index}; to avoid that, keep the archiver running, or raise retainedEntries and retainedBytes`;
      /**
       * @event archive_gap Every member has compacted entries that the archive lacks, so it has a
       * [gap](docs/operations/archive.md#guarantees-and-limits).
       */
      this.#settings.logger('warn', message, { event: 'archive_gap', index });
      await writer.skipTo(page, false);
    } else if (at !== 'end') {
      await this.#dropBackup();
      await writer.skipTo(page, true);
    }
    await writer.append(page);
  }

  async #beginBackup(page: RowLogPage): Promise<void> {
    await this.#verifier.cancel();
    const number = await this.#writer.beginBackup();
    const { directory } = this.#settings;
    this.#backup = new PendingBackup(this.#client, directory, number, this.#writer.end!, page, () =>
      this.#source.close(),
    );
  }

  async #settleBackup(): Promise<void> {
    const pending = this.#backup;
    if (pending?.outcome === undefined) return;
    if ('error' in pending.outcome) {
      await this.#dropBackup();
      return this.#failures.throwOrWarn(pending.outcome.error);
    }
    const result = pending.check(pending.outcome);
    if (result === undefined) return;
    if (!('unusable' in result)) return this.#saveBackup(result, pending.startedAt);
    await this.#dropBackup();
    const error = new RaftError('RAFT_CHANNEL_LOST', `cannot use the cluster's backup: ${result.unusable}`);
    if (this.#schedule.failures >= UNUSABLE_BACKUPS) this.#failures.throwOrWarn(error);
    else this.#failures.logBehind('retrying a backup', error);
  }

  async #saveBackup(backup: Backup, startedAt: number): Promise<void> {
    this.#backup = undefined;
    this.#schedule.saved(startedAt);
    await this.#writer.endBackup(backup);
    const { directory, logger } = this.#settings;
    const [file, { index }] = [pathOf(directory, backup.number, 'backup'), backup];
    const retention = describeRetention(this.#writer.keepMs ?? Infinity);
    /** @event archive_backup The archiver saved a backup. */
    logger('info', `saved ${file} at index ${index}; the retention is ${retention}`, {
      event: 'archive_backup',
      file,
      index,
    });
  }

  async #dropBackup(): Promise<void> {
    if (this.#backup === undefined) return;
    await this.#backup.cancel();
    this.#backup = undefined;
    this.#schedule.failed();
    await this.#writer.endBackup(undefined);
  }
}

const notRows = (): InvalidArgumentError =>
  new InvalidArgumentError(
    "cannot archive this cluster: its active version does not use defineTables, or has replicate: 'commands'; take backups instead",
  );
