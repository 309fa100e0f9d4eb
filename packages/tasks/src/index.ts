// For applications.
export { defineTasks } from './define-tasks.js';
export { task } from './kinds.js';
export { TaskError } from './attempt.js';
export type { FollowUps, Handlers, Queue, Tasks } from './types.js';
export type { Task, TaskOptions } from './kinds.js';
export type { TaskContext } from './attempt.js';
export type { EnqueueOptions } from './queue/enqueue.js';
export type { Changed, TaskStats } from './queue/operations.js';
export type { QueueTables, TaskRow, TaskState } from './queue/rows.js';
export type { Sync, Synced } from './queue/sync.js';
export type { Worker, WorkOptions } from './worker.js';
