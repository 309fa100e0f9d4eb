import { NodeStoppedError } from '@raft/core';
import type { Logger } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { type CronContext, type CronJob, type CronOptions, startCron } from '@raft/kv/internal';
import { scheduleParser } from './schedule.js';

/**
 * Runs `job` at the times of a cron pattern, with an optional seconds field. Each scheduled time runs on one of the
 * instances that register `name`, and an interrupted run is taken over. Throws `InvalidArgumentError`.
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
