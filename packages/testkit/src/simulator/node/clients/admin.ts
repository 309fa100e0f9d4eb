import { ProposalDroppedError, RaftError } from '@raft/core';
import type { MembershipChange, NodeId } from '@raft/core';
import type { EntryPosition } from '../checks/denials.js';
import type { Rng } from '../../shared/rng.js';
import type { LoadScene } from './caller.js';
import { LostCallError } from '../cluster/lost-call.js';
import type { NodeMember, SimulatedNode } from '../cluster/member.js';

/** Maximum pause between operator requests, in election timeouts. */
const GAP = 4;

/**
 * A simulated operator that requests snapshots, leadership transfers and membership changes, as far as the profile
 * enables them.
 */
export class Admin {
  readonly #rng: Rng;
  readonly #scene: LoadScene;

  constructor(rng: Rng, scene: LoadScene) {
    this.#rng = rng;
    this.#scene = scene;
  }

  async run(isOver: () => boolean): Promise<void> {
    const { features, node } = this.#scene.profile;
    const requests = [
      ...(features.snapshots ? [() => this.#snapshot()] : []),
      ...(features.transfers ? [() => this.#transfer()] : []),
      ...(features.membership ? [() => this.#change(), () => this.#change()] : []),
    ];
    while (requests.length > 0) {
      await this.#scene.sleep(this.#rng.between(0, GAP * node.electionTimeoutMs.max));
      if (isOver()) return;
      await this.#rng.pick(requests)();
    }
  }

  async #snapshot(): Promise<void> {
    const member = this.#rng.pick(this.#scene.members);
    await this.#ask(member, `${member.id} is asked for a snapshot`, (node) => node.snapshot(this.#timeoutOptions()));
  }

  async #transfer(): Promise<void> {
    const member = this.#scene.leader ?? this.#rng.pick(this.#scene.members);
    const target = this.#rng.chance(0.7) ? this.#rng.pick(this.#scene.members).id : undefined;
    const isDone = await this.#ask(member, `${member.id} transfers leadership to ${target ?? 'any voter'}`, (node) =>
      node.transferLeadership(target, this.#timeoutOptions()),
    );
    this.#scene.coverage.counts[isDone ? 'transfersDone' : 'transfersFailed']++;
  }

  async #change(): Promise<void> {
    // Any other node forwards the request, rejects it, or is a deposed leader.
    const member = (this.#rng.chance(0.8) ? this.#scene.leader : undefined) ?? this.#rng.pick(this.#scene.members);
    const membership = member?.status?.membership;
    if (membership === undefined) return;
    const { counts } = this.#scene.coverage;
    const change = this.#someChange([...membership.voters], [...membership.learners]);
    const expected = this.#rng.chance(0.3) ? { expected: membership.index } : {};
    const failIfBehind = this.#rng.chance(0.2);
    counts.changesBegun++;
    const isDone = await this.#ask(member, `${member.id} is asked to change ${JSON.stringify(change)}`, (node) =>
      this.#watchEntry(node, () =>
        node.changeMembership(change, { ...this.#timeoutOptions(), ...expected, failIfBehind }),
      ),
    );
    if (!isDone) return;
    counts.changesDone++;
    if (change.remove?.includes(member.id) === true) counts.leadersRemoved++;
    if (change.add?.some((id) => !membership.voters.includes(id)) === true) counts.nodesAdded++;
  }

  /** Makes a membership change. If it is reported as dropped, the invariants check the entry that it appended. */
  async #watchEntry(node: SimulatedNode, change: () => Promise<unknown>): Promise<unknown> {
    let appended: EntryPosition | undefined;
    const before = node.status().term;
    const unsubscribe = node.on('membership', ({ index }) => {
      const { role, term } = node.status();
      if (role === 'leader' && term === before) appended = { index, term };
    });
    try {
      return await change();
    } catch (error) {
      const isDenied = error instanceof ProposalDroppedError;
      if (isDenied && appended !== undefined) this.#scene.invariants.denials.record(node.id, appended);
      throw error;
    } finally {
      unsubscribe();
    }
  }

  /** Picks any set of voters, most often one close to the current set. */
  #someChange(voters: NodeId[], learners: NodeId[]): MembershipChange {
    const all = this.#scene.members.map((member) => member.id);
    const isSmall = this.#rng.chance(0.6);
    const next = isSmall
      ? all.filter((id) => voters.includes(id) !== this.#rng.random() < 1.2 / all.length)
      : this.#rng.some(all, 0.6);
    const wanted = next.length > 0 ? next : [this.#rng.pick(all)];
    const add = wanted.filter((id) => !voters.includes(id));
    const leaving = voters.filter((id) => !wanted.includes(id));
    const demoted = this.#rng.some(leaving, 0.3);
    const remove = [
      ...leaving.filter((id) => !demoted.includes(id)),
      ...learners.filter((id) => !add.includes(id) && this.#rng.chance(0.3)),
    ];
    const change: MembershipChange = { addresses: this.#scene.addressesOf(add) };
    return {
      ...change,
      ...(add.length > 0 ? { add } : {}),
      ...(remove.length > 0 ? { remove } : {}),
      ...(demoted.length > 0 ? { learners: demoted } : {}),
    };
  }

  #timeoutOptions(): { readonly timeoutMs: number } {
    return { timeoutMs: this.#rng.between(1, 10) * this.#scene.profile.node.electionTimeoutMs.max };
  }

  /** Sends a request to a member. Returns whether it succeeded. */
  async #ask(member: NodeMember, what: string, make: (node: SimulatedNode) => Promise<unknown>): Promise<boolean> {
    this.#scene.note(() => `-- ${what}`);
    try {
      await member.call(make);
      this.#scene.note(() => `-- done: ${what}`);
      return true;
    } catch (error) {
      if (!(error instanceof RaftError || error instanceof LostCallError)) throw error;
      this.#scene.note(() => `-- failed: ${what}: ${error.message}`);
      return false;
    }
  }
}
