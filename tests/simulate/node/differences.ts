import { InvalidArgumentError, RaftError } from '@raft/core';
import type { Clock, LogIndex, NodeId, NodeStatus } from '@raft/core';
import { simulatedChecks } from '@raft/core/internal';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { messageOf, must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { LoadScene } from '../../../packages/testkit/src/simulator/node/clients/caller.js';
import { LostCallError } from '../../../packages/testkit/src/simulator/node/cluster/lost-call.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import { createHash, MarkedStore } from '../kv/marked-store.js';
import type { NodeMember, World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { disagreement, participants } from '../../../packages/testkit/src/simulator/node/checks/agreement.js';

export const differenceSituations = [
  'autoChecks',
  'autoChecksInFaults',
  'differencesPlanted',
  'differencesReported',
  'repairsInFaultPhase',
  'repairsInterrupted',
  'repairsRefused',
  'repairsVerified',
] as const;

type Scene = LoadScene & Pick<World, 'invariants' | 'profile'>;

/** Plants differences between members and repairs them. Fails the run if a check reports one that was not planted. */
export class Differences {
  readonly counts = new SituationCounter(differenceSituations, []).counts;
  readonly #scene: Scene;
  readonly #rng: Rng;
  readonly #stores = new Map<NodeId, MarkedStore>();
  /** Commands that have another effect on one member. A replay has it too, so a repair must be durable. */
  readonly #planted: { readonly id: NodeId; readonly index: LogIndex }[] = [];
  #next: { readonly id: NodeId; readonly after: LogIndex } | undefined;
  #checkedIndex: LogIndex = 0;

  constructor(scene: Scene, seed: number) {
    this.#scene = scene;
    this.#rng = new Rng(seed);
  }

  attach(id: NodeId, store: Machine, clock: Clock): void {
    if (!(store instanceof MarkedStore)) return;
    simulatedChecks.set(clock, { timeScale: this.#scene.profile.checkTimeScale, createHash });
    this.#stores.set(id, store);
    store.markAt = (index) => {
      if (this.#next?.id === id && index > this.#next.after) {
        this.#next = undefined;
        this.#planted.push({ id, index });
        this.counts.differencesPlanted++;
        this.#scene.note(() => `** the command at ${index} makes ${id} differ`);
      }
      return this.#planted.findIndex((one) => one.id === id && one.index === index) + 1 || undefined;
    };
  }

  stepped({ id, lastCheck }: NodeStatus, isDuringFault: boolean): void {
    if (lastCheck === undefined) return;
    const { index, differing } = lastCheck;
    must(
      differing.length === 0 || this.#planted.some((one) => one.index < index),
      () => `${id} reports that ${differing.join()} differ at ${index}, but the state machine is correct`,
    );
    // The checks of a repair are not automatic.
    if (index <= this.#checkedIndex || this.#scene.profile.plantsDifferences) return;
    this.#checkedIndex = index;
    this.counts.autoChecks++;
    if (isDuringFault) this.counts.autoChecksInFaults++;
  }

  /** Plants and repairs during the fault phase, in which any repair may fail. */
  async run(isOver: () => boolean): Promise<void> {
    const { invariants, members, profile } = this.#scene;
    const rng = this.#rng;
    for (;;) {
      if (this.#groups().length < 2) this.#next = { id: rng.pick(members).id, after: invariants.ledger.committedIndex };
      await this.#scene.sleep(this.#timeouts(rng.between(0, 2)));
      if (isOver()) break;
      const member = (!profile.node.forward || rng.chance(0.5) ? this.#scene.leader : undefined) ?? rng.pick(members);
      const abort = new AbortController();
      if (rng.chance(0.3)) void this.#scene.sleep(this.#timeouts(rng.spread(0.1, 3))).then(() => abort.abort());
      const outcome = await this.#repair(member, this.#timeouts(rng.between(2, 12)), abort.signal);
      if (!(outcome instanceof Error)) this.counts.repairsInFaultPhase += outcome.length;
      else if (outcome.maybeDone) this.counts.repairsInterrupted++;
    }
    this.#next = undefined;
  }

  /** Without faults, the cluster must report a remaining difference automatically, and one repair must remove it. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    const isReporting = ({ status }: NodeMember): boolean => (status?.lastCheck?.differing.length ?? 0) > 0;
    if (this.#groups().length > 1) {
      await this.#until('no automatic check reports the difference', () => this.#groups().flat().every(isReporting));
      this.counts.differencesReported++;
      if (this.#rng.chance(0.5)) await this.#abortTransfer();
      const repaired = await this.#repairWithoutFaults();
      if (repaired === undefined) return;
      must(this.#groups().length === 1, () => 'the members still differ after a repair');
      must(!this.#groups().flat().some(isReporting), () => 'a status still shows a difference after a repair');
      this.counts.repairsVerified++;
      const member = scene.members.find(({ id }) => id === repaired[0]);
      member?.crash();
      // Unlike a restart, this never loses the database.
      member?.start();
    }
    await this.#until(
      'a status shows a difference between equal members',
      () => !this.#groups().flat().some(isReporting),
    );
    must(this.#groups().length === 1, () => 'a repaired member differs again after a restart');
  }

  /** A repair that is aborted during its snapshot transfer must leave every member ready for the next check. */
  async #abortTransfer(): Promise<void> {
    const scene = this.#scene;
    const leader = scene.leader!;
    const abort = new AbortController();
    const repair = this.#repair(leader, this.#timeouts(1000), abort.signal).finally(() => abort.abort());
    while (!abort.signal.aborted && !leader.status?.peers.some((peer) => peer.snapshotBytes)) await scene.sleep(1);
    abort.abort();
    await repair;
    await scene.sleep(this.#timeouts(2));
    await this.#until('the cluster does not converge after an aborted repair', () => true);
    const { members } = await scene.leader!.call((node) => node.check({ timeoutMs: this.#timeouts(40) }));
    for (const { id, reason } of members)
      must(reason === undefined, () => `${id} cannot be checked after an aborted repair: ${reason}`);
  }

  /** Returns undefined if the repair was rightly refused, and no member with the most common state can stay leader. */
  async #repairWithoutFaults(): Promise<readonly NodeId[] | undefined> {
    const scene = this.#scene;
    const leader = scene.leader!;
    const { term } = leader.status!;
    const groups = this.#groups();
    const [common = []] = groups;
    const isOutvoted = groups.some((group) => group.includes(leader) && group.length < common.length);
    const timeoutMs = this.#timeouts(1000);
    // A forwarded command that was lost counts toward `maxInflightBytes` until its deadline, and can fill a tiny limit.
    const canForward = scene.profile.node.forward && scene.profile.node.maxInflightBytes >= 1000;
    const outcome = await this.#repair(canForward ? this.#rng.pick(groups.flat()) : leader, timeoutMs);
    // Election priorities can move leadership even without faults.
    if (leader.status?.term === term) {
      if (!isOutvoted) {
        must(!(outcome instanceof Error), () => `a repair fails without faults: ${messageOf(outcome)}`);
        return outcome;
      }
      must(outcome instanceof InvalidArgumentError, () => 'a repair does not refuse the state of an outvoted leader');
      this.counts.repairsRefused++;
      const priority = (id: NodeId): number => scene.profile.priorities[id] ?? 1;
      const successor = common.find(({ id }) => leader.voters.includes(id) && priority(id) >= priority(leader.id));
      if (successor === undefined) return undefined;
      await leader.call((node) => node.transferLeadership(successor.id, { timeoutMs })).catch(expected);
    }
    await this.#until('the cluster does not converge after a change of leader', () => true);
    return this.#repairWithoutFaults();
  }

  async #repair(member: NodeMember, timeoutMs: number, signal?: AbortSignal): Promise<readonly NodeId[] | CallError> {
    this.#scene.note(() => `-- ${member.id} is asked for a repair`);
    const outcome = await member.call((node) => node.check({ repair: true, timeoutMs, signal })).catch(expected);
    this.#scene.note(() => `-- repair: ${outcome instanceof Error ? outcome.message : JSON.stringify(outcome)}`);
    return outcome instanceof Error ? outcome : (outcome.repaired ?? []);
  }

  /** The current members, grouped by their state, with the most common state first. */
  #groups(): NodeMember[][] {
    const status = this.#scene.leader?.status;
    const members = status === undefined ? this.#scene.members : participants(this.#scene.members, status);
    const marks = members.map(({ id }) => this.#stores.get(id)?.mark);
    return [...new Set(marks)]
      .map((mark) => members.filter((_, at) => marks[at] === mark))
      .toSorted((a, b) => b.length - a.length);
  }

  /** Waits until the cluster has converged and meets the condition. The interval of checks grows with the uptime. */
  async #until(failure: string, condition: () => boolean): Promise<void> {
    const scene = this.#scene;
    const deadline = 4 * scene.now + this.#timeouts(200);
    for (;;) {
      const problem = disagreement(scene.members, scene.leader) ?? (condition() ? undefined : failure);
      if (problem === undefined) return;
      must(scene.now < deadline, () => problem);
      await scene.sleep(this.#timeouts(0.5));
    }
  }

  #timeouts(count: number): number {
    return count * this.#scene.profile.node.electionTimeoutMs.max;
  }
}

type CallError = RaftError | LostCallError;

function expected(error: unknown): CallError {
  if (error instanceof RaftError || error instanceof LostCallError) return error;
  throw error;
}
