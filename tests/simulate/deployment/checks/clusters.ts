import type { LogIndex, Membership, NodeId } from '@raft/core';
import type { Replica, Scene } from '../scene.js';

/** The minimum time as a learner before a promotion, in milliseconds. */
const MIN_LEARNING_MS = 1000;
/** The time that a process needs to open its storage and finish its first lookup, in milliseconds. */
const STARTUP_MS = 75;

/** Checks every new cluster, and every membership change of a leader. */
export class Clusters {
  /** How many more clusters may form. None may while an earlier one has a majority. */
  allowed = 1;
  /** Whether the manual allows two working clusters in the current situation. */
  maySplit = false;
  /** Instances that count as gone although they are running, because they are unreachable and not listed. */
  givenUp: readonly Replica[] = [];
  /** The time and the first index of the latest cluster. */
  latest: { at: number; index: LogIndex; isFirst: boolean } = { at: 0, index: 0, isFirst: true };
  readonly #scene: Scene;
  /** The last membership that each cluster had under a leader, or when it was founded. */
  readonly #clusters = new Map<string, Membership>();
  readonly #memberships = new Map<Replica, Membership>();
  readonly #learnerSince = new Map<NodeId, number>();
  /** When each instance last agreed to form or heal a cluster. */
  readonly #agreedAt = new Map<Replica, number>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  recordAgreement(founder: Replica): void {
    this.#agreedAt.set(founder, this.#scene.agenda.now);
  }

  membershipChanged(instance: Replica, next: Membership): void {
    if (instance.options.isForeign === true) return;
    const before = this.#memberships.get(instance);
    this.#memberships.set(instance, next);
    const { clusterUuid = '', role } = instance.status!;
    const isNew = clusterUuid !== '' && !this.#clusters.has(clusterUuid);
    if (isNew) this.#checkFormation(instance, next);
    else if (role === 'leader' && before !== undefined) this.#checkChange(before, next);
    if (isNew || (role === 'leader' && clusterUuid !== '')) this.#clusters.set(clusterUuid, next);
  }

  /** Declares the leader's cluster to be the only one. With fixed peers, no membership event has shown its UUID. */
  expectNoMore(leader: Replica): void {
    const { clusterUuid = '', membership } = leader.status!;
    this.#clusters.set(clusterUuid, membership);
    this.allowed = 0;
    this.givenUp = [];
  }

  #checkFormation(founder: Replica, { index }: Membership): void {
    const scene = this.#scene;
    const survivors = scene.running.filter((one) => !this.givenUp.includes(one) && !this.#isTooLate(one, founder));
    const hasRival = [...this.#clusters].some(([uuid, last]) => couldWork(survivors, uuid, last));
    scene.check(this.allowed-- > 0 && !hasRival, () => `${founder.id} has formed a second cluster`);
    scene.data.continueFrom(survivors);
    this.latest = { at: scene.agenda.now, index, isFirst: this.#clusters.size === 0 };
  }

  /**
   * Whether `instance` started too late for its first report to reach `founder` before that agreed to the new cluster.
   * It then counts as still down, like one that starts after the formation, unless it has already found a leader.
   */
  #isTooLate({ startedAt, view }: Replica, founder: Replica): boolean {
    // Connecting, the handshake and the request take up to three round trips.
    const reportedAt = startedAt + STARTUP_MS + 3 * this.#scene.profile.roundTripMs;
    return view.leaderId === undefined && reportedAt > (this.#agreedAt.get(founder) ?? Infinity);
  }

  #checkChange(before: Membership, next: Membership): void {
    const scene = this.#scene;
    const { now } = scene.agenda;
    for (const id of next.learners) if (before.addresses[id] === undefined) this.#learnerSince.set(id, now);
    for (const id of next.voters.filter((voter) => !before.voters.includes(voter))) {
      const hasLog = scene.instances.some((one) => one.id === id && one.options.disk.durable.lastIndex > 0);
      const isStable = before.learners.includes(id) && now - (this.#learnerSince.get(id) ?? 0) >= MIN_LEARNING_MS;
      scene.check(hasLog && isStable, () => `${id} was promoted before it had caught up and was stable`);
    }
    const retired = before.voters.filter((id) => !next.voters.includes(id));
    const hasShrunk = next.voters.length < Math.min(before.voters.length, scene.profile.voters);
    const isWanted = scene.instances.some(({ id, leaves }) => leaves && retired.includes(id));
    // The leader of two ephemeral voters may demote the other one.
    const continuesAlone = scene.ephemeral && before.voters.length === 2;
    scene.check(!hasShrunk || isWanted || continuesAlone, () => `${retired.join()} lost its vote without a successor`);
  }
}

/** Whether a majority of the cluster's voters is running, according to every instance that may know them best. */
function couldWork(running: readonly Replica[], clusterUuid: string, last: Membership): boolean {
  const statuses = running.flatMap(({ status }) => (status?.clusterUuid === clusterUuid ? status : []));
  const lastIndex = Math.max(...statuses.map((status) => status.lastIndex));
  const known = [last, ...statuses.filter((one) => one.lastIndex === lastIndex).map(({ membership }) => membership)];
  const isAlive = (voters: readonly NodeId[]): boolean =>
    voters.length === 0 || 2 * statuses.filter(({ id }) => voters.includes(id)).length > voters.length;
  return known.every(({ voters, outgoing }) => isAlive(voters) && isAlive(outgoing));
}
