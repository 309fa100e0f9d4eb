import { contextOf } from '@raft/core';
import type { CommandContext } from '@raft/core';
import { task } from '../kinds.js';
import type { Task } from '../kinds.js';
import type { Db, TaskRow } from './rows.js';
import { arrive, leaveTurn } from './turns.js';

/** A task with this many lost leases runs alone on its worker, so that a task that kills its process cannot kill its neighbors. */
const SUSPECT_CRASHES = 2;
const MAX_CRASHES_ALONE = 5;

type FollowUp = (this: CommandContext, db: Db, payload: unknown, outcome: unknown) => unknown;
export type Kind = Task<unknown, unknown>['settings'] & { readonly done?: FollowUp; readonly dead?: FollowUp };
/** The kinds that the leader's release has. */
export type Known = ReadonlyMap<string, Kind>;

export interface Ending {
  readonly success?: TaskRow['success'];
  /** False ends the retries. A number replaces the backoff, and uses no attempt. */
  readonly retry?: false | number | undefined;
  /** Leaves the follow-up to the alarm, so that the outcome is stored even if the follow-up throws. */
  readonly isParked?: boolean | undefined;
}

export const isSuspect = (row: TaskRow): boolean => (row.crashes ?? 0) >= SUSPECT_CRASHES;

export function admit(db: Db, id: string, row: TaskRow): void {
  row.state = arrive(db, id, row) ? 'blocked' : isSuspect(row) ? 'suspect' : 'ready';
}

export function remove(db: Db, id: string, row: TaskRow): void {
  db.tasks.delete(id);
  if (row.dedupe !== undefined) db.taskKeys.delete(row.dedupe);
  leaveTurn(db, row);
}

/** A running task keeps its row and its turn until its worker has stopped it. */
export function cancel(db: Db, id: string): boolean {
  const row = db.tasks.get(id);
  if (row?.state === 'running') row.isCanceled = true;
  if (row === undefined || row.state === 'running' || row.state === 'finishing') return false;
  remove(db, id, row);
  return true;
}

export function setLosses(row: TaskRow, losses: NonNullable<TaskRow['losses']>): void {
  row.losses = losses;
  row.crashes = losses.length;
}

/** The wait before the next attempt, after a failure that has been counted. */
export function backoffOf(known: Known, { failures = 1, kind }: TaskRow): number {
  const { max, min } = (known.get(kind) ?? task().settings).backoffMs;
  return Math.min(max, min * 2 ** (failures - 1)) * (1 - Math.random() / 2);
}

/** Decides what becomes of a task that no worker holds anymore. */
export function settle(db: Db, known: Known, id: string, row: TaskRow, ending: Ending): void {
  const { isParked, retry } = ending;
  // Changing a row before its deletion would cost another copy.
  const success = row.success ?? ending.success;
  const kind = known.get(row.kind);
  const { now } = contextOf(db);
  if (success === undefined && row.isCanceled) return remove(db, id, row);
  if (success !== undefined && kind !== undefined && !(isParked && kind.done))
    return finish(db, known, id, row, success);
  if (success !== undefined) row.success = success;
  delete row.claim;
  delete row.isAlone;
  // A leader that lacks the kind does not know its number of attempts, and cannot run its follow-ups.
  if (row.success !== undefined || retry === false || (row.failures ?? 0) >= (kind?.attempts ?? Infinity)) {
    Object.assign(row, { state: 'finishing', dueAt: now + 1 });
    if (kind !== undefined && !isParked) finish(db, known, id, row);
  } else if (retry !== undefined) Object.assign(row, { state: 'retrying', dueAt: now + Math.ceil(retry) });
  else if (row.state !== 'retrying') admit(db, id, row);
}

/** Runs the follow-up. If it throws, the whole command changes nothing. */
function finish(db: Db, known: Known, id: string, row: TaskRow, success = row.success): void {
  const kind = known.get(row.kind);
  if (kind === undefined) throw new Error(`this release lacks the task kind ${row.kind}`);
  if (success !== undefined) remove(db, id, row);
  else {
    row.state = 'dead';
    leaveTurn(db, row);
    delete row.turn;
  }
  const followUp = success === undefined ? kind.dead : kind.done;
  // A dead task keeps its row, so its follow-up must not change the payload in place.
  const payload = success === undefined && followUp ? copyOfPayload(db, row) : row.payload;
  const returned = followUp?.call(contextOf(db), db, payload, success ? resultOf(success) : row.error);
  if (typeof (returned as PromiseLike<unknown> | undefined)?.then !== 'function') return;
  Promise.resolve(returned).catch(() => 'reported below');
  throw new TypeError(`a follow-up of ${row.kind} returned a promise, but must be synchronous`);
}

/** `set` copies with the definition's codec, and a row that the same command deletes is never stored. */
function copyOfPayload(db: Db, row: TaskRow): unknown {
  const { payload } = db.tasks.set('', { ...row });
  db.tasks.delete('');
  return payload;
}

/** In place of an object that could not be stored, `done` gets one that throws when it is used. Most such follow-ups ignore it. */
function resultOf({ lost, result }: NonNullable<TaskRow['success']>): unknown {
  if (lost === undefined) return result;
  const fail = (): never => {
    throw new Error('the task has succeeded, but its result could not be stored; cancel the task');
  };
  return lost === 'object' ? new Proxy({}, new Proxy({}, { get: fail })) : fail();
}

export const deadlineOf = ({ dueAt, leaseEndsAt, state }: TaskRow): number | false | undefined =>
  state === 'running' ? leaseEndsAt : (state === 'delayed' || state === 'retrying' || state === 'finishing') && dueAt;

export function onDeadline(db: Db, known: Known, id: string, row: TaskRow): void {
  if (row.state === 'finishing') return finish(db, known, id, row);
  if (row.state !== 'running') return admit(db, id, row);
  const wasAlone = row.isAlone === true;
  // Otherwise the task had not started: its worker was waiting for other tasks to end.
  if (wasAlone || !isSuspect(row)) setLosses(row, [...(row.losses ?? []), { claim: row.claim!, wasAlone }]);
  row.error = 'the lease expired: the worker crashed, stalled or was cut off';
  const isPoison = row.losses!.filter((loss) => loss.wasAlone).length >= MAX_CRASHES_ALONE;
  settle(db, known, id, row, { isParked: true, retry: isPoison ? false : undefined });
}
