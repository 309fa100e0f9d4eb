import { wallTimeOf } from '../../clock.js';
import type { Timer } from '../../clock.js';
import { CommandRejectedError, InvalidArgumentError } from '../../errors.js';
import type { ChangeObserver, Changes, Scope } from '../../node/machine/changes.js';
import type { AttachContext } from '../../state-machine.js';
import { Heap } from '../../util/heap.js';
import { describeThrown } from '../../util/thrown.js';

/** Changed objects are collected for at least this long, so that a busy object is looked at once for many commands. */
const MIN_COLLECT_MS = 10;
const MAX_COLLECT_MS = 1000;
/** A step that finishes its work is followed by this many times as long without one, which limits the cost of a slow `at`. */
const REST_FACTOR = 4;
const SLICE_MS = 5;
const MAX_IN_FLIGHT = 500;
const MIN_RETRY_MS = 100;
const MAX_RETRY_MS = 60_000;
/** How soon a jump of the wall clock is noticed, and a proposal is repeated that did not reach the state machine. */
const POLL_MS = 1000;
/** A deadline that has not moved after this many runs is reported. */
const STUCK_RUNS = 5;
/** A deadline that moves, but is still in the past after this many runs in a row, is reported and slowed down. */
const RUNAWAY_RUNS = 1000;

export interface AlarmSource {
  isEnabled(): boolean;
  keys(): string[];
  /** Infinity if the object has no deadline, or does not exist. */
  deadlineOf(key: string): number;
  commandOf(key: string): unknown;
}

interface Alarm {
  readonly key: string;
  deadline: number;
  /** When to propose the command. Later than the deadline for a retry, and earlier if the deadline has been postponed. */
  dueAt: number;
  /** How often the command has been applied without moving the deadline. */
  runs: number;
  /** How often in a row it has moved the deadline to a time that had already passed. */
  readonly overdueRuns: number;
  /** The position in the heap, or undefined while the command is in flight. */
  position: number | undefined;
}

/** Runs the alarms while the node leads. Returns the function that stops them. */
export function attachAlarms(context: AttachContext, changes: Changes, source: AlarmSource): () => void {
  let alarms: LeaderAlarms | undefined;
  let isLeader = false;
  const restart = (): void => {
    alarms?.stop();
    alarms = isLeader && source.isEnabled() ? new LeaderAlarms(context, source) : undefined;
  };
  const setRole = ({ role }: { readonly role: string }): void => {
    isLeader = role === 'leader';
    restart();
  };
  const observer: ChangeObserver = { changed: (scope) => alarms?.changed(scope), allChanged: restart };
  const unsubscribe = context.node.on('role', setRole);
  changes.observers.add(observer);
  setRole(context.node.status());
  return () => {
    unsubscribe();
    changes.observers.delete(observer);
    setRole({ role: 'stopped' });
  };
}

