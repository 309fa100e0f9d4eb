import { defineTables, table } from '@raft/core';
import type { Database } from '@raft/core';
import { jobs as v0 } from './jobs.v0.ts';

const MAX_JOBS = 100_000;
const MAX_ATTEMPTS = 3;

export interface Job {
  readonly id: number;
  readonly task: string;
  /** How many times the job has been assigned. More than 1 means that an earlier worker did not finish it. */
  attempt: number;
  /** When its worker runs out of time, in milliseconds. Absent while it has no worker. */
  until?: number;
}

const tables = {
  jobs: table<Job>().index('unassigned', (job) => job.until === undefined && [job.id]),
  /** One row. `failed` has the latest tasks that were given up. */
  totals: table<{ lastId: number; failed: string[] }>(),
};

const totalsOf = (db: Database<typeof tables>) => db.totals.get('') ?? db.totals.set('', { lastId: 0, failed: [] });

/** Version 1 has a row per job, uses the leader's clock instead of each worker's, and gives up a job after three attempts. */
export const jobs = defineTables({
  version: 1,
  previous: v0,
  tables,
  split: (old) => ({
    jobs: old.jobs.map(({ retryAt, ...job }) => [`${job.id}`, retryAt === 0 ? job : { ...job, until: retryAt }]),
    totals: [['', { lastId: old.lastId, failed: [] }]],
  }),
  commands: {
    add(db, task: string): number {
      if (db.jobs.count() >= MAX_JOBS)
        throw Object.assign(new Error(`the queue is full (${MAX_JOBS} jobs); retry later`), { code: 'QUEUE_FULL' });
      const id = ++totalsOf(db).lastId;
      db.jobs.insert(`${id}`, { id, task, attempt: 0 });
      return id;
    },
    /** Assigns the oldest job that has no worker. It replaces `take`, which had other arguments. */
    claim(db, timeoutMs: number): Job | null {
      const job = db.jobs.list({ index: 'unassigned', limit: 1 }).items[0]?.row;
      if (job === undefined) return null;
      job.attempt += 1;
      job.until = this.now + timeoutMs;
      return job;
    },
    /** Returns false if the worker was too slow, and the job was reassigned, given up or already finished. */
    finish(db, id: number, attempt: number): boolean {
      if (db.jobs.get(`${id}`)?.attempt !== attempt) return false;
      return db.jobs.delete(`${id}`);
    },
  },
  queries: {
    waiting: (db) => db.jobs.count(),
    failed: (db) => db.totals.get('')?.failed ?? [],
  },
  alarms: {
    jobs: {
      at: (job) => job.until,
      run(db, job, key) {
        delete job.until;
        if (job.attempt < MAX_ATTEMPTS) return;
        db.jobs.delete(key);
        const totals = totalsOf(db);
        totals.failed = [...totals.failed, job.task].slice(-100);
      },
    },
  },
});
