import type { Clock, Timer } from '../../../clock.js';

/** How long one snapshot can hold up the queue, and how long a group can wait in it, in milliseconds. */
const MAX_TURN_MS = 5000;
const MAX_WAIT_MS = 60_000;

/** Starts a group's snapshot, and identifies the group. Returns false if the snapshot is no longer due. */
export type StartSnapshot = () => boolean;

/**
 * Lets the groups of a member take their snapshots one after another. Evenly loaded groups reach their thresholds
 * together, and every write would otherwise wait behind a chunk from each of them.
 *
 * A snapshot that outlasts its turn keeps running, but the next one starts, so a hung state machine cannot stop the
 * compaction of other logs.
 *
 * A group's log can grow beyond its threshold while it waits. A snapshot for a caller, a follower or a full disk does
 * not wait.
 */
export class SnapshotTurns {
  readonly #clock: Clock;
  /** The deadline of each waiting group, in order of arrival. */
  readonly #waiting = new Map<StartSnapshot, number>();
  #turn: { readonly group: StartSnapshot; readonly timer: Timer } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A group that is already waiting keeps its position. */
  request(group: StartSnapshot): void {
    if (!this.#waiting.has(group)) this.#waiting.set(group, this.#clock.now() + MAX_WAIT_MS);
    if (this.#turn === undefined) this.#startNext();
  }

  /** Call this when a group's snapshot has ended, or the group stops. */
  leave(group: StartSnapshot): void {
    this.#waiting.delete(group);
    if (this.#turn?.group === group) this.#startNext();
  }

  #startNext(): void {
    this.#turn?.timer.cancel();
    this.#turn = undefined;
    for (const group of this.#waiting.keys()) {
      this.#waiting.delete(group);
      if (!group()) continue;
      this.#turn = { group, timer: this.#clock.setTimer(this.#endOfTurn(), () => this.#startNext()) };
      return;
    }
  }

  /** Shortens the turns of a long queue evenly. Otherwise, its groups would all start together at their deadline. */
  #endOfTurn(): number {
    const now = this.#clock.now();
    let turnMs = MAX_TURN_MS;
    let position = 0;
    for (const deadline of this.#waiting.values()) turnMs = Math.min(turnMs, (deadline - now) / ++position);
    return now + Math.max(0, turnMs);
  }
}

const byMember = new WeakMap<object, SnapshotTurns>();

export function turnsOf(clock: Clock, member: object): SnapshotTurns {
  return byMember.getOrInsertComputed(member, () => new SnapshotTurns(clock));
}
