import type { EnclosingDefinition } from '@raft/core';
import { runReady } from './attempt.js';
import type { Handler, OnError } from './attempt.js';
import { check, checkNames } from './checks.js';
import type { Kinds } from './kinds.js';
import { enqueue } from './queue/enqueue.js';
import { cancel, deadlineOf, onDeadline } from './queue/lifecycle.js';
import type { Kind } from './queue/lifecycle.js';
import { cancelTasks, retryTasks, taskStats } from './queue/operations.js';
import { tables } from './queue/rows.js';
import type { Db } from './queue/rows.js';
import { nextTasks, sync } from './queue/sync.js';
import type { Tasks } from './types.js';
import { work } from './worker.js';
import type { App } from './worker.js';

/**
 * Defines kinds of tasks: work with side effects that a command enqueues, and that a worker runs at least once.
 *
 * @example
 * ```ts
 * import { defineTables } from '@raft/core';
 * import { defineTasks, task } from '@raft/tasks';
 *
 * export const tasks = defineTasks({ email: task<{ to: string }>() });
 * const queue = tasks.queue({});
 * export const mailer = defineTables({
 *   version: 1,
 *   ...queue,
 *   commands: { ...queue.commands, invite: (db, to: string) => tasks.enqueue(db, 'email', { to }) },
 * });
 * ```
 */
export function defineTasks<Of extends Kinds>(kinds: Of): Tasks<Of> {
  const names = Object.keys(kinds ?? {});
  check(names.length > 0, 'defineTasks needs an object with at least one kind');
  for (const name of names)
    check(
      !!kinds[name]?.settings && !(name in {}),
      `invalid kind ${name}: needs its own name, and the result of task()`,
    );

  function checked(handlers: object): Record<string, Handler> {
    checkNames('the handlers', handlers, names);
    const functions = Object.values(handlers);
    check(functions.length > 0 && functions.every(isFunction), 'the handlers must be one or more functions');
    return { ...handlers };
  }

  return {
    queue(own, followUps = {}) {
      check(!('tasks' in own || 'taskKeys' in own), 'the table names tasks and taskKeys are reserved for the queue');
      checkNames('the follow-ups', followUps, names);
      const known = new Map(names.map((name) => [name, kindOf(name, kinds, followUps[name] ?? {})]));
      return {
        tables: { ...own, tasks: tables.tasks.requires(checkDefinition), taskKeys: tables.taskKeys },
        commands: {
          syncTasks: (db, call) => sync(db as Db, known, call),
          retryTasks: (db, kindOrId) => retryTasks(db as Db, known, kindOrId),
          cancelTasks: (db, kindOrId, state) => cancelTasks(db as Db, known, kindOrId, state),
        },
        queries: { nextTasks: (db, of) => nextTasks(db as Db, of), taskStats: (db) => taskStats(db as Db) },
        alarms: { tasks: { at: deadlineOf, run: (db, row, id) => onDeadline(db as Db, known, id, row) } },
      };
    },
    enqueue(db, kind, payload, options = {}) {
      const name = kind as string;
      if (!Object.hasOwn(kinds, name)) check(false, `unknown task kind ${name}: expected ${names.join(', ')}`);
      return enqueue(withTasks(db), name, payload, options, kinds[name]!.settings.maxTasks);
    },
    cancel: (db, id) => cancel(withTasks(db), id),
    work(app, handlers, options = {}) {
      checkNames('the options of work', options, ['concurrency', 'leaseMs', 'onError', 'clock']);
      check(isFunction((app as App | undefined)?.subscribe), 'app must be a node, a client or cluster.app');
      return work(app as App, kinds, checked(handlers as object), { ...options, onError: guarded(options.onError) });
    },
    async runReady(app, handlers, options = {}) {
      checkNames('the options of runReady', options, ['onError']);
      return runReady(app, checked(handlers), guarded(options.onError));
    },
  };
}

const isFunction = (value: unknown): boolean => typeof value === 'function';

function withTasks(db: unknown): Db {
  check(
    (db as Partial<Db> | undefined)?.taskKeys !== undefined,
    'db lacks the queue: pass queue.tables to defineTables',
  );
  return db as Db;
}

function kindOf(name: string, kinds: Kinds, followUps: object): Kind {
  checkNames(`the follow-ups of ${name}`, followUps, ['done', 'dead']);
  const isValid = (each: unknown): boolean => each === undefined || Object(each).constructor.name === 'Function';
  check(Object.values(followUps).every(isValid), `a follow-up of ${name} must be a synchronous function`);
  return { ...kinds[name]!.settings, ...followUps };
}

function checkDefinition({ alarms, commands, queries, replicate, tables: all }: EnclosingDefinition): void {
  check(replicate !== 'commands', "tasks use random values, so they do not support replicate: 'commands'");
  check('tasks' in all && 'taskKeys' in all, 'pass all of queue.tables to defineTables, with their names');
  // Otherwise delays, retries and leases would never end.
  check(alarms?.['tasks']?.at === deadlineOf, 'add ...queue.alarms to the alarms of defineTables');
  check('syncTasks' in commands, 'add ...queue.commands to the commands of defineTables');
  check('nextTasks' in queries, 'add ...queue.queries to the queries of defineTables');
}

const print: OnError = (error, task) => console.error(task ? `task ${task.kind} ${task.id}:` : 'task worker:', error);

/** A listener that throws must not end the worker. */
function guarded(onError: OnError = print): OnError {
  check(isFunction(onError), 'onError must be a function');
  return (...args) => void Promise.try(onError, ...args).catch(console.error);
}
