import type { LogIndex } from '../../../types.js';
import type { RaftOptions } from '../../options.js';

// A leader applies an entry only once its own disk has it. If the followers commit entries long before that, every
// caller waits for the one slow disk, and the leader should hand over (`transferIfOutpaced` in `transfer.ts`).
//
// The leader compares two times for the same write: until it commits, and until it is durable here. The followers report
// nothing, so this works with every release. If a quorum needs this disk, or is just as slow, the two times are similar
// and the leader stays.

/** A write lags if it takes this many times as long as its commit. With group commit, equal disks differ by up to 2. */
const LAG_FACTOR = 3;
/** The accumulated lag at which a leader hands over, in election timeouts. */
const MAX_LAG = 3;
/** For how many election timeouts a node then declines to lead. Each handover in a row doubles that. */
const PAUSE = 60;
const MAX_DOUBLINGS = 6;

/** Tracks how far this node's disk lags behind the disks of a quorum. Measures one write at a time. */
export class DiskLag {
  readonly #options: Pick<RaftOptions, 'electionTimeoutMs' | 'heartbeatIntervalMs'>;
  /** The write that is being measured. `commitMs` is Infinity until its last entry commits. */
  #write:
    | { readonly sequence: number; readonly index: LogIndex; readonly startedAt: number; commitMs: number }
    | undefined;
  #measuredAt = 0;
  /** Grows by the time that slow writes lag, and shrinks by the time in which writes keep up. */
  #lagMs = 0;
  /** Whether this node has handed over, and `#lagMs` has not returned to 0 since. */
  #isBehind = false;
  #pausedUntil = Number.NEGATIVE_INFINITY;
  #doublings = 0;
  /** The times of the latest write that lagged. */
  latest: { readonly writeMs: number; readonly commitMs: number } = { writeMs: 0, commitMs: 0 };

  /** The options may change while the node runs. */
  constructor(options: Pick<RaftOptions, 'electionTimeoutMs' | 'heartbeatIntervalMs'>) {
    this.#options = options;
  }

  get isOutpaced(): boolean {
    return this.#lagMs >= this.#maxLagMs;
  }

  /** Whether this node reports priority 0, so that leadership is not transferred back to it. It can still win an election. */
  declinesToLead(now: number): boolean {
    return this.#isBehind || now < this.#pausedUntil;
  }

  started(sequence: number, index: LogIndex, now: number, isLeader: boolean): void {
    if (this.#write !== undefined) return;
    // A follower cannot time commits, so it compares its writes with the commit time that made it hand over.
    const commitMs = !isLeader && this.#isBehind ? this.latest.commitMs : Number.POSITIVE_INFINITY;
    this.#write = { sequence, index, startedAt: now, commitMs };
  }

  committed(index: LogIndex, now: number): void {
    const write = this.#write;
    if (write !== undefined && index >= write.index) write.commitMs = Math.min(write.commitMs, now - write.startedAt);
  }

  completed(sequence: number, completedAt: number): void {
    if (this.#write === undefined || sequence < this.#write.sequence) return;
    const { commitMs, startedAt } = this.#write;
    const writeMs = completedAt - startedAt;
    // A few milliseconds are not worth an election, whatever the ratio.
    if (writeMs >= Math.max(LAG_FACTOR * commitMs, commitMs + this.#options.heartbeatIntervalMs / 2)) {
      this.#lagMs = Math.min(this.#maxLagMs, this.#lagMs + writeMs - commitMs);
      this.latest = { writeMs, commitMs };
    } else {
      this.#lagMs = Math.max(0, this.#lagMs - (completedAt - this.#measuredAt));
      this.#isBehind &&= this.#lagMs > 0;
    }
    this.#measuredAt = completedAt;
    this.#write = undefined;
  }

  rejected(): void {
    this.#write = undefined;
  }

  /**
   * Records a handover, and returns when its pause ends. The pause covers a disk that is slow only while its node leads,
   * for example because of a leader-only job. Leadership would otherwise circle through all voters.
   */
  handedOver(now: number): number {
    const pauseMs = PAUSE * this.#options.electionTimeoutMs.max;
    const isInARow = now < this.#pausedUntil + pauseMs * 2 ** MAX_DOUBLINGS;
    this.#doublings = isInARow ? Math.min(this.#doublings + 1, MAX_DOUBLINGS) : 0;
    this.#isBehind = true;
    this.#pausedUntil = now + pauseMs * 2 ** this.#doublings;
    return this.#pausedUntil;
  }

  get #maxLagMs(): number {
    return MAX_LAG * this.#options.electionTimeoutMs.max;
  }
}
