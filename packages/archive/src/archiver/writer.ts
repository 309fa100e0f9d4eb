import { randomUUID } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@raft/core';
import { MAX_STEP_BACK_MS } from '@raft/core/internal';
import { decodeRowLog, type RowLogPage } from '@raft/service/internal';
import { readArchivedBackup } from '../files/backup-file.js';
import { readCatalog, sizeOf } from '../files/catalog.js';
import { fileError } from '../files/errors.js';
import { type Backup, type Header, isPartialBackup, listNumbers, pathOf } from '../files/format.js';
import { SegmentWriter, syncSegment } from '../files/segment-file.js';

/** Bounds what `archiveStatus` reads, and what a tool has to copy again. */
const MAX_SEGMENT_BYTES = 32 * 2 ** 20;

/** Where the archive ends. */
export type End = Pick<Header, 'clusterUuid' | 'history' | 'start'>;

/** Writes the files of an archive, whose directory the caller has locked. It knows nothing of the cluster. */
export class ArchiveWriter {
  /** Undefined for an empty archive. */
  end: End | undefined;
  /** Oldest first. */
  backups: Backup[] = [];
  /** The newest backup, even if its file is now missing or corrupt. Consumers may have its rows. */
  lastBackup: Backup | undefined;
  /** A backup before this index does not tell the rows at the end. Undefined if the archive has a backup that does. */
  needsBackupFrom: number | undefined = 0;
  /** The size of the entries since the last backup. */
  logBytes = 0;
  readonly #directory: string;
  readonly #keepMs: number;
  #archiveId: string = randomUUID();
  #number = 0;
  #segment: SegmentWriter | undefined;
  #previous: Header['previous'];
  #pendingBackup: number | undefined;

  constructor(directory: string, keepMs: number) {
    this.#directory = directory;
    this.#keepMs = keepMs;
  }

  /** Finds the end of the archive, and verifies the files that a restore to that point needs. */
  async open(logger: Logger): Promise<void> {
    const directory = this.#directory;
    const newestBackup = (await readCatalog(directory)).backups.at(-1);
    const { backups, newest, ranges } = await readCatalog(directory, newestBackup?.number);
    const [logs, files] = [await listNumbers(directory, 'log'), await listNumbers(directory, 'backup')];
    this.#number = Math.max(logs.at(-1) ?? 0, files.at(-1) ?? 0);
    this.backups = [...backups];
    this.lastBackup = newest?.segment.backup;
    // These have rows that would otherwise never expire.
    for (const name of await readdir(directory)) if (isPartialBackup(name)) await rm(join(directory, name));
    if (newest === undefined) return;
    // A process that was killed may not have synced its last page, and the next segment will depend on that page.
    await syncSegment(directory, newest.segment.number);
    const { archiveId, clusterUuid, history, pendingBackup } = newest.segment;
    this.#archiveId = archiveId;
    const { bytes, index, mark, time } = newest.end;
    this.end = { clusterUuid, history, start: { index, time, mark } };
    this.#previous = { index, time, bytes };
    if (newestBackup !== undefined && ranges.at(-1)!.isOpen) {
      const problem = await readArchivedBackup(directory, newestBackup, {}).then(() => undefined, fileError);
      if (problem === undefined) this.needsBackupFrom = undefined;
      else {
        logger('warn', `taking a new backup: ${problem.message}`, { event: 'archive_corrupt', error: problem });
        this.backups.pop();
      }
      this.logBytes = await this.#bytesFrom(logs.filter((number) => number >= newestBackup.number));
    }
    if (newest.end.isCorrupt)
      logger('warn', `${pathOf(directory, newest.segment.number, 'log')} is corrupt after index ${index}`, {
        event: 'archive_corrupt',
      });
    // On a full disk, this has to come before any write.
    await this.#expire();
    // Readers are waiting for the backup that an earlier process was taking.
    if (pendingBackup !== undefined) await this.#startSegment({});
  }

  /** Continues after the empty `page`, in a new history or after a gap. */
  async skipTo(page: RowLogPage, isNewHistory: boolean): Promise<void> {
    await this.#closeSegment();
    const history = isNewHistory || this.end === undefined ? this.#number + 1 : this.end.history;
    const start = { index: page.through, time: this.end?.start.time ?? 0, mark: page.mark.toBase64() };
    this.end = { clusterUuid: page.clusterUuid, history, start };
    this.needsBackupFrom = page.through;
    await this.#startSegment({});
  }

