import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { assert, onTestFinished, vi } from 'vitest';
import type { CallError } from '../../../scripts/child.mjs';
import { root } from '../../repo/files.js';
import { until } from '../../support/until.js';
import { billing } from './billing-machine.mjs';
import { ids } from './ledger-cluster.js';
import type { AppRelease, CallFailure, Id, LedgerCluster } from './ledger-cluster.js';

export interface Charge {
  readonly id: string;
  readonly account: string;
  readonly sequence: number;
  readonly balance: number;
  readonly recent: readonly string[];
  readonly version: number;
  readonly fee: number;
}

interface Outcome {
  readonly result?: unknown;
  readonly error?: CallFailure;
  /** The role of the member that was called. A client has none. */
  readonly role?: string;
}

/** Returns undefined if it has not made the call. */
type Send = (command: unknown[]) => Promise<Outcome | undefined>;

/** There are few accounts, so most commands read rows that are not committed yet. */
export const accounts = ['north', 'south'] as const;
const callersPerSource = 3;
const shortPauseMs = 10;
const longPauseMs = 500;

/** Makes charges in a cluster of `billing` through clients, and through `node.propose` without a session on every member. */
export class BillingLoad {
  /** By the id of the charge. */
  readonly outcomes: Map<string, Outcome> = new Map();
  readonly #cluster: LedgerCluster;
  /** The number of acknowledged charges of each source. */
  readonly #acknowledged = new Map<string, number>();
  readonly #callers: Promise<void>[] = [];
  #isStopped = false;
  #pauseMs = shortPauseMs;

  constructor(cluster: LedgerCluster) {
    this.#cluster = cluster;
    onTestFinished(() => void (this.#isStopped = true));
    for (const id of ids) {
      this.#start(`member ${id}`, (command) =>
        cluster
          .member(id)
          .call('propose', command)
          .catch(({ code }: CallError) => ({ error: { code, maybeDone: true } })),
      );
    }
  }

  /** The client keeps its release of the library and of the application throughout. */
  async addClient({ checkout = root, version, isEdited }: AppRelease): Promise<void> {
    const load = (name: string) => import(pathToFileURL(join(checkout, 'packages', name, 'dist/index.js')).href);
    const [core, { connect }, { tcpConnector }] = await Promise.all(['core', 'service', 'transport-tcp'].map(load));
    const stateMachine = billing(core, version, isEdited);
    const client = connect({ peers: this.#cluster.peers, connector: tcpConnector(), stateMachine, logger() {} });
    onTestFinished(() => client.close());
    this.#start(`client ${this.#acknowledged.size}`, (command) =>
      client.propose(command).then(
        (result: unknown) => ({ result }),
        ({ code, maybeDone }: CallFailure) => ({ error: { code, maybeDone } }),
      ),
    );
  }

  /** Waits until every source has more acknowledged charges. */
  async waitForCharges(): Promise<void> {
    const before = new Map(this.#acknowledged);
    const waiting = () => [...before].filter(([source, count]) => this.#acknowledged.get(source)! < count + 10);
    await until(
      () => waiting().length === 0,
      () =>
        `charges through ${waiting()
          .map(([source]) => source)
          .join(', ')}`,
    );
  }

  /** On a busy machine, the full load would starve a member that is starting, and lengthen the log for every later start. */
  async reduceUntil(started: Promise<unknown>): Promise<void> {
    this.#pauseMs = longPauseMs;
    await started;
    this.#pauseMs = shortPauseMs;
  }

  /** Stops the load, compares each outcome with the rows of every member, and returns the rows. */
  async verify(): Promise<Charge[]> {
    this.#isStopped = true;
    await Promise.all(this.#callers);
    await this.#cluster.verify();

    const charges = await this.#chargesOn('1');
    for (const id of ['2', '3'] as const) assert.deepEqual(await this.#chargesOn(id), charges);
    const stored = new Map(charges.map((charge) => [charge.id, charge]));
    assert.equal(stored.size, charges.length, 'a charge was applied twice');
    for (const [id, { result, error }] of this.outcomes) {
      const isDeclined = id.startsWith('declined');
      if (error === undefined) assert.deepEqual(stored.get(id), result, `the acknowledged charge ${id}`);
      if (isDeclined || error?.maybeDone === false) assert.notExists(stored.get(id), `a charge with ${error?.code}`);
      if (error?.code === 'RAFT_COMMAND_REJECTED') assert.isTrue(isDeclined, `${id} was rejected`);
    }
    return charges;
  }

  /** Also checks that each charge was computed from the one before it. */
  async #chargesOn(id: Id): Promise<Charge[]> {
    const member = this.#cluster.member(id);
    const all: Charge[] = [];
    for (const name of accounts) {
      const charges = (await member.call('read', ['payments', name])) as Charge[];
      let account = { count: 0, balance: 0, recent: [] as readonly string[] };
      for (const { id: chargeId, sequence, balance, recent, fee } of charges) {
        const expected = [...account.recent.slice(-4), chargeId];
        account = { count: account.count + 1, balance: account.balance + fee, recent: expected };
        assert.deepEqual({ count: sequence, balance, recent }, account);
      }
      assert.deepEqual(await member.call('read', ['account', name]), account);
      all.push(...charges);
    }
    return all;
  }

  #start(source: string, send: Send): void {
    this.#acknowledged.set(source, 0);
    const call = async (): Promise<void> => {
      for (let count = 1; !this.#isStopped; count++) {
        const id = `${count % 7 === 0 ? 'declined-' : ''}${crypto.randomUUID()}`;
        const outcome = await send(['charge', accounts[count % accounts.length], id]);
        if (outcome !== undefined) this.outcomes.set(id, outcome);
        if (outcome?.result === undefined) await sleep(20);
        else this.#acknowledged.set(source, this.#acknowledged.get(source)! + 1);
        await sleep(this.#pauseMs);
      }
    };
    this.#callers.push(...Array.from({ length: callersPerSource }, call));
  }
}

export async function leaderOf(cluster: LedgerCluster): Promise<Id> {
  return vi.waitFor(
    async () => {
      for (const id of ids) if ((await cluster.member(id).call('status')).role === 'leader') return id;
      throw new Error('the cluster has no leader');
    },
    { timeout: 60_000 },
  );
}

/** A transfer fails if it takes longer than an election timeout, so this retries it. */
export async function makeLeader(cluster: LedgerCluster, id: Id): Promise<void> {
  await vi.waitFor(() => cluster.member(id).call('lead'), { timeout: 60_000 });
}
