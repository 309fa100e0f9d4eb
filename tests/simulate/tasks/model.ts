import type { Sync, Synced } from '@raft/tasks';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { ATTEMPTS } from './application.js';
import type { Job } from './application.js';
import { SECRET } from './worker.js';
import type { Run } from './worker.js';
import type { Recorded } from './world.js';

const SUSPECT_LOSSES = 2;
const MAX_LOSSES_ALONE = 5;

/** A committed claim of a task. */
interface Lease {
  readonly isSuspect: boolean;
  /** Whether the cluster has allowed the worker to start a suspect. */
  isAlone?: true;
  isReported?: true;
  isReleased?: true;
  failure?: Run['failure'];
}

export interface Task {
  readonly id: string;
  readonly job: Job;
  state: 'open' | 'done' | 'dead' | 'deleted';
  /** The virtual time of the last `enqueue` that returned this task. */
  updatedAt: number;
  dueAt: number;
  /** `maybe` if its time has come, but no alarm or claim has shown that the queue has noticed. */
  isDue: 'no' | 'maybe' | 'yes';
  /** The open tasks with the same serial key that must end before this one starts. */
  predecessors: Set<Task>;
  /** By claim, since the last redrive. */
  leases: Map<number, Lease>;
  wasClaimed?: true;
  /** Whether it has been claimed since it last became due. */
  hasTurn?: boolean;
  isCanceled?: boolean;
  isSuccessAccepted?: true;
}

/** Follows a committed history, and fails at the first event that breaks a rule. It never sees the rows of the queue. */
export class Model {
  readonly tasks: Map<string, Task> = new Map();
  /** The committed claims and reports, as a task's id and a claim. */
  readonly claimed: Set<string> = new Set();
  readonly reported: Set<string> = new Set();
  readonly #byName = new Map<string, Task>();
  readonly #runs: Map<string, Run>;
  readonly #count: (situation: string) => void;
  /** The time of the last command. */
  #now = 0;

  constructor(runs: readonly Run[], count: (situation: string) => void) {
    this.#runs = new Map(runs.map((run) => [`${run.id} ${run.claim}`, run]));
    this.#count = count;
  }

  apply(event: Recorded): void {
    this.#setTime(event.now);
    if (event.type === 'enqueue') this.#enqueue(event.id, event.job, event);
    else if (event.type === 'alarm') this.#alarm(this.tasks.get(event.id)!);
    else if (event.type === 'cancel') this.#cancel(this.tasks.get(event.id), event.isDeleted);
    else if (event.type === 'redrive') this.#redrive(this.tasks.get(event.id)!, event.now);
    else if (event.type === 'done') this.#done(this.#byName.get(event.name)!, event.claim);
    else if (event.type === 'dead') this.#dead(this.#byName.get(event.name)!, event.error);
    else if (event.type === 'call') this.#call(event.call);
    else if (event.type === 'response') this.#response(event.call, event.response);
  }

