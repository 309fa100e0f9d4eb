import type { Applied, LogIndex, Term } from '@raft/core';
import { cronPrefix, markerPrefix } from '@raft/kv/internal';
import type { StoreAnswer, StoreQuery, StoreResult } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { NodeMember } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import { bytesOf, canonical, Model, textOf } from './model.js';
import type { Lifetime, ModelChange, ModelKeys } from './model.js';
import { ONCE_PREFIX, PREFIX } from './scene.js';
import type { CoordinationScene } from './scene.js';

/** A command, with the true time at which the first node applied it, and the keys that it left. */
export interface TimedCommand {
  readonly index: LogIndex;
  readonly term: Term;
  readonly at: number;
  readonly command: kvV1.Command;
  readonly result: StoreResult;
  readonly keys: ModelKeys;
  readonly changes: readonly ModelChange[];
}

/** Tolerance for rounding errors in clock arithmetic, in milliseconds. */
const EPSILON_MS = 1e-6;
/** The previous index of the tick with which a sole voter reports its start. */
const RESTART_TICK = Number.MAX_SAFE_INTEGER - 2;
/** A leader may count from this long before its tick entered the log. The expirer's grace period makes up for it. */
const MAX_BACKDATE_MS = 30;

/**
 * Follows the committed log in true time. When the first node applies a command, it compares that node's result and
 * state with the {@link Model}, and checks that nothing expired early. The other nodes must then match the first.
 */
export class Timeline {
  readonly model: Model = new Model();
  readonly commands: TimedCommand[] = [];
  readonly #byIndex = new Map<LogIndex, TimedCommand>();
  /** Each tick, with the time that later ticks have added. */
  readonly #ticks: { readonly index: LogIndex; addedMs: number }[] = [];
  readonly #jumps: { readonly at: number; readonly ms: number }[] = [];
  readonly #scene: CoordinationScene;
  #lastIndex: LogIndex = 0;

  constructor(scene: CoordinationScene) {
    this.#scene = scene;
  }

  /** Whether a command with version 1 has been applied. Only then do keys have the metadata that the model expects. */
  get isUpgraded(): boolean {
    return this.commands.length > 0;
  }

  /** Records that the monotonic clock of a node jumped forward, which no lease can be expected to withstand. */
  clockJumped(ms: number): void {
    this.#jumps.push({ at: this.#scene.agenda.now, ms });
  }

  /** The sum of all clock jumps from the true time `at` until now. */
  jumpsSince(at: number): number {
    return this.#jumps.reduce((sum, jump) => (jump.at >= at ? sum + jump.ms : sum), 0);
  }

  /** Throws {@link Violation}. `member` has just applied the entries, and nothing else since. */
  applied(member: NodeMember, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void {
    const count = this.commands.length;
    entries.forEach(({ index, term, command: bytes }, position) => {
      if (index <= this.#lastIndex) return;
      this.#lastIndex = index;
      const command = decodeMessage(kvV1.Command, bytes, 'command');
      if (isCoordination(command)) this.#apply(member, index, term, command, results[position]);
    });
    if (this.commands.length > count) this.#checkState(member);
  }

  #apply(member: NodeMember, index: LogIndex, term: Term, command: kvV1.Command, found: unknown): void {
    const { model } = this;
    const { keys, tickIndex } = model;
    const leases = model.listLeases();
    const isRestart = command.tick?.previousIndex === RESTART_TICK;
    const result = model.apply(index, isRestart ? this.#expiryAtRestart(member, index) : command);
    const timed = {
      index,
      term,
      at: this.#scene.agenda.now,
      command,
      result,
      keys: model.keys,
      changes: model.changes,
    };
    this.commands.push(timed);
    this.#byIndex.set(index, timed);
    this.#scene.note(() => `   ${index} is ${canonical(command)}: ${canonical(found)}`);
    must(
      canonical(found) === canonical(result),
      () => `the ${command.body} at ${index} returns ${canonical(found)}, but the model gives ${canonical(result)}`,
    );
    for (const lifetime of isRestart ? [] : model.expired) this.#checkExpiry(member, timed, lifetime);
    if (model.tickIndex !== tickIndex) this.#checkTick(timed);
    // This tick dates from the start of the process, so later ticks cannot be measured from its entry.
    if (isRestart) model.tickIndex = index;
    if (command.expire || command.revokeLease) this.#checkDeletions(member, timed, keys);
    this.#count(timed, leases);
  }

  /**
   * A sole voter deletes the keys that have expired while it was down, by its wall clock. That clock is arbitrary here, so
   * any key with a TTL may go. The `downtime` level checks which ones.
   */
  #expiryAtRestart(member: NodeMember, index: LogIndex): kvV1.Command.$Properties {
    const answer = query(member, { type: 'changes', from: index });
    const changes = answer.type === 'changes' ? answer.changes.filter(({ revision }) => revision === index) : [];
    const keys = changes.map(({ key }) => ({
      key,
      ttlIndex: this.model.keys.get(textOf(key))?.ttl?.renewedIndex ?? 0,
    }));
    return { expire: { keys } };
  }

  /** The most time that the clock of any node can have measured since `index` entered the log. */
  #maxElapsedMs(index: LogIndex): number {
    const { agenda, invariants, profile } = this.#scene;
    const command = this.#byIndex.get(index) as TimedCommand;
    const at = invariants.appendTimes.of(command) ?? command.at;
    return (agenda.now - at) * (1 + profile.clockDrift) + this.jumpsSince(at) + EPSILON_MS;
  }

