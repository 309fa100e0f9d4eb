import type { Configuration, NodeId } from '@raft/core';
import type { LoadScene } from '../clients/caller.js';
import type { NodeVictim } from './scene.js';
import type { NodeMember } from '../cluster/member.js';

/** Decides which disks may fail without breaking the guarantees of Raft, and tracks those that were replaced. */
export class DiskLosses {
  readonly #scene: LoadScene;
  readonly #hasForeignNode: () => boolean;
  /** Nodes whose disk was replaced, until the cluster has certainly readmitted them. */
  readonly #replaced = new Set<NodeId>();

  constructor(scene: LoadScene, hasForeignNode: () => boolean) {
    this.#scene = scene;
    this.#hasForeignNode = hasForeignNode;
  }

  /**
   * Permits the replacement of one disk at a time, and only if every voter has recorded the storage ids of all members.
   * Before that, a voter with a new disk and one that was isolated from the start look like two nodes that bootstrap a
   * new cluster.
   */
  canLoseDisk(victim: NodeVictim): boolean {
    const { members, leader } = this.#scene;
    const configuration = leader?.disk.written.configuration();
    if (configuration === undefined || configuration.outgoing.length > 0 || configuration.learners.length > 0)
      return false;
    const { voters } = configuration;
    const isKnown = (id: NodeId): boolean =>
      members.some((member) => member.id === id && this.#knowsStorages(member, voters));
    const isWhole = members.every(({ id }) => voters.includes(id) || !this.#replaced.has(id));
    if (!voters.includes(victim.id) || voters.length < 3 || !isWhole || !voters.every(isKnown)) return false;
    if (members.some(({ disk }) => disk.hasCorruptSnapshot) || this.#hasForeignNode() || this.#mayBecomeFew())
      return false;
    this.countReadmitted(voters);
    this.#replaced.clear();
    this.#replaced.add(victim.id);
    return true;
  }

  /**
   * Allows one corrupt snapshot at a time, and only while no disk is lost and the membership is fixed. A node that
   * became the only voter could not fetch an intact snapshot from a peer.
   */
  canLoseSnapshot(victim: NodeVictim): boolean {
    const { members, profile } = this.#scene;
    if (profile.features.membership || this.#replaced.size > 0 || profile.voters.length < 3) return false;
    return profile.voters.includes(victim.id) && !members.some(({ disk }) => disk.hasCorruptSnapshot);
  }

  /** Whether the node's disk was replaced and some voter has not recorded the new storage yet. */
  awaitsReadmission(id: NodeId): boolean {
    if (!this.#replaced.has(id)) return false;
    const { members, leader } = this.#scene;
    const voters = leader?.status?.membership.voters ?? [];
    return members.some((member) => voters.includes(member.id) && !this.#knowsStorages(member, [id]));
  }

  countReadmitted(voters: readonly NodeId[]): void {
    for (const id of this.#replaced) if (voters.includes(id)) this.#scene.coverage.counts.nodesReadmitted++;
  }

  /**
   * Whether a current or pending configuration has fewer than three voters. A voter that lost its data could then block
   * the cluster forever.
   */
  #mayBecomeFew(): boolean {
    const isFew = ({ voters, outgoing }: Pick<Configuration, 'voters' | 'outgoing'>): boolean =>
      outgoing.length > 0 || (voters.length > 0 && voters.length < 3);
    const { members, votersAsked } = this.#scene;
    if (votersAsked !== undefined && votersAsked < 3) return true;
    return members.some(
      ({ status, disk }) => isFew(disk.written.configuration()) || (status !== undefined && isFew(status.membership)),
    );
  }

  #knowsStorages({ disk }: NodeMember, ids: readonly NodeId[]): boolean {
    const stores = disk.durable.configuration()?.stores;
    return ids.every((id) =>
      this.#scene.members.some((other) => other.id === id && stores?.[id] === other.disk.storeId),
    );
  }
}
