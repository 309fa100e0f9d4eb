import type { Address, MemberStatus } from '@raft/core';
import type { VoteHandoverOptions } from './shared/api.js';
import type { Contacts } from './sources/contacts.js';
import type { Context } from './shared/context.js';
import type { Lookups } from './sources/lookups.js';
import type { Members } from './sources/members.js';
import type { Report, Roster, RunState } from './shared/report.js';
import type { Seeker } from './seeking/seeker.js';

/** The last phase, in which the application no longer uses the node. */
interface Ending {
  readonly startedAt: number;
  readonly timeoutMs: number;
  readonly done: Promise<void>;
  readonly resolve: () => void;
}

/** Stops an instance gracefully: announces the shutdown, and waits until the leader has acted on it. */
export class VoteHandover {
  state: RunState = 'running';
  readonly #context: Context;
  readonly #contacts: Contacts;
  readonly #lookups: Lookups;
  readonly #members: Members;
  readonly #seeker: Seeker;
  readonly #statuses: () => readonly MemberStatus[];
  #leaves: boolean;
  #mayReturn: boolean;
  #urgentAt = Number.POSITIVE_INFINITY;
  #ending: Ending | undefined;
  #mayStop = false;
  /** The operator has asked for the removal, and may delete the directory next. */
  #mustLeave = false;
  /** The leader has confirmed the removal, which this node's log may lack. */
  #isRemoved = false;

  constructor(
    context: Context,
    contacts: Contacts,
    lookups: Lookups,
    members: Members,
    seeker: Seeker,
    statuses: () => readonly MemberStatus[],
  ) {
    this.#context = context;
    this.#contacts = contacts;
    this.#lookups = lookups;
    this.#members = members;
    this.#seeker = seeker;
    this.#statuses = statuses;
    this.#leaves = context.ephemeral;
    this.#mayReturn = context.scratch !== undefined;
  }

