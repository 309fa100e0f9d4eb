import { InvalidArgumentError, type LogIndex, RaftError, StorageError } from '@raft/core';
import { type Catalog, readCatalog } from '../files/catalog.js';
import { fileError } from '../files/errors.js';
import type { Backup, Position } from '../files/format.js';
import { type Cursor, CursorFormat } from './cursor.js';
import { type AnyPartialChange, EarlyCalls, firstTime } from './early-calls.js';
import { loadRows, throwIfAborted } from './load.js';
import { Period } from './period.js';
import type { Point } from './points.js';
import { type AnyChange, changeOf, type Rows } from './rows.js';
import type { Selection } from './selection.js';
import { readSteps, type Step } from './steps.js';

const EVENT_ROWS = 1000;
/** An event of a difference also ends once its rows are this large. */
const EVENT_BYTES = 4 * 2 ** 20;

export interface AnyEvent extends Position {
  readonly cursor: string;
  readonly cause: 'initial' | 'call' | 'migration' | 'gap' | 'checkpoint';
  readonly call?: readonly unknown[];
  readonly version?: number;
  readonly more?: true;
  readonly changes: readonly AnyChange[];
  readonly partial?: readonly AnyPartialChange[];
}

export interface FeedOptions {
  readonly after?: string | undefined;
  readonly since?: Point | undefined;
  readonly until?: Point | undefined;
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Turns the steps of an archive into events. Its rows are always what the consumer has. Whenever it cannot follow the calls, it
 * leaves the rows as they are, and yields their difference to the next backup. To resume, it repeats the steps up to the cursor.
 */
export class Feed {
  readonly #catalog: Catalog;
  readonly #selection: Selection;
  readonly #options: FeedOptions;
  readonly #cursors: CursorFormat;
  readonly #period: Period;
  /** Cleared once the feed has reached it. */
  #resume: Cursor | undefined;
  /** Undefined before the `initial` rows. */
  #rows: Rows | undefined;
  #early: EarlyCalls | undefined;
  /** Where the early calls have a gap within the period. Only the `initial` rows would make up for it. */
  #earlyGap: Position | undefined;
  /** The last backup that the rows have passed, or without rows, the first one ahead. */
  #backup: Backup;
  /** The rows are at this index. */
  #index: LogIndex = 0;
  /** Whether the rows have missed a change. */
  #isLost = false;
  #hasEnded = false;
  /** The history of the steps, and the end of their last page before anything was lost. */
  #history: number;
  #checked: Position | undefined;

  constructor(catalog: Catalog, selection: Selection, options: FeedOptions) {
    const { after, since, until } = options;
    this.#catalog = catalog;
    this.#selection = selection;
    this.#options = options;
    this.#cursors = new CursorFormat(selection);
    this.#resume = after === undefined ? undefined : this.#cursors.decode(after);
    this.#period = new Period(catalog, after === undefined ? since : undefined, until);
    this.#backup = catalog.backups[0]!;
    this.#history = catalog.histories[0]!.number;
  }

