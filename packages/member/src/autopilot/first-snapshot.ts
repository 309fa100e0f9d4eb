import type { Context } from './context.js';
import { votersOf } from './formation.js';
import type { Formation } from './report.js';

/** Stores the snapshot with which a voter starts a new or healed cluster. */
export class FirstSnapshot {
  isStoring = false;
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  store(formation: Formation): void {
    const { clusterUuid, commandVersion, founders, index, predecessor } = formation;
    const addresses = founders.filter(({ isVoter }) => isVoter).map(({ id, address }) => [id, address] as const);
    const members = { voters: votersOf(formation), outgoing: [], learners: [], returning: [], stores: {} };
    const versions = commandVersion === 0 ? {} : { commandVersion };
    const configuration = { ...members, addresses: Object.fromEntries(addresses), clusterUuid, ...versions };
    this.isStoring = true;
    void this.#context.control.found(index, configuration, { hasPredecessor: predecessor !== '' }).then(() => {
      this.isStoring = false;
      this.#context.wake();
    });
  }
}
