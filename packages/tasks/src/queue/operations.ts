import { contextOf } from '@raft/core';
import { check } from '../checks.js';
import { schedule } from './enqueue.js';
import { admit, cancel, remove, setLosses } from './lifecycle.js';
import type { Known } from './lifecycle.js';
import { BATCH, Budget, inState, STATES } from './rows.js';
import type { Db, Reader, TaskRow, TaskState } from './rows.js';

/** Counts by kind and state. `oldestDueAt` is when the longest-waiting task that is blocked, ready or suspect became due. */
export type TaskStats = Record<string, { [State in TaskState]?: number } & { oldestDueAt?: number }>;

/** Repeat the command until no task remains. */
export type Changed = { readonly changed: number; readonly remaining: number };

type Change = (id: string, row: TaskRow) => void;

/** Changes the task with this id, or a batch of the tasks of this kind in `state`. */
function changeTasks(db: Db, known: Known, kindOrId: string, state: TaskState, change: Change): Changed {
  check(typeof kindOrId === 'string', 'the first argument must be the kind or the id of a task');
  const row = db.tasks.get(kindOrId);
  const selected = row ? [{ key: kindOrId, row }] : [...new Budget(db).select(db, kindOrId, state, BATCH)];
  check(selected.length > 0 || known.has(kindOrId), `there is no task or kind ${JSON.stringify(kindOrId)}`);
  for (const each of selected) change(each.key, each.row);
  return { changed: selected.length, remaining: db.tasks.count({ index: 'byState', match: [kindOrId, state] }) };
}

export const retryTasks = (db: Db, known: Known, kindOrId: string): Changed =>
  changeTasks(db, known, kindOrId, 'dead', (id, row) => {
    check(row.state === 'dead' || row.state === 'retrying', `cannot retry task ${id}: its state is ${row.state}`);
    row.failures = 0;
    delete row.lapses;
    setLosses(row, []);
    if (row.state === 'dead') schedule(db, id, row, contextOf(db).now);
    else admit(db, id, Object.assign(row, { dueAt: contextOf(db).now }));
  });

/** Unlike `cancel`, this also discards a follow-up that keeps throwing. */
export function cancelTasks(db: Db, known: Known, kindOrId: string, state: TaskState = 'dead'): Changed {
  check(STATES.includes(state), `invalid state ${state}: expected ${STATES.join(', ')}`);
  check(state !== 'running', 'cancel a running task by its id');
  return changeTasks(db, known, kindOrId, state, (id, row) =>
    row.state === 'finishing' ? remove(db, id, row) : void cancel(db, id),
  );
}

/** Finds the kinds in the index, so it also shows those that this release lacks. */
export function taskStats(db: Reader): TaskStats {
  const stats: TaskStats = {};
  const kindFrom = (from: string): string | undefined =>
    db.tasks.list({ index: 'byState', from, limit: 1 }).items[0]?.row.kind;
  for (let kind = kindFrom(''); kind !== undefined; kind = kindFrom(`${kind}\0`)) {
    const counts: TaskStats[string] = (stats[kind] = {});
    for (const state of STATES) {
      const count = db.tasks.count({ index: 'byState', match: [kind, state] });
      if (count > 0) counts[state] = count;
      if (count > 0 && (state === 'blocked' || state === 'ready' || state === 'suspect'))
        counts.oldestDueAt = Math.min(counts.oldestDueAt ?? Infinity, inState(db, kind, state, 1)[0]!.row.dueAt);
    }
  }
  return stats;
}
