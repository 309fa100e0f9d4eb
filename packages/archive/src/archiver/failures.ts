import { type Logger, RaftError } from '@raft/core';

const WARNING_INTERVAL_MS = 30_000;

/** Retrying cannot fix these. */
const finalErrors: ReadonlySet<string> = new Set([
  'RAFT_ABORTED',
  'RAFT_HISTORY_CHANGED',
  'RAFT_INVALID_ARGUMENT',
  'RAFT_PERMISSION_DENIED',
  'RAFT_UNAUTHENTICATED',
]);

interface FailureSettings {
  readonly once: boolean;
  readonly signal: AbortSignal | undefined;
  readonly logger: Logger;
}

/** Decides which errors end the archiver, and logs the others. */
export class Failures {
  readonly #settings: FailureSettings;
  #warnedAt: number | undefined;

  constructor(settings: FailureSettings) {
    this.#settings = settings;
  }

  /** Errors of the archive's own disk are not `RaftError`s. They end the archiver, whose next start finds the intact end. */
  throwOrWarn(error: unknown): void {
    if (this.#settings.signal?.aborted === true && (error as RaftError).code === 'RAFT_ABORTED') return;
    if (this.#settings.once || !(error instanceof RaftError) || finalErrors.has(error.code)) throw error;
    if (performance.now() - (this.#warnedAt ?? -Infinity) < WARNING_INTERVAL_MS) return;
    this.#warnedAt = performance.now();
    this.logBehind('the archive is falling behind', error);
  }

  logBehind(message: string, error: unknown): void {
    /**
     * @event archive_behind The archiver cannot read the log or take a backup, and keeps trying. Check the cluster
     * before the delay causes a gap.
     */
    this.#settings.logger('warn', `${message}: ${(error as Error).message}`, { event: 'archive_behind', error });
  }

  recovered(): void {
    if (this.#warnedAt === undefined) return;
    this.#warnedAt = undefined;
    /** @event archive_caught_up The archiver has recovered after `archive_behind`. */
    this.#settings.logger('info', 'the archive has caught up', { event: 'archive_caught_up' });
  }
}
