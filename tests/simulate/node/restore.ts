import { EntryType, RaftError } from '@raft/core';
import { encodeRecoveryEntry } from '@raft/core/internal';
import type { Applied, LogIndex } from '@raft/core';
import type { Application } from '../../../packages/testkit/src/simulator/node/clients/application.js';
import type { Content } from '../../../packages/testkit/src/simulator/shared/content.js';
import { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { replay } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { SimulatedNode, World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { StateDisk } from '../../../packages/testkit/src/simulator/node/cluster/state-disk.js';
import { uncheckedNode } from './unchecked-node.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';

const ID = 'restored';
/** The operator's wall clock at virtual time 0, in milliseconds. */
const WALL_START = Date.UTC(2030, 0);

interface Scene extends World {
  readonly application: Application;
  sleep(ms: number): Promise<void>;
}

export interface Restore {
  /** The highest log index, and so the highest token, that the lost cluster may have issued. */
  readonly used: LogIndex;
  /** The backup has the committed log up to at least this index. */
  readonly backupIndex: LogIndex;
  readonly restoredAt: number;
}

/** Adds checks of a restored cluster that serves requests. */
type OnRestored = (node: SimulatedNode, restore: Restore) => Promise<void>;

interface Started {
  readonly node: SimulatedNode;
  readonly machine: Machine;
  readonly started: Promise<void>;
  kill(): void;
}

/**
 * A backup of one disk, taken during the fault phase. At the end of the run, when the backup is stale, it is recovered
 * twice as a new cluster. Neither new cluster may reuse an index or accept a session from an earlier one.
 */
export class Backup {
  readonly #scene: Scene;
  readonly #onRestored: OnRestored;
  readonly #content: Content;
  /** A checkpoint can be recovered only together with the state machine's files. */
  readonly #state: StateDisk | undefined;
  readonly #rng: Rng;
  /** The index that was passed to the restored state machine's `recovered`, once it has been called. */
  #recoveredIndex: LogIndex | undefined;
  /** The commands that the restored state machine has proposed itself, for example to expire leases. */
  readonly #later = new Map<LogIndex, Applied<Uint8Array>>();

  constructor(scene: Scene, disk: NodeDisk, rng: Rng, state: StateDisk | undefined, onRestored: OnRestored) {
    this.#onRestored = onRestored;
    this.#state = state?.copy(disk.storeId);
    this.#scene = scene;
    this.#content = disk.durable.copy();
    this.#rng = rng;
  }

  /** Throws {@link Violation} if a check fails. The caller must keep advancing virtual time until it settles. */
  async restore(): Promise<void> {
    const { snapshot, lastIndex, entries } = this.#content;
    // Skip backups that the offline tool rejects: an empty log, or a corrupt or partly installed snapshot.
    if (lastIndex === 0 || snapshot?.corruption !== undefined) return;
    if (snapshot !== undefined && this.#content.termAt(snapshot.meta.index) !== snapshot.meta.term) return;
    if (this.#state?.isLost === true) return;
    const sessions = entries.filter(({ type }) => type === EntryType.session).map(({ index }) => index);
    const used = Math.max(lastIndex, ...this.#scene.members.map(({ disk }) => disk.written.lastIndex));
    const first = await this.#restoreOnce(used, sessions.slice(-3));
    await this.#restoreOnce(first, [first]);
  }

  /** `used` is the highest index that clients may hold. Returns the id of a session in the new cluster. */
  async #restoreOnce(used: LogIndex, oldSessions: readonly LogIndex[]): Promise<LogIndex> {
    const { agenda, profile, trace } = this.#scene;
    trace.note(agenda.now, () => `** the backup up to ${this.#content.lastIndex} is recovered`);
    const disk = this.#recoveredDisk();
    const state = this.#state?.copy(disk.storeId);
    const restoredAt = agenda.now;
    this.#recoveredIndex = undefined;
    this.#later.clear();
    // A crash may interrupt the first start at any of its writes.
    const interrupted = this.#start(disk, state);
    interrupted.started.catch((error: unknown) => this.#scene.violated(error));
    await this.#scene.sleep(this.#rng.spread(0.1, 10 * profile.disk.syncMs.max));
    interrupted.kill();
    const { node, machine, started, kill } = this.#start(disk, state);
    await started;
    const version = node.status().stateMachineVersion?.latest;
    while (node.status().stateMachineVersion?.active !== version) await this.#scene.sleep(profile.disk.syncMs.max);
    await this.#checkState(machine, version);
    const options = { timeoutMs: 100 * profile.node.electionTimeoutMs.max };
    // Until its own entries are committed, a leader with a small `maxUncommittedBytes` rejects calls as overloaded.
    const isReady = ({ role, commitIndex, lastIndex } = node.status()): boolean =>
      role === 'leader' && commitIndex === lastIndex;
    while (!isReady()) await this.#scene.sleep(profile.node.electionTimeoutMs.min);
    for (const id of oldSessions) {
      const error: unknown = await node.keepSession(id, options).catch((error: unknown) => error);
      const isExpired = error instanceof RaftError && error.code === 'RAFT_SESSION_EXPIRED';
      must(isExpired, () => `the restored cluster does not reject session ${id} from the old cluster`);
    }
    const session = await node.registerSession(options);
    const lowest = Math.min(session, node.status().membership.index);
    must(lowest > used, () => `the restored cluster assigns index ${lowest}, but the old cluster had reached ${used}`);
    await this.#onRestored(node, {
      used,
      restoredAt,
      backupIndex: this.#content.hardState.commitIndex,
    });
    kill();
    return session;
  }

  /** Applies the equivalent of `storage recover` to a copy of the backup. */
  #recoveredDisk(): NodeDisk {
    const { agenda, profile } = this.#scene;
    const disk = new NodeDisk(profile.disk, agenda, this.#rng.fork());
    const content = this.#content.copy();
    const index = content.lastIndex + 1;
    const term = Math.max(content.hardState.term, content.termAt(content.lastIndex)!) + 1;
    const configuration = { voters: [ID], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
    const randomUuid = `restored-${this.#rng.seed()}`;
    const data = encodeRecoveryEntry(configuration, { index, wallNow: WALL_START + agenda.now, randomUuid });
    content.append({
      hardState: { ...content.hardState, term, votedFor: undefined },
      entries: [{ index, term, type: EntryType.configuration, data }],
    });
    disk.durable = content;
    disk.written = content.copy();
    return disk;
  }

  #start(disk: NodeDisk, state: StateDisk | undefined): Started {
    const { node, machine, process } = uncheckedNode(
      this.#scene,
      ID,
      ID,
      disk,
      this.#rng,
      {
        applied: (entries) => {
          for (const entry of entries.filter(({ index }) => index > this.#content.lastIndex))
            this.#later.set(entry.index, entry);
        },
        recovered: (index) => void (this.#recoveredIndex = index),
      },
      state,
    );
    const kill = (): void => {
      process.kill();
      disk.crash();
    };
    return { node, machine, started: node.start(), kill };
  }

  /** Checks that the state reflects the backup's whole log, if the lost cluster is known to have committed it all. */
  async #checkState(machine: Machine, version: number | undefined): Promise<void> {
    const { application, invariants, members } = this.#scene;
    const { lastIndex, hardState } = this.#content;
    const term = this.#content.termAt(lastIndex);
    const isCommitted =
      hardState.commitIndex >= lastIndex ||
      members.some(
        ({ disk, status }) => (status?.appliedIndex ?? 0) >= lastIndex && disk.durable.termAt(lastIndex) === term,
      );
    if (!isCommitted) return;
    // A versioned definition may or may not migrate a state to which no command has been applied.
    if (version !== undefined && invariants.commands.every(({ index }) => index > lastIndex)) return;
    const reference = application.createMachine();
    const [recoveredIndex, later] = [this.#recoveredIndex, [...this.#later.values()]];
    const found = await application.contents(machine);
    await replay(
      reference,
      invariants.commands.filter(({ index }) => index <= lastIndex),
    );
    if (version !== undefined) await Promise.resolve(reference.upgraded?.(version));
    if (recoveredIndex !== undefined) reference.recovered?.(recoveredIndex);
    if (later.length > 0) await reference.apply(later);
    const expected = await application.contents(reference);
    must(
      found === expected,
      () => `the restored cluster has state ${found}, but replaying its backup gives ${expected}`,
    );
  }
}