  async append(page: RowLogPage): Promise<void> {
    const end = this.end!;
    let { time } = end.start;
    let { stepBack, switched }: Pick<Header, 'stepBack' | 'switched'> = {};
    const passTime = (completeUntil: number): void => {
      if (completeUntil < time - MAX_STEP_BACK_MS) {
        const [from, to] = [Math.max(time + 1, stepBack?.from ?? 0), Math.min(completeUntil, stepBack?.to ?? Infinity)];
        [stepBack, time] = [{ from, to }, completeUntil];
      }
      time = Math.max(time, completeUntil);
    };
    for (const entry of decodeRowLog(end.start.index, page.entries)) {
      // The next page may have more calls of the same millisecond.
      if (entry.kind === 'time') passTime(Math.max(0, entry.time - 1));
      else if (entry.kind === 'switch')
        switched = { index: switched?.index ?? entry.index - 1, time: switched?.time ?? time, lastIndex: entry.index };
    }
    if (page.checkedAt > 0) passTime(page.checkedAt);
    if (page.through === end.start.index && time === end.start.time) return;
    if (stepBack || switched || (this.#segment?.bytes ?? Infinity) >= MAX_SEGMENT_BYTES)
      await this.#startSegment({ stepBack, switched });
    await this.#segment!.append({ index: page.through, time, mark: page.mark, entries: page.entries });
    this.end = { ...end, start: { index: page.through, time, mark: page.mark.toBase64() } };
    this.logBytes += page.entries.length;
    if (switched !== undefined) this.needsBackupFrom = switched.lastIndex;
  }

  /** Resolves with the number for the backup's file. */
  async beginBackup(): Promise<number> {
    this.#pendingBackup = this.#number + 1;
    await this.#startSegment({});
    this.logBytes = 0;
    return this.#pendingBackup;
  }

  /** Adds the backup to the archive, or without one, deletes its file. */
  async endBackup(backup: Backup | undefined): Promise<void> {
    if (backup === undefined) await rm(pathOf(this.#directory, this.#pendingBackup!, 'backup'), { force: true });
    this.#pendingBackup = undefined;
    this.lastBackup = backup ?? this.lastBackup;
    await this.#startSegment({});
    if (backup === undefined) return;
    this.backups.push(backup);
    if (backup.index >= (this.needsBackupFrom ?? 0)) this.needsBackupFrom = undefined;
    await this.#expire();
  }

  close(): Promise<void> {
    return this.#closeSegment();
  }

  /** Deletes what precedes the newest backup that is older than `keepMs`, by both the log's time and this machine's clock. */
  async #expire(): Promise<void> {
    const [directory, keepMs, { time }] = [this.#directory, this.#keepMs, this.end!.start];
    const ageOf = (backup: Backup): number => Math.min(time - backup.time, Date.now() - backup.savedAt);
    let oldest: Backup | undefined;
    for (const backup of this.backups) {
      if (keepMs === 0 || ageOf(backup) >= keepMs) oldest = backup;
      // A later backup looks older only if the clocks were behind. One from the future must not block expiry.
      else if (ageOf(backup) >= 0) break;
    }
    if (oldest === undefined) return;
    // Backups go first, so that a crash leaves none without its log.
    for (const kind of ['backup', 'log'] as const)
      for (const number of await listNumbers(directory, kind))
        if (number < oldest.number) await rm(pathOf(directory, number, kind), { force: true });
    this.backups = this.backups.slice(this.backups.indexOf(oldest));
  }

  async #startSegment(fields: Pick<Header, 'stepBack' | 'switched'>): Promise<void> {
    await this.#closeSegment();
    this.#segment = await SegmentWriter.create(this.#directory, {
      format: 1,
      archiveId: this.#archiveId,
      ...this.end!,
      previous: this.#previous,
      pendingBackup: this.#pendingBackup,
      backup: this.lastBackup,
      ...fields,
      number: ++this.#number,
    });
  }

  async #closeSegment(): Promise<void> {
    const segment = this.#segment;
    if (segment === undefined) return;
    const { index, time } = this.end!.start;
    [this.#segment, this.#previous] = [undefined, { index, time, bytes: segment.bytes }];
    await segment.close();
  }

  async #bytesFrom(logs: readonly number[]): Promise<number> {
    let bytes = 0;
    for (const number of logs) bytes += (await sizeOf(pathOf(this.#directory, number, 'log'))) ?? 0;
    return bytes;
  }
}
