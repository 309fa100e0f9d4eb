import { RaftError } from '@raft/core';
import type { JobContext } from '@raft/core';
import { LeaseLostError } from '@raft/kv';
import type { KvClient } from '@raft/kv';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { GetManyCall, TransactionCall } from './calls.js';
import { isExpected } from './client-process.js';
import type { ClientProcess } from './client-process.js';
import type { Holders, Holding } from './holders.js';
import type { OnceJobs } from './once.js';
import { allKeys, counterKeys, ENDLESS_TTL_MS, PREFIX, valueKeys } from './scene.js';
import type { CoordinationScene } from './scene.js';
import { useSemaphore } from './semaphore.js';
import type { Timeline } from './timeline.js';

type Transaction = Parameters<KvClient['transaction']>[0];
type Operation = NonNullable<Transaction['success']>[number];
type Comparison = NonNullable<Transaction['compare']>[number];

/** Where clients record what they observe. */
export interface Observations {
  readonly timeline: Timeline;
  readonly holders: Holders;
  readonly onceJobs: OnceJobs;
  readonly transactions: TransactionCall[];
  readonly reads: GetManyCall[];
  /** Each lease without a lock is requested with a different TTL, which identifies its grant in the log. */
  readonly leaseTtls: Set<number>;
}

/** The longest TTL that is meant to expire, in election timeouts. */
export const MAX_TTL_TIMEOUTS = 6;

/** The shortest TTL that the client accepts for a lease. */
const MIN_TTL_MS = 100;

/** Uses leases, locks, `once` and transactions. While it holds a lease, its process may suffer a fault. */
export class CoordinationClient {
  readonly #client: ClientProcess;
  readonly #rng: Rng;
  readonly #scene: CoordinationScene;
  readonly #observations: Observations;
  readonly #kv: KvClient;
  readonly #releases = new Set<() => void>();
  /** The id of the latest lease, which may have ended. */
  #lease: number | undefined;
  /** The latest lock and its token, which may be stale. */
  #guard: Comparison | undefined;
  #isInJob = false;
  /** Conditions that were true at the latest read. */
  #conditions: Comparison[] = [];

  constructor(client: ClientProcess, observations: Observations) {
    this.#client = client;
    this.#rng = client.rng;
    this.#scene = client.scene;
    this.#kv = client.kv;
    this.#observations = observations;
  }

