import type { Applied, Message, NodeId, NodeStatus } from '@raft/core';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { NodeMember, SimulatedNode } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Extension, ExtensionScene } from '../../../packages/testkit/src/simulator/node/extension.js';
import type { NodeScene } from '../../../packages/testkit/src/simulator/node/faults/scene.js';
import type { NodeProfile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import type { FaultTable } from '../../../packages/testkit/src/simulator/shared/faults.js';
import { checkHandovers } from '../../../packages/testkit/src/simulator/shared/handovers.js';
import type { SteadyLoad } from '../../../packages/testkit/src/simulator/shared/handovers.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { Coordination } from '../kv/coordination/coordination.js';
import { coordinationSituations } from '../kv/coordination/scene.js';
import { Differences } from './differences.js';
import { replaceWithForeignNode } from './foreign-node.js';
import { fullAfterSnapshot } from './full-after-snapshot.js';
import { HealthChecks } from './health.js';
import { LeaderJobChecks } from './leader-jobs.js';
import { nameCommands } from './named-commands.js';
import { Quiescence } from './quiescence.js';
import { Backup } from './restore.js';

export const projectSituations = [
  'backupsRestored',
  'foreignNodes',
  'handoversUnderLoad',
  'slowLeadersReplaced',
  'slowLeadersKept',
] as const;

/** The snapshots that avoid a replay. A state machine with on-disk state does not need them. */
export const inMemorySituations = ['finalSnapshots', 'replaysAvoided'] as const;

/**
 * What tests this project and not a user's component: health reports, `whileLeader` jobs, automatic checks, backups and
 * nodes of other clusters. If the profile asks for them, it also plants differences and runs the coordination workload.
 */
export class ProjectChecks implements Extension {
  readonly #scene: ExtensionScene;
  readonly #health = new Map<NodeId, HealthChecks>();
  readonly #leaderJobs: LeaderJobChecks;
  readonly #differences: Differences;
  readonly #quiescence: Quiescence;
  readonly #coverage = new SituationCounter(coordinationSituations, []);
  readonly #coordination: Coordination | undefined;
  readonly #counts = new SituationCounter([...projectSituations, ...inMemorySituations], []).counts;
  #backup: Backup | undefined;

  readonly faults: FaultTable<NodeScene> = {
    fullAfterSnapshot,
    /** Takes a backup that later replaces the cluster, discarding all subsequent changes. */
    restoreBackup: (_, rng) => {
      const scene = this.#scene;
      const { id, disk, stateDisk } = rng.pick(scene.members);
      this.#backup = new Backup(scene, disk, rng, scene.checkpoints ? stateDisk : undefined, async (node, restore) => {
        await this.#coordination?.checkRestored(node, restore);
        this.#counts.backupsRestored++;
      });
      return { description: `back up ${id}`, undo: () => {} };
    },
    /** Starts a node with the data directory of another cluster, as an operator may do by mistake. */
    foreignNode: (_, rng) => {
      const member = rng.pick(this.#scene.members);
      const end = replaceWithForeignNode(this.#scene, member, rng);
      if (end === undefined) return undefined;
      this.#counts.foreignNodes++;
      return {
        description: `replace ${member.id} with a member of another cluster`,
        undo() {
          end();
          member.restart();
        },
      };
    },
  };

  constructor(scene: ExtensionScene, seed: number) {
    this.#scene = scene;
    this.#leaderJobs = new LeaderJobChecks(scene, seed);
    this.#differences = new Differences(scene, seed);
    this.#quiescence = new Quiescence(scene);
    if (!scene.profile.features.coordination) return;
    const { agenda, invariants, members, network, profile } = scene;
    this.#coordination = new Coordination({
      agenda,
      invariants,
      members,
      network,
      profile,
      coverage: this.#coverage,
      get leader() {
        return scene.leader;
      },
      sleep: (ms) => scene.sleep(ms),
      note: (text) => scene.note(text),
      violated: (error) => scene.violated(error),
    });
  }

  get counts(): Record<string, number> {
    return {
      ...this.#counts,
      ...this.#quiescence.counts,
      ...this.#leaderJobs.counts,
      ...this.#differences.counts,
      ...this.#coverage.counts,
    };
  }

  machineCreated(id: NodeId, machine: Machine, process: Process): void {
    this.#differences.attach(id, machine, process);
  }

  machineWrapped(wrapper: Machine): void {
    if (this.#scene.profile.hasNamedCommands) nameCommands(wrapper);
  }

  nodeCreated(id: NodeId, node: SimulatedNode, process: Process, options: NodeProfile): void {
    this.#leaderJobs.attach(id, node, process);
    const health = new HealthChecks(process, options);
    this.#health.set(id, health);
    node.on('role', (event) => health.roleEmitted(event));
  }

  applied(member: NodeMember, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void {
    this.#coordination?.applied(member, entries, results);
  }

  sending(from: NodeId, messages: readonly Message[]): void {
    this.#leaderJobs.sending(from, messages);
    for (const message of messages) {
      if (message.type === 'installSnapshot' && message.done && this.#avoidsReplay(message))
        this.#counts.replaysAvoided++;
      if (message.type === 'appendEntries') this.#quiescence.heartbeat(from, message);
    }
  }

  /** Whether an empty member gets a snapshot, although the leader still has the whole log. */
  #avoidsReplay({ from, to }: Message): boolean {
    const log = (id: NodeId) => this.#scene.members.find((member) => member.id === id)?.disk.written;
    return this.#scene.profile.hasNamedCommands && log(from)?.base.index === 0 && log(to)?.lastIndex === 0;
  }

  stepped(member: NodeMember, status: NodeStatus): void {
    this.#health.get(member.id)?.stepped(status, member.hangs.since);
    if (status.state === 'running') this.#differences.stepped(status, this.#scene.isInFault);
  }

  interrupting(member: NodeMember): void {
    this.#quiescence.interrupting(member);
  }

  finalSnapshotTaken(): void {
    if (this.#scene.profile.hasNamedCommands) this.#counts.finalSnapshots++;
  }

  clockJumped(ms: number): void {
    this.#coordination?.timeline.clockJumped(ms);
  }

  run(rng: Rng, isOver: () => boolean): Promise<void>[] {
    const work: Promise<void>[] = [];
    if (this.#scene.profile.plantsDifferences) work.push(this.#differences.run(isOver));
    if (this.#coordination !== undefined) work.push(this.#coordination.run(rng.fork(), isOver));
    return work;
  }

  async finish(hasRecovered: boolean): Promise<void> {
    const scene = this.#scene;
    if (!hasRecovered) return this.#coordination?.checkResults();
    await this.#coordination?.finish((time) => scene.runUntil(time));
    if (scene.profile.plantsDifferences)
      await scene.complete(this.#differences.finish(), 'the last repair does not end');
  }

  async checkServing(rng: Rng): Promise<void> {
    const scene = this.#scene;
    if (scene.versions === undefined) await this.#checkHandovers(rng);
    for (let timeouts = 0; timeouts < 20 && this.#leaderJobs.isMissing; timeouts++)
      await scene.runUntil(scene.now + scene.profile.node.electionTimeoutMs.max);
    must(!this.#leaderJobs.isMissing, () => 'no node runs the whileLeader job after the faults ended');
  }

  async #checkHandovers(rng: Rng): Promise<void> {
    const scene = this.#scene;
    const { electionTimeoutMs, members, profile } = scene;
    const options = { timeoutMs: profile.load.timeoutMs.max };
    const load: SteadyLoad<NodeMember> = {
      heartbeatIntervalMs: profile.node.heartbeatIntervalMs,
      // The reads only have to cause heartbeat rounds. Those on a hung leader may time out.
      read: (leader) => scene.track(Promise.allSettled([leader.call((node) => node.barrier(options))])),
      write: (leader) => scene.writeThrough(leader, rng),
    };
    const cluster = {
      electionTimeoutMs,
      members,
      profile,
      coverage: { counts: this.#counts },
      get leader() {
        return scene.leader;
      },
      note: (text: () => string) => scene.note(text),
    };
    for (const ms of checkHandovers(cluster, load, rng)) await scene.runUntil(scene.now + ms);
    await scene.complete(Promise.resolve(), 'a call of the steady load hangs');
  }

  async end(): Promise<void> {
    if (this.#backup) await this.#scene.complete(this.#backup.restore(), 'the restored cluster does not start serving');
  }
}
