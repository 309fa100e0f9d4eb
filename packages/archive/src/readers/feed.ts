import { InvalidArgumentError, type LogIndex, StorageError } from '@raft/core';
import { type Catalog, readCatalog } from '../files/catalog.js';
import { fileError } from '../files/errors.js';
import type { Backup, Position } from '../files/format.js';
import { checkTables } from './check-tables.js';
import { type Cursor, CursorFormat, cursorGone } from './cursor.js';
import { differenceOf, eventsOf } from './difference.js';
import type { EarlyCalls } from './early-calls.js';
import type { AnyEvent } from './events.js';
import { type FeedSource, type FeedStart, startOfCursor, startOfPeriod } from './feed-start.js';
import { loadRows, throwIfAborted } from './load.js';
import { startPacing } from './pace.js';
import { Period } from './period.js';
import type { Point } from './points.js';
import type { Rows } from './rows.js';
import type { Selection } from './selection.js';
import { readSteps, type Step } from './steps.js';

export interface FeedOptions {
  readonly after?: string | undefined;
  readonly since?: Point | undefined;
  readonly until?: Point | undefined;
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The consumer has no rows yet. `calls` is set if it gets the calls before the first readable backup. */
interface Early {
  readonly name: 'early';
  readonly calls?: EarlyCalls;
}

/** Repeats the steps up to the cursor without events, and then continues as `next`. */
interface Resuming {
  readonly name: 'resuming';
  readonly rows: Rows;
  readonly cursor: Cursor;
  readonly next: 'following' | 'lost';
}

/** The rows are what the consumer has, and each call is an event. */
interface Following {
  readonly name: 'following';
  readonly rows: Rows;
}

/** The rows have missed a change. They stay as they are until the next backup, whose difference is a `gap`. */
interface Lost {
  readonly name: 'lost';
  readonly rows: Rows;
}

/** Each mode becomes `following` when it yields the difference to a backup. */
type Mode = Early | Resuming | Following | Lost;

const isLost = (mode: Mode): boolean => (mode.name === 'resuming' ? mode.next : mode.name) === 'lost';

/** Turns the steps of an archive into events. */
export class Feed {
  readonly #source: FeedSource;
  readonly #options: FeedOptions;
  readonly #cursors: CursorFormat;
  readonly #period: Period;
  readonly #pace = startPacing();
  #mode: Mode = { name: 'early' };
  /** The last backup that the rows have passed, or without rows, the first one ahead. */
  #backup!: Backup;
  /** The rows are at this index. */
  #index: LogIndex = 0;
  /** The history of the steps, and the end of their last page before anything was lost. */
  #history!: number;
  #checked: Position | undefined;
  #hasEnded = false;

  constructor(catalog: Catalog, selection: Selection, options: FeedOptions) {
    const { after, signal, since, until } = options;
    const progress = (): void => throwIfAborted(signal);
    const load = (backup: Backup) => loadRows(catalog.directory, backup, selection, { progress });
    this.#options = options;
    this.#cursors = new CursorFormat(selection);
    this.#period = new Period(catalog, after === undefined ? since : undefined, until);
    this.#source = { catalog, selection, period: this.#period, load };
  }

