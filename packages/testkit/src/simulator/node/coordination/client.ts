import { RaftError } from '@raft/core';
import type { JobContext } from '@raft/core';
import { KvClient, LeaseLostError } from '@raft/kv';
import { Process } from '../../shared/process.js';
import type { Rng } from '../../shared/rng.js';
import { messageOf, must } from '../../shared/violation.js';
import type { GetManyCall, TransactionCall } from './calls.js';
import { SimulatedConnector } from './connector.js';
import type { Holders, Holding } from './holders.js';
import { ENDLESS_TTL_MS, PREFIX } from './scene.js';
import type { CoordinationScene } from './scene.js';

type Transaction = Parameters<KvClient['transaction']>[0];
type Operation = NonNullable<Transaction['success']>[number];
type Comparison = NonNullable<Transaction['compare']>[number];

/** Where clients record what they observe. */
export interface Observations {
  readonly holders: Holders;
  readonly transactions: TransactionCall[];
  readonly reads: GetManyCall[];
  /** Each lease without a lock is requested with a different TTL, which identifies its grant in the log. */
  readonly leaseTtls: Set<number>;
}

/** The longest TTL that is meant to expire, in election timeouts. */
export const MAX_TTL_TIMEOUTS = 6;

/** The shortest TTL that the client accepts for a lease. */
const MIN_TTL_MS = 100;

/** How much slower than the fastest node a client's clock may run. The client's safety margin must cover it. */
const CLIENT_DRIFT = 0.099;

const valueKeys = ['a', 'b', 'dir/a', 'dir/b'].map((name) => PREFIX + name);
const counterKeys = ['n', 'dir/n'].map((name) => PREFIX + name);
const allKeys = [...valueKeys, ...counterKeys];

/** The errors that faults may cause. Any other one fails the run. */
const expectedCodes: ReadonlySet<string> = new Set([
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
  'RAFT_ABORTED',
  'RAFT_SESSION_EXPIRED',
  'RAFT_HISTORY_CHANGED',
  'RAFT_STORAGE_FULL',
  'RAFT_COMMAND_VERSION',
  'RAFT_LEASE_LOST',
  'RAFT_LEASE_NOT_FOUND',
]);

const isExpected = (error: unknown): boolean => error instanceof RaftError && expectedCodes.has(error.code);

/**
 * One process that uses the real {@link KvClient} for leases, locks and transactions. While it holds a lease, it may be
 * paused, disconnected or killed.
 */
export class CoordinationClient {
  readonly #name: string;
  readonly #rng: Rng;
  readonly #scene: CoordinationScene;
  readonly #observations: Observations;
  readonly #process: Process;
  readonly #connector: SimulatedConnector;
  readonly #kv: KvClient;
  readonly #releases = new Set<() => void>();
  #onKilled: (() => void) | undefined;
  #calls = 0;
  /** Whether a transaction has succeeded, which proves that the cluster tracks key metadata. */
  #isUpgraded = false;
  /** The id of the latest lease, which may have ended. */
  #lease: number | undefined;
  /** The latest lock and its token, which may be stale. */
  #guard: Comparison | undefined;
  #isInJob = false;
  /** Conditions that were true at the latest read. */
  #conditions: Comparison[] = [];

