import type { Configuration, Entry, NodeId } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import type { Content } from './content.js';
import { isQuorum, membersOf } from './ledger.js';
import type { Ledger } from './ledger.js';
import type { Rng } from './rng.js';

/** How often a fault may destroy the quorum. Such a run checks only safety from then on, so it must stay rare. */
const QUORUM_LOSS_RATE = 0.05;

/** The data of one node. */
export interface Replica {
  readonly id: NodeId;
  /** The ids of the stores that the node has lost. */
  readonly lostStores: readonly string[];
  readonly hasCorruptSnapshot: boolean;
  /** The log with and without its unsynced writes. Empty if the node has no data and waits to be contacted. */
  readonly logs: readonly Content[];
}

/**
 * Decides which disks may be lost, and whether the cluster must still make progress.
 *
 * To Raft, a node with a new store id is a new node, and the old one has crashed forever. Once the store ids are
 * recorded, no number of lost disks may therefore break safety. Before that, no minority may. The cluster must stay
 * available as long as a quorum keeps its data.
 */
export class DiskLosses {
  readonly #ledger: Ledger;
  readonly #initial: Configuration;
  readonly #replicas: () => readonly Replica[];

  constructor(ledger: Ledger, initial: Configuration, replicas: () => readonly Replica[]) {
    this.#ledger = ledger;
    this.#initial = initial;
    this.#replicas = replicas;
  }

  /**
   * Whether the cluster must stay safe if this node loses its disk. It always must if no other node has lost one. A
   * further loss is withheld if it leaves no intact majority, and some node has no store id for a wiped voter.
   *
   * Any configuration since the node joined will do, so a bug that drops a store id later does not prevent the fault.
   */
  isSurvivable(id: NodeId): boolean {
    const wiped = [...new Set([id, ...this.wiped])];
    if (wiped.length === 1) return true;
    const committed = this.#ledger.configurations;
    const histories = this.#logs.flatMap((log) => {
      const held = committed.filter(({ index, term }) => log.holds(index, term));
      // A leader may overwrite the uncommitted entries, which brings back an earlier configuration.
      return [held, [...held, ...log.configurations().filter(({ index }) => index > (held.at(-1)?.index ?? 0))]];
    });
    return histories.every((entries) => {
      const history = [this.#initial, ...entries.map(decode)];
      if (isQuorum(history.at(-1) as Configuration, (voter) => !wiped.includes(voter))) return true;
      return !wiped.some((voter) => isUnidentifiedVoter(voter, history));
    });
  }

  /**
   * Whether a node must be wiped again before it restarts. A wiped founder may crash with only the start of the log,
   * which has no store ids. If that happens to all of several founders, they cannot tell it from a first start.
   */
  wouldFoundAgain(id: NodeId, log: Content): boolean {
    const { wiped } = this;
    if (log.lastIndex === 0 || !wiped.includes(id)) return false;
    const { stores, voters } = log.configuration();
    const areAllWiped = voters.length > 1 && voters.every((voter) => wiped.includes(voter));
    return areAllWiped && voters.includes(id) && Object.keys(stores).length === 0;
  }

  /** Whether a fault should destroy data of this node: always if a quorum remains, and otherwise rarely. */
  shouldLoseData(id: NodeId, rng: Rng): boolean {
    return this.hasQuorum((other) => other !== id) || rng.chance(QUORUM_LOSS_RATE);
  }

  /**
   * Whether the available nodes that still have their data are a quorum of the committed configuration, and of each one
   * that may yet be committed.
   */
  hasQuorum(isAvailable: (id: NodeId) => boolean = () => true): boolean {
    const usable = this.#replicas().filter(({ id, hasCorruptSnapshot }) => isAvailable(id) && !hasCorruptSnapshot);
    const { configurations, committedIndex } = this.#ledger;
    // With on-disk state, one founder may have had the only snapshot of the data that the cluster begins with.
    if (committedIndex > 0 && usable.every(({ logs }) => logs.every(({ lastIndex }) => lastIndex === 0))) return false;
    const committed = configurations.at(-1);
    const committedTerm = this.#ledger.committed(committedIndex)?.entry.term ?? 0;
    const pending = this.#logs.flatMap((log) =>
      log.configurations().filter(({ index, term }) => index > committedIndex && term >= committedTerm),
    );
    return [committed === undefined ? this.#initial : decode(committed), ...pending.map(decode)].every((one) =>
      isQuorum(one, (voter) =>
        usable.some(
          ({ id, lostStores }) => id === voter && lostStores.every((lost) => lost !== (one.stores[id] ?? lost)),
        ),
      ),
    );
  }

  /** The nodes that have ever lost a disk. */
  get wiped(): NodeId[] {
    return this.#replicas().flatMap(({ id, lostStores }) => (lostStores.length > 0 ? id : []));
  }

  get #logs(): Content[] {
    return this.#replicas().flatMap(({ logs }) => logs);
  }
}

const decode = ({ data }: Entry): Configuration => decodeConfiguration(data);

/** Whether the node votes in the last configuration, and none has recorded its store id since it became a member. */
function isUnidentifiedVoter(id: NodeId, history: readonly Configuration[]): boolean {
  const { voters, outgoing } = history.at(-1) as Configuration;
  const sinceJoining = history.slice(history.findLastIndex((one) => !membersOf(one).has(id)) + 1);
  return [...voters, ...outgoing].includes(id) && sinceJoining.every(({ stores }) => stores[id] === undefined);
}