  #checkExpiry({ startedAt }: NodeMember, { index, term }: TimedCommand, { ttlMs, renewedIndex }: Lifetime): void {
    const elapsedMs = this.#maxElapsedMs(renewedIndex);
    must(
      elapsedMs >= ttlMs,
      () =>
        `early expiry: ${index} ends a TTL of ${ttlMs} ms at most ${elapsedMs} ms after its renewal at ${renewedIndex}`,
    );
    const { counts } = this.#scene.coverage;
    const renewal = this.#byIndex.get(renewedIndex) as TimedCommand;
    if (renewal.term < term) counts.expiriesAfterFailover++;
    if (renewal.at < startedAt) counts.expiriesAfterRestart++;
  }

  /** The replicated clock must never run faster than the clocks of the nodes. */
  #checkTick({ index, command }: TimedCommand): void {
    for (const earlier of this.#ticks) {
      earlier.addedMs += command.tick?.elapsedMs ?? 0;
      const elapsedMs = this.#maxElapsedMs(earlier.index);
      must(
        earlier.addedMs <= elapsedMs + MAX_BACKDATE_MS,
        () =>
          `the ticks after ${earlier.index} up to ${index} add ${earlier.addedMs} ms, but only ${elapsedMs} have passed`,
      );
    }
    if (this.#ticks.push({ index, addedMs: 0 }) > 1) this.#scene.coverage.counts.ticksCounted++;
  }

  /** Watches must see all keys of an ended lease disappear in one revision. */
  #checkDeletions(member: NodeMember, { index, keys }: TimedCommand, before: ModelKeys): void {
    const expected = [...before.keys()].filter((key) => !keys.has(key)).sort();
    const answer = query(member, { type: 'changes', from: index });
    if (answer.type !== 'changes') return;
    const changes = answer.changes.filter(({ revision }) => revision === index);
    const found = changes.map(({ type, key }) => (type === 'delete' ? textOf(key) : type)).sort();
    must(
      found.join() === expected.join(),
      () => `revision ${index} must delete [${expected.join()}], but its changes are [${found.join()}]`,
    );
    if (expected.length > 1) this.#scene.coverage.counts.keysEndedTogether++;
  }

  #checkState(member: NodeMember): void {
    const items = [cronPrefix, markerPrefix, ONCE_PREFIX, PREFIX].flatMap(
      (prefix) => (query(member, { type: 'list', prefix: bytesOf(prefix) }) as StoreAnswer & { type: 'list' }).items,
    );
    const { leases } = query(member, { type: 'listLeases', after: 0 }) as StoreAnswer & { type: 'listLeases' };
    const keys = [...this.model.keys].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => ({ ...value, key }));
    const values = items.map((item) => ({ ...item, ttlMs: undefined }));
    const [found, expected] = [canonical([values, leases]), canonical([keys, this.model.listLeases()])];
    must(
      found === expected,
      () => `after ${this.#lastIndex}, ${member.id} has ${found}, but the model has ${expected}`,
    );
  }

  #count({ term, command, result }: TimedCommand, before: ReturnType<Model['listLeases']>): void {
    const { counts } = this.#scene.coverage;
    const { model } = this;
    if (result.type === 'rejected') counts.transactionsRejected++;
    if (result.type === 'transaction') {
      counts[result.succeeded ? 'transactionsSucceeded' : 'transactionsFailed']++;
      counts.increments += result.results.filter(({ type }) => type === 'increment').length;
      if (!result.succeeded && command.transaction?.compare?.some(({ token }) => token)) counts.staleTokensRefused++;
    }
    if (result.type === 'grantLease') counts[result.id === 0 ? 'locksRefused' : 'leasesGranted']++;
    if (result.type === 'renewLeases') {
      counts.renewalsRefused += result.missing.length;
      const renewed = command.renewLeases?.ids?.filter((id) => model.leases.has(id)) ?? [];
      counts.leasesKeptInFailover += renewed.filter((id) => this.#byIndex.get(id)?.term !== term).length;
    }
    const ended = before.filter(({ id }) => !model.leases.has(id));
    for (const { lock, holdsLock } of ended) {
      counts[command.expire ? 'leasesExpired' : 'leasesRevoked']++;
      if (lock === undefined) continue;
      if (!holdsLock) counts[command.expire ? 'waitersExpired' : 'waitersLeft']++;
      else if (model.holderOf(textOf(lock)) !== undefined) counts.lockHandoffs++;
    }
    for (const { id, lock, holdsLock } of before) {
      const holders = holdsLock ? [] : model.holdersOf(textOf(lock));
      if (holders.length > 1 && holders.includes(id)) counts.permitsHandedOn++;
    }
    if (!command.expire) return;
    counts.ttlsExpired += model.expired.length - ended.length;
    counts.expiriesOvertaken += command.expire.leases?.filter(({ id }) => model.leases.has(id ?? 0)).length ?? 0;
  }
}

/** Whether the command belongs to this workload, as opposed to the clients that use single keys. */
export function isCoordination({ set, delete: remove, compareAndSet }: kvV1.Command): boolean {
  const plain = set ?? remove ?? compareAndSet;
  return !plain || textOf(plain.key).startsWith(PREFIX);
}

/** The key-value store answers queries synchronously. */
const query = (member: NodeMember, question: StoreQuery): StoreAnswer => member.machine.query(question) as StoreAnswer;
