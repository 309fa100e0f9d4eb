import { type LogIndex, RaftError, StorageError } from '@raft/core';
import { decodeRowLog, type RowLogEntry } from '@raft/service/internal';
import { fileError, ignoreMissing } from '../files/errors.js';
import { type Backup, listNumbers, type Page, pathOf, type Position, type Segment } from '../files/format.js';
import { SegmentReader } from '../files/segment-file.js';
import { pause } from '../pause.js';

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
  /** The end of a page. `bytes` is its size. */
  | ({ readonly kind: 'checked'; readonly bytes: number } & Position);

export interface StepOptions {
  /** Yields each backup at its index. With `follow`, the steps pause at a backup in progress, and without it, they omit that backup. */
  readonly hasBackups?: boolean | undefined;
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The steps of a whole page would live long enough to reach the old generation of the heap. */
const BATCH_STEPS = 64;
const FOLLOW_MS = 50;
const LIST_MS = 1000;
/** A tool that copies an archive may finish the files in any order. A follower waits this long before it declares one lost. */
const COPY_WAIT_MS = 10_000;

/**
 * Yields what follows the backup `start`, or everything, in log order.
 */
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
  #archiveId: string | undefined;
  #history: number | undefined;
  /** The steps have reached this index, this segment and this backup. */
  #index: LogIndex;
  #number: number;
  #backupNumber: number;
  /** Why the last segment has ended early. */
  #error: Error | undefined;
  #listsAt = 0;
  #upcoming: Backup[] = [];
  #steps: Step[] = [];

  constructor(directory: string, start: Backup | undefined, options: StepOptions) {
    this.#directory = directory;
    this.#options = options;
    this.#history = start?.history;
    this.#index = start?.index ?? 0;
    this.#number = (start?.number ?? 1) - 1;
    this.#backupNumber = start?.number ?? 0;
  }

  async *run(): AsyncGenerator<Step[], void> {
    let reader: SegmentReader | undefined;
    let after = 0;
    let stuckAt: number | undefined;
    try {
      while (this.#options.signal?.aborted !== true) {
        // Look first: once the next segment exists, the current one is complete.
        const next = await this.#segmentAfter(this.#number, (error) => this.#fail(error));
        for (let page; reader !== undefined && (page = await this.#read(reader)) !== undefined; after = page.index) {
          yield* this.#stepsOf(after, page);
          if (this.#options.signal?.aborted) return;
        }
        if (next === undefined && this.#error !== undefined) {
          // The archiver may still replace what is missing, so a later reader may get further.
          yield [{ kind: 'gap', index: this.#index, error: this.#error }];
          this.#error = undefined;
          await reader?.close();
          reader = undefined;
        }
        const isCopying = next !== undefined && this.#error === undefined && this.#isLostBefore(next);
        stuckAt = isCopying ? (stuckAt ?? performance.now()) : undefined;
        const waits = this.#options.follow === true && performance.now() - (stuckAt ?? -Infinity) < COPY_WAIT_MS;
        if (next !== undefined && !waits && (await this.#enter(next))) {
          await reader?.close();
          reader = undefined;
          reader = await SegmentReader.open(this.#directory, next.number).catch((error: unknown) => this.#fail(error));
          [after, stuckAt] = [next.start.index, undefined];
          yield this.#steps.splice(0);
        } else if (this.#options.follow === true) await pause(FOLLOW_MS, this.#options.signal);
        else return;
      }
    } finally {
      await reader?.close();
    }
  }

  /** Resolves with the first later segment that has a valid header. */
  async #segmentAfter(current: number, onError: (error: unknown) => undefined): Promise<Segment | undefined> {
    const read = async (number: number): Promise<Segment | undefined> => {
      const reader = await SegmentReader.open(this.#directory, number).catch((error: unknown) => {
        this.#listsAt = 0;
        return onError(error);
      });
      await reader?.close();
      return reader?.segment;
    };
    // A directory can have thousands of segments, so list it only if the next number is unusable, and not at every poll.
    const next = await read(current + 1);
    if (next !== undefined || (this.#options.follow === true && performance.now() < this.#listsAt)) return next;
    const numbers = (await listNumbers(this.#directory, 'log').catch(ignoreMissing)) ?? [];
    // The newest segment never expires.
    if ((numbers.at(-1) ?? 0) < current) throw this.#replaced();
    for (const number of numbers) {
      const segment = number > current ? await read(number) : undefined;
      if (segment !== undefined) return segment;
    }
    this.#listsAt = performance.now() + LIST_MS;
    return undefined;
  }

  #read(reader: SegmentReader): Promise<Page | undefined> {
    return reader.next().catch((error: unknown) => this.#fail(error));
  }

  #fail(error: unknown): undefined {
    this.#error = fileError(error);
  }

  /** Whether the archiver has written entries before `segment` that this reader has not found. */
  #isLostBefore({ history, previous }: Segment): boolean {
    return history === this.#history && previous !== undefined && previous.index > this.#index;
  }

  /** Resolves with false if the segment's backup is still in progress. */
  async #enter(segment: Segment): Promise<boolean> {
    if (segment.archiveId !== (this.#archiveId ??= segment.archiveId)) throw this.#replaced();
    const backups = this.#options.hasBackups === true ? await this.#backupsFor(segment) : [];
    if (backups === undefined) return false;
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
    [this.#number, this.#error] = [segment.number, undefined];
    return true;
  }

  /** Resolves with the backups that begin or end with `segment` and are still unknown, or with undefined if one is in progress. */
  async #backupsFor({ backup, number, pendingBackup }: Segment): Promise<Backup[] | undefined> {
    const backups = backup !== undefined && backup.number > this.#backupNumber ? [backup] : [];
    if (pendingBackup === undefined || pendingBackup <= this.#backupNumber) return backups;
    let corruption: Error | undefined;
    const after = (current: number): Promise<Segment | undefined> =>
      this.#segmentAfter(current, (error) => void (corruption = fileError(error)));
    let later = await after(number);
    while (later?.pendingBackup === pendingBackup) later = await after(later.number);
    if (later?.backup?.number === pendingBackup) return [...backups, later.backup];
    // If the header that would tell is corrupt, continue up to it, and report it there.
    return later === undefined && corruption === undefined && this.#options.follow === true ? undefined : backups;
  }

  #replaced(): Error {
    return new RaftError(
      'RAFT_HISTORY_GONE',
      `the archive ${this.#directory} was deleted or replaced while it was being read`,
    );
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

  *#stepsOf(after: LogIndex, { entries, index, time }: Page): Generator<Step[], void> {
    for (const entry of decodeRowLog(after, entries)) {
      // A segment begins before its backup, and the archiver repeats the entries of a corrupt one.
      if (entry.index <= this.#index) continue;
      this.#index = entry.index - 1;
      this.#passBackups();
      if (this.#steps.push(entry) >= BATCH_STEPS) yield this.#steps.splice(0);
    }
    if (index < this.#index) return;
    this.#index = index;
    this.#passBackups();
    this.#steps.push({ kind: 'checked', index, time, bytes: entries.length });
    yield this.#steps.splice(0);
  }

  #passBackups(): void {
    while (this.#upcoming.length > 0 && this.#upcoming[0]!.index <= this.#index) {
      const backup = this.#upcoming.shift()!;
      this.#steps.push({ kind: 'backup', index: backup.index, backup });
    }
  }
}
