import type { Clock, Timer } from '../../clock.js';
import { InvalidArgumentError, NodeStoppedError, StorageError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { SnapshotWriter } from '../../storage.js';
import { describeThrown } from '../../thrown.js';
import type { LogIndex, SnapshotMeta } from '../../types.js';
import type { SnapshotInfo } from '../api.js';
import type { PendingCall } from '../calls/pending-calls.js';
import { TimeSlice } from './time-slice.js';

/** Bytes written before other work of the event loop gets its turn. */
const SLICE_BYTES = 64 * 1024;
/** Milliseconds until the first retry of a snapshot that failed; each further one takes twice as long. */
const RETRY_MS = 1000;
/** After these retries the node waits until the thresholds are reached again. */
const MAX_RETRIES = 6;

export interface TakerOptions {
  /** Applied entries, and their bytes, after which a snapshot is taken; Infinity means never. */
  readonly thresholdEntries: number;
  readonly thresholdBytes: number;
}

/** A snapshot that shows the state at `meta.index`, whenever its bytes are read. */
export interface BegunSnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: AsyncIterableIterator<Uint8Array, undefined>;
}

export interface TakerHost {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Resolves when no other snapshot is being written, with the function that ends the reservation. */
  reserve(): Promise<() => void>;
  /** Runs `task` while the state machine has no batch. */
  betweenBatches(task: () => void): void;
  appliedIndex(): LogIndex;
  /**
   * Share of the thresholds, at most 1, after which it is this member's turn: counted from the start or a requested
   * snapshot, which all members may have at one index, or from the leader's snapshot.
   */
  shareUntilTurn(from: 'common' | 'leader'): number;
  /** Begins a snapshot of the applied state. Call it between two batches, and only once an entry is applied. */
  begin(): BegunSnapshot;
  createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter>;
  taken(meta: SnapshotMeta): void;
  notTaken(error: unknown): void;
  broken(error: unknown): void;
}

/** Why no snapshot was taken: the storage failed, which is final; the disk is full; or the state machine threw. */
type Failure = { readonly kind: 'storage' | 'diskFull' | 'machine'; readonly error: unknown };
type Outcome = SnapshotMeta | Failure | 'interrupted' | 'nothing';

/**
 * Takes snapshots of the state machine in the background, one at a time: on request, and when the log has grown enough
 * (paper, section 7).
 */
export class SnapshotTaker {
  readonly #host: TakerHost;
  readonly #options: TakerOptions;
  #callers: PendingCall<SnapshotInfo>[] = [];
  #work: Promise<void> | undefined;
  #latest: SnapshotMeta | undefined;
  #error: string | undefined;
  /** Ends the step that waits for the state machine. */
  #interrupt: () => void = () => {};
  #isInterrupted = false;
  #isStopped = false;
  /** Applied since the latest snapshot, and their bytes. */
  #entries = 0;
  #bytes = 0;
  /** What they are counted from, unless it is a snapshot that this member took in its turn. */
  #countedFrom: 'common' | 'leader' | undefined;
  #failures = 0;
  #retry: Timer | undefined;

  constructor(host: TakerHost, options: TakerOptions, latest: SnapshotMeta | undefined) {
    this.#host = host;
    this.#options = options;
    this.#latest = latest;
    this.#countedFrom = latest === undefined ? 'common' : undefined;
  }

  /** Why no snapshot could be taken since the latest. */
  get error(): string | undefined {
    return this.#error;
  }

