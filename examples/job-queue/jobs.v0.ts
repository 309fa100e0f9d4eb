import { defineStateMachine } from '@raft/core';

export interface Job {
  readonly id: number;
  readonly task: string;
  /** How many times the job has been assigned. More than 1 means that an earlier worker did not finish it. */
  attempt: number;
  /** The time at which the job can be reassigned, in milliseconds, or 0 if it was never assigned. */
  retryAt: number;
}

interface State {
  lastId: number;
  jobs: Job[];
}

const initial: State = { lastId: 0, jobs: [] };

/** The first release, which runs until every member has the next version. Each command copies all jobs, so the queue must stay short. */
export const jobs = defineStateMachine({
  initial,
  commands: {
    add(state, task: string): number {
      if (state.jobs.length >= 1000) throw new Error('the queue is full (1,000 jobs); retry later');
      state.jobs.push({ id: ++state.lastId, task, attempt: 0, retryAt: 0 });
      return state.lastId;
    },
    /** Assigns the oldest job that has no worker, or whose worker did not finish in time. `now` is the worker's clock. */
    take(state, now: number, timeoutMs: number): Job | null {
      const job = state.jobs.find(({ retryAt }) => retryAt <= now);
      if (job === undefined) return null;
      job.attempt += 1;
      job.retryAt = now + timeoutMs;
      return job;
    },
    /** Returns false if the worker was too slow, and the job was reassigned or already finished. */
    finish(state, id: number, attempt: number): boolean {
      const at = state.jobs.findIndex((job) => job.id === id && job.attempt === attempt);
      if (at >= 0) state.jobs.splice(at, 1);
      return at >= 0;
    },
  },
  queries: {
    waiting: (state) => state.jobs.length,
  },
});