  #open(): Task[] {
    return [...this.tasks.values()].filter(({ state }) => state === 'open');
  }

  #setTime(now: number): void {
    if (now < this.#now) this.#count('commandsAfterClockWentBack');
    for (const task of now === this.#now ? [] : this.tasks.values()) {
      if (task.isDue === 'no' && task.dueAt <= now) task.isDue = 'maybe';
      // If the queue has not noticed it yet, the task becomes due again later.
      else if (task.isDue === 'maybe' && now < this.#now) this.#unorder(task);
    }
    this.#now = now;
  }

  #alarm(task: Task): void {
    must(task.isDue !== 'no', () => `the alarm of ${task.job.name} runs ${task.dueAt - this.#now} ms early`);
    task.isDue = 'yes';
  }

  #enqueue(id: string, job: Job, { at, now }: Recorded): void {
    const dueAt = now + (job.delayMs ?? 0);
    const isTwin = (other: Task): boolean =>
      !other.wasClaimed && other.job.kind === job.kind && other.job.dedupeKey === job.dedupeKey;
    const twin = job.dedupeKey === undefined ? undefined : this.#open().find(isTwin);
    must(this.tasks.get(id) === twin, () => `enqueuing ${job.name} returns ${id}, but its twin is ${twin?.id}`);
    if (twin === undefined) {
      const position = { dueAt, isDue: 'no', predecessors: new Set<Task>() } as const;
      const task: Task = { id, job, state: 'open', updatedAt: at, ...position, leases: new Map() };
      this.tasks.set(id, task);
      this.#byName.set(job.name, task);
      return this.#schedule(task, dueAt);
    }
    this.#count('enqueuesDeduplicated');
    twin.updatedAt = at;
    if (dueAt >= twin.dueAt || twin.isDue === 'yes') return;
    this.#count('twinsMovedEarlier');
    // If the clock has gone back, the twin may or may not be due already, so its position is unknown.
    if (twin.isDue === 'no') return this.#schedule(twin, dueAt);
    this.#unorder(twin);
    twin.dueAt = Number.NaN;
  }

  #unorder(task: Task): void {
    task.predecessors.clear();
    for (const other of this.tasks.values()) other.predecessors.delete(task);
  }

  /** Orders the task among those with its serial key, as far as the rules do. */
  #schedule(task: Task, dueAt: number): void {
    this.#unorder(task);
    Object.assign(task, { dueAt, isDue: dueAt <= this.#now ? 'yes' : 'no' });
    if (task.job.serialKey === undefined) return;
    for (const other of this.#open()) {
      if (other === task || other.job.serialKey !== task.job.serialKey) continue;
      if (other.isDue === 'yes' || other.dueAt <= dueAt) task.predecessors.add(other);
      else if (other.isDue === 'no') other.predecessors.add(task);
    }
  }

  #cancel(task: Task | undefined, isDeleted: boolean): void {
    if (task === undefined || task.state === 'done' || task.state === 'deleted')
      return must(!isDeleted, () => 'cancel deletes a task that does not exist');
    this.#count(isDeleted ? 'canceledWhileWaiting' : 'canceledWhileRunning');
    must(isDeleted || task.wasClaimed === true, () => `cancel keeps ${task.job.name}, which has not started`);
    must(!isDeleted || !task.isSuccessAccepted, () => `cancel deletes ${task.job.name}, which has succeeded`);
    if (isDeleted) task.state = 'deleted';
    else task.isCanceled = true;
  }

  #redrive(task: Task, now: number): void {
    task.leases = new Map();
    if (task.state !== 'dead') return;
    this.#count('redrives');
    Object.assign(task, { state: 'open', hasTurn: false });
    this.#schedule(task, now);
  }

  #done(task: Task, claim: number | undefined): void {
    const { id, job, state, updatedAt } = task;
    must(state === 'open', () => `the follow-up of ${job.name} commits, although the task is ${state}`);
    const runs = [...this.#runs.values()].filter((run) => run.id === id);
    const isSource = (run: Run): boolean => run.hasSucceeded === true && run.claim === (claim ?? run.claim);
    must(runs.some(isSource), () => `${job.name} is done with a result that no handler has returned`);
    must(runs.at(-1)!.startedAt >= updatedAt, () => `${job.name} is done, but has not run since its last update`);
    this.#count(claim === undefined ? 'doneWithoutResult' : 'done');
    task.state = 'done';
  }

  /** Whether the task has used its attempts, or lost enough leases, so that it is dead as soon as its follow-up commits. */
  #causeOfDeath({ leases }: Task): string | undefined {
    const all = [...leases.values()];
    if (all.some(({ failure }) => failure === 'fatal')) return 'deadByFatalError';
    if (all.filter(({ failure }) => failure !== undefined).length >= ATTEMPTS) return 'deadByFailures';
    const crashes = all.filter(({ isAlone, isReported }) => isAlone && !isReported);
    return crashes.length >= MAX_LOSSES_ALONE ? 'deadByCrashes' : undefined;
  }

  #dead(task: Task, error: string): void {
    const { job, state } = task;
    must(state === 'open', () => `${job.name} becomes dead, although it is ${state}`);
    must(!task.isSuccessAccepted, () => `${job.name} becomes dead after its success`);
    must(!error.includes(SECRET), () => `the message of an ordinary error of ${job.name} is stored`);
    const cause = this.#causeOfDeath(task);
    must(cause !== undefined, () => `${job.name} is dead without enough failures or crashes: ${error}`);
    this.#count(cause);
    Object.assign(task, { state: 'dead', isCanceled: false, isDue: 'maybe', dueAt: Number.NaN });
    this.#unorder(task);
  }

  #call({ release, reports }: Sync): void {
    for (const { claim, id, success } of reports) {
      this.reported.add(`${id} ${claim}`);
      const task = this.tasks.get(id);
      if (success !== undefined && task?.state === 'dead') {
        this.#count('successesAfterDeath');
        Object.assign(task, { state: 'open', hasTurn: false });
      }
      // A canceled task is deleted when its lease expires.
      if (success !== undefined && task?.state === 'open' && task.wasClaimed && !task.isCanceled)
        task.isSuccessAccepted = true;
      if (task?.state !== 'open' || !task.hasTurn) continue;
      const lease = task.leases.get(claim);
      if (lease !== undefined && claim !== [...task.leases.keys()].at(-1)) this.#count('reportsAfterNextClaim');
      if (lease === undefined || this.#causeOfDeath(task) === 'deadByCrashes') continue;
      Object.assign(lease, { isReported: true, failure: this.#runs.get(`${id} ${claim}`)?.failure });
    }
    for (const { leases } of release === undefined ? [] : this.#open()) {
      if (!leases.has(release!)) continue;
      leases.get(release!)!.isReleased = true;
      this.#count('claimsReleased');
    }
  }

  #response({ renew = [], take }: Sync, { claimed, renewed }: Synced): void {
    renewed.forEach((status, at) => {
      const { claim, id, isAlone } = renew[at]!;
      if (status !== 'held' || !isAlone) return;
      const task = this.tasks.get(id)!;
      this.#checkStart(task);
      task.leases.get(claim)!.isAlone = true;
      this.#count('suspectsStarted');
    });
    for (const [id, , , isSuspect] of claimed) {
      const task = this.tasks.get(id)!;
      this.#checkStart(task);
      this.#checkSuspicion(task, isSuspect);
      this.#checkOrder(task);
      Object.assign(task, { wasClaimed: true, hasTurn: true, isDue: 'yes' });
      task.leases.set(take!.claim, { isSuspect });
      this.claimed.add(`${id} ${take!.claim}`);
    }
  }

  #checkStart({ dueAt, isCanceled, isDue, isSuccessAccepted, job, state }: Task): void {
    must(state === 'open', () => `${job.name} starts, although it is ${state}`);
    must(!isCanceled, () => `${job.name} starts after it was canceled`);
    must(!isSuccessAccepted, () => `${job.name} starts again after the cluster has accepted its success`);
    must(isDue !== 'no', () => `${job.name} starts ${dueAt - this.#now} ms early`);
  }

  /** A released claim may have expired first, and a suspect may have lost its lease before it started. Neither has to count. */
  #checkSuspicion({ job, leases }: Task, isSuspect: boolean): void {
    const lost = [...leases.values()].filter(({ isReported }) => !isReported);
    const certain = lost.filter((lease) => !lease.isReleased && (lease.isAlone ?? !lease.isSuspect));
    const isRight = isSuspect ? lost.length >= SUSPECT_LOSSES : certain.length < SUSPECT_LOSSES;
    must(isRight, () => `${job.name} is ${isSuspect ? '' : 'not '}a suspect after ${lost.length} lost leases`);
    if (lost.length > 0) this.#count('claimsAfterLostLease');
  }

  /** The model does not see when a canceled task ends. The handlers check that its successor does not overlap it. */
  #checkOrder(task: Task): void {
    const { name, serialKey } = task.job;
    if (serialKey === undefined) return;
    for (const other of this.#open()) {
      if (other === task || other.job.serialKey !== serialKey || other.isCanceled) continue;
      must(!other.hasTurn && !task.predecessors.has(other), () => `${name} starts before ${other.job.name} has ended`);
      this.#count('claimsWithSerialBacklog');
    }
  }
}
