import { type LogIndex, StorageError } from '@raft/core';
import { sleep } from '@raft/core/internal';
import { decodeRowLog, type RowLogEntry } from '@raft/service/internal';
import { fileError } from '../files/errors.js';
import { type Backup, type Page, pathOf, type Position, type Segment } from '../files/format.js';
import { SegmentReader } from '../files/segment-file.js';
import { SegmentFinder } from './segment-finder.js';

export type Step =
  | RowLogEntry
  /** The archive lacks the entries after `index`. `error` is set unless the archiver knew, and has therefore taken a backup. */
  | {
      readonly kind: 'gap';
      readonly index: LogIndex;
      readonly error?: Error | undefined;
      readonly nextHistory?: number;
    }
  | { readonly kind: 'backup'; readonly index: LogIndex; readonly backup: Backup }
  /** The end of a page. `bytes` is its size, and the cluster's clock had shown the time `shown`. */
  | ({ readonly kind: 'checked'; readonly bytes: number; readonly shown: number } & Position);

export interface StepOptions {
  /** Yields each backup at its index. With `follow`, the steps pause at a backup in progress, and without it, they omit that backup. */
  readonly hasBackups?: boolean | undefined;
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The steps of a whole page would live long enough to reach the old generation of the heap. */
const BATCH_STEPS = 64;
const FOLLOW_MS = 50;
/** A tool that copies an archive may finish the files in any order. A follower waits this long before it declares one lost. */
const COPY_WAIT_MS = 10_000;

/** Yields what follows the backup `start`, or everything, in log order. */
export function readSteps(
  directory: string,
  start: Backup | undefined,
  options: StepOptions,
): AsyncGenerator<Step[], void> {
  return new StepReader(directory, start, options).run();
}

class StepReader {
  readonly #directory: string;
  readonly #options: StepOptions;
  readonly #segments: SegmentFinder;
  /** The current segment, and the index that its next page follows. */
  #reader: SegmentReader | undefined;
  #pageStart: LogIndex = 0;
  #history: number | undefined;
  /** The steps have reached this index, this segment and this backup. */
  #index: LogIndex;
  #number: number;
  #backupNumber: number;
  /** Why the last segment has ended early. */
  #error: Error | undefined;
  #copyDeadline: number | undefined;
  #upcoming: Backup[] = [];
  #steps: Step[] = [];

  constructor(directory: string, start: Backup | undefined, options: StepOptions) {
    this.#directory = directory;
    this.#options = options;
    this.#segments = new SegmentFinder(directory, options.follow === true);
    this.#history = start?.history;
    this.#index = start?.index ?? 0;
    this.#number = (start?.number ?? 1) - 1;
    this.#backupNumber = start?.number ?? 0;
  }

  async *run(): AsyncGenerator<Step[], void> {
    const { follow, signal } = this.#options;
    try {
      while (signal?.aborted !== true) {
        // Look first: once the next segment exists, the current one is complete.
        const next = await this.#segments.after(this.#number, (error) => this.#fail(error));
        yield* this.#readPages();
        if (signal?.aborted) return;
        if (next === undefined) yield* this.#reportError();
        const waits = this.#waitsForCopy(next);
        if (next !== undefined && !waits && (await this.#enter(next))) yield this.#steps.splice(0);
        else if (follow === true) await sleep(FOLLOW_MS, signal);
        else return;
      }
    } finally {
      await this.#close();
    }
  }

  /** Yields what the current segment has gained. */
  async *#readPages(): AsyncGenerator<Step[], void> {
    while (this.#options.signal?.aborted !== true) {
      const page = await this.#reader?.next().catch((error: unknown) => this.#fail(error));
      if (page === undefined) return;
      yield* this.#stepsOf(page);
      this.#pageStart = page.index;
    }
  }

  /** Ends a newest segment that is corrupt. The archiver may still replace what is missing, so a follower keeps waiting. */
  async *#reportError(): AsyncGenerator<Step[], void> {
    if (this.#error === undefined) return;
    yield [{ kind: 'gap', index: this.#index, error: this.#error }];
    this.#error = undefined;
    await this.#close();
  }

  /** Whether to give a tool that copies the archive more time for the entries before `next`. */
  #waitsForCopy(next: Segment | undefined): boolean {
    const isIncomplete = next !== undefined && this.#error === undefined && this.#isLostBefore(next);
    this.#copyDeadline = isIncomplete ? (this.#copyDeadline ?? performance.now() + COPY_WAIT_MS) : undefined;
    return this.#options.follow === true && performance.now() < (this.#copyDeadline ?? -Infinity);
  }

  async #close(): Promise<void> {
    const reader = this.#reader;
    this.#reader = undefined;
    await reader?.close();
  }

  #fail(error: unknown): undefined {
    this.#error = fileError(error);
  }

