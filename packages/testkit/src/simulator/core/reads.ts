import type { Configuration, LogIndex, NodeId, ReadIndex, Term } from '@raft/core';
import type { ReadLevel } from '@raft/core/consensus';
import { isQuorum } from '../shared/ledger.js';
import { must } from '../shared/violation.js';

/** The leader that confirms a read, and the configurations whose quorum it may have counted. */
interface Confirmer {
  readonly id: NodeId;
  readonly term: Term;
  readonly configurations: readonly Configuration[];
}

/**
 * Checks that reads miss no acknowledged write, and that a quorum has confirmed the leader since they began (thesis,
 * section 6.4).
 */
export class ReadChecker {
  /** The highest index that was acknowledged to a client. */
  ackedIndex: LogIndex = 0;
  /** Number of steps of all nodes so far. It orders reads and heartbeat responses. */
  step = 0;
  readonly #pending = new Map<number, { ackedIndex: LogIndex; step: number; level: ReadLevel }>();
  /** For each term, its leader's latest heartbeat round, and the step in which each follower last responded. */
  readonly #rounds = new Map<Term, { latest: number; readonly responses: Map<NodeId, number> }>();
  /** The step in which each follower's request was first sent, and the store that the follower had. */
  readonly #requests = new Map<string, { readonly step: number; readonly storeId: string }>();

  began(read: number, level: ReadLevel = 'linearizable'): void {
    this.#pending.set(read, { ackedIndex: this.ackedIndex, step: this.step, level });
  }

  roundSent(term: Term, round: number): void {
    const rounds = this.#rounds.get(term);
    if (rounds === undefined) this.#rounds.set(term, { latest: round, responses: new Map() });
    else rounds.latest = Math.max(rounds.latest, round);
  }

  /** A response to a round that the leader has not begun would let reads pass without a confirmation. */
  responded(id: NodeId, term: Term, round: number): void {
    const rounds = this.#rounds.get(term);
    const latest = rounds?.latest ?? 0;
    must(
      round <= latest,
      () => `${id} responds to round ${round} in term ${term}, but the leader has only started round ${latest}`,
    );
    rounds?.responses.set(id, this.step);
  }

  requested({ from, id }: ReadIndex, storeId: string): void {
    const key = `${from}/${id}`;
    if (this.#requests.get(key)?.storeId !== storeId) this.#requests.set(key, { step: this.step, storeId });
  }

  /** A follower's request counts as its response, unless the follower has lost the store that it joined with. */
  confirmed({ from, id }: ReadIndex, leader: Confirmer): void {
    const request = this.#requests.get(`${from}/${id}`);
    must(request !== undefined, () => `${leader.id} confirms a read that ${from} never requested`);
    const isConfirmed = leader.configurations.some((one) =>
      isQuorum(one, (voter) =>
        voter === from
          ? ['', request.storeId].includes(one.stores[from] ?? '')
          : this.#hasResponded(voter, leader, request.step),
      ),
    );
    must(isConfirmed, () => `${leader.id} confirms a read of ${from} without a quorum`);
  }

  #hasResponded(voter: NodeId, leader: Confirmer, afterStep: number): boolean {
    return voter === leader.id || (this.#rounds.get(leader.term)?.responses.get(voter) ?? -1) > afterStep;
  }

  /** `index` is undefined if the read failed. `leader` is undefined if a follower served the read. */
  ended(read: number, index: LogIndex | undefined, leader: Confirmer | undefined): void {
    const began = this.#pending.get(read);
    must(began !== undefined, () => `read ${read} completed twice, or was never requested`, 'linearizableReads');
    this.#pending.delete(read);
    if (index === undefined) return;
    must(
      index >= began.ackedIndex,
      () => `read ${read} was confirmed at index ${index}, but ${began.ackedIndex} was acknowledged before it began`,
      'linearizableReads',
    );
    if (leader === undefined || began.level === 'lease') return;
    const hasResponded = (voter: NodeId): boolean => this.#hasResponded(voter, leader, began.step);
    const isConfirmed = leader.configurations.some((one) => isQuorum(one, hasResponded));
    must(isConfirmed, () => `read ${read} was confirmed without a response from a quorum`, 'linearizableReads');
  }
}
