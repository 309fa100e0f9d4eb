import type { Address } from '@raft/core';
import type { Report } from '../shared/report.js';
import type { Sources } from '../sources/sources.js';

/**
 * An instance that restarts with a scratch directory cannot know what happened while it was down. The others may have
 * healed the cluster or formed a new one, and the old voters could still elect a leader among themselves. So until it has
 * a leader again, it joins any cluster that an empty instance would join, and it leads only after looking for one.
 */
export class Restart {
  readonly #sources: Pick<Sources, 'context' | 'contacts' | 'lookups'>;
  readonly #startedAt: number;
  #isPending: boolean;
  #isDiscarding = false;

  constructor(sources: Pick<Sources, 'context' | 'contacts' | 'lookups'>) {
    const { clock, control, scratch } = sources.context;
    this.#sources = sources;
    this.#startedAt = clock.now();
    this.#isPending = scratch !== undefined && control.raft.lastIndex > 0;
  }

  /** Whether this process has started with data, and has not had a leader since. */
  get isPending(): boolean {
    return this.#isPending;
  }

  end(): void {
    this.#isPending = false;
  }

  /** Returns why this instance must not lead yet, or undefined if it may lead. */
  obstacle(now: number): string | undefined {
    if (this.#isDiscarding) return 'this instance is setting its data aside to join another cluster';
    if (!this.#isPending) return undefined;
    const { contacts, context, lookups } = this.#sources;
    const responses = contacts.responses();
    // The limit covers lookups that hang, and the time that the members of another cluster need for their own lookups.
    const isEarly = now - this.#startedAt < context.timing.deadMs;
    const rival = [...responses.values()].find((one) => this.#isRival(one) && (isEarly || this.#isSameDeployment(one)));
    if (rival !== undefined) return `this instance has restarted, and has found another cluster at ${rival.address}`;
    const failed = contacts.failed();
    // The founders of a later cluster may be restarting too. At least one of them would be at a non-member address.
    // If the members know each other by host name, a listed IP address counts as one.
    const down = lookups.recent.filter((address) => failed.has(address));
    // If this instance has moved, a replacement may have taken its old address.
    const members = new Set(
      Object.values({ ...context.control.raft.configuration.addresses, [context.id]: context.address }),
    );
    if (down.length >= context.settings.bootstrapExpect && down.some((address) => !members.has(address)))
      return `this instance has restarted, and has no response from ${down.join(', ')}, which may have a later cluster; start those instances, or remove them from discovery`;
    const isChecked = (address: Address): boolean => responses.has(address) || failed.has(address);
    if (!isEarly || (lookups.hasResultSince(this.#startedAt) && lookups.recent.every(isChecked))) return undefined;
    return 'this instance has restarted, and is checking whether its cluster was healed without it';
  }

  /** Stops the node, so that the next process starts empty. A running node cannot go back to lower indexes. */
  startOver(reason: string): void {
    const { control, scratch } = this.#sources.context;
    if (scratch === undefined || this.#isDiscarding) return;
    this.#isDiscarding = true;
    const { clusterUuid, lastIndex } = control.raft;
    scratch.discard({ clusterUuid, lastIndex, lastTerm: control.raft.termAt(lastIndex) ?? 0, isHealed: false }).then(
      () => control.fail('its scratch directory is obsolete', new Error(`${reason}; the next start empties it`)),
      (error: unknown) => control.fail('discarding its scratch directory failed', error),
    );
  }

  #isRival({ clusterUuid, formation, lastIndex, leaderAddress }: Report): boolean {
    const { raft } = this.#sources.context.control;
    if (formation !== null) return formation.clusterUuid !== raft.clusterUuid;
    return clusterUuid !== raft.clusterUuid && (leaderAddress !== '' || lastIndex > raft.lastIndex);
  }

  /** Compares lookups, so that one stale DNS record for another deployment cannot keep this instance from leading. */
  #isSameDeployment({ discovered }: Report): boolean {
    const { recent } = this.#sources.lookups;
    return 2 * recent.filter((address) => discovered.includes(address)).length > recent.length;
  }
}
