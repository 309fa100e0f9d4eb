import type { Proposal } from './proposal.js';

/** The proposals that wait to be appended or forwarded, in the order of their calls. */
export class ProposalQueue {
  /** May include removed proposals, so that a removal does not have to search. */
  #proposals: Proposal[] = [];
  #size = 0;
  #bytes = 0;
  #isSorted = true;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a new proposal, or one that was taken. `bytes` is the size of its remaining commands. */
  add(proposal: Proposal, bytes: number): void {
    // A deleted proposal returns if its earlier commands are retried.
    if (this.#proposals.length > this.#size && proposal.maybeLogged > 0) this.#sweep();
    if (proposal.serial < (this.#proposals.at(-1)?.serial ?? 0)) this.#isSorted = false;
    this.#proposals.push(proposal);
    proposal.queuedBytes = bytes;
    this.#size++;
    this.#bytes += bytes;
  }

  /** Removes a proposal, if it is queued. */
  delete(proposal: Proposal): void {
    if (proposal.queuedBytes === undefined) return;
    this.#release(proposal);
    if (this.#proposals.length > 2 * this.#size) this.#sweep();
  }

  list(): readonly Proposal[] {
    if (this.#proposals.length > this.#size) this.#sweep();
    if (!this.#isSorted) this.#proposals.sort((a, b) => a.serial - b.serial);
    this.#isSorted = true;
    return this.#proposals;
  }

  /** Removes and returns all proposals. */
  takeAll(): readonly Proposal[] {
    const taken = this.list();
    this.#proposals = [];
    for (const proposal of taken) this.#release(proposal);
    return taken;
  }

  /** Removes queued proposals, which may be added again. */
  take(proposals: readonly Proposal[]): void {
    for (const proposal of proposals) this.#release(proposal);
    this.#sweep();
  }

  #release(proposal: Proposal): void {
    this.#size--;
    this.#bytes -= proposal.queuedBytes ?? 0;
    proposal.queuedBytes = undefined;
  }

  #sweep(): void {
    this.#proposals = this.#proposals.filter(({ queuedBytes }) => queuedBytes !== undefined);
  }
}
