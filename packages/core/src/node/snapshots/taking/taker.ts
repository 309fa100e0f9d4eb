import type { Timer } from '../../../clock.js';
import { InvalidArgumentError, NodeStoppedError, StorageError } from '../../../errors.js';
import type { Logger } from '../../../logger.js';
import type { SnapshotWriter } from '../../../storage.js';
import { describeThrown } from '../../../util/thrown.js';
import type { LogIndex, SnapshotMeta } from '../../../types.js';
import type { SnapshotInfo } from '../../api.js';
import type { PendingCall } from '../../calls/pending-calls.js';
import { CheckpointPolicy } from './checkpoint-policy.js';
import type { CheckpointPolicyHost } from './checkpoint-policy.js';
import { type EarlyOptions, EarlyPolicy } from './early-policy.js';
import type { StoredSnapshot } from '../restore.js';
import { thresholdsOf } from './thresholds.js';
import type { PreviousSnapshot, ThresholdOptions } from './thresholds.js';
import { TimeSlice } from '../time-slice.js';

/** Bytes to write before yielding to the event loop. */
const SLICE_BYTES = 64 * 1024;
/** Milliseconds before the first retry of a failed snapshot. The delay doubles with each retry. */
const RETRY_MS = 1000;
/** After this many retries, the node waits until a threshold is reached again. */
const MAX_RETRIES = 6;
/** Fewer entries than this say little about the average size of an entry. */
const MIN_SAMPLE = 1000;

/** A snapshot in progress. Its bytes reflect the state at `meta.index`, no matter when they are read. */
export interface BegunSnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: AsyncIterableIterator<Uint8Array, undefined>;
  /** How long the state machine took to start the snapshot. */
  readonly pauseMs?: number;
  /** Set for a checkpoint, which must not be stored before `synced` resolves. */
  readonly checkpoint?: { readonly stateIndex: LogIndex; readonly synced: Promise<void> };
}

/** The snapshot that a node starts with, and the number and total bytes of later entries that are already applied. */
export interface SnapshotBaseline {
  readonly stored: StoredSnapshot | undefined;
  readonly entries: number;
  readonly bytes: number;
  /** The number of entries that the snapshot covers and the log still has. */
  readonly covered?: number;
}

export interface TakerOptions extends ThresholdOptions, EarlyOptions {
  readonly retainedEntries: number;
}

export type SnapshotKind = 'full' | 'early' | 'checkpoint';

export interface TakerHost extends Omit<CheckpointPolicyHost, 'due'> {
  readonly logger: Logger;
  /** Acquires the snapshot write lock and resolves with a function that releases it. */
  reserve(): Promise<() => void>;
  /** Runs `task` when the state machine is not applying a batch. */
  betweenBatches(task: () => void): void;
  appliedIndex(): LogIndex;
  /**
   * Returns the fraction of the thresholds, at most 1, at which this member takes its next snapshot, so that members
   * stagger their snapshots. `from` is the starting point: `common` for the start of the log or a requested snapshot,
   * which all members may have at the same index, or `leader` for a snapshot received from the leader.
   */
  staggerFraction(from: 'common' | 'leader'): number;
  /** Whether an early snapshot would lose nothing that a replay rebuilds (see `Attachment`). */
  canReplaceReplay(): boolean;
  /** Starts a snapshot of the applied state. Must be called between batches, after at least one entry is applied. */
  begin(kind: SnapshotKind): BegunSnapshot;
  createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter>;
  taken(meta: SnapshotMeta, keepsLog: boolean): void;
  /** Compacts the log that an early snapshot has kept. */
  compact(meta: SnapshotMeta): void;
  notTaken(error: unknown): void;
  broken(error: unknown): void;
}

/** Why a snapshot failed: a fatal storage error, a full disk, or an exception from the state machine. */
type Failure = { readonly kind: 'storage' | 'diskFull' | 'machine'; readonly error: unknown };
type Outcome = SnapshotMeta | Failure | 'interrupted' | 'nothing';

/**
 * Takes snapshots of the state machine in the background, one at a time: on request, when the log has grown enough
 * (paper, section 7), and early to shorten a restart. If the state machine has `sync`, those that nobody requested are
 * checkpoints.
 */
