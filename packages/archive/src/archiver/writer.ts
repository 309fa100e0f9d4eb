import { randomUUID } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { MAX_STEP_BACK_MS } from '@raft/core/internal';
import { decodeRowLog, type RowLogPage } from '@raft/service/internal';
import { sizeOf } from '../files/catalog.js';
import {
  type Backup,
  type Header,
  isPartialBackup,
  keepMsOf,
  listNumbers,
  pathOf,
  type Segment,
} from '../files/format.js';
import { isGroupReadable, shareArchiveWithGroup, shareWithGroup } from '../files/group-access.js';
import { SegmentWriter, syncSegment } from '../files/segment-file.js';
import { type Findings, verifyFiles } from '../files/verify.js';
import { chooseRetention, describeExpiry, oldestNeeded, type RetentionSettings } from './retention.js';

/** Bounds what `archiveStatus` reads, and what a tool has to copy again. */
const MAX_SEGMENT_BYTES = 32 * 2 ** 20;

/** Where the archive ends. */
export type End = Pick<Header, 'clusterUuid' | 'history' | 'start'>;

/** The segment that is being written, or 0, and the last index in it. */
export interface Tip {
  readonly number: number;
  readonly index: number;
}

export interface WriterSettings extends RetentionSettings {
  readonly groupReadable: boolean;
}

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
  /** The retention. Undefined if the archive has none stored, and then nothing expires. */
  keepMs: number | undefined;
  readonly #directory: string;
  readonly #settings: WriterSettings;
  #archiveId: string = randomUUID();
  #corrupt: Header['corrupt'];
  #oldest: Header['oldest'];
  #tables: Header['tables'];
  /** The last index at which the cluster is known to have had these tables. */
  #tablesSeenAt = 0;
  #isShared = false;
  #number = 0;
  #segment: SegmentWriter | undefined;
  #previous: Header['previous'];
  #pendingBackup: number | undefined;
  /** The problems that the last verification has logged. */
  #problems: readonly string[] = [];

  constructor(directory: string, settings: WriterSettings) {
    this.#directory = directory;
    this.#settings = settings;
  }

  get tip(): Tip | undefined {
    return this.end && { number: this.#segment === undefined ? 0 : this.#number, index: this.end.start.index };
  }

  /** Finds the end of the archive, verifies the files that a restore to that point needs, and applies the settings. */
  async open(): Promise<void> {
    const [directory, { groupReadable, logger }] = [this.#directory, this.#settings];
    const findings = await verifyFiles(directory);
    const { newest } = findings.catalog;
    const [logs, files] = [await listNumbers(directory, 'log'), await listNumbers(directory, 'backup')];
    this.#number = Math.max(logs.at(-1) ?? 0, files.at(-1) ?? 0);
    // Backups without any segment are the remains of an archive whose retention is unknown.
    const storedMs = newest && keepMsOf(newest.segment);
    const isNew = newest === undefined && files.length === 0;
    this.keepMs = chooseRetention(directory, this.#settings, storedMs, isNew ? undefined : findings.backups);
    // These have rows that would otherwise never expire.
    for (const name of await readdir(directory)) if (isPartialBackup(name)) await rm(join(directory, name));
    if (groupReadable) await shareArchiveWithGroup(directory);
    this.#isShared = groupReadable;
    if (newest === undefined) return;

    const { archiveId, backup, clusterUuid, corrupt, history, number, oldest, pendingBackup } = newest.segment;
    const { bytes, index, isCorrupt, mark, time } = newest.end;
    // A process that was killed may not have synced its last page, and the next segment will depend on that page.
    await syncSegment(directory, number);
    this.#isShared ||= await isGroupReadable(pathOf(directory, number, 'log'));
    this.#archiveId = archiveId;
    this.lastBackup = backup;
    this.#oldest = oldest;
    this.#tables = newest.segment.tables;
    this.#tablesSeenAt = index;
    this.end = { clusterUuid, history, start: { index, time, mark } };
    this.#previous = { index, time, bytes };
    this.logBytes = await this.#bytesFrom(logs.filter((each) => each >= (backup?.number ?? Infinity)));
    /**
     * @event archive_corrupt A file of the archive is corrupt or missing, and the archiver continues without it. Check
     * the disk and any cleanup job.
     */
    if (isCorrupt)
      logger('warn', `${pathOf(directory, number, 'log')} is corrupt after index ${index}`, {
        event: 'archive_corrupt',
      });
    if (this.#adopt(findings)) this.needsBackupFrom = undefined;
    // On a full disk, this has to come before any write.
    await this.#expire(this.#advanceOldest());
    const hasChanged = !isDeepStrictEqual([this.#corrupt, this.#oldest], [corrupt, oldest]);
    // Readers are waiting for the backup that an earlier process was taking.
    if (pendingBackup !== undefined || this.keepMs !== storedMs || hasChanged) await this.#startSegment({});
  }

  /** Records what a verification has found, so that `archiveStatus` knows it. `tip` is from before the verification. */
  async verified(findings: Findings, tip: Tip): Promise<void> {
    const [{ newest }, corrupt] = [findings.catalog, this.#corrupt];
    const number = newest?.segment.number ?? 0;
    const lacksTip = number < tip.number || (number === tip.number && (newest?.end.index ?? 0) < tip.index);
    if (!this.#adopt(findings) || lacksTip) this.needsBackupFrom ??= this.end!.start.index;
    if (lacksTip) {
      this.#warn(`${pathOf(this.#directory, tip.number, 'log')} is corrupt, truncated or missing`);
      this.#corrupt = { backup: findings.corrupt.backup, log: [...findings.corrupt.log, tip.number] };
    }
    if (!isDeepStrictEqual(this.#corrupt, corrupt)) await this.#startSegment({});
  }

  /** Returns whether the newest backup and the log after it lead to the archive's end. */
  #adopt({ backups, catalog, corrupt, problems }: Findings): boolean {
    for (const problem of problems) if (!this.#problems.includes(problem)) this.#warn(problem);
    this.#problems = problems;
    this.#corrupt = problems.length > 0 ? corrupt : undefined;
    this.backups = [...backups];
    return backups.at(-1)?.id === this.lastBackup?.id && catalog.ranges.at(-1)?.isOpen === true;
  }

  /** Continues after the empty `page`, in a new history or after a gap. */
  async skipTo(page: RowLogPage, isNewHistory: boolean): Promise<void> {
    await this.#closeSegment();
    const history = isNewHistory || this.end === undefined ? this.#number + 1 : this.end.history;
    const start = { index: page.through, time: this.end?.start.time ?? 0, mark: page.mark.toBase64() };
    this.end = { clusterUuid: page.clusterUuid, history, start };
    this.needsBackupFrom = page.through;
    if (isNewHistory) [this.#tables, this.#tablesSeenAt] = [undefined, page.through];
    await this.#startSegment({});
  }

  async append(page: RowLogPage): Promise<void> {
    const end = this.end!;
    let { time } = end.start;
    let { stepBack, switched }: Pick<Header, 'stepBack' | 'switched'> = {};
    const passTime = (shown: number): void => {
      // The next page may have more calls of the same millisecond.
      const completeUntil = Math.max(0, shown - 1);
      if (completeUntil < time - MAX_STEP_BACK_MS) {
        const [from, to] = [Math.max(time + 1, stepBack?.from ?? 0), Math.min(completeUntil, stepBack?.to ?? Infinity)];
        [stepBack, time] = [{ from, to }, completeUntil];
      }
      time = Math.max(time, completeUntil);
    };
    for (const entry of decodeRowLog(end.start.index, page.entries)) {
      if (entry.kind === 'time') passTime(entry.time);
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
    if (await this.#checkFiles()) await this.#createSegment({});
    if (this.#noteTables(page)) await this.#startSegment({});
  }

  /** The log does not show a deploy that adds or removes a table, and a restore needs the list to recognize a rename. */
  #noteTables({ tables, through }: RowLogPage): boolean {
    const known = this.#tables?.names ?? (this.lastBackup && Object.keys(this.lastBackup.tables));
    if (tables.length === 0) return false;
    const after = this.#tablesSeenAt;
    this.#tablesSeenAt = through;
    if (known === undefined || isDeepStrictEqual(new Set(known), new Set(tables))) return false;
    this.#tables = { after, index: through, names: tables };
    return true;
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
    const file = pathOf(this.#directory, this.#pendingBackup!, 'backup');
    if (backup === undefined) await rm(file, { force: true });
    else if (this.#isShared) await shareWithGroup(file);
    this.#pendingBackup = undefined;
    this.lastBackup = backup ?? this.lastBackup;
    if (backup === undefined) return this.#startSegment({});
    await this.#checkFiles();
    this.backups.push(backup);
    const oldest = this.#advanceOldest();
    await this.#createSegment({});
    if (backup.index >= (this.needsBackupFrom ?? 0)) this.needsBackupFrom = undefined;
    await this.#expire(oldest);
  }

  close(): Promise<void> {
    return this.#closeSegment();
  }

  /** Returns the backup before which everything has expired, if any, and notes it for the next header. */
  #advanceOldest(): Backup | undefined {
    const keepMs = this.#settings.erases ? 0 : (this.keepMs ?? Infinity);
    const oldest = oldestNeeded(this.backups, keepMs, { time: this.end!.start.time, savedAt: Date.now() });
    const first = oldest ?? this.#oldest ?? this.backups[0];
    this.#oldest = first && { number: first.number, time: first.time };
    return oldest;
  }

  async #expire(oldest: Backup | undefined): Promise<void> {
    const [directory, { logger }] = [this.#directory, this.#settings];
    if (oldest === undefined) return;
    /**
     * @event archive_expired The archiver deleted history that is older than the
     * [retention](docs/operations/archive.md#run-the-archiver).
     */
    if (oldest !== this.backups[0])
      logger('info', `deleting ${describeExpiry(this.backups, oldest)}`, { event: 'archive_expired' });
    // Backups go first, so that a crash leaves none without its log.
    for (const kind of ['backup', 'log'] as const)
      for (const number of await listNumbers(directory, kind))
        if (number < oldest.number) await rm(pathOf(directory, number, kind), { force: true });
    this.backups = this.backups.slice(this.backups.indexOf(oldest));
  }

  /** Writes to a deleted file succeed, so look at its name. Resolves with whether the segment is gone. */
  async #checkFiles(): Promise<boolean> {
    const [segment, backup] = [this.#segment, this.backups.at(-1)];
    const hasLost = async (path: string, bytes: number): Promise<boolean> => {
      if ((await sizeOf(path)) === bytes) return false;
      this.#warn(`${path} was deleted or changed while the archiver was running; taking a new backup`);
      this.needsBackupFrom = this.end!.start.index;
      return true;
    };
    if (backup !== undefined && (await hasLost(pathOf(this.#directory, backup.number, 'backup'), backup.bytes)))
      this.backups.pop();
    return segment !== undefined && hasLost(segment.path, segment.bytes);
  }

  #warn(message: string): void {
    this.#settings.logger('warn', message, { event: 'archive_corrupt' });
  }

  async #startSegment(fields: Pick<Header, 'stepBack' | 'switched'>): Promise<void> {
    await this.#checkFiles();
    await this.#createSegment(fields);
  }

  async #createSegment(fields: Pick<Header, 'stepBack' | 'switched'>): Promise<void> {
    await this.#closeSegment();
    const segment: Segment = {
      format: 1,
      archiveId: this.#archiveId,
      ...this.end!,
      previous: this.#previous,
      pendingBackup: this.#pendingBackup,
      backup: this.lastBackup,
      keepMs: this.keepMs === Infinity ? null : this.keepMs,
      corrupt: this.#corrupt,
      oldest: this.#oldest,
      hasFinalTimes: true,
      tables: this.#tables,
      ...fields,
      number: ++this.#number,
    };
    this.#segment = await SegmentWriter.create(this.#directory, segment, this.#isShared);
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