  async *run(): AsyncGenerator<AnyEvent, void> {
    const { follow, signal } = this.#options;
    const { directory } = this.#catalog;
    const start = await this.#start();
    this.#history = start?.history ?? this.#history;
    if (start !== undefined && this.#rows === undefined) yield* this.#passBackup(start);
    if (this.#hasEnded) return;
    archive: for await (const steps of readSteps(directory, start, { follow, signal, hasBackups: true })) {
      for (const step of steps) {
        if (signal?.aborted === true) return;
        if (this.#resume !== undefined) this.#checkResume(this.#resume, step);
        if (step.kind === 'backup') yield* this.#passBackup(step.backup);
        else if (step.kind === 'gap') {
          await this.#lose(step.error, step.index);
          this.#history = step.nextHistory ?? this.#history;
        } else if (step.kind === 'switch' && step.encoding === undefined && this.#rows)
          await this.#lose(notRows(step.index));
        // A cursor must not pass the backup that has the migration's changes.
        else if (step.kind === 'switch' && follow !== true && !this.#hasBackupFrom(step.index)) break archive;
        else if (!this.#isLost) {
          let event: AnyEvent | undefined;
          try {
            event = this.#rows === undefined ? this.#passEarly(step) : this.#pass(this.#rows, step);
          } catch (error) {
            await this.#lose(fileError(error));
          }
          if (event !== undefined && this.#isWanted(event)) yield event;
        }
        if (this.#hasEnded) break archive;
      }
    }
    if (signal?.aborted === true) return;
    if (!this.#hasEnded) this.#period.checkEnd(this.#checked);
    else if (this.#rows === undefined && this.#earlyGap !== undefined) throw this.#period.gapAfter(this.#earlyGap);
  }

  /** A backup whose file is lost counts, so that the feed reaches it and reports that. */
  #hasBackupFrom(index: LogIndex): boolean {
    const [{ backups, lostBackups }, history] = [this.#catalog, this.#history];
    return [...backups, ...lostBackups].some((backup) => (backup.history - history || backup.index - index) >= 0);
  }

  /** Resolves with the backup to start from, or with undefined to start with the early calls. */
  async #start(): Promise<Backup | undefined> {
    const [{ backups }, period] = [this.#catalog, this.#period];
    if (this.#resume !== undefined) return this.#startAtCursor(this.#resume);
    if (!period.hasSince) {
      period.checkBegin(this.#backup, this.#backup.history);
      return this.#backup;
    }
    const first = backups.findIndex((backup) => !period.isBefore(backup, backup.history));
    for (const start of backups.slice(0, first < 0 ? backups.length : first).toReversed()) {
      this.#backup = start;
      if (await this.#startFrom(start)) return start;
    }
    this.#backup = backups[0]!;
    return this.#startEarly();
  }

  async #startAtCursor(resume: Cursor): Promise<Backup | undefined> {
    const { backups, lostBackups, ranges } = this.#catalog;
    const backup =
      backups.find(({ id }) => id === (resume.backup || resume.next)) ??
      lostBackups.find(({ id }) => id === resume.backup);
    if (backup === undefined) throw this.#cursorGone();
    this.#backup = backup;
    if (resume.backup === '') return resume.offset > 0 ? backup : this.#startEarly();
    // An earlier backup of the same range leads to the same rows. So does a later one that was in progress when the cursor passed it.
    const leadsThere = ({ history, number }: Backup): boolean => history === backup.history && number <= backup.number;
    const range = ranges.findLast((each) => each.backups.some(leadsThere) && each.until.index >= backup.index);
    const passed = backups.filter(
      ({ history, index, number }) => history === backup.history && number > backup.number && index < resume.index,
    );
    for (const start of [...(range?.backups.filter(leadsThere).toReversed() ?? []), ...passed]) {
      if (start.number > backup.number) this.#backup = start;
      if (await this.#startFrom(start)) return start;
    }
    throw this.#cursorGone();
  }

  async #startEarly(): Promise<undefined> {
    const [{ directory, histories }, backup] = [this.#catalog, this.#backup];
    const { from, number } = histories[0]!;
    const first = { index: from + 1, time: await firstTime(directory, backup) };
    // Without the `initial` rows, nothing would tell that earlier calls are missing.
    if (from > 0 && this.#period.isPast(backup, backup.history)) this.#period.checkSince(first);
    this.#period.checkBegin(first, number);
    this.#early = new EarlyCalls(this.#selection, backup, first.time);
  }

  async #startFrom(backup: Backup): Promise<boolean> {
    const rows = await this.#load(backup);
    if (rows instanceof Error) return false;
    [this.#rows, this.#index] = [rows, backup.index];
    return true;
  }

  #load(backup: Backup): Promise<Rows | Error> {
    const progress = (): void => throwIfAborted(this.#options.signal);
    return loadRows(this.#catalog.directory, backup, this.#selection, { progress });
  }

  /** Ends the silent replay at the first step that the consumer has not had. */
  #checkResume({ backup, index, offset, time }: Cursor, step: Step): void {
    if (backup === '') return;
    const isBoundary = step.kind === 'gap' || (step.kind === 'backup' && step.backup.number > this.#backup.number);
    if (step.kind === 'gap' && step.index < index && !this.#isLost) throw this.#cursorGone(step.error);
    if (!(step.index > index || (isBoundary && step.index === index))) return;
    if (this.#isLost ? this.#index < index : this.#rows!.time.now !== time) throw this.#cursorGone();
    if (offset === 0) this.#resume = undefined;
    // The consumer is in the middle of a difference, which must not change.
    else if (step.index > index && step.kind !== 'backup') this.#isLost = true;
  }

  #pass(rows: Rows, step: Step): AnyEvent | undefined {
    const { index } = step;
    if (step.kind === 'checked') [this.#checked, this.#hasEnded] = [step, this.#period.isComplete(step, this.#history)];
    else if (step.kind === 'time') rows.passTime(index, step.time);
    else if (step.kind === 'switch') rows.switchTo(step.version, step.encoding!);
    const applied = step.kind === 'command' ? rows.apply(index, step.data) : null;
    if (applied === undefined) this.#isLost = true;
    else this.#index = index;
    if (!applied?.changes.length) return undefined;
    const [time, { version }] = [rows.time.now, rows];
    const cursor = this.#cursors.encode({ backup: this.#backup.id, index, time, next: '', offset: 0 });
    const { call, changes } = applied;
    return version === undefined
      ? { cursor, index, time, cause: 'call', call, changes }
      : { cursor, index, time, cause: 'call', call, version, changes };
  }

  #passEarly(step: Step): AnyEvent | undefined {
    const [early, { index }] = [this.#early, step];
    if (early === undefined) return undefined;
    if (step.kind === 'switch') early.switchTo(step.version, step.encoding);
    if (step.kind === 'time') {
      early.time.record(index, step.time);
      early.time.endBatch(index);
      if (this.#period.isBefore(step, this.#history)) this.#earlyGap = undefined;
    }
    const applied = step.kind === 'command' ? early.apply(step.data) : undefined;
    if (!applied?.partial.length) return undefined;
    const time = early.time.now;
    const cursor = this.#cursors.encode({ backup: '', index, time, next: this.#backup.id, offset: 0 });
    return { cursor, index, time, cause: 'call', call: applied.call, changes: [], partial: applied.partial };
  }

  /** Decides about a call. */
  #isWanted(event: AnyEvent): boolean {
    if (this.#resume !== undefined && (event.index <= this.#resume.index || this.#resume.offset > 0)) return false;
    this.#hasEnded = this.#isPast(event);
    return !this.#hasEnded && this.#hasStarted(event);
  }

  /** Throws `error` unless a later backup exists. Waiting a day for the next one would look like a quiet table. */
  async #lose(error: Error | undefined, after: LogIndex = this.#index): Promise<void> {
    const position = this.#early && { index: after, time: this.#early.time.now };
    if (position !== undefined && !this.#period.isComplete(position, this.#history)) this.#earlyGap ??= position;
    this.#early?.forget();
    this.#isLost = this.#rows !== undefined;
    if (error === undefined) return;
    const { backups } = await readCatalog(this.#catalog.directory);
    const [{ history, number }, index] = [this.#backup, this.#index];
    const isLater = (backup: Backup): boolean =>
      this.#rows === undefined
        ? backup.number >= number
        : backup.number > number && (backup.history !== history || backup.index >= index);
    if (backups.some(isLater)) return;
    if (error instanceof InvalidArgumentError) throw error;
    throw cannotContinue(index, error);
  }

  async *#passBackup(backup: Backup): AsyncGenerator<AnyEvent, void> {
    const [old, resume] = [this.#rows, this.#resume];
    const offset = resume?.next === backup.id ? resume.offset : 0;
    // The consumer has already had this backup, or has skipped it.
    if (resume !== undefined && offset === 0 && (resume.backup !== '' || resume.offset > 0)) {
      if (
        resume.offset > 0 &&
        !this.#catalog.backups.some(({ id, number }) => id === resume.next && number > backup.number)
      )
        throw this.#cursorGone();
      // Let later cursors name a backup that was in progress when the consumer passed it.
      if (backup.number > this.#backup.number && !this.#isLost && old?.matches(backup) === true) this.#backup = backup;
      return;
    }
    const isPast = this.#period.isPast(backup, backup.history);
    const rows = old !== undefined && !this.#isLost && old.matches(backup) ? old : await this.#load(backup);
    if (rows instanceof Error) return this.#skipBackup(backup, rows, offset);
    const ids = old === undefined ? rows.ids() : rows === old ? [] : rows.idsChangedSince(old);
    const cause = this.#causeOf(old, ids.length > 0);
    this.#hasEnded = isPast;
    // A gap may hide calls before `until`.
    if (isPast && cause !== 'gap') return;
    if (!this.#isLost) this.#index = backup.index;
    const from = { backup: old ? this.#backup.id : '', index: this.#index, time: old?.time.now ?? 0, next: backup.id };
    [this.#backup, this.#resume] = [backup, undefined];
    const { index, time, version } = backup;
    for (let at = offset, isLast = !this.#hasStarted(backup); !isLast;) {
      const changes: AnyChange[] = [];
      for (let bytes = 0; at < ids.length && changes.length < EVENT_ROWS && bytes < EVENT_BYTES; at++) {
        changes.push(changeOf(ids[at]!, old?.get(ids[at]!), rows.get(ids[at]!)));
        bytes += (rows.bytesOf(ids[at]!)?.length ?? 0) + (old?.bytesOf(ids[at]!)?.length ?? 0);
      }
      isLast = at >= ids.length;
      const end = { backup: backup.id, index, time: rows.time.now, next: '', offset: 0 };
      const cursor = this.#cursors.encode(isLast ? end : { ...from, offset: at });
      yield { cursor, index, time, cause, ...(!isLast && { more: true }), version, changes };
      if (this.#options.signal?.aborted === true) break;
    }
    [this.#rows, this.#early, this.#index, this.#isLost] = [rows, undefined, index, false];
  }

  /** The rows may differ from this unreadable backup, so only a later one can tell. */
  async #skipBackup(backup: Backup, error: Error, offset: number): Promise<void> {
    if (offset > 0) throw this.#cursorGone(error);
    this.#isLost = this.#rows !== undefined;
    const { backups } = await readCatalog(this.#catalog.directory);
    if (!backups.some(({ number }) => number > backup.number)) throw cannotContinue(this.#index, error);
  }

  #causeOf(old: Rows | undefined, differs: boolean): AnyEvent['cause'] {
    if (old === undefined) return 'initial';
    if (this.#isLost) return 'gap';
    if (old.version === undefined) return 'migration';
    return differs ? 'gap' : 'checkpoint';
  }

  #hasStarted(position: Position): boolean {
    return this.#period.hasStarted(position, this.#history);
  }

  #isPast(position: Position): boolean {
    return this.#period.isPast(position, this.#history);
  }

  #cursorGone(cause?: Error): RaftError {
    const reason = cause?.message ?? 'it has expired, or is from another archive';
    return new RaftError(
      'RAFT_HISTORY_GONE',
      `cannot continue from the cursor in ${this.#catalog.directory}: ${reason}; discard the rows that you have read, and start without a cursor`,
      { cause },
    );
  }
}

const cannotContinue = (index: LogIndex, cause: Error): StorageError =>
  new StorageError(
    'RAFT_STORAGE_CORRUPT',
    `cannot read the changes after index ${index}: ${cause.message}; restart the archiver, so that it replaces what is missing`,
    { cause },
  );

const notRows = (index: LogIndex): InvalidArgumentError =>
  new InvalidArgumentError(
    `the changes end at index ${index}, where the cluster switched to a version that logs commands`,
  );
