import { must } from '../shared/violation.js';
import type { Member, RecoveryScene } from './scene.js';

/** Knows whether the cluster really has a leader with a quorum, and checks that faults end in a lasting one. */
export class Leadership {
  /** The leader of the highest term among the members that are not cut off. */
  leader: Member | undefined;
  /** When it was elected. Infinite while there is none. */
  electedAt: number = Infinity;
  readonly #scene: RecoveryScene;
  #cutOff: Member | undefined;
  /** Until when a fault may keep the leader from its quorum, and until when it excuses an election. */
  #disruptedUntil = 0;
  #electsUntil = 0;

  constructor(scene: RecoveryScene) {
    this.#scene = scene;
  }

  /** Since when the same leader has been connected to a quorum. It may be in the future. */
  get quorumSince(): number {
    return Math.max(this.electedAt, this.#disruptedUntil);
  }

  /** Reports that the connections between a quorum work again in `ms`. Infinity lasts until the next call. */
  disrupt(ms: number): void {
    const { agenda, bounds } = this.#scene;
    this.#disruptedUntil = agenda.now + ms;
    this.#electsUntil = this.#disruptedUntil + bounds.electionMs;
  }

  /** Sets the member that is down or partitioned away. */
  cutOff(member: Member | undefined): void {
    if (member !== undefined && member === this.leader) this.disrupt(0);
    this.#cutOff = member;
    this.update();
  }

  update(): void {
    const members = this.#scene.members.filter((member) => member !== this.#cutOff && member.process.isAlive);
    const term = Math.max(...members.map(({ view }) => view.term));
    const leader = members.find(({ view }) => view.role === 'leader' && view.term === term);
    if (leader === this.leader) return;
    this.leader = leader;
    this.electedAt = leader === undefined ? Infinity : this.#scene.agenda.now;
  }

  /** Throws {@link Violation}. */
  check(): void {
    must(
      Math.min(this.electedAt, this.#scene.agenda.now) <= this.#electsUntil,
      () => 'recovery: the cluster has no lasting leader, although a quorum is connected',
    );
  }
}
