import type { Applied } from '@raft/core';
import type { StoreAnswer, StoreResult } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { mayBeDone } from '../../../../packages/testkit/src/simulator/node/clients/caller.js';
import type { NodeMember, SimulatedNode } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Restore } from '../../node/restore.js';
import { checkCallOrder, checkGrants, checkReads, checkTransactions } from './calls.js';
import type { GetManyCall, TransactionCall } from './calls.js';
import { checkWatch } from './changes.js';
import type { WatchCall } from './changes.js';
import { ClientProcess } from './client-process.js';
import { CoordinationClient, MAX_TTL_TIMEOUTS } from './client.js';
import type { Observations } from './client.js';
import { CronJobs } from './cron.js';
import { Holders } from './holders.js';
import { bytesOf, canonical } from './model.js';
import { OnceJobs } from './once.js';
import { ENDLESS_TTL_MS } from './scene.js';
import type { CoordinationScene } from './scene.js';
import { Timeline } from './timeline.js';
import { Watcher } from './watcher.js';
import type { WatchScene } from './watcher.js';

/** Three clients are enough for a holder, a waiter, and a waiter behind that one. */
const CLIENTS = 3;

/** Two watchers are enough to share a server's scans of its history. */
const WATCHERS = 2;

/** A watch must catch up within this many election timeouts. It may first have to give up on a few lost requests. */
const CATCH_UP_TIMEOUTS = 200;

/** Covers the grace periods of the leader, and its longest delay before it retries a failed expiry. */
const RETRY_MS = 2500;

/** Runs leases, TTLs, locks, `once`, transactions, watches and mirrors on the key-value store, and checks their guarantees. */
export class Coordination implements Observations, WatchScene {
  readonly timeline: Timeline;
  readonly holders: Holders;
  readonly onceJobs: OnceJobs;
  readonly watches: WatchCall[] = [];
  readonly transactions: TransactionCall[] = [];
  readonly reads: GetManyCall[] = [];
  readonly leaseTtls: Set<number> = new Set();
  isSettled = false;
  readonly #scene: CoordinationScene;
  #cron: CronJobs | undefined;
  #processes = 0;
  #isWatching = true;

  constructor(scene: CoordinationScene) {
    this.#scene = scene;
    this.timeline = new Timeline(scene);
    this.holders = new Holders(scene, this.timeline);
    this.onceJobs = new OnceJobs(scene, this.timeline);
  }