/** The leader's index of deadlines. It is derived from the state, so nothing here is stored or has to be deterministic. */
class LeaderAlarms {
  readonly #context: AttachContext;
  readonly #source: AlarmSource;
  readonly #byKey = new Map<string, Alarm>();
  readonly #heap = new Heap<Alarm>(
    (a, b) => a.dueAt < b.dueAt,
    (alarm, position) => (alarm.position = position),
  );
  /** The objects that existed at the start and have not been looked at. Undefined before the first step. */
  #unseen: string[] | undefined;
  readonly #changed = new Set<string>();
  #collectMs = MIN_COLLECT_MS;
  #inFlight = 0;
  #lastWallNow = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #wakeAt = Number.POSITIVE_INFINITY;
  #isStopped = false;
  #loggedAt = Number.NEGATIVE_INFINITY;
  #unlogged = 0;

  constructor(context: AttachContext, source: AlarmSource) {
    this.#context = context;
    this.#source = source;
    this.#wakeIn(0);
  }

  changed(scope: Scope): void {
    if (typeof scope !== 'string') return;
    if (this.#changed.size === 0) this.#wakeIn(this.#collectMs);
    this.#changed.add(scope);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #wakeIn(delayMs: number): void {
    const { clock } = this.#context;
    const at = clock.now() + delayMs;
    if (at >= this.#wakeAt || this.#isStopped) return;
    this.#timer?.cancel();
    this.#wakeAt = at;
    this.#timer = clock.setTimer(at, () => this.#step());
  }

  #step(): void {
    const { clock } = this.#context;
    const startedAt = clock.now();
    const unseen = (this.#unseen ??= this.#source.keys().toReversed());
    this.#wakeAt = Number.POSITIVE_INFINITY;
    for (const key of this.#changed) {
      this.#changed.delete(key);
      this.#update(key);
      if (clock.now() > startedAt + SLICE_MS) break;
    }
    const refreshedAt = clock.now();
    this.#collectMs = Math.min(MAX_COLLECT_MS, Math.max(MIN_COLLECT_MS, REST_FACTOR * (refreshedAt - startedAt)));
    while (unseen.length > 0 && clock.now() <= refreshedAt + SLICE_MS) this.#update(unseen.pop()!);
    // The log has whole milliseconds.
    const now = Math.floor(this.#wallNow());
    while (this.#inFlight < MAX_IN_FLIGHT && (this.#heap.first?.dueAt ?? Infinity) <= now) {
      const alarm = this.#heap.first!;
      this.#heap.remove(0);
      if (alarm.deadline > now) this.#schedule(alarm.key, alarm.deadline, alarm.deadline, 0);
      else this.#propose(alarm);
    }
    if (this.#changed.size > 0 || unseen.length > 0) return this.#wakeIn(0);
    if (this.#heap.first === undefined || this.#inFlight >= MAX_IN_FLIGHT) return;
    const delayMs = Math.ceil(this.#heap.first.dueAt - now);
    this.#wakeIn(clock.wallNow === undefined ? delayMs : Math.min(delayMs, POLL_MS));
  }

  /** A retry that was scheduled before the clock stepped back would wait for the size of that step, so it starts over. */
  #wallNow(): number {
    const now = wallTimeOf(this.#context.clock);
    if (now < this.#lastWallNow) {
      for (const alarm of this.#byKey.values()) {
        if (alarm.position === undefined || alarm.dueAt <= alarm.deadline) continue;
        this.#heap.remove(alarm.position);
        this.#schedule(alarm.key, alarm.deadline, alarm.deadline, 0);
      }
    }
    return (this.#lastWallNow = now);
  }

  #update(key: string): void {
    const alarm = this.#byKey.get(key);
    // The object is looked at again when its command has finished.
    if (alarm !== undefined && alarm.position === undefined) return;
    const deadline = this.#deadlineOf(key);
    if (deadline === (alarm?.deadline ?? Infinity)) return;
    // Most writes postpone a deadline, as for a timeout. The heap can wait until the old one passes.
    if (alarm !== undefined && alarm.dueAt <= alarm.deadline && alarm.deadline < deadline && deadline < Infinity)
      return void (alarm.deadline = deadline);
    if (alarm !== undefined) this.#heap.remove(alarm.position!);
    this.#schedule(key, deadline, deadline, 0);
  }

  #schedule(key: string, deadline: number, dueAt: number, runs: number, overdueRuns = 0): void {
    if (deadline === Infinity) return void this.#byKey.delete(key);
    const alarm: Alarm = { key, deadline, dueAt, runs, overdueRuns, position: undefined };
    this.#byKey.set(key, alarm);
    this.#heap.add(alarm);
  }

  #deadlineOf(key: string): number {
    try {
      return this.#source.deadlineOf(key);
    } catch (error) {
      this.#report(key, error);
      return Infinity;
    }
  }

  #propose(alarm: Alarm): void {
    const { logger, node } = this.#context;
    alarm.position = undefined;
    this.#inFlight++;
    node.propose(this.#source.commandOf(alarm.key)).then(
      () => this.#finish(alarm, 'returned'),
      (error: unknown) => {
        // A command that waited for a switch may not fit the new version, which has scheduled its own alarms.
        if (this.#isStopped) return;
        const isOwnFault = error instanceof CommandRejectedError || error instanceof InvalidArgumentError;
        if (isOwnFault) this.#report(alarm.key, error);
        // The node already reports why it cannot commit.
        else logger('debug', `failed to propose an alarm: ${describeThrown(error)}`, { error });
        this.#finish(alarm, isOwnFault ? 'threw' : 'unknown');
      },
    );
  }

  #finish(alarm: Alarm, outcome: 'returned' | 'threw' | 'unknown'): void {
    if (this.#isStopped) return;
    const { key } = alarm;
    this.#inFlight--;
    this.#wakeIn(0);
    const deadline = this.#deadlineOf(key);
    const now = this.#wallNow();
    // This also covers a clock that has stepped back since the proposal.
    if (deadline > now) return this.#schedule(key, deadline, deadline, 0);
    if (deadline !== alarm.deadline) {
      const overdueRuns = alarm.overdueRuns + 1;
      if (overdueRuns === RUNAWAY_RUNS)
        this.#report(
          key,
          new Error(
            `its deadline is still in the past after ${overdueRuns} runs; set it from this.now, in milliseconds`,
          ),
        );
      return this.#schedule(key, deadline, overdueRuns < RUNAWAY_RUNS ? deadline : now + MIN_RETRY_MS, 0, overdueRuns);
    }
    if (outcome === 'unknown') return this.#schedule(key, deadline, now + POLL_MS, alarm.runs, alarm.overdueRuns);
    const runs = alarm.runs + 1;
    if (outcome === 'returned' && runs === STUCK_RUNS)
      this.#report(
        key,
        new Error(`its deadline has not moved after ${runs} runs; alarm.run must handle everything that is due`),
      );
    this.#schedule(
      key,
      deadline,
      now + Math.min(MAX_RETRY_MS, MIN_RETRY_MS * 2 ** alarm.runs),
      runs,
      alarm.overdueRuns,
    );
  }

  /** Logs at most once per second, because one bug can affect every object. */
  #report(key: string, error: unknown): void {
    const { clock, logger } = this.#context;
    if (clock.now() < this.#loggedAt + POLL_MS) return void this.#unlogged++;
    const others = this.#unlogged > 0 ? ` (and ${this.#unlogged} more failures since the last message)` : '';
    const subject = key === '' ? 'the alarm' : `the alarm of ${JSON.stringify(key)}`;
    logger('error', `${subject} failed: ${describeThrown(error)}${others}`, { event: 'alarm_failed', key, error });
    [this.#loggedAt, this.#unlogged] = [clock.now(), 0];
  }
}