  /** Resolves when the process has been killed, or has finished its last call after `isOver`. */
  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client;
    const working = Promise.all([
      client.repeat(isOver, (kind) => this.#coordinate(kind)),
      client.repeat(isOver, (kind) => this.#useKeys(kind)),
    ]);
    await Promise.race([working, client.killed]);
    client.kill();
    for (const release of this.#releases) release();
  }

  #coordinate(kind: number): Promise<void> {
    if (kind < 0.1) return this.#useSemaphore();
    if (kind < 0.5) return this.#useLock();
    return kind < 0.8 ? this.#useOnce() : this.#useLease();
  }

  #useKeys(kind: number): Promise<unknown> {
    if (kind < 0.25) return this.#read();
    if (kind < 0.5 && this.#observations.timeline.isUpgraded) return this.#writeOverlapping();
    if (kind < 0.6 && this.#guard !== undefined) return this.#transact([this.#guard], this.#operations());
    return this.#transact(this.#rng.some(this.#conditions, 0.2), this.#operations());
  }

  /** Starts several writes without waiting for any. Those of one tick with the same timeout can share a request. */
  async #writeOverlapping(): Promise<void> {
    const rng = this.#rng;
    const { load, node } = this.#scene.profile;
    const writes: Promise<void>[] = [];
    for (let left = rng.whole(1, 6); left > 0; left--) {
      const options = rng.chance(0.2) ? { timeoutMs: Math.ceil(rng.within(load.timeoutMs)) } : {};
      const write = rng.chance(0.8)
        ? this.#kv.set(rng.pick(valueKeys), this.#client.unique(), options)
        : this.#transact([], this.#operations());
      writes.push(this.#client.tolerate(write).catch((error: unknown) => this.#scene.violated(error)));
      if (rng.chance(0.3)) await this.#client.sleep(rng.between(0, node.heartbeatIntervalMs));
    }
    if (writes.length > 1) this.#scene.coverage.counts.overlappingWrites++;
    await Promise.all(writes);
  }

  // Leases and locks

  async #useLease(): Promise<void> {
    const askedAt = this.#scene.agenda.now;
    const { leaseTtls } = this.#observations;
    let ttlMs = this.#ttlMs();
    while (leaseTtls.has(ttlMs)) ttlMs++;
    leaseTtls.add(ttlMs);
    const lease = await this.#kv.lease({ ttlMs });
    const { id } = lease;
    const release = this.#hold({ id, lock: undefined, askedAt, isHeld: () => lease.isHeld() }, ttlMs);
    this.#lease = id;
    const sets = this.#rng.some(allKeys, 0.5).map((key) => ({ set: key, value: '7', lease: id }));
    await this.#client.tolerate(this.#transact([], sets));
    await this.#client.sleep(this.#rng.spread(ttlMs / 20, ttlMs));
    release();
    await lease.revoke();
  }

  async #useLock(): Promise<void> {
    const lock = this.#rng.chance(0.85) ? 'lock' : 'other lock';
    const ttlMs = this.#ttlMs();
    const job = this.#job(lock, ttlMs);
    const kind = this.#rng.random();
    if (kind < 0.2) return void (await this.#kv.tryWithLock(lock, job, { ttlMs }));
    // Faults also strike while the client waits in the queue.
    if (this.#rng.chance(0.15)) this.#client.planFault(ttlMs);
    const timeoutMs = Math.ceil(this.#rng.within(this.#scene.profile.load.timeoutMs));
    if (kind < 0.8) return this.#kv.withLock(lock, job, { ttlMs, timeoutMs });
    const onError = (error: unknown): void => {
      if (!isExpected(error)) this.#scene.violated(error);
    };
    const stop = this.#kv.whileLeader(lock, job, { ttlMs, onError });
    await this.#client.sleep(timeoutMs);
    await stop();
    must(!this.#isInJob, () => `the job of ${this.#client.name} is still running after it was stopped`);
  }

  #useSemaphore(): Promise<void> {
    const ttlMs = this.#ttlMs();
    return useSemaphore(this.#client, ttlMs, {
      hold: (holding) => this.#hold(holding, ttlMs),
      write: (guard) => this.#transact([(this.#guard = guard)], this.#operations()),
    });
  }

  #useOnce(): Promise<void> {
    const askedAt = this.#scene.agenda.now;
    const ttlMs = this.#ttlMs();
    return this.#observations.onceJobs.call(this.#client, ttlMs, (lock, context) =>
      this.#hold({ id: context.token, lock, askedAt, isHeld: () => context.isHeld() }, ttlMs),
    );
  }

