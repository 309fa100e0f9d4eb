import type { Raft } from '../../consensus/raft.js';

/** Applying for this many milliseconds costs more than an additional message to each follower. */
const SLOW_APPLY_MS = 1;

/**
 * Followers normally learn of a commit from the next entries, and apply it before they acknowledge those. A caller would then
 * wait for each slow command twice. So while commands are slow, the leader announces a commit before it applies the entries,
 * and the followers apply them at the same time.
 */
export class SlowCommands {
  /** A moving average of how long a step that applies entries is blocked by them, in milliseconds. */
  #applyMs = 0;

  applied(durationMs: number): void {
    this.#applyMs += (durationMs - this.#applyMs) / 8;
  }

  /** Call when the commit index has advanced. Returns true if applying must wait until the announcement has been sent. */
  announceCommit(raft: Raft, now: number): boolean {
    return this.#applyMs >= SLOW_APPLY_MS && raft.announceCommit(now);
  }
}
