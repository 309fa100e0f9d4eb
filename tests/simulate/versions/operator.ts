import type { NodeId } from '@raft/core';
import type { LoadScene } from '../../../packages/testkit/src/simulator/node/clients/caller.js';
import type { NodeMember } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { NEWEST } from './reminders.js';
import type { Release } from './reminders.js';

/** Rolls releases out and back, one member at a time and regardless of the faults in progress. */
export class Operator {
  /** The clients use the commands up to this version. Using a command of a held release ends the hold. */
  launched: number;
  readonly #scene: LoadScene;
  readonly #rng: Rng;
  readonly #clusterVersion: () => number;
  /** What each member runs from its next start. */
  readonly #installed = new Map<NodeId, Release>();
  readonly #running = new Map<NodeId, Release>();
  readonly #first: Release;

  constructor(scene: LoadScene, rng: Rng, clusterVersion: () => number) {
    this.#scene = scene;
    this.#rng = rng;
    this.#clusterVersion = clusterVersion;
    this.#first = { version: rng.pick([0, 0, 0, 0, 0, 1, 2]), isHeld: false };
    this.launched = this.#first.version;
  }

  start(id: NodeId): Release {
    this.#running.set(id, this.#installed.get(id) ?? this.#first);
    return this.releaseOf(id);
  }

  releaseOf(id: NodeId): Release {
    return this.#running.get(id)!;
  }

  install(id: NodeId, release: Release): void {
    this.#installed.set(id, release);
  }

  async run(isOver: () => boolean): Promise<void> {
    const rng = this.#rng;
    const { members } = this.#scene;
    const rollOut = async (release: Release, targets: readonly NodeMember[]): Promise<void> => {
      for (const member of rng.shuffled(targets)) if (!isOver()) await this.#replace(member, release);
    };
    const makesMistakes = rng.chance(0.5);
    for (await this.#wait(4); !isOver(); await this.#wait(3)) {
      const version = this.#clusterVersion();
      const next = { version: Math.min(NEWEST, version + (rng.chance(0.15) ? 2 : 1)), isHeld: rng.chance(0.35) };
      if (version > 0 && rng.chance(0.25)) await rollOut({ version: version - 1, isHeld: false }, [rng.pick(members)]);
      if (version === NEWEST) continue;
      if (makesMistakes && rng.chance(0.6)) {
        const good = { version: version + 1, isHeld: false };
        const faulty: Release =
          version === 0 && rng.chance(0.6)
            ? { ...good, version: 2, fault: 'withdraws' }
            : { ...good, fault: 'disagrees' };
        const affected = rng.shuffled(members).slice(0, rng.pick([1, rng.whole(1, members.length)]));
        await rollOut(faulty, affected);
        await rollOut(
          good,
          members.filter((member) => !affected.includes(member)),
        );
        await this.#wait(12);
      }
      if (!next.isHeld) this.launched = Math.max(this.launched, next.version);
      const isAborted = rng.chance(0.25);
      await rollOut(next, isAborted ? rng.some(members, 0.7) : members);
      await this.#wait(next.isHeld ? 4 : 1);
      // A rollback may also come too late, or race with the switch.
      if (isAborted || rng.chance(0.15)) await rollOut({ version, isHeld: false }, members);
      else if (next.isHeld && rng.chance(0.6)) this.launched = Math.max(this.launched, next.version);
      else if (next.isHeld) await rollOut({ ...next, isHeld: false }, [rng.pick(members)]);
      for (let waits = 0; waits < 8 && !isAborted && !isOver() && this.#clusterVersion() === version; waits++)
        await this.#wait(1);
    }
  }

  /** Restarts the remaining members with the newest release. Only one of them has to start without the hold. */
  finish(): void {
    const { leader, members } = this.#scene;
    const unheld = this.#rng.pick(members.filter(({ id }) => leader!.voters.includes(id)));
    for (const member of members) {
      const { version, isHeld, fault } = this.releaseOf(member.id);
      const isDone = version === NEWEST && fault === undefined && !(isHeld && member === unheld);
      this.install(member.id, { version: NEWEST, isHeld: isDone ? isHeld : member !== unheld });
      if (isDone) continue;
      member.crash();
      member.restart();
    }
  }

  async #replace(member: NodeMember, release: Release): Promise<void> {
    const { version, isHeld, fault } = this.releaseOf(member.id);
    this.install(member.id, release);
    // A member that is down gets the release when its fault ends.
    if (!member.isUp || (version === release.version && isHeld === release.isHeld && fault === release.fault)) return;
    this.#scene.note(() => `-- deploy ${JSON.stringify(release)} on ${member.id}`);
    if (member.isRunning && this.#rng.chance(0.6)) member.stop();
    else member.crash();
    await this.#wait(0.5);
    member.restart();
    await this.#wait(3 / this.#scene.members.length);
  }

  /** Waits for up to this many election timeouts. */
  #wait(timeouts: number): Promise<void> {
    return this.#scene.sleep(this.#rng.between(0, timeouts * this.#scene.profile.node.electionTimeoutMs.max));
  }
}