  async *run(): AsyncGenerator<AnyEvent, void> {
    const { after, signal } = this.#options;
    const cursor = after === undefined ? undefined : this.#cursors.decode(after);
    // Check the names first, so that a misspelled table does not make a consumer discard its rows.
    if (cursor === undefined) await checkTables(this.#source.catalog, this.#source.selection);
    if (cursor === undefined && after !== undefined)
      throw cursorGone(this.#directory, new Error('it is from a feed with other tables or another key'));
    const start = await (cursor ? startOfCursor(this.#source, cursor) : startOfPeriod(this.#source));
    const from = this.#begin(start, cursor);
    if (start.kind === 'initial') yield* this.#passBackup(start.backup, start.offset);
    if (!this.#hasEnded) yield* this.#passSteps(from);
    if (signal?.aborted === true) return;
    if (!this.#hasEnded) this.#period.checkEnd(this.#checked);
    else if (this.#mode.name === 'early') this.#mode.calls?.checkComplete();
  }

  /** Returns the backup that the steps follow, or undefined for all steps. */
  #begin(start: FeedStart, cursor: Cursor | undefined): Backup | undefined {
    if (start.kind === 'early') this.#mode = { name: 'early', calls: start.calls };
    else if (start.kind === 'rows') {
      const { loaded, rows } = start;
      this.#mode = cursor ? { name: 'resuming', rows, cursor, next: 'following' } : { name: 'following', rows };
      this.#index = loaded.index;
    }
    const from = start.kind === 'early' ? undefined : start.kind === 'rows' ? start.loaded : start.backup;
    this.#backup = start.backup;
    this.#history = from?.history ?? this.#source.catalog.histories[0]!.number;
    return from;
  }

  async *#passSteps(from: Backup | undefined): AsyncGenerator<AnyEvent, void> {
    const { follow, signal } = this.#options;
    for await (const steps of readSteps(this.#directory, from, { follow, signal, hasBackups: true })) {
      for (const step of steps) {
        const pause = this.#pace();
        if (pause !== undefined) await pause;
        if (signal?.aborted === true) return;
        if (this.#mode.name === 'resuming') this.#approachCursor(this.#mode, step);
        if (step.kind === 'backup') yield* this.#reachBackup(step.backup);
        else if (step.kind === 'gap') {
          await this.#lose(step.error, step.index);
          this.#history = step.nextHistory ?? this.#history;
        } else if (step.kind === 'switch' && step.encoding === undefined && this.#mode.name !== 'early')
          await this.#lose(notRows(step.index));
        // A cursor must not pass the backup that has the migration's changes.
        else if (step.kind === 'switch' && follow !== true && !this.#hasBackupFrom(step.index)) return;
        else {
          const event = this.#passEntry(step);
          if (event instanceof Error) await this.#lose(event);
          else if (event !== undefined && this.#isInPeriod(event)) yield event;
        }
        if (this.#hasEnded) return;
      }
    }
  }

  // Entries

  /** Returns the error if the entry does not fit the rows. */
  #passEntry(step: Step): AnyEvent | Error | undefined {
    const mode = this.#mode;
    try {
      if (mode.name === 'early') return this.#passEarly(mode, step);
      return isLost(mode) ? undefined : this.#apply(mode, step);
    } catch (error) {
      return fileError(error);
    }
  }

  #passEarly({ calls }: Early, step: Step): AnyEvent | undefined {
    const early = calls?.pass(step, this.#history);
    if (early === undefined) return undefined;
    const { call, index, partial, time } = early;
    const cursor = this.#cursors.encode({ backup: '', index, time, next: this.#backup.id, offset: 0 });
    return { cursor, index, time, cause: 'call', call, changes: [], partial };
  }

  #apply({ name, rows }: Exclude<Mode, Early>, step: Step): AnyEvent | undefined {
    const { index } = step;
    if (step.kind === 'checked')
      [this.#checked, this.#hasEnded] = [step, this.#period.isComplete({ index, time: step.shown }, this.#history)];
    else if (step.kind === 'time') rows.passTime(index, step.time);
    else if (step.kind === 'switch') rows.switchTo(step.version, step.encoding!);
    const reports = name === 'following' && !this.#period.skips({ index, time: rows.time.now }, this.#history);
    const applied = step.kind === 'command' ? rows.apply(index, step.data, reports) : null;
    if (applied === undefined) this.#becomeLost();
    else this.#index = index;
    if (!applied?.changes.length) return undefined;
    const [time, { version }] = [rows.time.now, rows];
    const cursor = this.#cursors.encode({ backup: this.#backup.id, index, time, next: '', offset: 0 });
    const { call, changes } = applied;
    return version === undefined
      ? { cursor, index, time, cause: 'call', call, changes }
      : { cursor, index, time, cause: 'call', call, version, changes };
  }

  /** Ends the feed at a call after the period. */
  #isInPeriod(event: AnyEvent): boolean {
    this.#hasEnded = this.#period.isPast(event, this.#history);
    return !this.#hasEnded && this.#period.hasStarted(event, this.#history);
  }

  // Resuming

  /** Ends the mode at the first step that the consumer has not had. */
  #approachCursor(mode: Resuming, step: Step): void {
    const { cursor, next, rows } = mode;
    const { index, offset, time } = cursor;
    const isBoundary = step.kind === 'gap' || (step.kind === 'backup' && step.backup.number > this.#backup.number);
    if (step.kind === 'gap' && step.index < index && !isLost(mode)) throw cursorGone(this.#directory, step.error);
    if (!(step.index > index || (isBoundary && step.index === index))) return;
    if (isLost(mode) ? this.#index < index : rows.time.now !== time) throw cursorGone(this.#directory);
    if (offset === 0) this.#mode = { name: next, rows };
    // The consumer is in the middle of a difference, which must not change.
    else if (step.index > index && step.kind !== 'backup') this.#becomeLost();
  }

  async *#reachBackup(backup: Backup): AsyncGenerator<AnyEvent, void> {
    const mode = this.#mode;
    if (mode.name !== 'resuming') return yield* this.#passBackup(backup, 0);
    const { next, offset } = mode.cursor;
    if (offset > 0 && next === backup.id) return yield* this.#passBackup(backup, offset);
    // The consumer has already had this backup, or has skipped it.
    const isNextAhead = this.#source.catalog.backups.some(({ id, number }) => id === next && number > backup.number);
    if (offset > 0 && !isNextAhead) throw cursorGone(this.#directory);
    // Let later cursors name a backup that was in progress when the consumer passed it.
    if (backup.number > this.#backup.number && !isLost(mode) && (await mode.rows.matches(backup)))
      this.#backup = backup;
  }

  // Backups

  /** Yields the difference to `backup`, of which the consumer has `offset` rows. */
  async *#passBackup(backup: Backup, offset: number): AsyncGenerator<AnyEvent, void> {
    const mode = this.#mode;
    // The `initial` rows would hide a row that was created and deleted in the gap.
    if (mode.name === 'early' && this.#period.needsCallsBefore(backup, backup.history)) mode.calls?.checkComplete();
    const old = mode.name === 'early' ? undefined : mode.rows;
    const isSame = old !== undefined && !isLost(mode) && (await old.matches(backup));
    const rows = isSame ? old : await this.#source.load(backup);
    if (rows instanceof Error) return this.#skipBackup(backup, rows, offset);
    const difference = await differenceOf(old, rows, backup, isLost(mode));
    this.#hasEnded = this.#period.isPast(backup, backup.history);
    // A gap may hide calls before `until`.
    if (this.#hasEnded && difference.cause !== 'gap') return;
    const index = isLost(mode) ? this.#index : backup.index;
    const from = { backup: old ? this.#backup.id : '', index, time: old?.time.now ?? 0, next: backup.id, offset };
    [this.#mode, this.#backup, this.#index] = [{ name: 'following', rows }, backup, backup.index];
    if (!this.#period.hasStarted(backup, this.#history)) return;
    for (const event of eventsOf(difference, from, this.#cursors)) {
      yield event;
      await this.#pace();
      if (this.#options.signal?.aborted === true) return;
    }
  }

  /** The rows may differ from this unreadable backup, so only a later one can tell. */
  async #skipBackup(backup: Backup, error: Error, offset: number): Promise<void> {
    if (offset > 0) throw cursorGone(this.#directory, error);
    this.#becomeLost();
    const { backups } = await readCatalog(this.#directory);
    if (!backups.some(({ number }) => number > backup.number)) throw cannotContinue(this.#index, error);
  }

  /** A backup whose file is lost counts, so that the feed reaches it and reports that. */
  #hasBackupFrom(index: LogIndex): boolean {
    const [{ backups, lostBackups }, history] = [this.#source.catalog, this.#history];
    return [...backups, ...lostBackups].some((backup) => (backup.history - history || backup.index - index) >= 0);
  }

  // Losses

  /** Throws `error` unless a later backup exists. Waiting a day for the next one would look like a quiet table. */
  async #lose(error: Error | undefined, after: LogIndex = this.#index): Promise<void> {
    const mode = this.#mode;
    if (mode.name === 'early') mode.calls?.lose(after, this.#history);
    this.#becomeLost();
    if (error === undefined) return;
    const { backups } = await readCatalog(this.#directory);
    const [{ history, number }, index] = [this.#backup, this.#index];
    const isLater = (backup: Backup): boolean =>
      mode.name === 'early'
        ? backup.number >= number
        : backup.number > number && (backup.history !== history || backup.index >= index);
    if (backups.some(isLater)) return;
    throw error instanceof InvalidArgumentError ? error : cannotContinue(index, error);
  }

  #becomeLost(): void {
    const mode = this.#mode;
    if (mode.name === 'following') this.#mode = { name: 'lost', rows: mode.rows };
    else if (mode.name === 'resuming') this.#mode = { ...mode, next: 'lost' };
  }

  get #directory(): string {
    return this.#source.catalog.directory;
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
