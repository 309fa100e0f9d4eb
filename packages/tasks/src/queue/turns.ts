import type { KeyedRow } from '@raft/core';
import type { Db, TaskRow } from './rows.js';

// Each task with a serial key has a row in `taskKeys`, its turn. The key of that row is the quoted serial key, the due time and a
// counter. Only the task with the first turn can run. A task for next week sorts last, so it blocks nothing until then.

const DIGITS = 16;
const digits = (value: number): string => `${value}`.padStart(DIGITS, '0');

const endOf = (db: Db, prefix: string, reverse = false): KeyedRow<{ id: string; lastDueAt?: number }> | undefined =>
  db.taskKeys.list({ from: prefix, before: `${prefix}:`, reverse, limit: 1 }).items[0];

export function takeTurn(db: Db, id: string, row: TaskRow): void {
  if (row.serialKey === undefined) return;
  const key = JSON.stringify(row.serialKey);
  const first = endOf(db, key);
  // If the clock has gone back, a new task must not pass those that are due, one of which may be running.
  const prefix = key + digits(Math.max(row.dueAt, first?.row.lastDueAt ?? 0));
  const last = first && endOf(db, prefix, true);
  row.turn = prefix + digits(last ? Number(last.key.slice(-DIGITS)) + 1 : 0);
  db.taskKeys.insert(row.turn, { id });
}

/** Records that a task is due, and returns whether an earlier turn blocks it. */
export function arrive(db: Db, { serialKey, turn }: TaskRow): boolean {
  if (turn === undefined) return false;
  const first = endOf(db, JSON.stringify(serialKey))!;
  first.row.lastDueAt = Math.max(first.row.lastDueAt ?? 0, Number(turn.slice(-2 * DIGITS, -DIGITS)));
  return first.key !== turn;
}

/** Unblocks the next task, if any. */
export function leaveTurn(db: Db, { serialKey, turn }: TaskRow): void {
  if (turn === undefined) return;
  const { lastDueAt = 0 } = db.taskKeys.get(turn)!;
  db.taskKeys.delete(turn);
  const first = endOf(db, JSON.stringify(serialKey))?.row;
  if (first === undefined) return;
  first.lastDueAt = Math.max(first.lastDueAt ?? 0, lastDueAt);
  const next = db.tasks.get(first.id)!;
  if (next.state === 'blocked') next.state = 'ready';
}
