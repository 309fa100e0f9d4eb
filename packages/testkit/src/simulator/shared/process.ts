import type { Clock, Timer } from '@raft/core';
import type { EventQueue, ScheduledEvent } from './event-queue.js';
import type { Rng, Range } from './rng.js';

export interface ProcessProfile {
  /** Speed of the process's clock relative to virtual time. */
  readonly clockRate: number;
  /** Delay between an event and the event-loop iteration that handles it, in milliseconds. */
  readonly turnDelayMs: Range;
}

/**
 * After a pause, an event loop runs the expired timers first, then the handlers of received data, then deferred tasks.
 */
const order = { timer: 0, arrival: 1, deferred: 2 } as const;
export type Kind = keyof typeof order;

interface Alarm {
  readonly at: number;
  readonly ring: () => void;
  scheduled: ScheduledEvent | undefined;
}

/** One process of a node, with its monotonic clock and its event loop. It can be paused, suspended and killed. */
export class Process implements Clock {
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #profile: ProcessProfile;
  readonly #ran: (() => void) | undefined;
  readonly #alarms = new Set<Alarm>();
  /** The clock's value at virtual time 0. */
  #offset: number;
  readonly #wallStart: number;
  /** Lower bound that keeps the clock from going backward or reading earlier than a timer that has fired. */
  #floor = 0;
  #held: { readonly kind: Kind; readonly task: () => void }[] = [];
  isAlive = true;
  isPaused = false;
  /** Virtual time at which the clock stopped; undefined: it runs. */
  #suspendedAt: number | undefined;
  /** Virtual time at which the last call of `block` ends. */
  #blockedUntil = 0;
  #unblock: ScheduledEvent | undefined;
  /** Number of deferred tasks that have not run. */
  #deferred = 0;
  /** Number of pauses so far; identifies the current one. */
  pauses = 0;

  /** `ran` is called after each task. */
  constructor(agenda: EventQueue, rng: Rng, profile: ProcessProfile, ran?: () => void) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#profile = profile;
    this.#ran = ran;
    const start = rng.between(0, 100_000);
    this.#offset = start - agenda.now * profile.clockRate;
    this.#wallStart = start * 1e7;
  }

  get isRunning(): boolean {
    return this.isAlive && !this.isPaused;
  }

  /** Whether the process only waits for timers and I/O. */
  get isIdle(): boolean {
    return this.isRunning && this.blockedMs === 0 && this.#deferred === 0;
  }

  /** How far the current task is ahead of virtual time, because it has called {@link block}. */
  get blockedMs(): number {
    return Math.max(0, this.#blockedUntil - this.#agenda.now);
  }

  now(): number {
    const at = this.#suspendedAt ?? this.#agenda.now;
    this.#floor = Math.max(this.#floor, this.#offset + at * this.#profile.clockRate);
    return this.#floor;
  }

  /** A run with a versioned definition replaces this method with a clock that jumps. */
  wallNow(): number {
    return this.steadyNow();
  }

  /** A clock that never jumps, and continues while the machine is suspended. */
  steadyNow(): number {
    return this.#wallStart + this.#agenda.now * this.#profile.clockRate;
  }

  /**
   * The wall clock that the state machine sees. It differs by years between processes, and runs a thousand times as
   * fast as {@link Process.now}, so that a lease of seconds expires within a run.
   */
  wallTime(): number {
    return Math.floor(this.#wallStart + this.now() * 1000);
  }

  setTimer(at: number, task: () => void): Timer {
    const ring = (): void => {
      this.#alarms.delete(alarm);
      this.#floor = Math.max(this.#floor, at);
      this.run('timer', () => {
        if (!cancelled) task();
      });
    };
    let cancelled = false;
    const alarm: Alarm = { at, ring, scheduled: undefined };
    this.#alarms.add(alarm);
    this.#arm(alarm);
    return {
      cancel: () => {
        cancelled = true;
        alarm.scheduled?.cancel();
        this.#alarms.delete(alarm);
      },
    };
  }

  /** Never resolves if the process exits first. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.setTimer(this.now() + ms, resolve));
  }

  defer(task: () => void): void {
    this.#deferred++;
    const run = (): void => {
      this.#deferred--;
      task();
    };
    this.#agenda.after(this.#rng.within(this.#profile.turnDelayMs), () => this.run('deferred', run));
  }

  /** Runs a task immediately, or after the current pause. The task is dropped if the process has exited. */
  run(kind: Kind, task: () => void): void {
    if (!this.isAlive) return;
    if (this.isPaused || this.blockedMs > 0) {
      this.#held.push({ kind, task });
      return;
    }
    task();
    this.#ran?.();
  }

  /**
   * Makes the current task take this long. Virtual time cannot pass while code runs, so the clock moves ahead, and no other task
   * runs until virtual time has caught up.
   */
  block(ms: number): void {
    this.#floor = this.now() + ms * this.#profile.clockRate;
    this.#blockedUntil = this.#agenda.now + this.blockedMs + ms;
    this.pauses++;
    this.#unblock?.cancel();
    this.#unblock = this.#agenda.at(this.#blockedUntil, () => this.#release());
  }

  pause(): void {
    this.isPaused = true;
    this.pauses++;
  }

  /** Pauses the process as a suspended machine does: its clock stops too. */
  suspend(): void {
    this.pause();
    this.#suspendedAt = this.#agenda.now;
    for (const alarm of this.#alarms) alarm.scheduled?.cancel();
  }

  resume(): void {
    this.isPaused = false;
    if (this.#suspendedAt !== undefined) {
      this.#offset -= (this.#agenda.now - this.#suspendedAt) * this.#profile.clockRate;
      this.#suspendedAt = undefined;
      for (const alarm of this.#alarms) this.#arm(alarm);
    }
    this.#release();
  }

  #release(): void {
    const held = this.#held.sort((a, b) => order[a.kind] - order[b.kind]);
    this.#held = [];
    for (const { kind, task } of held) this.#agenda.after(0, () => this.run(kind, task));
  }

  /** Moves the clock forward, as happens when a machine wakes from sleep. */
  jump(ms: number): void {
    this.#offset += ms;
    for (const alarm of this.#alarms) {
      alarm.scheduled?.cancel();
      this.#arm(alarm);
    }
  }

  kill(): void {
    this.isAlive = false;
    this.#held = [];
    for (const alarm of this.#alarms) alarm.scheduled?.cancel();
    this.#alarms.clear();
  }

  #arm(alarm: Alarm): void {
    if (this.#suspendedAt !== undefined) return;
    alarm.scheduled = this.#agenda.at((alarm.at - this.#offset) / this.#profile.clockRate, alarm.ring);
  }
}
