import { randomUUID } from 'node:crypto';
import { InvalidArgumentError, type Logger, RaftError } from '@raft/core';
import { type RowLogPage, type RowLogRequest, rowLogStarts, rowLogStatuses } from '@raft/service/internal';
import { type Backup, pathOf } from '../files/format.js';
import { pause } from '../pause.js';
import { type LogClient, LogStream } from './log-stream.js';
import { PendingBackup } from './pending-backup.js';
import type { ArchiveWriter } from './writer.js';

const RETRY_MS = 250;
const WARNING_INTERVAL_MS = 30_000;
/** A backup is due once the log is this large, and twice as large as the last backup. That bounds the time to open a cursor. */
const MIN_LOG_BYTES = 64 * 2 ** 20;
/** Each backup costs the leader a snapshot. After one, the next waits this many times as long as it took. */
const BACKUP_PAUSE = 4;
const MIN_BACKUP_PAUSE_MS = 250;
/** The pause doubles with each failed backup, and stays below this limit. */
const MAX_BACKUP_PAUSE_MS = 60_000;

/** Retrying cannot fix these. */
const finalErrors: ReadonlySet<string> = new Set([
  'RAFT_ABORTED',
  'RAFT_HISTORY_CHANGED',
  'RAFT_INVALID_ARGUMENT',
  'RAFT_PERMISSION_DENIED',
  'RAFT_UNAUTHENTICATED',
]);

export interface ArchiverSettings {
  readonly directory: string;
  readonly backupEveryMs: number;
  readonly once: boolean;
  readonly acceptsHistory: boolean;
  readonly signal: AbortSignal | undefined;
  readonly logger: Logger;
}

/** Decides where the next page comes from, and when to take a backup. */
export class Archiver {
  readonly #client: LogClient;
  readonly #writer: ArchiveWriter;
  readonly #settings: ArchiverSettings;
  #stream: LogStream | undefined;
  /** Set if the archive has to continue elsewhere than at its end. */
  #skip: { readonly start: NonNullable<RowLogRequest['start']>; readonly isNewHistory: boolean } | undefined;
  /** The members that have not yet been asked for the entries that the leader has compacted. */
  #others: string[] | undefined;
  #backup: PendingBackup | undefined;
  #nextBackupAt = 0;
  #failedBackups = 0;
  #hasBackedUp = false;
  #isConfirmed = false;
  #warnedAt: number | undefined;

  constructor(client: LogClient, writer: ArchiveWriter, settings: ArchiverSettings) {
    this.#client = client;
    this.#writer = writer;
    this.#settings = settings;
    // A backup compacts the leader's log, so first save what the members still hold.
    if (writer.end === undefined) this.#skip = { start: rowLogStarts.oldest, isNewHistory: true };
  }