  /** Runs the clients until `isOver`, and replaces those that are killed. The watchers continue until {@link finish}. */
  async run(rng: Rng, isOver: () => boolean): Promise<void> {
    const supervise = (count: number, work: (client: ClientProcess) => Promise<void>): Promise<void>[] =>
      Array.from({ length: count }, async () => {
        const own = rng.fork();
        while (!isOver()) await work(new ClientProcess(`h${++this.#processes}`, own.fork(), this.#scene));
      });
    const clients = supervise(CLIENTS, (client) => new CoordinationClient(client, this).run(isOver));
    Promise.all(supervise(WATCHERS, (client) => new Watcher(client, this, isOver).run())).then(
      () => (this.#isWatching = false),
      (error: unknown) => this.#scene.violated(error),
    );
    const proposing = this.#proposeOutdated(rng.fork(), isOver);
    if (rng.chance(0.5)) this.#cron = new CronJobs(this.#scene, this.timeline, rng.fork());
    await Promise.all([...clients, proposing, this.#cron?.run(isOver)]);
  }

  /**
   * Proposes what a stalled leader would: expiries and ticks that later commands have overtaken. They must have no
   * effect. The real race is only a few milliseconds wide, so faults alone rarely produce it.
   */
  async #proposeOutdated(rng: Rng, isOver: () => boolean): Promise<void> {
    const { model } = this.timeline;
    const timeoutMs = this.#scene.profile.node.electionTimeoutMs.max;
    while (!isOver()) {
      await this.#scene.sleep(rng.between(0, 2 * timeoutMs));
      const leases = [...model.leases].flatMap(([id, lease]) =>
        lease.renewedIndex > id ? { id, renewedIndex: id } : [],
      );
      const keys = [...model.keys].flatMap(([key, { ttl }]) =>
        ttl === undefined ? [] : { key: bytesOf(key), ttlIndex: ttl.renewedIndex - 1 },
      );
      if (leases.length + keys.length === 0) continue;
      const isTick = model.tickIndex > 0 && rng.chance(0.5);
      const tick = { previousIndex: 0, elapsedMs: ENDLESS_TTL_MS };
      const command = kvV1.Command.encode(isTick ? { tick } : { expire: { leases, keys } }).finish();
      await this.#scene.leader?.call((node) => node.propose(command, { timeoutMs })).catch(mayBeDone);
    }
  }

  /** Throws {@link Violation}. */
  applied(member: NodeMember, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void {
    this.timeline.applied(member, entries, results);
    this.holders.check();
    this.#cron?.applied();
  }

  /**
   * Call it once the faults have ended and the clients are gone. Checks that everything expires, and that the results
   * that clients received match the log. `runUntil` advances virtual time.
   */
  async finish(runUntil: (time: number) => Promise<void>): Promise<void> {
    const { agenda, profile } = this.#scene;
    const { min } = profile.node.electionTimeoutMs;
    const remaining = (): unknown[] => this.timeline.model.lifetimes.filter(({ ttlMs }) => ttlMs < ENDLESS_TTL_MS);
    await this.#cron?.finish(runUntil);
    const latest = agenda.now + this.#maxExpiryMs;
    while (remaining().length > 0 && agenda.now < latest) await runUntil(agenda.now + min);
    must(remaining().length === 0, () => `abandoned leases or TTLs never expire: ${canonical(remaining())}`);
    this.isSettled = true;
    const caughtUpBy = agenda.now + CATCH_UP_TIMEOUTS * profile.node.electionTimeoutMs.max;
    while (this.#isWatching && agenda.now < caughtUpBy) await runUntil(agenda.now + min);
    must(!this.#isWatching, () => 'a watch or mirror never catches up after the faults have ended');
    this.checkResults();
  }

  /** Checks that the results that clients received match the log. */
  checkResults(): void {
    for (const watch of this.watches) checkWatch(watch, this.timeline.commands);
    // Only sessions guarantee call order.
    if (this.#scene.profile.features.sessions) checkCallOrder(this.timeline.commands);
    checkTransactions(this.transactions, this.timeline.commands);
    checkGrants(this.timeline.commands);
    checkReads(this.reads, this.timeline.commands);
  }

  /**
   * Checks that a cluster restored from a backup hands out the lock with a higher token than the lost cluster, and only
   * after the deadline of a holder that may still be running has passed.
   */
  async checkRestored(node: SimulatedNode, { used, backupIndex, restoredAt }: Restore): Promise<void> {
    const { agenda, coverage, profile } = this.#scene;
    const pause = (): Promise<void> => this.#scene.sleep(profile.node.electionTimeoutMs.min);
    const ttls = this.timeline.commands.flatMap(({ index, command, result }) => {
      const { lock, ttlMs } = command.grantLease ?? command.grantPermit ?? {};
      return index <= backupIndex && lock?.length && 'id' in result && result.id > 0 ? (ttlMs ?? 0) : [];
    });
    if (ttls.length === 0) return;
    const grant = kvV1.Command.encode({ grantLease: { ttlMs: ENDLESS_TTL_MS, lock: bytesOf('lock') } }).finish();
    const { id } = (await node.propose(grant)) as StoreResult & { type: 'grantLease' };
    must(id > used, () => `the restored cluster issues token ${id}, but the old cluster had reached ${used}`);
    const holdsLock = async (): Promise<boolean | undefined> =>
      ((await node.read({ type: 'lease', id })) as StoreAnswer & { type: 'lease' }).lease?.holdsLock;
    for (const latest = agenda.now + this.#maxExpiryMs; !(await holdsLock()); await pause())
      must(agenda.now < latest, () => 'the restored cluster never hands out the lock');
    const waitedMs = agenda.now - restoredAt;
    must(waitedMs >= Math.max(...ttls), () => `the restored cluster hands out the lock after only ${waitedMs} ms`);
    coverage.counts.locksAfterRestore++;
  }

  /** The true time within which a healthy cluster must expire an abandoned lease. */
  get #maxExpiryMs(): number {
    const { node, clockDrift } = this.#scene.profile;
    return (2 * MAX_TTL_TIMEOUTS * node.electionTimeoutMs.max + RETRY_MS) / (1 - clockDrift);
  }
}
