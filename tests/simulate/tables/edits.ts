import { defineTables, RaftError, table } from '@raft/core';
import type { NodeId, NodeStatus } from '@raft/core';
import { simulatedChecks } from '@raft/core/internal';
import { tagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { AnyMachine } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { LostCallError } from '../../../packages/testkit/src/simulator/node/cluster/lost-call.js';
import { createHash } from '../../../packages/testkit/src/simulator/node/cluster/marked-store.js';
import type {
  Deployed,
  NodeMember,
  SimulatedNode,
} from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { serialize } from '../versions/model.js';
import { referenceOf } from '../../../packages/testkit/src/simulator/versions/own-definition.js';
import { VersionedApplication } from '../../../packages/testkit/src/simulator/versions/replay.js';
import { awaitSwitch } from '../../../packages/testkit/src/simulator/versions/run.js';
import type { VersionedRun, VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { tagDefinition } from '../../../packages/testkit/src/simulator/versions/tagged-definition.js';
import { isStopForResults, ReceiptChecks, receiptSituations } from './receipt-checks.js';
import type { EditedRelease } from './receipt-checks.js';

const USERS = ['a', 'b', 'c'];
const ORIGINAL: EditedRelease = { isEdited: false, stops: true };

export const editsCoverage = (): SituationCounter =>
  new SituationCounter(
    [...receiptSituations, 'membersRepaired', 'writesAcknowledged', 'startsFromSnapshot', 'convergences'],
    ['snapshotsInstalled', 'crashes', 'disksWiped'],
  );

/**
 * The edit changes the row that `sell` adds to `sales`. No command or client reads that table, so all other checks stay in
 * force, and a sale differs between two members exactly if only one of them has the edit.
 */
function createTill({ isEdited, stops }: EditedRelease): AnyMachine {
  return defineTables({
    version: 1,
    stopIfResultsDiffer: stops,
    tables: { wallets: table<{ amount: number }>(), sales: table<{ isEdited: boolean }>() },
    commands: {
      deposit: (db, user: string) => db.wallets.set(user, { amount: (db.wallets.get(user)?.amount ?? 0) + 2 }).amount,
      sell(db, user: string, id: string) {
        db.sales.set(id, { isEdited });
        const wallet = db.wallets.get(user);
        if (wallet === undefined || wallet.amount === 0) throw new Error(`${user} cannot pay`);
        return --wallet.amount;
      },
    },
    queries: {
      balance: (db, user: string) => db.wallets.get(user)?.amount ?? 0,
      editedSales: (db) => db.sales.list({ limit: 10_000 }).items.flatMap(({ key, row }) => (row.isEdited ? key : [])),
    },
  })();
}

/** The level `node-edits`: an operator deploys a release with an edited command and the same version, and rolls it back. */
export class EditsRun implements VersionedRun {
  readonly application: VersionedApplication;
  readonly counts: Record<string, number> = {};
  readonly #scene: VersionedScene;
  readonly #rng: Rng;
  readonly #checks: ReceiptChecks;
  /** What each member runs from its next start. */
  readonly #installed = new Map<NodeId, EditedRelease>();

  constructor(scene: VersionedScene, rng: Rng) {
    this.#scene = scene;
    this.#rng = rng;
    this.#checks = new ReceiptChecks(scene, (name) => this.#count(name));
    const own = {
      create: () => createTill(ORIGINAL),
      commands: [undefined],
      queries: USERS.map((user) => ['balance', user]),
    };
    this.application = new VersionedApplication(own, scene, () => referenceOf(own.create()));
    this.application.withTag = (tag) =>
      tagged(tag, serialize([rng.pick(['deposit', 'sell', 'sell']), rng.pick(USERS), String(tag)]));
  }

  deploy(id: NodeId | undefined, process: Process): Deployed {
    process.wallNow = () => Date.UTC(2030, 0) + this.#scene.now;
    // A backup may hold the receipts of both releases.
    const release = id === undefined ? { ...ORIGINAL, stops: false } : (this.#installed.get(id) ?? ORIGINAL);
    const deployed = tagDefinition(createTill(release), () => true);
    if (id === undefined) return deployed;
    simulatedChecks.set(process, { timeScale: this.#scene.profile.checkTimeScale, createHash });
    return { ...deployed, machine: this.#checks.started(id, release, process, deployed.machine) };
  }

  async run(isOver: () => boolean): Promise<void> {
    const [rng, { members }] = [this.#rng, this.#scene];
    // If every edited release has the option, most runs end without a trace of the edit.
    const shareWithOption = rng.pick([1, 0.5]);
    for (await this.#wait(8); !isOver(); await this.#wait(4)) {
      const targets = rng.shuffled(members).slice(0, rng.pick([1, rng.whole(1, members.length)]));
      const edited = { isEdited: true, stops: rng.chance(shareWithOption) };
      for (const member of targets) if (!isOver()) await this.#replace(member, edited);
      if (!isOver() && rng.chance(0.3))
        await this.#ask((node, timeoutMs) => node.transferLeadership(targets[0]!.id, { timeoutMs }));
      await this.#wait(6);
      for (const member of targets) if (!isOver()) await this.#replace(member, ORIGINAL);
      if (!isOver() && rng.chance(0.5)) await this.#repair();
    }
  }

  logged(id: NodeId, event: unknown, _message: string, error: unknown): void {
    if (event === 'results_differ') this.#checks.reported(id);
    if (event === 'node_failed' && isStopForResults(error)) this.#checks.stopped(id);
  }

  /** The operator rolls the member back. If it stops without the edit, an edited leader has appended a receipt. */
  isRefusal(id: NodeId, error: unknown): boolean {
    if (!isStopForResults(error)) return false;
    this.#checks.stopped(id);
    this.#installed.set(id, { isEdited: false, stops: this.#checks.releaseOf(id).isEdited });
    return true;
  }

  stepped(status: NodeStatus): void {
    this.#checks.stepped(status);
  }

  finishDeploy(): void {
    for (const member of this.#scene.members) {
      if (this.#installed.get(member.id)?.isEdited === true) this.#installed.set(member.id, ORIGINAL);
      if (!this.#checks.releaseOf(member.id).isEdited) continue;
      member.crash();
      member.restart();
    }
  }

  async finish(): Promise<void> {
    await awaitSwitch(this.#scene, 1);
    this.#checks.finish();
  }

  /** A member that is down gets the release when its fault ends. */
  async #replace(member: NodeMember, release: EditedRelease): Promise<void> {
    this.#installed.set(member.id, release);
    if (!member.isUp || this.#checks.releaseOf(member.id).isEdited === release.isEdited) return;
    this.#scene.note(() => `-- deploy ${JSON.stringify(release)} on ${member.id}`);
    if (member.isRunning && this.#rng.chance(0.5)) member.stop();
    else member.crash();
    await this.#wait(1);
    member.restart();
    await this.#wait(2);
  }

  #repair(): Promise<void> {
    return this.#ask(async (node, timeoutMs) => {
      const { repaired = [] } = await node.check({ repair: true, timeoutMs });
      if (repaired.length > 0) this.#count('membersRepaired');
    });
  }

  /** Calls the leader, if there is one. The faults may make the call fail. */
  async #ask(call: (node: SimulatedNode, timeoutMs: number) => Promise<unknown>): Promise<void> {
    const { leader, profile } = this.#scene;
    try {
      await leader?.call((node) => call(node, 4 * profile.node.electionTimeoutMs.max));
    } catch (error) {
      if (!(error instanceof RaftError || error instanceof LostCallError)) throw error;
    }
  }

  /** Waits for up to this many election timeouts. */
  #wait(timeouts: number): Promise<void> {
    return this.#scene.sleep(this.#rng.between(0, timeouts * this.#scene.profile.node.electionTimeoutMs.max));
  }

  #count(name: (typeof receiptSituations)[number] | 'membersRepaired'): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