  /** Whether the archiver has written entries before `segment` that this reader has not found. */
  #isLostBefore({ history, previous }: Segment): boolean {
    return history === this.#history && previous !== undefined && previous.index > this.#index;
  }

  /** Moves on to `segment`. Resolves with false if its backup is still in progress. */
  async #enter(segment: Segment): Promise<boolean> {
    this.#segments.checkArchive(segment);
    const backups =
      this.#options.hasBackups === true ? await this.#segments.backupsOf(segment, this.#backupNumber) : [];
    if (backups === undefined) return false;
    this.#addStepsBefore(segment, backups);
    [this.#number, this.#pageStart] = [segment.number, segment.start.index];
    this.#error = this.#copyDeadline = undefined;
    await this.#close();
    this.#reader = await SegmentReader.open(this.#directory, this.#number).catch((error: unknown) => this.#fail(error));
    return true;
  }

  /** Adds the gaps and the backups between the current position and the start of `segment`. */
  #addStepsBefore(segment: Segment, backups: readonly Backup[]): void {
    if (segment.history !== this.#history) {
      if (this.#history !== undefined)
        this.#steps.push({ kind: 'gap', index: this.#index, nextHistory: segment.history });
      [this.#history, this.#index, this.#upcoming] = [segment.history, segment.start.index, []];
    }
    const error = this.#isLostBefore(segment) ? (this.#error ?? this.#missingBefore(segment)) : undefined;
    this.#upcoming.push(...backups.filter(({ history, index }) => history === this.#history && index >= this.#index));
    this.#backupNumber = Math.max(this.#backupNumber, ...backups.map(({ number }) => number));
    // The archiver describes a backup only once the log has reached it, so these were all in the gap.
    while ((this.#upcoming[0]?.index ?? Infinity) <= segment.start.index) {
      this.#skipTo(this.#upcoming[0]!.index, error);
      this.#passBackups();
    }
    this.#skipTo(segment.start.index, error);
  }

  #missingBefore({ number }: Segment): Error {
    const message = `${pathOf(this.#directory, number - 1, 'log')} or an earlier segment is missing or truncated`;
    return new StorageError('RAFT_STORAGE_CORRUPT', message);
  }

  #skipTo(index: LogIndex, error: Error | undefined): void {
    if (index <= this.#index) return;
    this.#steps.push({ kind: 'gap', index: this.#index, error });
    this.#index = index;
  }

  *#stepsOf({ entries, index, time }: Page): Generator<Step[], void> {
    for (const entry of decodeRowLog(this.#pageStart, entries)) {
      // A segment begins before its backup, and the archiver repeats the entries of a corrupt one.
      if (entry.index <= this.#index) continue;
      this.#index = entry.index - 1;
      this.#passBackups();
      if (this.#steps.push(entry) >= BATCH_STEPS) yield this.#steps.splice(0);
    }
    if (index < this.#index) return;
    this.#index = index;
    this.#passBackups();
    const shown = this.#reader?.segment.hasFinalTimes === true ? time + 1 : time;
    this.#steps.push({ kind: 'checked', index, time, shown, bytes: entries.length });
    yield this.#steps.splice(0);
  }

  #passBackups(): void {
    while (this.#upcoming.length > 0 && this.#upcoming[0]!.index <= this.#index) {
      const backup = this.#upcoming.shift()!;
      this.#steps.push({ kind: 'backup', index: backup.index, backup });
    }
  }
}
