import type { Entry, LogIndex, NodeId, NodeStatus } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import type { World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { membersOf } from '../../../packages/testkit/src/simulator/shared/ledger.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { isMigration } from './model.js';
import { versionOf } from '../../../packages/testkit/src/simulator/versions/switches.js';
import { hasVersion } from './reminders.js';
import type { Release } from './reminders.js';

type Scene = Pick<World, 'agenda' | 'invariants' | 'members'>;

/** One process of a member. */
interface Run {
  readonly id: NodeId;
  readonly release: Release;
  /** When its migration to each version first gave the correct result. */
  readonly correctAt: Record<number, number>;
  hasDisagreed?: true;
  replacedAt?: number;
}

/** Makes the migrations of faulty releases disagree, and checks that the cluster does not switch while they do. */
export class Migrations {
  readonly #scene: Scene;
  readonly #runs: Run[] = [];
  /** The members that have logged a failure in this step. */
  readonly #reporters = new Set<NodeId>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** The fault of the latest faulty release that a member has started. */
  get lastFault(): Release['fault'] {
    return this.#runs.findLast(({ release }) => release.fault !== undefined)?.release.fault;
  }

  /** The highest version in any log, committed or not. */
  get loggedVersion(): number {
    const logs = this.#scene.members.flatMap(({ disk }) => [disk.written, ...disk.lost.values()]);
    const committed = versionOf(this.#scene.invariants.ledger.configurations.at(-1));
    return Math.max(committed, ...logs.map((log) => log.configuration().commandVersion ?? 0));
  }

  hasRun(id: NodeId, version: number): boolean {
    return this.#runs.some((one) => one.id === id && hasVersion(one.release, version));
  }

  /**
   * Returns `onMigrate` for a new process. A fault ends with the switch, because nothing protects a member that joins or
   * gets the faulty release after the comparison.
   */
  started(id: NodeId, release: Release): (version: number) => string {
    const { agenda } = this.#scene;
    const run: Run = { id, release, correctAt: {} };
    for (const earlier of this.#runs) if (earlier.id === id) earlier.replacedAt ??= agenda.now;
    this.#runs.push(run);
    return (version) => {
      if (release.fault === 'disagrees' && version === release.version && this.loggedVersion < version) {
        run.hasDisagreed = true;
        return ` on ${id}`;
      }
      if (hasVersion(release, version)) run.correctAt[version] ??= agenda.now;
      return '';
    };
  }

  /** Whether the fault has ended while the member's current process was migrating, so that two of its runs differ. */
  hasGivenTwoResults(id: NodeId): boolean {
    const { correctAt, hasDisagreed, release } = this.#runs.findLast((run) => run.id === id)!;
    return hasDisagreed === true && release.version in correctAt;
  }

  failed(id: NodeId): void {
    this.#reporters.add(id);
  }

  /** Whether the member has just logged a failure, and shows it in its status. */
  isNewlyBlocked({ id, stateMachineVersion }: NodeStatus): boolean {
    return this.#reporters.delete(id) && stateMachineVersion?.error !== undefined;
  }

  /**
   * Between the leader's election and its switch, every member must have run a process that has migrated correctly.
   * `emptyIndex` is the last index at which there was no object to migrate.
   */
  checkSwitch(entry: Entry, emptyIndex: LogIndex): void {
    const { appendTimes, ledger } = this.#scene.invariants;
    let first = entry;
    while (ledger.committed(first.index - 1)?.entry.term === entry.term)
      first = ledger.committed(first.index - 1)!.entry;
    const members = membersOf(decodeConfiguration(entry.data));
    if (!isMigration(entry) || members.size === 1 || emptyIndex >= first.index) return;
    const [version, from, to] = [versionOf(entry), appendTimes.of(first)!, appendTimes.of(entry)!];
    for (const id of members)
      must(
        this.#runs.some(
          (run) => run.id === id && (run.correctAt[version] ?? Infinity) <= to && (run.replacedAt ?? to) >= from,
        ),
        () => `the cluster switches to version ${version} at ${entry.index} without a correct migration on ${id}`,
      );
  }
}
