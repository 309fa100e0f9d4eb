import { describeSuggestion } from '@raft/core/internal';
import type { Suggestion } from '@raft/core/internal';
import type { Context } from './shared/context.js';
import { isSuccessor } from './rules/healing.js';
import type { Report } from './shared/report.js';

/** Reports the conditions that the autopilot cannot resolve. Each is logged when it begins. */
export class Warnings {
  readonly #context: Context;
  /** When each other cluster was last seen, by UUID. */
  readonly #otherClusters = new Map<string, number>();
  #relative: { readonly uuid: string; readonly since: number } | undefined;
  #wait: { readonly reason: string; readonly since: number } | undefined;
  #loggedReason = '';
  #waitingSince: number | undefined;
  #checkedAt = 0;
  #leaderlessSince = 0;
  #hasLoggedStall = false;
  #hasLoggedNoLeader = false;

  constructor(context: Context) {
    this.#context = context;
  }

  get otherClusters(): number {
    const { clock, timing } = this.#context;
    for (const [uuid, at] of this.#otherClusters) {
      if (clock.now() - at > 3 * timing.scanMs) this.#otherClusters.delete(uuid);
    }
    return this.#otherClusters.size;
  }

  /**
   * Reports an instance of another cluster. The logs of unrelated clusters cannot be merged, so an operator has to
   * choose which cluster to keep.
   */
  otherCluster(self: Report, other: Report): void {
    const { clock, control, log, timing } = this.#context;
    const { id, address, clusterUuid } = other;
    // A survivor of an earlier cluster joins the later one without help.
    const earlier = self.lastIndex < other.lastIndex ? self : other;
    if (!earlier.hasDirectory && earlier.leaderAddress === '') return;
    // A cluster also joins its successor automatically, so delay the warning. Joining fails only if the cluster cannot
    // reach the successor.
    if (isSuccessor(self, other) || isSuccessor(other, self)) {
      if (this.#relative?.uuid !== clusterUuid) this.#relative = { uuid: clusterUuid, since: clock.now() };
      if (clock.now() - this.#relative.since < timing.deadMs) return;
    }
    const isKnown = this.otherClusters > 0 && this.#otherClusters.has(clusterUuid);
    this.#otherClusters.set(clusterUuid, clock.now());
    if (isKnown) return;
    const both = `node ${id} at ${address} belongs to cluster ${clusterUuid}, but this node belongs to ${control.raft.clusterUuid}`;
    const advice = 'stop the instances of one, and restart them with empty storage';
    /**
     * @event other_cluster A node belongs to a second cluster. [Discard one of
     * them](docs/operations/healing.md#two-clusters). If only one of many groups is affected, [delete that
     * group](docs/library/many-groups.md#listing-and-deleting-groups) on the stale node.
     */
    log(
      'error',
      'other_cluster',
      `found two clusters: ${both}; they share no data or locks and never merge, so ${advice}`,
    );
  }

  /** Logs a lost majority. `ledAt` is when this node last had a leader, and `obstacle` says what blocks healing. */
  checkLeader(ledAt: number, obstacle: string, now: number): void {
    const { control, ephemeral, log, settings, timing } = this.#context;
    // A process that was paused has not looked for a leader in the meantime.
    if (now - this.#checkedAt > timing.deadMs) this.#leaderlessSince = now;
    this.#checkedAt = now;
    // `ledAt` moves back when a suspension ends, but no election was possible until then.
    this.#leaderlessSince = Math.max(ledAt, this.#leaderlessSince);
    const leaderlessMs = now - this.#leaderlessSince;
    const isLost = leaderlessMs >= timing.warnAfterMs;
    if (isLost && !this.#hasLoggedNoLeader) {
      const { voters, outgoing, addresses } = control.raft.configuration;
      const list = (ids: readonly string[]): string => ids.map((id) => `${id} (${addresses[id]})`).join(', ');
      // An unfinished membership change needs both majorities.
      const listed =
        outgoing.length === 0 ? list(voters) : `${list(voters)} or of the previous voters ${list(outgoing)}`;
      const what = `no leader for ${Math.round(leaderlessMs / 1000)} s: a majority of the voters ${listed} may be down, unreachable or unable to write`;
      const advice = `${what}; bring the voters back, or if their data is gone, recover a remaining data directory with`;
      const suggestion: Suggestion = { advice, program: 'raft-server', args: ['storage', 'recover'] };
      const outlook =
        settings.bootstrapExpect === 0
          ? 'the cluster does not heal, because bootstrapExpect is 0; raise it and restart all instances'
          : `the cluster heals automatically, but is waiting for ${obstacle}`;
      /**
       * @event majority_lost The instance cannot reach a majority of the voters. Restart or reconnect the listed
       * voters, or see [a lost majority](docs/operations/backups.md#recover-from-a-lost-majority).
       */
      if (ephemeral) log('error', 'majority_lost', `${what}; ${outlook}`);
      else log('error', 'majority_lost', describeSuggestion(suggestion), { suggestion });
    }
    this.#hasLoggedNoLeader = isLost;
  }

  /** `reason` is what keeps this instance from joining, or undefined once it has. Brief waits are not logged. */
  checkProgress(reason: string | undefined, now: number): void {
    const { log, timing } = this.#context;
    if (reason === undefined) {
      this.#wait = this.#waitingSince = undefined;
      this.#hasLoggedStall = false;
      return;
    }
    if (this.#wait?.reason !== reason) this.#wait = { reason, since: now };
    if (!this.#hasLoggedStall && now - (this.#waitingSince ??= now) >= 3 * timing.warnAfterMs) {
      this.#hasLoggedStall = true;
      /**
       * @event discovery_stalled The instance has [not joined a
       * cluster](docs/operations/troubleshooting.md#the-cluster-does-not-form) after 30 s. The message says what it is
       * waiting for.
       */
      log('warn', 'discovery_stalled', `this instance has still not joined a cluster: waiting for ${reason}`);
    } else if (reason !== this.#loggedReason && now - this.#wait.since >= timing.deadMs) {
      this.#loggedReason = reason;
      /**
       * @event discovery_waiting The instance cannot join or form a cluster yet. The message says what it is waiting
       * for.
       */
      log('info', 'discovery_waiting', `waiting for ${reason}`);
    }
  }
}
