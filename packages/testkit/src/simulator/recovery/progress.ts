import { messageOf, must } from '../shared/violation.js';
import { refute } from './causes.js';
import type { Member, RecoveryScene } from './scene.js';

export interface PendingCall {
  readonly name: string;
  readonly startedAt: number;
  /** How long it may take in a healthy cluster. */
  readonly boundMs: number;
  readonly timeoutMs: number;
}

/** Checks that the calls of one client succeed in time, and that their errors are true. Methods throw {@link Violation}. */
export class Progress {
  /** The longest time from the end of a fault until the last call that it delayed or failed had ended. */
  longestRecoveryMs = 0;
  succeeded = 0;
  readonly #scene: RecoveryScene;
  readonly #name: string;
  readonly #home: Member | undefined;
  readonly #pending = new Set<PendingCall>();
  /** When the last fault stopped affecting this client, and when its time to recover ends. */
  #faultEndedAt = Infinity;
  #excusedUntil = 0;

  /** `home` is the member of an embedded client. */
  constructor(name: string, home: Member | undefined, scene: RecoveryScene) {
    this.#name = name;
    this.#home = home;
    this.#scene = scene;
  }

  /** From when calls must succeed. Infinite while a fault cuts the client off, or while there is no leader. */
  get dueFrom(): number {
    const { leadership, bounds } = this.#scene;
    return Math.max(this.#excusedUntil, leadership.electedAt + bounds.recoveryMs);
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

  start(name: string, boundMs: number, timeoutMs: number): PendingCall {
    const call = { name, startedAt: this.#scene.agenda.now, boundMs, timeoutMs };
    this.#pending.add(call);
    return call;
  }

  succeed(call: PendingCall): void {
    this.succeeded++;
    this.#end(call);
  }

  fail(call: PendingCall, error: unknown): void {
    const { leadership, members } = this.#scene;
    const { startedAt, timeoutMs, boundMs } = call;
    const failure = (): string => `${this.#describe(call)} fails with "${messageOf(error)}"`;
    this.#scene.note(failure);
    const wasHealthy = startedAt >= this.dueFrom;
    must(!wasHealthy || timeoutMs < boundMs, () => `recovery: ${failure()} in a healthy cluster`);
    const truth = refute(error, {
      wasHealthy,
      hadQuorum: startedAt >= leadership.quorumSince,
      knewLeader: (this.#home ? [this.#home] : members).every((member) => startedAt >= member.knowsLeaderSince),
    });
    must(truth === undefined, () => `false cause: ${failure()}, but ${truth}`);
    this.#end(call);
  }

  /** Call it regularly, to find the calls that do not end. */
  check(): void {
    if (this.#scene.agenda.now > this.dueFrom) for (const call of this.#pending) this.#checkTime(call);
  }

  #end(call: PendingCall): void {
    const { now } = this.#scene.agenda;
    this.#checkTime(call);
    this.#pending.delete(call);
    this.#scene.trace.fact(now * 1000);
    const wasAffected = call.startedAt <= this.#faultEndedAt || now - call.startedAt > call.boundMs;
    if (wasAffected) this.longestRecoveryMs = Math.max(this.longestRecoveryMs, now - this.#faultEndedAt);
  }

  #checkTime(call: PendingCall): void {
    const { now } = this.#scene.agenda;
    must(now <= Math.max(call.startedAt, this.dueFrom) + call.boundMs, () => {
      const since = `${Math.round(now - this.#faultEndedAt)} ms after the last fault`;
      return `recovery: ${this.#describe(call)} has not succeeded after ${Math.round(now - call.startedAt)} ms, ${since}`;
    });
  }

  #describe({ name, startedAt }: PendingCall): string {
    return `the ${name} that ${this.#name} started at ${startedAt.toFixed(3)}`;
  }
}
