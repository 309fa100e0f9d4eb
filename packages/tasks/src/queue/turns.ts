import type { KeyedRow } from '@raft/core';
import type { Db, TaskRow } from './rows.js';

// Each task with a serial key has a row in `taskKeys`, its turn. The key of that row is the quoted serial key, the due time and a
// counter. Only the task with the first turn can run. A task for next week sorts last, so it blocks nothing until then.

const DIGITS = 16;
const digits = (value: number): string => `${value}`.padStart(DIGITS, '0');
const dueAtOf = (turn: string): number => Number(turn.slice(-2 * DIGITS, -DIGITS));

type Turn = KeyedRow<{ id: string; lastDueAt?: number }>;

const endOf = (db: Db, prefix: string, reverse = false): Turn | undefined =>
  db.taskKeys.list({ from: prefix, before: `${prefix}:`, reverse, limit: 1 }).items[0];

export function takeTurn(db: Db, id: string, row: TaskRow): void {
  if (row.serialKey === undefined) return;
  const key = JSON.stringify(row.serialKey);
  const first = endOf(db, key);
  const lastDueAt = first?.row.lastDueAt ?? 0;
  // `lastDueAt` outlives the tasks that set it, so ignore it if the first turn is later.
  const mayBeDue = first !== undefined && dueAtOf(first.key) <= lastDueAt;
  // If the clock has gone back, a new task must not pass those that are due, one of which may be running.
  const prefix = key + digits(mayBeDue ? Math.max(row.dueAt, lastDueAt) : row.dueAt);
  const last = first && endOf(db, prefix, true);
  row.turn = prefix + digits(last ? Number(last.key.slice(-DIGITS)) + 1 : 0);
  db.taskKeys.insert(row.turn, { id });
}

/** Records that a task is due, and returns whether an earlier turn blocks it. */
export function arrive(db: Db, { serialKey, turn }: TaskRow): boolean {
  if (turn === undefined) return false;
  const key = JSON.stringify(serialKey);
  let first = endOf(db, key)!;
  if (first.key !== turn && isOrphan(db, first)) {
    passTurn(db, key, first.key, turn);
    first = endOf(db, key)!;
  }
  first.row.lastDueAt = Math.max(first.row.lastDueAt ?? 0, dueAtOf(turn));
  return first.key !== turn;
}

/** Unblocks the next task, if any. */
export function leaveTurn(db: Db, { serialKey, turn }: TaskRow): void {
  if (turn !== undefined) passTurn(db, JSON.stringify(serialKey), turn);
}

/** Whether the application has deleted this turn's task directly. Unlike `get`, `count` does not copy the payload. */
const isOrphan = (db: Db, { row: { id } }: Turn): boolean => db.tasks.count({ from: id, before: `${id}\0` }) === 0;

/** Deletes a turn, and the orphans that would then be first. The task of `arriving` may not have its row yet. */
function passTurn(db: Db, key: string, turn: string, arriving?: string): void {
  let { lastDueAt = 0 } = db.taskKeys.get(turn)!;
  db.taskKeys.delete(turn);
  let first = endOf(db, key);
  while (first !== undefined && first.key !== arriving && isOrphan(db, first)) {
    lastDueAt = Math.max(lastDueAt, first.row.lastDueAt ?? 0);
    db.taskKeys.delete(first.key);
    [first] = db.taskKeys.list({ from: first.key, before: `${key}:`, limit: 1 }).items;
  }
  if (first === undefined) return;
  first.row.lastDueAt = Math.max(first.row.lastDueAt ?? 0, lastDueAt);
  if (first.key === arriving) return;
  const next = db.tasks.get(first.row.id)!;
  if (next.state === 'blocked') next.state = 'ready';
}