  /** The job ignores its signal, like one that is paused just after checking it. */
  #job(lock: string, ttlMs: number): (context: JobContext) => Promise<void> {
    const askedAt = this.#scene.agenda.now;
    const { holders } = this.#observations;
    const job = async (context: JobContext): Promise<void> => {
      must(!this.#isInJob, () => `${this.#client.name} starts a job before its previous one has ended`);
      this.#isInJob = true;
      const holding = { id: context.token, lock, askedAt, isHeld: () => context.isHeld() };
      const release = this.#hold(holding, ttlMs);
      const guard = (this.#guard = { lock, token: context.token });
      holders.writeFenced(lock, holding);
      // This write is held up in the network, perhaps until the next holder has started.
      this.#scene.agenda.after(this.#rng.between(0, ttlMs), () => holders.writeFenced(lock, holding));
      await this.#client.sleep(this.#rng.spread(ttlMs / 50, ttlMs / 2));
      holders.writeFenced(lock, holding);
      await this.#client.tolerate(this.#transact([guard], this.#operations()));
      holders.writeFenced(lock, holding);
      if (context.signal.aborted) {
        must(!context.isHeld(), () => `${this.#client.name} holds ${lock} after its signal has aborted`);
        if (context.signal.reason instanceof LeaseLostError) this.#scene.coverage.counts.locksLost++;
      }
      release();
      this.#isInJob = false;
    };
    // The client would hide a violation behind the loss of the lock.
    return (context) => job(context).catch((error: unknown) => this.#scene.violated(error));
  }

  #hold(holding: Holding, ttlMs: number): () => void {
    this.#client.note(() => `holds ${holding.lock ?? 'a lease'} with id ${holding.id}`);
    const remove = this.#observations.holders.add(holding);
    const release = (): void => {
      remove();
      this.#releases.delete(release);
    };
    this.#releases.add(release);
    if (this.#rng.chance(0.3)) this.#client.planFault(ttlMs);
    return release;
  }

  #ttlMs(): number {
    const { max } = this.#scene.profile.node.electionTimeoutMs;
    return Math.floor(this.#rng.spread(Math.max(max, MIN_TTL_MS), MAX_TTL_TIMEOUTS * max));
  }

  // Transactions

  async #transact(compare: readonly Comparison[], operations: readonly Operation[]): Promise<void> {
    const { agenda } = this.#scene;
    const call: TransactionCall = { name: this.#client.unique(), calledAt: agenda.now };
    this.#observations.transactions.push(call);
    const marker = { get: call.name };
    const failure = [marker, ...(this.#rng.chance(0.3) ? this.#operations() : [])];
    try {
      const result = await this.#kv.transaction({ compare, success: [marker, ...operations], failure });
      call.end = { at: agenda.now, result };
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      if (!error.maybeDone) call.end = { at: agenda.now, result: undefined };
      // Some operations increment a key that does not hold a number.
      if (error.code !== 'RAFT_INVALID_ARGUMENT') throw error;
    }
  }

  #operations(): Operation[] {
    return Array.from({ length: this.#rng.whole(1, 3) }, () => this.#operation());
  }

  #operation(): Operation {
    const rng = this.#rng;
    const kind = rng.random();
    const set = { set: rng.pick(valueKeys), value: this.#client.unique() };
    if (kind < 0.15) return set;
    if (kind < 0.4) return { ...set, ttlMs: rng.chance(0.1) ? ENDLESS_TTL_MS : this.#ttlMs() };
    if (kind < 0.45) return { set: rng.pick(counterKeys), value: '0', ttlMs: this.#ttlMs() };
    if (kind < 0.5 && this.#lease !== undefined) return { ...set, lease: this.#lease };
    if (kind < 0.75)
      return { increment: rng.pick(rng.chance(0.9) ? counterKeys : valueKeys), by: rng.pick([1, 5, -2]) };
    if (kind < 0.82) return { delete: rng.pick(allKeys) };
    if (kind < 0.86) return { deletePrefix: `${PREFIX}dir/` };
    return { get: rng.pick(allKeys) };
  }

  async #read(): Promise<void> {
    const { agenda, coverage } = this.#scene;
    const calledAt = agenda.now;
    const result = await this.#kv.getMany(allKeys);
    this.#observations.reads.push({ keys: allKeys, calledAt, returnedAt: agenda.now, result });
    coverage.counts.multiKeyReads++;
    this.#conditions = allKeys.map((key, position) => {
      const { value, revision = 0, version = 0, createRevision = 0 } = result.items[position] ?? {};
      const content = value === undefined ? { key, absent: true } : { key, value };
      return this.#rng.pick<Comparison>([content, { key, revision }, { key, version }, { key, createRevision }]);
    });
  }
}
