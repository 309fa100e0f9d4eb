import type { Membership, MembershipChange, MembershipOptions, NodeId } from '@raft/core';
import { unreadyMembers } from '@raft/core/internal';
import type { ReadinessBaseline } from '@raft/core/internal';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { Application } from './application.js';
import { addressesOf } from './cluster/server.js';
import type { Outcome, Server } from './cluster/server.js';
import type { World } from './cluster/world.js';
import { describeRoles, Intent } from './intent.js';

/** The timeout of a command, unless a slip shortens it. */
const COMMAND_MS = 30_000;
/** The time for a correct command with its retries, and for the members to become ready. */
const PROCEDURE_MS = 60_000;
const RETRY_DELAY_MS = 1000;

export type Code = Outcome<Membership>['code'];

/** Any command may end this way if a leader was elected or stepped down while it ran. */
const failoverCodes: ReadonlySet<Code> = new Set([
  'RAFT_NOT_LEADER',
  'RAFT_PROPOSAL_DROPPED',
  'RAFT_UNKNOWN_OUTCOME',
  'processExited',
]);

/** Runs commands, and checks each result against the intended membership. The procedures are built from these methods. */
export class Operator {
  readonly world: World;
  readonly application: Application;
  intent: Intent = new Intent();
  readonly #rng: Rng;
  /** The changes of the current procedure with an unknown outcome. Each may still take effect. */
  #inDoubt: MembershipChange[] = [];

  constructor(world: World, application: Application, rng: Rng) {
    this.world = world;
    this.application = application;
    this.#rng = rng;
  }

  get members(): Server[] {
    return this.intent.members.map((id) => this.server(id));
  }

  /** The member that lists only itself, if any. */
  get soleFounder(): Server | undefined {
    return this.members.find(({ bootstrap = {} }) => Object.keys(bootstrap).length === 1);
  }

  server(id: NodeId): Server {
    return this.world.servers.get(id)!;
  }

