import type { Clock, Timer } from '../../../clock.js';

/** How long a turn can last for each snapshot that is running, in milliseconds. */
const TURN_MS = 1000;

/** Starts a group's snapshot, and identifies the group. Returns false if the snapshot is no longer due. */
export type StartSnapshot = () => boolean;

/**
 * Lets the groups of a member take their snapshots one after another. Evenly loaded groups reach their thresholds
 * together, and every write would otherwise wait behind a chunk from each of them.
 *
 * A snapshot that outlasts its turn keeps running, but the next one starts, so a hung state machine cannot stop the
 * compaction of other logs. Each such snapshot lengthens the later turns, so that large snapshots do not pile up.
 */
export class SnapshotTurns {
  readonly #clock: Clock;
  readonly #waiting = new Set<StartSnapshot>();
  readonly #running = new Set<StartSnapshot>();
  #turn: { readonly group: StartSnapshot; readonly timer: Timer } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A group that is already waiting keeps its position. */
  request(group: StartSnapshot): void {
    this.#waiting.add(group);
    if (this.#turn === undefined) this.#startNext();
  }

  /** Call this when a group's snapshot has ended, or the group stops. */
  leave(group: StartSnapshot): void {
    this.#waiting.delete(group);
    this.#running.delete(group);
    if (this.#turn?.group === group) this.#startNext();
  }

  #startNext(): void {
    this.#turn?.timer.cancel();
    this.#turn = undefined;
    for (const group of this.#waiting) {
      this.#waiting.delete(group);
      if (!group()) continue;
      this.#running.add(group);
      const endsAt = this.#clock.now() + TURN_MS * this.#running.size;
      this.#turn = { group, timer: this.#clock.setTimer(endsAt, () => this.#startNext()) };
      return;
    }
  }
}

const byMember = new WeakMap<object, SnapshotTurns>();

export function turnsOf(clock: Clock, member: object): SnapshotTurns {
  const turns = byMember.get(member) ?? new SnapshotTurns(clock);
  byMember.set(member, turns);
  return turns;
}