  applied(entries: number, bytes: number): void {
    this.#entries += entries;
    this.#bytes += bytes;
    if (this.#isDue && this.#retry === undefined) this.#begin();
  }

  /** Settles `caller` with the next snapshot to be finished: the one in progress, or a new one. */
  request(caller: PendingCall<SnapshotInfo>): void {
    this.#callers.push(caller);
    this.#begin();
  }

  /** The latest snapshot cannot be read, so the next request takes another, even if nothing was applied since. */
  damaged(): void {
    this.#latest = undefined;
  }

  /** Gives way to a snapshot that a leader sends. Callers get that one, or one that is taken afterwards. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#interrupt();
  }

  installed(meta: SnapshotMeta): void {
    this.#latest = meta;
    this.#countedFrom = 'leader';
    this.#error = undefined;
    this.#entries = 0;
    this.#bytes = 0;
  }

  /** Resolves once nothing is written to the storage. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#retry?.cancel();
    this.interrupt();
    for (const caller of this.#callers.splice(0)) caller.reject(new NodeStoppedError('the node is stopped'));
    await this.#work;
  }

  get #isDue(): boolean {
    const { thresholdEntries, thresholdBytes } = this.#options;
    const share = this.#countedFrom === undefined ? 1 : this.#host.shareUntilTurn(this.#countedFrom);
    return this.#entries >= thresholdEntries * share || this.#bytes >= thresholdBytes * share;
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
    if (!this.#isStopped) this.#settle(outcome);
  }

  #settle(outcome: Outcome): void {
    if (outcome === 'nothing') {
      const error = new InvalidArgumentError('nothing is applied yet: there is nothing to take a snapshot of');
      for (const caller of this.#callers.splice(0)) caller.reject(error);
    } else if (outcome !== 'interrupted' && 'kind' in outcome) {
      this.#failed(outcome);
    } else if (outcome !== 'interrupted') {
      this.#failures = 0;
      const { index, term } = outcome;
      for (const caller of this.#callers.splice(0)) caller.resolve({ index, term });
    }
    if (this.#callers.length > 0 || (this.#isDue && this.#retry === undefined)) this.#begin();
  }

  #failed({ kind, error }: Failure): void {
    const { logger, broken, notTaken } = this.#host;
    const detail = describeThrown(error);
    logger(kind === 'storage' ? 'error' : 'warn', `a snapshot could not be taken: ${detail}`, { error });
    this.#error = detail;
    notTaken(error);
    for (const caller of this.#callers.splice(0)) caller.reject(error);
    if (kind === 'storage') broken(error);
    else if (this.#isDue) this.#retryLater();
  }

  #retryLater(): void {
    const { clock } = this.#host;
    const at = clock.now() + RETRY_MS * 2 ** this.#failures;
    if (++this.#failures > MAX_RETRIES) {
      this.#failures = 0;
      this.#entries = 0;
      this.#bytes = 0;
      return;
    }
    this.#retry = clock.setTimer(at, () => {
      this.#retry = undefined;
      this.#begin();
    });
  }

  async #take(): Promise<Outcome> {
    const begun = await this.#beginBetweenBatches();
    if (typeof begun === 'string' || !('bytes' in begun)) return begun;
    const [entries, bytes] = [this.#entries, this.#bytes];
    const outcome = await this.#write(begun);
    if (typeof outcome === 'string' || 'kind' in outcome) return outcome;
    this.#latest = outcome;
    this.#countedFrom = this.#callers.length > 0 ? 'common' : undefined;
    this.#error = undefined;
    this.#entries -= entries;
    this.#bytes -= bytes;
    this.#host.taken(outcome);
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
    if (this.#latest !== undefined && this.#latest.index >= appliedIndex) return this.#latest;
    try {
      return this.#host.begin();
    } catch (error) {
      return { kind: 'machine', error };
    }
  }

  async #write({ meta, bytes }: BegunSnapshot): Promise<Outcome> {
    let step: 'storage' | 'machine' = 'storage';
    let writer: SnapshotWriter | undefined;
    try {
      writer = await this.#host.createSnapshot(meta);
      for (const slice = new TimeSlice(this.#host.clock, SLICE_BYTES); ;) {
        step = 'machine';
        const next = this.#isInterrupted ? undefined : await this.#nextOf(bytes);
        step = 'storage';
        if (next === undefined || this.#isInterrupted) {
          await writer.abort();
          return 'interrupted';
        }
        if (next.done === true) break;
        await writer.write(next.value);
        await slice.worked(next.value.length);
      }
      await writer.commit();
      return meta;
    } catch (error) {
      await this.#abort(writer);
      const isFull = error instanceof StorageError && error.code === 'RAFT_STORAGE_FULL';
      return { kind: step === 'storage' && isFull ? 'diskFull' : step, error };
    } finally {
      bytes
        .return?.()
        .catch((error: unknown) => this.#host.logger('warn', 'the state machine did not end its snapshot', { error }));
    }
  }

  async #abort(writer: SnapshotWriter | undefined): Promise<void> {
    try {
      await writer?.abort();
    } catch (error) {
      this.#host.logger('warn', 'a partial snapshot could not be removed', { error });
    }
  }

  /**
   * Resolves with undefined when interrupted: a state machine that never answers must not keep a leader's snapshot
   * waiting.
   */
  #nextOf(bytes: BegunSnapshot['bytes']): Promise<IteratorResult<Uint8Array, undefined> | undefined> {
    return new Promise((resolve, reject) => {
      // V8 puts a function that is written into a property in the old generation, where it would keep each chunk alive.
      const interrupt = (): void => resolve(undefined);
      this.#interrupt = interrupt;
      bytes.next().then(resolve, reject);
    });
  }
}
