import type { Replica, Scene } from '../scene.js';

/** Knows whether the cluster really has a leader with a quorum, and checks that faults end in a lasting one. */
export class Leadership {
  /** The leader of the highest term among the instances that are not cut off. */
  leader: Replica | undefined;
  /** When it was elected. Infinite while there is none. */
  electedAt: number = Infinity;
  /** Until when a fault may keep the leader from its quorum. */
  disruptedUntil: number = Infinity;
  readonly #scene: Scene;
  #cutOff: Replica | undefined;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Reports that the connections between a quorum work again in `ms`. Infinity lasts until the next call. */
  disrupt(ms: number): void {
    this.disruptedUntil = this.#scene.agenda.now + ms;
  }

  /** Sets the instance that is down or partitioned away. */
  cutOff(instance: Replica | undefined): void {
    if (instance !== undefined && instance === this.leader) this.disrupt(0);
    this.#cutOff = instance;
    this.update();
  }

  update(): void {
    const leaders = this.#scene.running.filter((one) => one !== this.#cutOff && one.view.role === 'leader');
    const [leader] = leaders.toSorted((a, b) => b.view.term - a.view.term);
    if (leader === this.leader) return;
    this.leader = leader;
    this.electedAt = leader === undefined ? Infinity : this.#scene.agenda.now;
  }

  check(): void {
    const { agenda, bounds } = this.#scene;
    const isInTime = Math.min(this.electedAt, agenda.now) <= this.disruptedUntil + bounds.electionMs;
    this.#scene.check(isInTime, () => 'recovery: the cluster has no lasting leader, although a quorum is connected');
  }
}
