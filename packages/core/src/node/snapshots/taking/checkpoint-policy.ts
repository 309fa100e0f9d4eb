import type { Clock, Timer } from '../../../clock.js';
import type { LogIndex } from '../../../types.js';

/** Milliseconds for which a full snapshot is kept, so that another follower or a resumed transfer can use it. */
const KEEP_MS = 5000;

export interface CheckpointPolicyHost {
  readonly clock: Clock;
  /** Whether the state machine has `sync`. */
  readonly canSync: boolean;
  /** The current state index (see `checkpoint.ts`). */
  stateIndex(): LogIndex;
  isSending(): boolean;
  /** {@link CheckpointPolicy.isDue} has become true without an entry being applied. */
  due(): void;
}

/** Tracks whether the storage holds a checkpoint, and decides when to replace its content regardless of the thresholds. */
export class CheckpointPolicy {
  readonly #host: CheckpointPolicyHost;
  /** A number is the state index of a checkpoint. */
  #stored: LogIndex | 'full' | 'none' = 'none';
  #isExpired = false;
  #timer: Timer | undefined;

  constructor(host: CheckpointPolicyHost) {
    this.#host = host;
  }

  get hasCheckpoint(): boolean {
    return typeof this.#stored === 'number';
  }

  get isDue(): boolean {
    if (!this.#host.canSync) return this.#isExpired;
    // Until a checkpoint covers a command, a lost database looks like a new one.
    return this.#host.stateIndex() > 0 && (this.#isExpired || this.#stored === 'none' || this.#stored === 0);
  }

  /**
   * Records a checkpoint, or a full snapshot if `stateIndex` is undefined. With `sync`, a full snapshot expires because
   * it doubles the disk use. A checkpoint expires if a deploy has removed `sync`.
   */
  stored(stateIndex: LogIndex | undefined): void {
    this.keep();
    this.#stored = stateIndex ?? 'full';
    if (this.hasCheckpoint !== this.#host.canSync) this.#expireLater();
  }

  /** Keeps the stored snapshot until a threshold is reached. */
  keep(): void {
    this.#timer?.cancel();
    this.#isExpired = false;
  }

  #expireLater(): void {
    const { clock, isSending, due } = this.#host;
    this.#timer = clock.setTimer(clock.now() + KEEP_MS, () => {
      // An open reader holds the disk space anyway.
      if (isSending()) return this.#expireLater();
      this.#isExpired = true;
      due();
    });
  }
}