export class SnapshotTaker {
  readonly #host: TakerHost;
  readonly #options: TakerOptions;
  readonly #policy: CheckpointPolicy;
  readonly #early: EarlyPolicy;
  /** Whether the work in progress began as an early snapshot. */
  #isEarly = false;
  /** Whether the work in progress is a checkpoint. It does not settle the callers, who need a full snapshot. */
  #isCheckpointing = false;
  /** Number of {@link withoutCheckpoints} calls in progress. */
  #holds = 0;
  #callers: PendingCall<SnapshotInfo>[] = [];
  #work: Promise<void> | undefined;
  #latest: SnapshotMeta | undefined;
  #previous: PreviousSnapshot | undefined;
  #error: string | undefined;
  /** Cancels the current wait for the state machine. */
  #interrupt: () => void = () => {};
  #isInterrupted = false;
  #isStopped = false;
  /** Number and total bytes of entries applied since the latest snapshot that compacted the log. */
  #entries = 0;
  #bytes = 0;
  /** Entries that early snapshots kept before this node started. They count too, or restarts would let the log grow. */
  #inherited: number;
  /** The starting point of those counters, or undefined if it is this member's own scheduled snapshot. */
  #countedFrom: 'common' | 'leader' | undefined;
  #isDiskFull = false;
  #failures = 0;
  #retry: Timer | undefined;

  constructor(host: TakerHost, options: TakerOptions, latest: SnapshotMeta | undefined, baseline: SnapshotBaseline) {
    this.#host = host;
    this.#options = options;
    this.#latest = latest;
    this.#countedFrom = latest === undefined ? 'common' : undefined;
    this.#entries = baseline.entries;
    this.#bytes = baseline.bytes;
    this.#policy = new CheckpointPolicy({ ...host, due: () => this.#beginIfDue() });
    this.#early = new EarlyPolicy({ ...host, due: () => this.#beginIfDue() }, options);
    this.#inherited = options.allowsEarly ? Math.max(0, (baseline.covered ?? 0) - options.retainedEntries) : 0;
    if (baseline.stored !== undefined) this.#stored(baseline.stored);
  }

  /** Whether the storage holds a checkpoint, or is about to. */
  get hasCheckpoint(): boolean {
    return this.#policy.hasCheckpoint || this.#isCheckpointing;
  }

  /** Whether a snapshot at a clean stop would shorten the restart. */
  get isDueAtStop(): boolean {
    return this.#early.isDueAtStop;
  }

