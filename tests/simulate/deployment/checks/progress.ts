import { messageOf } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { Replica, Scene } from '../scene.js';
import { ageOfCauseMs, refute } from './causes.js';

export interface PendingCall {
  readonly name: 'write' | 'read' | 'lock' | 'once' | 'cron run' | 'watch';
  readonly startedAt: number;
  /** How long it may take in a healthy cluster. */
  readonly boundMs: number;
  readonly timeoutMs: number;
  /** Whether it is a read or write of a ready instance during a planned change. */
  readonly isPlanned: boolean;
}

/** An overload that begins this soon after the last one is not logged again. */
const OVERLOAD_QUIET_MS = 10_000;

/** Checks that the calls of one client succeed in time, and that their errors are true. */
export class Progress {
  /** The longest time from the end of a fault until the last call that it delayed or failed had ended. */
  longestRecoveryMs = 0;
  succeeded = 0;
  readonly #scene: Scene;
  readonly #name: string;
  readonly #home: Replica | undefined;
  readonly #pending = new Set<PendingCall>();
  /** When the last fault stopped affecting this client, and when its time to recover ends. */
  #faultEndedAt = Infinity;
  #excusedUntil: number;
  #isOverloaded = false;

  /** `home` is the member of an embedded client. */
  constructor(name: string, home: Replica | undefined, scene: Scene) {
    this.#name = name;
    this.#home = home;
    this.#scene = scene;
    this.#excusedUntil = Math.max(scene.leadership.disruptedUntil, scene.agenda.now + scene.bounds.recoveryMs);
  }

  /** From when calls must succeed. Infinite while a fault cuts the client off, or while there is no leader. */
  get dueFrom(): number {
    const { leadership, bounds } = this.#scene;
    const recoveredAt = Math.max(this.#excusedUntil, leadership.electedAt + bounds.recoveryMs);
    return recoveredAt + (this.#isOverloaded ? bounds.overloadMs : 0);
  }

  /** The same for calls that take a lock, which a cluster with a predecessor delays. */
  get locksDueFrom(): number {
    const { bounds, clusters, leadership, profile } = this.#scene;
    const { at, isFirst } = clusters.latest;
    // Like any TTL, the delay does not run while the whole cluster is down.
    const from = profile.storage === 'scratch' ? Math.max(at, leadership.electedAt) : at;
    return Math.max(this.dueFrom, isFirst ? 0 : from + bounds.lockMs);
  }

  get isCutOff(): boolean {
    return this.#excusedUntil === Infinity;
  }

  /** Reports a fault that the client has `ms` to recover from. Infinity lasts until the next call. */
  excuse(ms: number): void {
    const { now } = this.#scene.agenda;
    this.#faultEndedAt = ms === Infinity ? Infinity : now;
    this.#excusedUntil = this.isCutOff ? now + ms : Math.max(this.#excusedUntil, now + ms);
  }

  /** Reports that the client or a member has logged an overload. That excuses nothing in a healthy cluster. */
  excuseOverload(): void {
    this.#isOverloaded ||= this.#scene.agenda.now < this.dueFrom;
  }

  start(name: PendingCall['name'], boundMs: number, timeoutMs: number): PendingCall {
    const { agenda, bounds, isPlanned: isChanging } = this.#scene;
    const isPlanned = isChanging && this.#home?.state === 'ready' && boundMs === bounds.callMs;
    const call = { name, startedAt: agenda.now, boundMs: isPlanned ? bounds.plannedMs : boundMs, timeoutMs, isPlanned };
    this.#pending.add(call);
    return call;
  }

  succeed(call: PendingCall): void {
    this.succeeded++;
    this.#end(call);
  }

  fail(call: PendingCall, error: unknown): void {
    const { clusters, leadership, running } = this.#scene;
    const { startedAt, timeoutMs, boundMs } = call;
    const failure = (): string => `${this.#describe(call)} fails with "${messageOf(error)}"`;
    this.#scene.note(failure());
    const wasHealthy = startedAt >= this.#dueFrom(call);
    this.#scene.check(!wasHealthy || timeoutMs < boundMs, () => `recovery: ${failure()} in a healthy cluster`);
    // The age counts from the timeout. A lock call rejects later, after it has tried to leave the queue.
    const failedAt = Math.min(this.#scene.agenda.now, startedAt + timeoutMs);
    // A remote client dates a cause by its arrival, when it may have just stopped being true.
    const transitMs = this.#home ? 0 : this.#scene.profile.roundTripMs / 2;
    const causeAt = Math.min(startedAt, failedAt - ageOfCauseMs(error) - transitMs);
    const truth = refute(error, {
      wasHealthy: startedAt >= this.dueFrom,
      hadOneHistory: clusters.latest.isFirst,
      hadShortTimeout: timeoutMs < boundMs,
      hadQuorum: startedAt >= Math.max(leadership.electedAt, leadership.disruptedUntil),
      knewLeader: (this.#home ? [this.#home] : running).every((member) => causeAt >= member.knowsLeaderSince),
    });
    this.#scene.check(truth === undefined, () => `false cause: ${failure()}, but ${truth}`);
    this.#end(call);
  }

  /** Call it regularly, to find the calls that do not end. */
  check(): void {
    this.#isOverloaded &&= this.#scene.agenda.now < this.dueFrom + OVERLOAD_QUIET_MS;
    for (const call of this.#pending) this.#checkTime(call);
  }

  #dueFrom({ name, isPlanned }: PendingCall): number {
    return isPlanned ? 0 : name === 'lock' ? this.locksDueFrom : this.dueFrom;
  }

  #end(call: PendingCall): void {
    const { now } = this.#scene.agenda;
    this.#checkTime(call);
    this.#pending.delete(call);
    const wasAffected = call.startedAt <= this.#faultEndedAt || now - call.startedAt > call.boundMs;
    if (wasAffected && call.boundMs < Infinity)
      this.longestRecoveryMs = Math.max(this.longestRecoveryMs, now - this.#faultEndedAt);
  }

  #checkTime(call: PendingCall): void {
    const { now } = this.#scene.agenda;
    this.#scene.check(now <= Math.max(call.startedAt, this.#dueFrom(call)) + call.boundMs, () => {
      const since = call.isPlanned
        ? 'during a planned change'
        : `${Math.round(now - this.#faultEndedAt)} ms after the last fault`;
      return `recovery: ${this.#describe(call)} has not succeeded after ${Math.round(now - call.startedAt)} ms, ${since}`;
    });
  }

  #describe({ name, startedAt }: PendingCall): string {
    return `the ${name} that ${this.#name} started at ${startedAt.toFixed(3)}`;
  }
}
