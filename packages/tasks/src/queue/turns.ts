import { contextOf } from '@raft/core';
import type { KeyedRow } from '@raft/core';
import type { Db, KeyRow, TaskRow } from './rows.js';

// A serial key with tasks has a row in `taskKeys`, its line, which names the one task that can run. Each other task has a row
// there too, its turn, whose key is the quoted serial key, an epoch, the due time and a count. The epoch grows when the line sees the
// time go back, so the turns sort in the order in which their tasks became due. A delayed task has no epoch until its alarm runs.

const DIGITS = 16;
const NO_EPOCH = '9'.repeat(DIGITS);
const digits = (value: number): string => `${value}`.padStart(DIGITS, '0');
const dueAtOf = (turn: string): number => Number(turn.slice(-2 * DIGITS, -DIGITS));
const inEpoch = (key: string, { epoch }: Line, turn: string): string => key + digits(epoch) + turn.slice(-2 * DIGITS);

type Line = KeyRow & Required<Pick<KeyRow, 'epoch' | 'time' | 'count'>>;
type Turn = KeyedRow<Required<Pick<KeyRow, 'id'>>>;

function lineOf(db: Db, key: string): Line {
  const { now } = contextOf(db);
  const line = (db.taskKeys.get(key) ?? db.taskKeys.set(key, { epoch: 0, time: now, count: 0 })) as Line;
  if (now < line.time) line.epoch++;
  line.time = now;
  return line;
}

export function takeTurn(db: Db, id: string, row: TaskRow): void {
  if (row.serialKey === undefined) return;
  const key = JSON.stringify(row.serialKey);
  const line = lineOf(db, key);
  const isDue = row.dueAt <= line.time;
  const count = line.count++;
  row.turn =
    isDue && count === 0 ? key : key + (isDue ? digits(line.epoch) : NO_EPOCH) + digits(row.dueAt) + digits(count);
  if (row.turn === key) line.id = id;
  else db.taskKeys.insert(row.turn, { id });
}

/** Records that a task is due, and returns whether another task blocks it. */
export function arrive(db: Db, id: string, row: TaskRow): boolean {
  const key = JSON.stringify(row.serialKey);
  if (row.turn === undefined || row.turn === key) return false;
  const line = lineOf(db, key);
  if (row.turn.startsWith(NO_EPOCH, key.length)) {
    db.taskKeys.delete(row.turn);
    db.taskKeys.insert((row.turn = inEpoch(key, line, row.turn)), { id });
  }
  advance(db, key, line, id);
  if (line.id === id) row.turn = key;
  return line.id !== id;
}

/** Unblocks the next task, if any. */
export function leaveTurn(db: Db, { serialKey, turn }: TaskRow): void {
  if (turn === undefined) return;
  const key = JSON.stringify(serialKey);
  const line = lineOf(db, key);
  if (turn === key) delete line.id;
  else db.taskKeys.delete(turn);
  advance(db, key, line);
}

/** Gives a free line to the first task that is due. The task `arriving` may not have its row yet, so its caller updates it. */
function advance(db: Db, key: string, line: Line, arriving?: string): void {
  // The application may have deleted a task directly. Unlike `get`, `count` does not copy the payload.
  const exists = (id: string): boolean => id === arriving || db.tasks.count({ from: id, before: `${id}\0` }) > 0;
  function firstOf(from: string, before: string): Turn | undefined {
    for (;;) {
      const [turn] = db.taskKeys.list({ from, before, limit: 1 }).items as Turn[];
      if (turn === undefined || exists(turn.row.id)) return turn;
      db.taskKeys.delete((from = turn.key));
    }
  }
  if (line.id !== undefined && exists(line.id)) return;
  delete line.id;
  const due = firstOf(`${key}0`, key + NO_EPOCH);
  const delayed = firstOf(key + NO_EPOCH, `${key}:`);
  if (due === undefined && delayed === undefined) return void db.taskKeys.delete(key);
  // An alarm can be late, and alarms with the same deadline run in any order.
  const isOverdue = delayed !== undefined && dueAtOf(delayed.key) <= line.time;
  const next = isOverdue && (due === undefined || inEpoch(key, line, delayed.key) < due.key) ? delayed : due;
  if (next === undefined) return;
  db.taskKeys.delete(next.key);
  line.id = next.row.id;
  if (line.id === arriving) return;
  const task = db.tasks.get(line.id)!;
  task.turn = key;
  if (task.state === 'blocked' || task.state === 'delayed') task.state = 'ready';
}
