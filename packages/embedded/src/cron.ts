import { NodeStoppedError } from '@raft/core';
import type { Logger } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { type CronContext, type CronJob, type CronOptions, startCron } from '@raft/kv/internal';
import { scheduleParser } from './schedule.js';

/**
 * Runs `job` at the times of a cron pattern, with an optional seconds field. Each scheduled time runs on one of the
 * instances that register `name`, and an interrupted run is taken over. Throws `InvalidArgumentError`, or
 * `NodeStoppedError` after `close`.
 *
 * In a pattern, weekdays count from 0 for Sunday, `?` means `*`, and an optional seventh field is the year. Syntax that
 * means something else in other schedulers throws or logs `suspicious_schedule`, with the reason:
 * - `0 12 * * ? *` (AWS) throws, because six fields start with seconds. Write `0 12 * * *`.
 * - In `0 15 10 ? * 6L` (Quartz), 6 is Saturday and not Friday. Write `FRIL`.
 * - The time zone `BST` selects Dhaka, `CST` selects Chicago, and `EST` has no daylight saving time. Write a name such
 *   as `Europe/London`.
 *
 * IANA's `Etc/GMT+5` is five hours behind UTC, not ahead.
 *
 * An instance can have thousands of jobs, such as one per customer. Idle jobs send no requests. Jobs that are due
 * together start in random order, and each run writes to the log, so starting thousands takes seconds: leave `catchUp`
 * on. Each new pattern takes about 0.3 ms to parse, so yield to the event loop while you register them. When a customer
 * leaves, call `remove` on one instance and `stop` on the others.
 */
export type Cron = (
  name: string,
  pattern: string,
  job: (context: CronContext) => unknown,
  options?: CronOptions,
) => CronJob;

/** Creates `cluster.cron`. Closing the client ends its jobs. */
export function cronOf(kv: KvClient, graceMs: number, logger: Logger, isClosed: () => boolean): Cron {
  const parseSchedule = scheduleParser(logger);
  return (name, pattern, job, options = {}) => {
    if (isClosed()) throw new NodeStoppedError('cannot start a job: the cluster was closed');
    return startCron(kv, { name, schedule: (timezone) => parseSchedule(pattern, timezone), job, options, graceMs });
  };
}