  /** Starts no checkpoint during `task`, so that it can open a full snapshot before that is replaced. */
  async withoutCheckpoints<T>(task: () => Promise<T>): Promise<T> {
    this.#holds++;
    try {
      return await task();
    } finally {
      this.#holds--;
      if (this.#host.canSync) this.#beginIfDue();
    }
  }

  /** Keeps the stored full snapshot until a threshold is reached. */
  keep(): void {
    this.#policy.keep();
  }

  /** The error from the last failed attempt. Cleared when a snapshot is taken or installed. */
  get error(): string | undefined {
    return this.#error;
  }

  applied(entries: number, bytes: number): void {
    this.#entries += entries;
    this.#bytes += bytes;
    this.#early.applied(entries, bytes);
    this.#beginIfDue();
  }

  diskFull(isFull: boolean): void {
    this.#isDiskFull = isFull;
    this.#beginIfDue();
  }

  /** Settles `caller` with the full snapshot in progress, or with a new one if none is in progress. */
  request(caller: PendingCall<SnapshotInfo>): void {
    if (this.#isStopped) return caller.reject(new NodeStoppedError('the node is stopped'));
    this.#callers.push(caller);
    this.#begin();
  }

  /**
   * Marks the latest snapshot as corrupt, so that the next request takes a new one even if nothing was applied since.
   */
  markCorrupt(): void {
    this.#latest = undefined;
  }

  /** Aborts the snapshot in progress in favor of one from the leader. Waiting callers get that one or a later one. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#interrupt();
  }

  /** `stored` is undefined if the snapshot was not restored, because the state is already newer. */
  installed(meta: SnapshotMeta, stored: StoredSnapshot | undefined): void {
    if (stored === undefined) this.#policy.stored(undefined);
    else this.#stored(stored);
    this.#latest = meta;
    this.#countedFrom = 'leader';
    this.#error = undefined;
    this.#early.entries = 0;
    this.#discount(this.#entries, this.#bytes);
  }

  /** Resolves once all storage writes have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#retry?.cancel();
    this.#early.cancel();
    this.interrupt();
    for (const caller of this.#callers.splice(0)) caller.reject(new NodeStoppedError('the node is stopped'));
    await this.#work;
    this.#policy.keep();
  }

  #discount(entries: number, bytes: number): void {
    this.#entries -= entries;
    this.#bytes -= bytes;
    this.#inherited = 0;
  }

  #stored({ bytes, stateIndex }: StoredSnapshot, at: number = Number.NEGATIVE_INFINITY, pauseMs?: number): void {
    this.#policy.stored(stateIndex);
    this.#early.stored(bytes, pauseMs);
    // The thresholds weigh the cost of the next compaction, which a snapshot of the other kind does not predict.
    if (this.#policy.hasCheckpoint === this.#host.canSync) this.#previous = { bytes, at };
  }

  #beginIfDue(): void {
    if (this.#isStopped || this.#work !== undefined || this.#retry !== undefined) return;
    if (this.#isDue || (!this.#isDiskFull && this.#early.check())) this.#begin();
  }

  get #isDue(): boolean {
    if (this.#host.canSync && this.#holds > 0) return false;
    if (this.#policy.isDue) return true;
    const { entries, bytes } = thresholdsOf(this.#options, this.#previous, this.#host.clock.now());
    // A log that cannot grow would never reach a threshold.
    const { thresholdEntries, thresholdBytes, retainedEntries } = this.#options;
    const isAutomatic = Number.isFinite(Math.min(thresholdEntries, thresholdBytes));
    const logEntries = this.#entries + this.#inherited;
    const logBytes = this.#bytes * (1 + this.#inherited / Math.max(this.#entries, MIN_SAMPLE));
    if (this.#isDiskFull && isAutomatic && logEntries > retainedEntries) return true;
    const share = this.#countedFrom === undefined ? 1 : this.#host.staggerFraction(this.#countedFrom);
    return logEntries >= entries * share || logBytes >= bytes * share;
  }

  #begin(): void {
    if (this.#isStopped) return;
    this.#work ??= this.#run();
  }

  async #run(): Promise<void> {
    const release = await this.#host.reserve();
    this.#isInterrupted = this.#isStopped;
    this.#retry?.cancel();
    this.#retry = undefined;
    const outcome = await this.#take();
    release();
    this.#work = undefined;
    const callers = this.#isCheckpointing || outcome === 'interrupted' ? [] : this.#callers.splice(0);
    this.#isCheckpointing = false;
    if (!this.#isStopped) this.#settle(outcome, callers);
  }

  #settle(outcome: Outcome, callers: readonly PendingCall<SnapshotInfo>[]): void {
    if (outcome === 'nothing') {
      const error = new InvalidArgumentError('cannot take a snapshot: no entries have been applied yet');
      for (const caller of callers) caller.reject(error);
      // Trying again cannot help until an entry is applied or a snapshot is installed.
      if (this.#callers.length === 0) return;
    } else if (outcome !== 'interrupted' && 'kind' in outcome) {
      this.#failed(outcome, callers);
    } else if (outcome !== 'interrupted') {
      this.#failures = 0;
      const { index, term } = outcome;
      for (const caller of callers) caller.resolve({ index, term });
    }
    if (this.#callers.length > 0) this.#begin();
    // Let the callers open their snapshot before a checkpoint replaces it.
    else if (this.#host.canSync && callers.length > 0) this.#host.clock.defer(() => this.#beginIfDue());
    else this.#beginIfDue();
  }

  #failed({ kind, error }: Failure, callers: readonly PendingCall<SnapshotInfo>[]): void {
    const { logger, broken, notTaken } = this.#host;
    const detail = describeThrown(error);
    logger(
      kind === 'storage' ? 'error' : 'warn',
      `a ${this.#host.canSync && callers.length === 0 ? 'checkpoint' : 'snapshot'} could not be taken: ${detail}`,
      {
        event: 'snapshot_failed',
        error,
      },
    );
    this.#error = detail;
    this.#early.failed();
    notTaken(error);
    for (const caller of callers) caller.reject(error);
    if (kind === 'storage') broken(error);
    else if (this.#isDue) this.#retryLater();
  }

  #retryLater(): void {
    const { clock } = this.#host;
    const at = clock.now() + RETRY_MS * 2 ** this.#failures;
    if (++this.#failures > MAX_RETRIES) {
      this.#failures = 0;
      this.#discount(this.#entries, this.#bytes);
      if (!this.#policy.isDue) return;
    }
    this.#retry = clock.setTimer(at, () => {
      this.#retry = undefined;
      this.#begin();
    });
  }

  async #take(): Promise<Outcome> {
    const begun = await this.#beginBetweenBatches();
    if (typeof begun === 'string' || !('bytes' in begun)) return begun;
    const [entries, bytes, replayed] = [this.#entries, this.#bytes, this.#early.entries];
    const isUnscheduled = this.#policy.isDue;
    const outcome = await this.#write(begun);
    if (typeof outcome === 'string' || 'kind' in outcome) return outcome;
    this.#latest = outcome;
    this.#error = undefined;
    this.#early.entries -= replayed;
    const keepsLog = this.#isEarly && this.#callers.length === 0;
    if (!keepsLog) {
      this.#countedFrom = this.#callers.length > 0 || isUnscheduled ? 'common' : undefined;
      this.#discount(entries, bytes);
    }
    this.#host.taken(outcome, keepsLog);
    return outcome;
  }

  #beginBetweenBatches(): Promise<BegunSnapshot | Outcome> {
    return new Promise((resolve) => {
      this.#interrupt = () => resolve('interrupted');
      this.#host.betweenBatches(() => resolve(this.#isInterrupted ? 'interrupted' : this.#beginNow()));
    });
  }

  #beginNow(): BegunSnapshot | Outcome {
    const appliedIndex = this.#host.appliedIndex();
    if (appliedIndex === 0) return 'nothing';
    // Before the first command, a checkpoint could not tell imported data from a lost database.
    const isCheckpoint = this.#host.canSync && this.#callers.length === 0 && this.#host.stateIndex() > 0;
    if (isCheckpoint && !this.#isDue) return 'interrupted';
    this.#isCheckpointing = isCheckpoint;
    const latest = this.#latest;
    // A snapshot was just installed, and the applied index follows in the next step.
    if (latest !== undefined && latest.index > appliedIndex) return isCheckpoint ? 'nothing' : latest;
    if (latest?.index === appliedIndex && !this.hasCheckpoint) {
      this.#early.entries = 0;
      this.#discount(this.#entries, this.#bytes);
      this.#host.compact(latest);
      return latest;
    }
    this.#isEarly = this.#callers.length === 0 && !this.#isDue && this.#options.allowsEarly && this.#failures === 0;
    if (this.#isEarly && !this.#host.canReplaceReplay()) {
      this.#early.failed();
      return 'interrupted';
    }
    try {
      return this.#host.begin(isCheckpoint ? 'checkpoint' : this.#isEarly ? 'early' : 'full');
    } catch (error) {
      return { kind: 'machine', error };
    }
  }

  async #write({ meta, bytes, checkpoint, pauseMs = 0 }: BegunSnapshot): Promise<Outcome> {
    const { clock } = this.#host;
    let longestMs = pauseMs;
    let step: 'storage' | 'machine' = 'machine';
    let writer: SnapshotWriter | undefined;
    let written = 0;
    try {
      // This wait cannot be interrupted, because a restore or a shutdown would close the files that are being synced.
      if (checkpoint !== undefined) await checkpoint.synced;
      step = 'storage';
      writer = await this.#host.createSnapshot(meta);
      for (const slice = new TimeSlice(clock, SLICE_BYTES); ;) {
        step = 'machine';
        const askedAt = clock.now();
        const next = this.#isInterrupted ? undefined : await this.#nextOf(bytes);
        longestMs = Math.max(longestMs, clock.now() - askedAt);
        step = 'storage';
        if (next === undefined || this.#isInterrupted) {
          await writer.abort();
          return 'interrupted';
        }
        if (next.done === true) break;
        written += next.value.length;
        await writer.write(next.value);
        await slice.worked(next.value.length);
      }
      await writer.commit();
      this.#stored({ bytes: written, stateIndex: checkpoint?.stateIndex }, clock.now(), longestMs);
      return meta;
    } catch (error) {
      await this.#abort(writer);
      const isFull = error instanceof StorageError && error.code === 'RAFT_STORAGE_FULL';
      return { kind: step === 'storage' && isFull ? 'diskFull' : step, error };
    } finally {
      bytes.return?.().catch((error: unknown) =>
        this.#host.logger('warn', "failed to close the state machine's snapshot stream", {
          event: 'snapshot_cleanup_failed',
          error,
        }),
      );
    }
  }

  async #abort(writer: SnapshotWriter | undefined): Promise<void> {
    try {
      await writer?.abort();
    } catch (error) {
      this.#host.logger('warn', 'a partial snapshot could not be removed', { event: 'snapshot_cleanup_failed', error });
    }
  }

  /**
   * Reads the next chunk, or resolves with undefined if interrupted, so that a hung state machine cannot block a
   * snapshot from the leader.
   */
  #nextOf(bytes: BegunSnapshot['bytes']): Promise<IteratorResult<Uint8Array, undefined> | undefined> {
    return new Promise((resolve, reject) => {
      // Assign through a local variable. V8 allocates a function literal that is assigned directly to a property in the
      // old generation, where it would keep each chunk alive.
      const interrupt = (): void => resolve(undefined);
      this.#interrupt = interrupt;
      bytes.next().then(resolve, reject);
    });
  }
}
