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
 * To Raft, a node with a new store id is a new node, and the old one has crashed forever. No number of lost disks may
 * therefore break safety, and the cluster must stay available as long as a quorum keeps its data.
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
   * Whether every node that counts this node's vote has been told a store id for it. Otherwise, the node could vote
   * twice or forget a committed entry unnoticed, which Raft does not survive (docs/membership.md).
   *
   * Any configuration since the node joined will do, so a bug that drops a store id later does not prevent the fault.
   */
  isDetectable(id: NodeId): boolean {
    const committed = this.#ledger.configurations;
    const histories = this.#logs.flatMap((log) => {
      const held = committed.filter(({ index, term }) => log.holds(index, term));
      // A leader may overwrite the uncommitted entries, which brings back an earlier configuration.
      return [held, [...held, ...log.configurations().filter(({ index }) => index > (held.at(-1)?.index ?? 0))]];
    });
    return !histories.some((entries) => isUnidentifiedVoter(id, [this.#initial, ...entries.map(decode)]));
  }

  /**
   * Whether a node must be wiped again before it restarts. A wiped founder may crash with only the start of the log,
   * which has no store ids. A majority of such founders cannot tell that from a first start, and would elect a leader.
   */
  wouldFoundAgain(id: NodeId, log: Content): boolean {
    const isWiped = (voter: NodeId): boolean =>
      this.#replicas().some((one) => one.id === voter && one.lostStores.length > 0);
    if (log.lastIndex === 0 || !isWiped(id)) return false;
    const configuration = log.configuration();
    // A sole founder notices that another node has started its term.
    if (log.base.index === 0 && log.hardState.term > 1 && membersOf(configuration).size === 1) return false;
    const hasNoStores = Object.keys(configuration.stores).length === 0;
    return hasNoStores && isUnidentifiedVoter(id, [configuration]) && isQuorum(configuration, isWiped);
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
    const committed = configurations.at(-1);
    const committedTerm = this.#ledger.committed(committedIndex)?.entry.term ?? 0;
    const pending = this.#logs.flatMap((log) =>
      log.configurations().filter(({ index, term }) => index > committedIndex && term >= committedTerm),
    );
    return [committed === undefined ? this.#initial : decode(committed), ...pending.map(decode)].every((one) =>
      isQuorum(one, (voter) =>
        usable.some(({ id, lostStores }) => id === voter && !lostStores.includes(one.stores[id] ?? '')),
      ),
    );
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