  constructor(name: string, rng: Rng, scene: CoordinationScene, observations: Observations) {
    const { clockDrift, turnDelayMs, features, load, node } = scene.profile;
    this.#name = name;
    this.#rng = rng;
    this.#scene = scene;
    this.#observations = observations;
    const clockRate = (1 + clockDrift) * rng.pick([1 - CLIENT_DRIFT, 1, 1.1]);
    this.#process = new Process(scene.agenda, rng.fork(), { clockRate, turnDelayMs });
    this.#connector = new SimulatedConnector(scene, this.#process, rng.fork());
    this.#kv = new KvClient({
      peers: rng.shuffled(scene.members).map(({ address }) => address),
      connector: this.#connector,
      clock: this.#process,
      random: rng.fork().random,
      logger: (level, message) => this.#note(() => `${level}: ${message}`),
      sessions: features.sessions,
      timeoutMs: Math.ceil(load.timeoutMs.max * rng.between(0.2, 0.6)),
      backoffMs: { min: node.heartbeatIntervalMs, max: node.electionTimeoutMs.max },
    });
  }

  /** Resolves when the process has been killed, or has finished its last call after `isOver`. */
  run(isOver: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onKilled = resolve;
      Promise.all([
        this.#repeat(isOver, (kind) => (kind < 0.75 ? this.#useLock() : this.#useLease())),
        this.#repeat(isOver, (kind) => this.#useKeys(kind)),
      ]).then(() => this.#kill(), reject);
    });
  }

  async #repeat(isOver: () => boolean, act: (kind: number) => Promise<unknown>): Promise<void> {
    const { gapMs, workMs, restMs } = this.#scene.profile.load;
    for (;;) {
      await this.#sleep(this.#rng.between(0, 4 * gapMs));
      const phaseMs = this.#scene.agenda.now % (workMs + restMs);
      if (phaseMs >= workMs) await this.#sleep(workMs + restMs - phaseMs);
      if (isOver()) return;
      await this.#tolerate(act(this.#rng.random()));
    }
  }

  #useKeys(kind: number): Promise<unknown> {
    if (kind < 0.3) return this.#read();
    if (kind < 0.4 && this.#isUpgraded) return this.#kv.set(this.#rng.pick(valueKeys), this.#unique());
    if (kind < 0.5 && this.#guard !== undefined) return this.#transact([this.#guard], this.#operations());
    return this.#transact(this.#rng.some(this.#conditions, 0.2), this.#operations());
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
    await this.#tolerate(this.#transact([], sets));
    await this.#sleep(this.#rng.spread(ttlMs / 20, ttlMs));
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
    if (this.#rng.chance(0.15)) this.#planFault(ttlMs);
    const timeoutMs = Math.ceil(this.#rng.within(this.#scene.profile.load.timeoutMs));
    if (kind < 0.8) return this.#kv.withLock(lock, job, { ttlMs, timeoutMs });
    const onError = (error: unknown): void => {
      if (!isExpected(error)) this.#scene.violated(error);
    };
    const stop = this.#kv.whileLeader(lock, job, { ttlMs, onError });
    await this.#sleep(timeoutMs);
    await stop();
    must(!this.#isInJob, () => `the job of ${this.#name} is still running after it was stopped`);
  }

  /** The job ignores its signal, like one that is paused just after checking it. */
  #job(lock: string, ttlMs: number): (context: JobContext) => Promise<void> {
    const askedAt = this.#scene.agenda.now;
    const { holders } = this.#observations;
    const job = async (context: JobContext): Promise<void> => {
      must(!this.#isInJob, () => `${this.#name} starts a job before its previous one has ended`);
      this.#isInJob = true;
      const holding = { id: context.token, lock, askedAt, isHeld: () => context.isHeld() };
      const release = this.#hold(holding, ttlMs);
      const guard = (this.#guard = { lock, token: context.token });
      holders.writeFenced(lock, holding);
      // This write is held up in the network, perhaps until the next holder has started.
      this.#scene.agenda.after(this.#rng.between(0, ttlMs), () => holders.writeFenced(lock, holding));
      await this.#sleep(this.#rng.spread(ttlMs / 50, ttlMs / 2));
      holders.writeFenced(lock, holding);
      await this.#tolerate(this.#transact([guard], this.#operations()));
      holders.writeFenced(lock, holding);
      if (context.signal.aborted) {
        must(!context.isHeld(), () => `${this.#name} holds ${lock} after its signal has aborted`);
        if (context.signal.reason instanceof LeaseLostError) this.#scene.coverage.counts.locksLost++;
      }
      release();
      this.#isInJob = false;
    };
    // The client would hide a violation behind the loss of the lock.
    return (context) => job(context).catch((error: unknown) => this.#scene.violated(error));
  }

  #hold(holding: Holding, ttlMs: number): () => void {
    this.#note(() => `holds ${holding.lock ?? 'a lease'} with id ${holding.id}`);
    const remove = this.#observations.holders.add(holding);
    const release = (): void => {
      remove();
      this.#releases.delete(release);
    };
    this.#releases.add(release);
    if (this.#rng.chance(0.3)) this.#planFault(ttlMs);
    return release;
  }

  #ttlMs(): number {
    const { max } = this.#scene.profile.node.electionTimeoutMs;
    return Math.floor(this.#rng.spread(Math.max(max, MIN_TTL_MS), MAX_TTL_TIMEOUTS * max));
  }

  // Transactions

  async #transact(compare: readonly Comparison[], operations: readonly Operation[]): Promise<void> {
    const { agenda } = this.#scene;
    const call: TransactionCall = { name: this.#unique(), calledAt: agenda.now };
    this.#observations.transactions.push(call);
    const marker = { get: call.name };
    const failure = [marker, ...(this.#rng.chance(0.3) ? this.#operations() : [])];
    try {
      const result = await this.#kv.transaction({ compare, success: [marker, ...operations], failure });
      call.end = { at: agenda.now, result };
      this.#isUpgraded = true;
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
    const set = { set: rng.pick(valueKeys), value: this.#unique() };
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

  // Faults

  #planFault(ttlMs: number): void {
    const { agenda, coverage } = this.#scene;
    const kind = this.#rng.pick(['clientsPaused', 'clientsDisconnected', 'clientsKilled'] as const);
    const lastsMs = this.#rng.between(ttlMs / 10, 2 * ttlMs);
    agenda.after(this.#rng.spread(ttlMs / 100, ttlMs / 4), () => {
      if (!this.#process.isRunning || this.#connector.isCut) return;
      coverage.counts[kind]++;
      this.#note(() => `suffers a fault: ${kind}`);
      if (kind === 'clientsKilled') return this.#kill();
      if (kind === 'clientsPaused') this.#process.pause();
      else this.#connector.isCut = true;
      agenda.after(lastsMs, () => {
        this.#process.resume();
        this.#connector.isCut = false;
      });
    });
  }

  /** Ends the process without any cleanup, which abandons its leases. */
  #kill(): void {
    this.#process.kill();
    for (const release of this.#releases) release();
    this.#onKilled?.();
  }

  async #tolerate(call: Promise<unknown>): Promise<void> {
    try {
      await call;
    } catch (error) {
      if (!isExpected(error)) throw error;
      this.#note(() => `gets an error: ${messageOf(error)}`);
    }
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#process.setTimer(this.#process.now() + ms, resolve));
  }

  #unique(): string {
    return `${this.#name}.${++this.#calls}`;
  }

  #note(text: () => string): void {
    this.#scene.note(() => `   ${this.#name} ${text()}`);
  }
}