  /** See `Autopilot.beginHandOver`. */
  begin({ leave = false, timeoutMs = this.#context.timing.warnAfterMs }: VoteHandoverOptions): void {
    if (this.#ending !== undefined) return;
    this.state = 'stopping';
    this.#leaves ||= leave;
    this.#mustLeave ||= leave;
    this.#mayReturn &&= !leave;
    this.#urgentAt = this.#context.clock.now() + timeoutMs / 2;
    this.#context.wake();
  }

  /** See `Autopilot.handOver`. */
  end(options: VoteHandoverOptions): Promise<void> {
    if (this.#ending !== undefined) return this.#ending.done;
    const { clock, timing } = this.#context;
    this.begin(options);
    const { promise: done, resolve } = Promise.withResolvers<void>();
    this.#ending = { startedAt: clock.now(), timeoutMs: options.timeoutMs ?? timing.warnAfterMs, done, resolve };
    return done;
  }

  /** Called when the node stops. */
  abort(): void {
    this.#ending?.resolve();
  }

  report(): Pick<Report, 'state' | 'leaves' | 'willLeave' | 'mayReturn' | 'isDraining' | 'isUrgent'> {
    const { state } = this;
    const isDraining = state === 'stopping' && this.#ending === undefined;
    const leaves = this.#leaves && this.#ending !== undefined;
    const isUrgent = this.#context.clock.now() >= this.#urgentAt;
    return { state, isDraining, leaves, willLeave: this.#leaves && isDraining, mayReturn: this.#mayReturn, isUrgent };
  }

  /** Records the leader's permission to stop. */
  permit({ members }: Pick<Roster, 'members'>): void {
    this.#isRemoved ||= !members.some(({ id }) => id === this.#context.id);
    // The last voter gets permission as soon as the other members are down, but one of them may be restarting.
    this.#mayStop ||= !this.#isDirectoryNeeded() || members.length === 1;
  }

  /** `ledAt` is when this instance last knew of a leader. */
  step(leaderAddress: Address | undefined, ledAt: number, now: number): void {
    if (this.#ending === undefined) return;
    const { control, id, timing } = this.#context;
    const { startedAt, timeoutMs, resolve } = this.#ending;
    const { voters } = control.raft.configuration;
    const stopped = voters.filter((voter) => this.#members.hasStopped(voter));
    const successor = this.#successor();
    const isDown = voters.length > 0 && 2 * stopped.length >= voters.length && successor !== 'running';
    const isOutside = this.#seeker.clusterUuid === '' && control.raft.lastIndex === 0 && !this.#seeker.isForming;
    const isNeeded = this.#isDirectoryNeeded();
    let obstacle: string | undefined;
    // An earlier refusal may have come from a process that has since been restarted with discovery.
    if (leaderAddress !== undefined && this.#contacts.lacksAutopilot(leaderAddress, startedAt))
      obstacle = 'the leader is not running with discovery';
    // Time without a leader before the call does not count: this process may have been blocked, or an election due.
    else if (now - Math.max(ledAt, startedAt) >= timing.deadMs && successor === undefined && !isNeeded)
      obstacle = 'there is no leader';
    else if (now - startedAt >= timeoutMs) obstacle = `the handover did not finish within ${timeoutMs} ms`;
    if (!this.#mayStop && (!isDown || isNeeded) && !isOutside && obstacle === undefined) return;

    if (isNeeded) this.#logFailedLeave(obstacle);
    else this.#log(voters.includes(id), leaderAddress !== undefined, this.#mayStop || isDown ? undefined : obstacle);
    // Tell everyone that the connections are about to close on purpose, and that there is nothing to wait for.
    this.state = 'stopped';
    // A voter that keeps its data may return, so the others must not heal the cluster as if it were gone.
    if (this.#context.scratch !== undefined && voters.includes(id)) this.#leaves = false;
    const known = [...this.#members.addresses, ...this.#contacts.responses().keys(), leaderAddress ?? []].flat();
    void Promise.all([...new Set(known)].map((address) => this.#contacts.send(address, timing.searchMs))).then(resolve);
  }

  /** The role that this node still has although it was told to leave. A change counts only once it is committed. */
  #remainingRole(): 'voter' | 'learner' | undefined {
    if (!this.#mustLeave || this.#isRemoved) return undefined;
    const { control, id } = this.#context;
    const { raft } = control;
    const both = [raft.configuration, raft.configurationAt(raft.commitIndex).configuration];
    if (both.some(({ voters, outgoing }) => voters.includes(id) || outgoing.includes(id))) return 'voter';
    return both.some(({ learners }) => learners.includes(id)) ? 'learner' : undefined;
  }

  /** Whether this node was told to leave, but the cluster still depends on the vote and the data in its directory. */
  #isDirectoryNeeded(): boolean {
    const { ephemeral, scratch } = this.#context;
    return (!ephemeral || scratch !== undefined) && this.#remainingRole() === 'voter';
  }

  /** Whether an instance is running, or may be starting, that could inherit this instance's data through healing. */
  #successor(): 'running' | 'possible' | undefined {
    const { address: own, ephemeral, settings } = this.#context;
    if (!ephemeral || settings.bootstrapExpect === 0 || !this.#seeker.hasLog) return undefined;
    const responses = this.#contacts.responses();
    if ([...responses.values()].some(({ hasLog, state }) => !hasLog && state === 'running')) return 'running';
    return this.#lookups.latest?.some((address) => address !== own && !responses.has(address)) ? 'possible' : undefined;
  }

  /** Whether other members keep running, but lack a majority without this one. */
  #strandsOthers(): boolean {
    const { control, id: self, timing } = this.#context;
    const { voters } = control.raft.configuration;
    const running = this.#statuses().filter(
      ({ id, stopping, lastContactMs = Infinity }) => id !== self && !stopping && lastContactMs < timing.deadMs,
    );
    return running.length > 0 && 2 * running.filter(({ id }) => voters.includes(id)).length <= voters.length;
  }

  #logFailedLeave(obstacle = 'there is no other member'): void {
    const risk = 'this node is still a voter and may have the only copy of the latest writes';
    const advice = 'keep its directory; to retry, restart it and leave while another member is running';
    /**
     * @event leave_failed An instance was told to leave, but could not confirm its removal. If this is an error, **keep
     * its directory,** which may have the only copy of the latest writes. Restart it, and leave again while the
     * remaining members are running.
     */
    this.#context.log('error', 'leave_failed', `cannot leave the cluster: ${obstacle}; ${risk}, so ${advice}`);
  }

  #log(isVoter: boolean, hasLeader: boolean, obstacle: string | undefined): void {
    const { control, ephemeral, id, log, scratch } = this.#context;
    const { voters, learners } = control.raft.configuration;
    // Learners that were not promoted in time heal the cluster.
    const isLast = isVoter && voters.every((one) => one === id) && (obstacle === undefined || learners.length === 0);
    const lost = `the cluster's data is lost${scratch === undefined ? '' : ' if this directory is deleted'}`;
    const leaves = this.#leaves && !(this.#mayReturn && isVoter);
    /**
     * @event last_member_stopped The last member of an ephemeral cluster stopped. Data in memory is lost, and a scratch
     * directory now has the only copy. Use rolling deploys, so that an instance is always running.
     */
    /**
     * @event handover_failed An instance stopped without passing on its vote. Start each replacement before you stop an
     * instance.
     */
    /** @event handover_done A stopping instance finished its handover. */
    if (ephemeral && isLast)
      log(
        scratch === undefined ? 'warn' : 'info',
        'last_member_stopped',
        `stopping the last member of an ephemeral cluster; ${lost}`,
      );
    else if (ephemeral && obstacle !== undefined && !hasLeader && this.#seeker.hasLog)
      log('error', 'handover_failed', `stopping while there is no leader; unless another member is running, ${lost}`);
    else if (obstacle !== undefined && isVoter && (leaves || (this.#mayReturn && this.#strandsOthers())))
      log('warn', 'handover_failed', `stopping without having handed over this node's vote: ${obstacle}`);
    else if (this.#remainingRole() !== undefined)
      log(
        'warn',
        'leave_failed',
        `stopping without having left the cluster: ${obstacle ?? 'too many voters have stopped'}`,
      );
    else if (leaves) log('info', 'handover_done', 'leaving the cluster');
    else log('info', 'handover_done', `stopping, and remaining a member as a ${isVoter ? 'voter' : 'learner'}`);
  }
}