  /** Runs a correct command, and retries it until it succeeds. Only a failover or another change may delay it. */
  async complete(change: MembershipChange): Promise<void> {
    const { world } = this;
    for (const deadline = world.agenda.now + PROCEDURE_MS; ; await world.sleep(RETRY_DELAY_MS)) {
      const code = await this.attempt(await this.#remainderOf(change), ['ok']);
      if (code === 'ok') break;
      must(world.agenda.now < deadline, () => `${JSON.stringify(change)} still fails with ${code}`);
    }
    this.intent = this.intent.after(change);
  }

  /** Runs a command once, and checks its result and the cluster that it leaves. */
  async attempt(change: MembershipChange, expected: readonly Code[], options?: MembershipOptions): Promise<Code> {
    const code = await this.send(change, expected, options);
    await this.verify(`${JSON.stringify(change)} ended with ${code}`);
    return code;
  }

  /** The first half of {@link attempt}, for commands that overlap. Fails the run if the result is not expected. */
  async send(change: MembershipChange, expected: readonly Code[], options: MembershipOptions = {}): Promise<Code> {
    const { world } = this;
    const server = this.#serverToAsk(await world.waitForLeader());
    const removed = (change.remove ?? []).flatMap((id) => world.servers.get(id) ?? []);
    const wereAtRisk = removed.map(({ mayBeRemoved }) => mayBeRemoved);
    for (const one of removed) one.mayBeRemoved = true;
    const { leadershipEvents } = world;

    world.note(`-- ask ${server.id} for ${JSON.stringify(change)} with ${JSON.stringify(options)}`);
    const outcome = await server.call((node) => node.changeMembership(change, { timeoutMs: COMMAND_MS, ...options }));
    const { code } = outcome;
    const result = outcome.code === 'ok' ? code : `${code}: ${outcome.message}`;
    world.note(`-- ${server.id} responds with ${result}`);
    world.count(code === 'ok' ? 'changesAccepted' : code);

    // The leader makes changes too, such as a readmission, and then tells the operator to try again later.
    const isTransient =
      code === 'RAFT_CHANGE_IN_PROGRESS' || (world.leadershipEvents > leadershipEvents && failoverCodes.has(code));
    must(
      expected.includes(code) || isTransient,
      () => `expected ${expected.join(' or ')} for ${JSON.stringify(change)}, but got ${result}`,
    );
    if (outcome.code === 'ok') await this.#accepted(change, removed);
    else if (outcome.maybeDone) this.#inDoubt.push(change);
    else for (const [index, one] of removed.entries()) one.mayBeRemoved = wereAtRisk[index]!;
    return code;
  }

  /** The second half of {@link attempt}: the cluster must write, and only accepted changes may have changed its voters. */
  async verify(after: string): Promise<void> {
    const actual = await this.application.expectWrite(after);
    const possible = [this.intent];
    for (const change of this.#inDoubt) possible.push(...possible.map((intent) => intent.after(change)));
    const hasLostDisk = (id: NodeId): boolean => this.world.servers.get(id)?.hasLostDisk === true;
    must(
      possible.some((intent) => intent.hasVotersOf(actual, hasLostDisk)),
      () => `after ${after}, the cluster has ${describeRoles(actual)}, but should have ${this.intent.toString()}`,
    );
  }

  /** Waits as `raft-client members wait` does, and then trusts that it is safe to touch the next member. */
  async waitUntilReady(): Promise<void> {
    const { world } = this;
    let baseline: ReadinessBaseline | undefined;
    await world.waitFor('the members to be ready', PROCEDURE_MS, () => {
      const statuses = [...world.servers.values()].flatMap(({ status, address }) =>
        status ? { ...status, address } : [],
      );
      const readiness = unreadyMembers(statuses, baseline);
      baseline = readiness.baseline;
      return readiness.unready[0]?.message;
    });
    world.note('-- all members are ready');
    for (const member of this.members) member.hasLostDisk = false;
  }

  /** Ends a procedure. Its changes have been completed, so none is in doubt any longer. */
  async finish(): Promise<void> {
    await this.waitUntilReady();
    this.#inDoubt = [];
  }

  /** Starts a member at its new address, and tells the cluster about the address if the member cannot. */
  async startElsewhere(server: Server): Promise<void> {
    await server.start();
    await this.announce(server);
  }

  async announce(server: Server): Promise<void> {
    if (server.canAnnounceMove) return this.world.count('movesAnnouncedByNode');
    this.world.count('movesAnnouncedByOperator');
    await this.complete({ addresses: addressesOf([server]) });
  }

  /** Mostly the leader, as with `raft-client`. An application may also call a member that forwards the command. */
  #serverToAsk(leader: Server): Server {
    const member = this.#rng.pick(this.intent.members.flatMap((id) => this.world.servers.get(id) ?? []));
    const { leaderId, membership } = member.status ?? {};
    const knowsLeader = leaderId === leader.id && membership?.addresses[leaderId] === leader.address;
    const isInTouch = knowsLeader && member.isHealthy && !member.mayBeRemoved;
    if (member === leader || !isInTouch || this.#rng.chance(0.6)) return leader;
    this.world.count('changesForwarded');
    return member;
  }

  /** Omits removals that an earlier attempt has made, because removing a node that is not a member is an error. */
  async #remainderOf(change: MembershipChange): Promise<MembershipChange> {
    if (change.remove === undefined) return change;
    const { addresses } = (await this.world.waitForLeader()).status!.membership;
    return { ...change, remove: change.remove.filter((id) => id in addresses) };
  }

  async #accepted(change: MembershipChange, removed: readonly Server[]): Promise<void> {
    this.intent = this.intent.after(change);
    // The manual allows stopping a removed node as soon as the command returns.
    if (this.#rng.chance(0.7)) await Promise.all(removed.map((server) => server.stop()));
  }
}
