import { defineStateMachine } from '@raft/core';
import { jobs as v0 } from './jobs.v0.ts';

const MAX_ATTEMPTS = 3;

export interface Job {
  readonly id: number;
  readonly task: string;
  /** How many times the job has been assigned. More than 1 means that an earlier worker did not finish it. */
  attempt: number;
  /** When its worker runs out of time, in milliseconds. Absent while it has no worker. */
  until?: number;
}

interface State {
  lastId: number;
  jobs: Job[];
  /** The latest tasks that were given up. */
  failed: string[];
}

const initial: State = { lastId: 0, jobs: [], failed: [] };

/** Version 1 uses the leader's clock instead of each worker's, and gives up a job after three attempts. */
export const jobs = defineStateMachine({
  version: 1,
  previous: v0,
  initial,
  migrate: (old) => ({
    lastId: old.lastId,
    jobs: old.jobs.map(({ retryAt, ...job }) => (retryAt === 0 ? job : { ...job, until: retryAt })),
    failed: [],
  }),
  commands: {
    add(state, task: string): number {
      if (state.jobs.length >= 10_000)
        throw Object.assign(new Error('the queue is full (10,000 jobs); retry later'), { code: 'QUEUE_FULL' });
      state.jobs.push({ id: ++state.lastId, task, attempt: 0 });
      return state.lastId;
    },
    /** Assigns the oldest job that has no worker. It replaces `take`, which had other arguments. */
    claim(state, timeoutMs: number): Job | null {
      const job = state.jobs.find(({ until }) => until === undefined);
      if (job === undefined) return null;
      job.attempt += 1;
      job.until = this.now + timeoutMs;
      return job;
    },
    /** Returns false if the worker was too slow, and the job was reassigned, given up or already finished. */
    finish(state, id: number, attempt: number): boolean {
      const at = state.jobs.findIndex((job) => job.id === id && job.attempt === attempt);
      if (at >= 0) state.jobs.splice(at, 1);
      return at >= 0;
    },
  },
  queries: {
    waiting: (state) => state.jobs.length,
    failed: (state) => state.failed,
  },
  alarm: {
    at: (state) => Math.min(...state.jobs.map(({ until }) => until ?? Infinity)),
    run(state) {
      for (const job of state.jobs) if (job.until !== undefined && job.until <= this.now) delete job.until;
      const hasFailed = (job: Job): boolean => job.until === undefined && job.attempt >= MAX_ATTEMPTS;
      state.failed = [...state.failed, ...state.jobs.filter(hasFailed).map(({ task }) => task)].slice(-100);
      state.jobs = state.jobs.filter((job) => !hasFailed(job));
    },
  },
});
