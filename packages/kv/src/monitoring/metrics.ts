import type { MachineMetric } from '@raft/core/internal';
import { cronPrefix } from '../jobs/records.js';
import { isAbandoned, isFailing, isOverdue } from '../jobs/state.js';
import type { KvStore } from '../state-machine/store.js';
import type { Durations } from './durations.js';
import type { JobRecords } from './jobs.js';
import { displayName } from './names.js';

const problems = { failing: isFailing, overdue: isOverdue, abandoned: isAbandoned };
type Problem = keyof typeof problems;

/** Bounds the number of series for each problem. */
const maxNamedJobs = 20;

export interface MetricsSource {
  readonly store: KvStore;
  readonly jobs: JobRecords;
  readonly waits: Durations;
  readonly holds: Durations;
  readonly wallNow: () => number;
}

/** The metrics that `@raft/monitor` reports for the store. */
export function metricsOf({ store, jobs, waits, holds, wallNow }: MetricsSource): MachineMetric[] {
  const metric = (type: 'gauge' | 'counter', name: string, help: string, read: () => number): MachineMetric => ({
    type,
    name: `raft_kv_${name}`,
    help,
    read,
  });
  const histogram = (name: string, help: string, durations: Durations): MachineMetric => ({
    type: 'histogram',
    name: `raft_kv_${name}_seconds`,
    help,
    read: () => durations.read(),
  });
  const jobsThatAre = (problem: Problem) => {
    const now = wallNow();
    return jobs.cronJobs().filter(({ record }) => record !== undefined && problems[problem](record, now));
  };
  const count = (problem: Problem) => (): number => jobsThatAre(problem).length;
  const labelsOf = (problem: Problem) => {
    const named = jobsThatAre(problem).slice(0, maxNamedJobs);
    // Shortened names can be equal, and a scrape must not have duplicate series.
    const names = new Set(named.map(({ key }) => displayName(key.slice(cronPrefix.length))));
    return [...names].map((name) => ({ name, problem }));
  };
  return [
    metric('gauge', 'leases', 'Number of leases, including lock holders and waiters', () => store.leases.size),
    metric('gauge', 'ttl_keys', 'Number of keys with a TTL', () => store.expirations.size - store.leases.size),
    metric('gauge', 'locks', 'Number of locks that are held or waited for', () => store.leases.locks),
    metric('gauge', 'lock_waiters', 'Number of leases queued behind another for a lock', () => store.leases.waiters),
    metric('counter', 'expired_leases_total', 'Number of leases that expired', () => store.expired.leases),
    metric('counter', 'expired_keys_total', 'Number of keys whose TTL expired', () => store.expired.keys),
    histogram('lock_wait', 'Time from joining the queue of a lock to holding it', waits),
    histogram('lock_hold', 'Time from getting a lock to releasing or losing it', holds),
    metric('counter', 'failed_runs_total', 'Number of attempts of cron jobs and once that threw', () =>
      jobs.failures(),
    ),
    metric('gauge', 'failing_jobs', 'Number of cron jobs whose latest run failed', count('failing')),
    metric('gauge', 'overdue_jobs', 'Number of cron jobs whose next run is late', count('overdue')),
    metric('gauge', 'abandoned_jobs', 'Number of cron jobs that gave up on their latest run', count('abandoned')),
    {
      type: 'names',
      name: 'raft_kv_job_problem',
      help: `Always 1; names up to ${maxNamedJobs} cron jobs for each problem`,
      read: () => (Object.keys(problems) as Problem[]).flatMap(labelsOf),
    },
  ];
}