  async run(): Promise<void> {
    const { signal } = this.#settings;
    const closeStream = (): void => this.#closeStream();
    signal?.addEventListener('abort', closeStream);
    try {
      while (signal?.aborted !== true) {
        try {
          if ((await this.#step()) && this.#settings.once) return;
        } catch (error) {
          this.#closeStream();
          // The members that were down may return with the entries.
          if (this.#skip?.isNewHistory === false) this.#skip = undefined;
          this.#throwOrWarn(error);
          await pause(RETRY_MS, signal);
        }
      }
    } finally {
      signal?.removeEventListener('abort', closeStream);
      this.#closeStream();
      await this.#backup?.cancel();
      // The next start does this too, so a failure must not hide why the archiver has stopped.
      if (this.#backup !== undefined)
        await this.#writer.endBackup(undefined).catch((error: unknown) => this.#warn('cannot cancel a backup', error));
    }
  }

  /** Handles one page. Resolves with whether the archive is complete. */
  async #step(): Promise<boolean> {
    const address =
      this.#stream === undefined && this.#skip?.start === rowLogStarts.oldest ? await this.#oldestLog() : undefined;
    if (this.#settings.signal?.aborted === true) return false;
    const stream = (this.#stream ??= new LogStream(this.#client, this.#start(), address));
    const page = await stream.next().catch((error: unknown) => {
      if (stream.address === undefined) throw error;
      this.#warn(`cannot read the log of ${stream.address}`, error);
      return null;
    });
    if (page === undefined) this.#closeStream();
    else if (page === null || page.status === rowLogStatuses.compacted) await this.#askAnotherMember();
    else if (page.status === rowLogStatuses.otherHistory) this.#historyChanged(page);
    else return this.#store(page, stream);
    return false;
  }

  #start(): RowLogRequest {
    if (this.#skip?.isNewHistory === true) return { start: this.#skip.start };
    const { clusterUuid, start } = this.#writer.end!;
    const mark = Buffer.from(start.mark, 'base64');
    return { start: this.#skip?.start ?? rowLogStarts.after, clusterUuid, after: start.index, mark };
  }

  /** Resolves with the address of the member whose log begins first, or with undefined if that is the leader's. */
  async #oldestLog(): Promise<string | undefined> {
    const { signal } = this.#settings;
    const firstIndexOf = async (address?: string): Promise<number> => {
      const request = { stream: randomUUID(), start: rowLogStarts.oldest };
      return (await this.#client.readRowLog(request, { signal }, address)).through;
    };
    const ofLeader = await firstIndexOf();
    const addresses = await this.#addresses();
    // The history of a member that is down is not worth delaying the archive.
    const indexes = await Promise.all(addresses.map((address) => firstIndexOf(address).catch(() => Infinity)));
    const oldest = Math.min(...indexes);
    return oldest < ofLeader ? addresses[indexes.indexOf(oldest)] : undefined;
  }

  async #addresses(): Promise<string[]> {
    return Object.values((await this.#client.members({ signal: this.#settings.signal })).addresses);
  }

  /** Members compact at different times, so a gap is declared only if none has the next entry. */
  async #askAnotherMember(): Promise<void> {
    this.#closeStream();
    if (this.#skip !== undefined) return;
    this.#others ??= await this.#addresses();
    const address = this.#others.shift();
    if (address !== undefined) this.#stream = new LogStream(this.#client, this.#start(), address);
    else {
      this.#others = undefined;
      this.#skip = { start: rowLogStarts.newest, isNewHistory: false };
    }
  }

  #historyChanged({ clusterUuid }: RowLogPage): void {
    const own = this.#writer.end?.clusterUuid;
    const cause =
      clusterUuid === own
        ? 'the cluster has restarted with older data'
        : `it belongs to the cluster with UUID ${own}, but these servers have ${clusterUuid}, so they are another cluster, or one that was restored, healed or restarted empty`;
    this.#closeStream();
    // Following a cluster that has restarted empty would make that the latest state, and tell each consumer to delete its rows.
    if (this.#writer.lastBackup !== undefined && !this.#settings.acceptsHistory)
      throw new RaftError(
        'RAFT_HISTORY_CHANGED',
        `cannot continue the archive ${this.#settings.directory}: ${cause}; check the addresses, and only if these servers now have the production data, run "raft-client archive accept" or acceptCluster`,
      );
    this.#others = undefined;
    this.#skip = { start: rowLogStarts.newest, isNewHistory: true };
  }

  async #store(page: RowLogPage, stream: LogStream): Promise<boolean> {
    const [writer, skip] = [this.#writer, this.#skip];
    // An archive that already has rows still gets those before the switch to logged commands.
    if (!page.logsRows && (skip !== undefined || writer.backups.length === 0)) throw notRows();
    if (skip?.isNewHistory === true && this.#backup !== undefined) await this.#endBackup(undefined);
    if (skip?.isNewHistory === false) this.#warnOfGap();
    if (skip !== undefined) await writer.skipTo(page, skip.isNewHistory);
    this.#skip = undefined;
    // A member that lacked the previous position may have this one.
    if (page.through > writer.end!.start.index || page.isLast) this.#others = undefined;
    await writer.append(page);
    if (stream.address !== undefined) {
      if (page.isLast) this.#closeStream();
      return false;
    }
    if (!page.logsRows && page.isConfirmed) throw notRows();
    this.#isConfirmed ||= page.isConfirmed;
    this.#backup?.observe(page, skip !== undefined);
    // The end of a download closes the stream, so an open one has checked the history since then.
    if (stream === this.#stream) await this.#settleBackup();
    if (page.isConfirmed && this.#warnedAt !== undefined && this.#failedBackups === 0) {
      this.#warnedAt = undefined;
      this.#settings.logger('info', 'the archive has caught up', { event: 'archive_caught_up' });
    }
    if (!page.isLast || !this.#isConfirmed || this.#backup !== undefined) return false;
    if (!this.#isBackupDue()) return true;
    if (performance.now() >= this.#nextBackupAt) await this.#beginBackup(page);
    return false;
  }

  #warnOfGap(): void {
    const { index } = this.#writer.end!.start;
    const message = `the archive has a gap: the cluster has compacted the entries after index ${index}; to avoid that, keep the archiver running, or raise retainedEntries and retainedBytes`;
    this.#settings.logger('warn', message, { event: 'archive_gap', index });
  }

  #isBackupDue(): boolean {
    const { backups, end, logBytes, needsBackupFrom } = this.#writer;
    const last = backups.at(-1);
    if (last === undefined || needsBackupFrom !== undefined) return true;
    if (this.#settings.once && this.#hasBackedUp) return false;
    // The clock may have gone back.
    const ageMs = Math.abs(end!.start.time - last.time);
    return ageMs >= this.#settings.backupEveryMs || logBytes >= Math.max(MIN_LOG_BYTES, 2 * last.bytes);
  }

  async #beginBackup(page: RowLogPage): Promise<void> {
    const number = await this.#writer.beginBackup();
    const { directory } = this.#settings;
    this.#backup = new PendingBackup(this.#client, directory, number, this.#writer.end!, page, () =>
      this.#closeStream(),
    );
  }

  async #settleBackup(): Promise<void> {
    const outcome = this.#backup?.outcome;
    if (outcome === undefined) return;
    if ('error' in outcome) {
      this.#failedBackups++;
      await this.#endBackup(undefined);
      return this.#throwOrWarn(outcome.error);
    }
    const backup = this.#backup!.check(outcome);
    if (backup === undefined) return;
    this.#failedBackups = 0;
    await this.#endBackup(backup === 'unusable' ? undefined : backup);
  }

  async #endBackup(backup: Backup | undefined): Promise<void> {
    const pending = this.#backup!;
    await pending.cancel();
    this.#backup = undefined;
    const backoffMs = Math.min(MAX_BACKUP_PAUSE_MS, MIN_BACKUP_PAUSE_MS * 2 ** this.#failedBackups);
    const now = performance.now();
    this.#nextBackupAt = now + Math.max(backoffMs, backup ? BACKUP_PAUSE * (now - pending.startedAt) : 0);
    await this.#writer.endBackup(backup);
    if (backup === undefined) return;
    this.#hasBackedUp = true;
    const { directory, logger } = this.#settings;
    const [file, { index }] = [pathOf(directory, backup.number, 'backup'), backup];
    logger('info', `saved ${file} at index ${index}`, { event: 'archive_backup', file, index });
  }

  #closeStream(): void {
    this.#stream?.close();
    this.#stream = undefined;
  }

  /** Errors of the archive's own disk are not `RaftError`s. They end the archiver, whose next start finds the intact end. */
  #throwOrWarn(error: unknown): void {
    if (this.#settings.signal?.aborted === true && (error as RaftError).code === 'RAFT_ABORTED') return;
    if (this.#settings.once || !(error instanceof RaftError) || finalErrors.has(error.code)) throw error;
    if (performance.now() - (this.#warnedAt ?? -Infinity) < WARNING_INTERVAL_MS) return;
    this.#warnedAt = performance.now();
    this.#warn('the archive is falling behind', error);
  }

  #warn(message: string, error: unknown): void {
    this.#settings.logger('warn', `${message}: ${(error as Error).message}`, { event: 'archive_behind', error });
  }
}

const notRows = (): InvalidArgumentError =>
  new InvalidArgumentError(
    "cannot archive this cluster: its active version does not use defineTables, or has replicate: 'commands'; take backups instead",
  );
