import type { CommandContext, Database, Tables } from '@raft/core';
import type { Proposer, TaskContext } from './attempt.js';
import type { Kinds } from './kinds.js';
import type { EnqueueOptions } from './queue/enqueue.js';
import type { Changed, TaskStats } from './queue/operations.js';
import type { QueueTables, TaskRow, TaskState } from './queue/rows.js';
import type { Sync, Synced } from './queue/sync.js';
import type { Worker, WorkOptions } from './worker.js';

type PayloadOf<Of extends Kinds[string]> = NonNullable<Of['types']>['payload'];
type ResultOf<Of extends Kinds[string]> = NonNullable<Of['types']>['result'];
/** The table's type has the payloads, so the compiler compares them with the previous version's payloads. */
type RowOf<Of extends Kinds> = { [Kind in keyof Of]: TaskRow<Kind, PayloadOf<Of[Kind]>> }[keyof Of];
type HasTasks = { readonly tasks: object };
/** Puts the compiler's error on a short argument, because the types of `db` and `app` fill a screen. */
type Needs<Given, Wanted, Valid, Message> = [Given] extends [Wanted] ? Valid : Message;
// eslint-disable-next-line typescript/no-explicit-any -- only the command's name matters.
type CanWork = { propose: (call: readonly ['syncTasks', any]) => Promise<{ hasMore: boolean }>; subscribe: unknown };
type InCommand<Db, Valid> = Needs<
  Db,
  { tasks: { insert: unknown } },
  Valid,
  'needs the db of a command, with queue.tables'
>;

/** By kind: synchronous functions that run like a command, in the command that ends the task. One that throws is retried. */
export type FollowUps<Of extends Kinds, Db> = {
  readonly [Kind in keyof Of]?: {
    /** Commits exactly once, together with the deletion of a task that has succeeded. */
    readonly done?: (this: CommandContext, db: Db, payload: PayloadOf<Of[Kind]>, result: ResultOf<Of[Kind]>) => void;
    /** Commits once each time that a task becomes dead. */
    readonly dead?: (this: CommandContext, db: Db, payload: PayloadOf<Of[Kind]>, error: string) => void;
  };
};

/** By kind: the outside work, which runs at least once. A worker claims only the kinds that it has. */
export type Handlers<Of extends Kinds> = {
  readonly [Kind in keyof Of]?: Handler<PayloadOf<Of[Kind]>, ResultOf<Of[Kind]>>;
};
type Handler<Payload, Result> = (payload: Payload, task: TaskContext) => Result | PromiseLike<Result>;

/** Pass each field to `defineTables`, together with your own commands, queries and alarms. */
export interface Queue<All> {
  readonly tables: All;
  readonly commands: {
    /** For workers. */
    readonly syncTasks: (db: HasTasks, call: Sync) => Synced;
    /** Makes a dead or retrying task due with all its attempts, or a batch of the dead tasks of a kind. */
    readonly retryTasks: (db: HasTasks, kindOrId: string) => Changed;
    /** Cancels a task, or a batch of the tasks of a kind that are in `state`. Default: `'dead'`. */
    readonly cancelTasks: (db: HasTasks, kindOrId: string, state?: TaskState) => Changed;
  };
  readonly queries: {
    /** For workers. */
    readonly nextTasks: (db: HasTasks, kinds: readonly string[]) => [id: string, starts: number][];
    readonly taskStats: (db: HasTasks) => TaskStats;
  };
  readonly alarms: {
    readonly tasks: {
      readonly at: (row: TaskRow) => number | false | undefined;
      readonly run: (db: HasTasks, row: TaskRow, id: string) => void;
    };
  };
}

/** The result of {@link defineTasks}. */
export interface Tasks<Of extends Kinds> {
  /** Adds `tasks` and `taskKeys` to your tables, and connects the follow-ups, which can use all tables. Never write to the two added tables directly. */
  queue<Own extends Tables>(
    tables: Own,
    followUps?: NoInfer<FollowUps<Of, Database<Own & QueueTables<RowOf<Of>>>>>,
  ): Queue<Own & QueueTables<RowOf<Of>>>;
  /** Adds a task in a command, an alarm or a follow-up, and returns its id. Throws at the kind's `maxTasks`, or for a large payload. */
  enqueue<Db, Kind extends keyof Of>(
    db: Db,
    kind: InCommand<Db, Kind>,
    payload: PayloadOf<Of[Kind]>,
    options?: EnqueueOptions,
  ): string;
  /** Returns true if it has deleted the task. A running task is aborted and not retried, but if it still succeeds, `done` runs. */
  cancel<Db>(db: Db, id: InCommand<Db, string>): boolean;
  /** Starts a worker. `app` is a node, the result of `connect()`, or `cluster.app`. */
  work<Given>(
    app: Given,
    handlers: Needs<Given, CanWork, Handlers<Of>, 'app needs queue.commands and queue.queries'>,
    options?: WorkOptions,
  ): Worker;
  /** For `testStateMachine`: runs tasks one by one until none is ready, and returns the number of attempts. */
  runReady(app: Proposer, handlers: Handlers<Of>, options?: Pick<WorkOptions, 'onError'>): Promise<number>;
}
