import { contextOf, table } from '@raft/core';
import type { Database, KeyedRow, ReadonlyDatabase, Table } from '@raft/core';

// delayed ─▶ blocked ─▶ ready or suspect ─▶ running ─▶ finishing ─▶ deleted, or dead
//                              ▲── retrying ◀──┘
export const STATES = ['delayed', 'blocked', 'ready', 'suspect', 'running', 'retrying', 'finishing', 'dead'] as const;
export type TaskState = (typeof STATES)[number];

/** A row of the table `tasks`. Its key is the task's id. */
export interface TaskRow<Kind = string, Payload = unknown> {
  kind: Kind;
  payload: Payload;
  bytes: number;
  state: TaskState;
  dueAt: number;
  /** Sorts tasks with the same `dueAt`. */
  order: number;
  starts?: number;
  failures?: number;
  error?: string;
  /** The lost leases that no worker has reported, and their number. */
  losses?: { claim: number; wasAlone: boolean }[];
  crashes?: number;
  /** The lost leases that workers have reported. */
  lapses?: number;
  serialKey?: string;
  /** The keys of this task's rows in `taskKeys`. If the task holds its serial key, `turn` is the key of the line. */
  turn?: string;
  dedupe?: string;
  /** Identifies the lease of a running task. */
  claim?: number;
  leaseEndsAt?: number;
  isAlone?: true;
  isCanceled?: true;
  /** Kept until `done` has run. If the result cannot be stored, `lost` is its type. */
  success?: { readonly result?: unknown; readonly lost?: string };
}

/** A row of the table `taskKeys`. A turn or a dedupe key has only `id`. A line lacks `id` while none of its tasks is due. */
export type KeyRow = { id?: string; epoch?: number; time?: number; count?: number };

export type QueueTables<Row = TaskRow> = {
  tasks: Table<Row, { byState: readonly [kind: string, state: TaskState, number, number] }>;
  taskKeys: Table<KeyRow>;
};
export type Db = Database<QueueTables>;
export type Reader = ReadonlyDatabase<QueueTables>;

/** Serial and dedupe keys have their own table, because more indexes would also slow down the tasks without a key. */
export const tables: QueueTables = {
  tasks: table<TaskRow>().index('byState', (row) => [row.kind, row.state, row.claim ?? row.dueAt, row.order]),
  taskKeys: table(),
};

export const inState = (db: Reader, kind: string, state: TaskState, limit: number): KeyedRow<TaskRow>[] =>
  db.tasks.list({ index: 'byState', match: [kind, state], limit }).items;

/** The most tasks that one command claims, completes, renews or retries. */
export const BATCH = 500;
const OVERHEAD_BYTES = 256;

/** A claim can put a payload in its entry twice, as a row and as a result. Follow-ups need space too. */
export const maxPayloadBytes = (db: Db): number => Math.floor(contextOf(db).maxEntryBytes / 4);

/** Keeps a batch within one log entry. The first task always fits. */
export class Budget {
  #left: number;

  constructor(db: Db) {
    this.#left = maxPayloadBytes(db);
  }

  get isSpent(): boolean {
    return this.#left <= 0;
  }

  spend(row: TaskRow): void {
    this.#left -= row.bytes + OVERHEAD_BYTES;
  }

  /** A list copies its rows, so the size of the first row limits how many are listed. */
  *select(db: Db, kind: string, state: TaskState, limit: number): Generator<KeyedRow<TaskRow>> {
    const [first] = limit > 0 && !this.isSpent ? inState(db, kind, state, 1) : [];
    if (first === undefined) return;
    const fitting = Math.ceil(this.#left / (first.row.bytes + OVERHEAD_BYTES));
    for (const each of inState(db, kind, state, Math.min(limit, fitting))) {
      if (this.isSpent) return;
      this.spend(each.row);
      yield each;
    }
  }
}
