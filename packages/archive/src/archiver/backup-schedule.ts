import { backoffDelayMs } from '@raft/core/internal';
import type { ArchiveWriter } from './writer.js';

/** A backup is due once the log is this large, and twice as large as the last backup. That bounds the time to open a cursor. */
const MIN_LOG_BYTES = 64 * 2 ** 20;
/** Each backup costs the leader a snapshot. After one, the next waits this many times as long as it took. */
const PAUSE_FACTOR = 4;
const MIN_PAUSE_MS = 250;
/** The pause doubles with each failed backup, and stays below this limit. */
const MAX_PAUSE_MS = 60_000;

/** Decides when to take a backup. */
export class BackupSchedule {
  /** The attempts since the last backup that was saved. */
  failures = 0;
  readonly #everyMs: number;
  readonly #once: boolean;
  #pausesUntil = 0;
  #hasSaved = false;

  constructor(everyMs: number, once: boolean) {
    this.#everyMs = everyMs;
    this.#once = once;
  }

  get isPausing(): boolean {
    return performance.now() < this.#pausesUntil;
  }

  isDue({ backups, end, logBytes, needsBackupFrom }: ArchiveWriter): boolean {
    const last = backups.at(-1);
    if (last === undefined || needsBackupFrom !== undefined) return true;
    if (this.#once && this.#hasSaved) return false;
    // The clock may have gone back.
    const ageMs = Math.abs(end!.start.time - last.time);
    return ageMs >= this.#everyMs || logBytes >= Math.max(MIN_LOG_BYTES, 2 * last.bytes);
  }

  saved(startedAt: number): void {
    const now = performance.now();
    [this.failures, this.#hasSaved] = [0, true];
    this.#pausesUntil = now + Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (now - startedAt));
  }

  failed(): void {
    this.#pausesUntil = performance.now() + backoffDelayMs(MIN_PAUSE_MS, MAX_PAUSE_MS, this.failures++);
  }
}
