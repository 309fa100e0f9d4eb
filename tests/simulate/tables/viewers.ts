import { CommandVersionError, NodeStoppedError } from '@raft/core';
import type { LogIndex, NodeId, NodeStatus, ReadLevel } from '@raft/core';
import { describe } from '../../../packages/testkit/src/values.js';
import { participants } from '../../../packages/testkit/src/simulator/node/checks/agreement.js';
import { mayBeDone } from '../../../packages/testkit/src/simulator/node/clients/caller.js';
import type { OwnApplication } from '../../../packages/testkit/src/simulator/node/clients/own-machine.js';
import type {
  Deployed,
  NodeMember,
  SimulatedNode,
} from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { until } from '../../../packages/testkit/src/simulator/versions/run.js';
import type { VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { Audience } from './audience.js';
import type { Viewer, ViewerSituation } from './audience.js';

/** With a shorter election timeout, work within the budget can depose a leader, so few writes succeed. Such runs rarely get viewers. */
const LONG_TIMEOUT_MS = 80;
/** Per process. */
const MAX_VIEWERS = 60;

/**
 * Adds crowds of subscriptions and bursts of reads to a run. Queries and listeners take virtual time until the faults end, so they
 * exceed the node's time budget. Their results are added to the histories that are compared with the model.
 */
export class Viewers {
  readonly #scene: VersionedScene;
  readonly #application: OwnApplication;
  readonly #rng: Rng;
  readonly #count: (situation: ViewerSituation) => void;
  readonly #audiences = new Map<NodeId, Audience>();
  readonly #queryMs: number;
  readonly #listenerMs: number;
  #clients = 0;
  #isOver = (): boolean => false;

  /** Returns undefined for a run without viewers. A separate generator leaves the rest of such a run unchanged. */
  static draw(
    scene: VersionedScene,
    { node, stormMs }: Profile,
    application: OwnApplication,
    count: (situation: ViewerSituation) => void,
  ): Viewers | undefined {
    const rng = new Rng(Math.floor(stormMs * 1002));
    const share = node.electionTimeoutMs.min > LONG_TIMEOUT_MS ? 0.6 : 0.1;
    return rng.chance(share) ? new Viewers(scene, application, rng, count) : undefined;
  }

  private constructor(
    scene: VersionedScene,
    application: OwnApplication,
    rng: Rng,
    count: (situation: ViewerSituation) => void,
  ) {
    this.#scene = scene;
    this.#application = application;
    this.#rng = rng;
    this.#count = count;
    this.#queryMs = rng.between(6, 16);
    this.#listenerMs = rng.spread(3, 12);
  }

  /** Makes the queries of a new process take time. */
  attach(id: NodeId, process: Process, deployed: Deployed): Deployed {
    const spend = (ms: number): number => {
      if (this.#isOver()) return 0;
      process.block(ms);
      return ms;
    };
    const costs = { query: () => spend(this.#queryMs), listener: () => spend(this.#listenerMs) };
    const audience = new Audience(id, process, costs, this.#count);
    this.#audiences.set(id, audience);
    return audience.watch(deployed);
  }

  stepped(status: NodeStatus): void {
    this.#audiences.get(status.id)?.stepped(status);
  }

  async run(isOver: () => boolean): Promise<void> {
    this.#isOver = isOver;
    const [rng, scene] = [this.#rng, this.#scene];
    const { electionTimeoutMs } = scene.profile.node;
    const visits: Promise<void>[] = [];
    for (;;) {
      await scene.sleep(rng.between(0, 3 * electionTimeoutMs.max + 400));
      if (isOver()) break;
      const member = this.#drawMember();
      const visit = rng.chance(0.4) ? this.#crowd(member) : this.#bursts(member);
      visits.push(visit.catch((error: unknown) => scene.violated(error)));
    }
    await Promise.all(visits);
  }

  /** Without faults, every subscription on a member must get the latest result. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    const { electionTimeoutMs, forward } = scene.profile.node;
    const isUpToDate = (status = scene.leader?.status): boolean =>
      status !== undefined &&
      participants(scene.members, status).every(({ id }) =>
        this.#audiences.get(id)!.isUpToDate(status.commitIndex, forward || id === status.id),
      );
    await until(scene, 'a subscription does not get the latest result', 100 * electionTimeoutMs.max, isUpToDate);
  }

  /** Many viewers arrive together, and a few more while those wait for their first results. Some earlier ones leave. */
  async #crowd(member: NodeMember): Promise<void> {
    const rng = this.#rng;
    const popular = this.#drawView();
    const personalShare = rng.pick([0, 0, 0.3, 1]);
    const arrive = (count: number): Promise<void> =>
      this.#call(member, async (node, audience) => {
        for (const viewer of rng.some([...audience.viewers], count > 1 ? 0.4 : 0.02)) audience.unsubscribe(viewer);
        for (let left = count; left > 0 && audience.viewers.size < MAX_VIEWERS; left--)
          this.#subscribe(node, audience, rng.chance(0.8) ? popular : this.#drawView(), rng.chance(personalShare));
      });
    await arrive(rng.whole(15, 45));
    for (let left = rng.whole(4, 12); left > 0 && !this.#isOver(); left--) {
      if (rng.chance(0.5)) this.#write();
      await this.#scene.sleep(rng.between(0, 8 * this.#listenerMs));
      await arrive(1);
    }
    if (rng.chance(0.7)) return;
    await this.#call(member, async (_, audience) => {
      for (const viewer of rng.some([...audience.viewers], 0.8)) audience.unsubscribe(viewer);
    });
  }

  /** The first result must be linearizable, and no later one may be older than its predecessor. */
  #subscribe(node: SimulatedNode, audience: Audience, view: number, isPersonal: boolean): void {
    const scene = this.#scene;
    const client = `viewer ${++this.#clients}`;
    const subscribedAt = scene.tick();
    const atLeast = scene.acknowledgedBy(subscribedAt);
    const shown = this.#application.own.queries[view] as readonly unknown[];
    // The queries ignore a further argument, but the node cannot know that.
    const viewer: Viewer = { name: client, shown, query: isPersonal ? [...shown, client] : [...shown] };
    const listener = (output: string, isFirst: boolean): void => {
      const operation = { client, op: 'get', key: `query ${view}`, output } as const;
      if (isFirst) this.#application.reads.push({ ...operation, call: subscribedAt, return: scene.tick() });
      scene.placed.push({ ...operation, call: scene.tick(), return: scene.tick(), atLeast });
      scene.note(() => `   ${client} on ${node.id} gets ${output} for ${String(viewer.query)}`);
    };
    audience.subscribe(node, viewer, listener, (error) => {
      if (!(error instanceof CommandVersionError || error instanceof NodeStoppedError)) scene.violated(error);
    });
    scene.note(() => `   ${client} on ${node.id} subscribes to ${String(viewer.query)}`);
  }

  /** The smaller bursts arrive while the first is queued, and may have to reflect later writes. */
  async #bursts(member: NodeMember): Promise<void> {
    const rng = this.#rng;
    const bursts = [this.#burst(member, Math.ceil(rng.between(100, 600) / this.#queryMs))];
    for (let left = rng.whole(3, 8); left > 0 && !this.#isOver(); left--) {
      this.#write();
      await this.#scene.sleep(rng.between(0, 120));
      bursts.push(this.#burst(member, rng.whole(2, 5)));
    }
    await Promise.all(bursts);
  }

  #burst(member: NodeMember, count: number): Promise<void> {
    const scene = this.#scene;
    return this.#call(member, async (node, audience) => {
      const { atLeast, level } = this.#drawLevel();
      const timeoutMs = this.#rng.within(scene.profile.load.timeoutMs);
      const firstRunAt = new Map<number, number>();
      const read = async (): Promise<void> => {
        const view = this.#drawView();
        const query = [...(this.#application.own.queries[view] as readonly unknown[])];
        // Equal reads of a burst become ready together, so only the queue can separate them.
        audience.onRun(query, () => {
          if (!firstRunAt.has(view)) firstRunAt.set(view, scene.now);
          else if (firstRunAt.get(view) !== scene.now) this.#count('readsQueued');
        });
        const [client, call] = [`reader ${++this.#clients}`, scene.tick()];
        const output = describe(await node.read(query, { level, timeoutMs }));
        const operation = { client, op: 'get', key: `query ${view}`, output, call, return: scene.tick() } as const;
        if (atLeast === undefined) this.#application.reads.push(operation);
        else scene.placed.push({ ...operation, atLeast });
        scene.note(() => `   ${JSON.stringify({ ...operation, level, node: node.id })}`);
      };
      await Promise.all(Array.from({ length: count }, () => read().catch(mayBeDone)));
    });
  }

  /** A stale result only shows if a write falls between two readers. */
  #write(): void {
    const { leader } = this.#scene;
    if (leader !== undefined && !this.#isOver()) this.#scene.writeThrough(leader, this.#rng);
  }

  /** Without `atLeast`, the read must be linearizable. Local reads never wait, so they are never queued. */
  #drawLevel(): { readonly level: ReadLevel; readonly atLeast?: LogIndex } {
    const [rng, scene] = [this.#rng, this.#scene];
    const { clockDrift, features, node } = scene.profile;
    const kind = rng.pick(['linearizable', 'lease', 'lease', 'atLeast', 'stale'] as const);
    if (kind === 'linearizable' || kind === 'lease') return { level: features.lease ? kind : 'linearizable' };
    if (kind === 'atLeast') {
      const atLeast = scene.acknowledgedBy(scene.tick());
      return { level: { atLeast }, atLeast };
    }
    const boundedStalenessMs = rng.spread(1, node.electionTimeoutMs.max);
    // The node measures the staleness with its own clock, which may run slower.
    const sinceNs = (boundedStalenessMs * 1_000_000) / (1 - clockDrift);
    return { level: { boundedStalenessMs }, atLeast: scene.acknowledgedBy(scene.tick() - sinceNs) };
  }

  /** Favors the member that lags most, because it may soon install a snapshot. Without `forward`, only the leader confirms reads. */
  #drawMember(): NodeMember {
    const [rng, { leader, members, profile }] = [this.#rng, this.#scene];
    const status = leader?.status;
    if (leader === undefined || status === undefined) return rng.pick(members);
    if (!profile.node.forward || rng.chance(0.3)) return leader;
    const present = participants(members, status).filter(({ isUp }) => isUp);
    if (present.length === 0 || rng.chance(0.5)) return rng.pick(members);
    return present.reduce((a, b) => (b.status!.appliedIndex < a.status!.appliedIndex ? b : a));
  }

  #drawView(): number {
    return this.#rng.whole(0, this.#application.own.queries.length - 1);
  }

  /** Runs a task in the member's current process, unless that process ends first. */
  async #call(member: NodeMember, task: (node: SimulatedNode, audience: Audience) => Promise<void>): Promise<void> {
    await member.call((node) => task(node, this.#audiences.get(member.id)!)).catch(mayBeDone);
  }
}
