// Runs the cron engine with real patterns on real nodes, in virtual time.
import { type CronContext, type CronOptions, decodeCronRecord, startCron } from '../../kv/src/internal.js';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { type VirtualCluster, virtualCluster } from '../../kv/test/support/virtual-cluster.js';
import { parseSchedule } from '../src/schedule.js';
import { aborted } from '../../../tests/support/jobs.js';

export const noon = Date.parse('2030-01-01T12:00:00Z');
export const everySecond = '* * * * * *';
export const hourMs = 3_600_000;

interface InstanceOptions extends CronOptions {
  readonly job?: (context: CronContext) => unknown;
  readonly skewMs?: number;
  readonly name?: string;
}

/** The wall clock starts 500 ms after noon. Scheduled times are reported in seconds after noon. */
export async function scene() {
  const time = virtualClock();
  const cluster: VirtualCluster = await virtualCluster(time);
  let offsetMs = noon + 500 - time.now();
  const starts: string[] = [];
  const errors: string[] = [];
  const reader = cluster.connect().client;

  function instance(owner: string, pattern: string, { skewMs = 0, ...first }: InstanceOptions = {}) {
    const skew = { ms: skewMs };
    const connection = cluster.connect({
      owner,
      clock: {
        now: () => time.now(),
        wallNow: () => time.now() + offsetMs + skew.ms,
        setTimer: (at, task) => time.setTimer(at, task),
        defer: (task) => void time.setTimer(time.now(), task),
      },
    });
    const register = ({ job, name = 'job', ...options }: Omit<InstanceOptions, 'skewMs'> = {}) =>
      startCron(connection.client, {
        name,
        schedule: (timezone) => parseSchedule(pattern, timezone),
        job(context) {
          starts.push(`${owner}@${(context.scheduledAt.getTime() - noon) / 1000}`);
          return job?.(context);
        },
        options: { ttlMs: 2000, onError: (error) => errors.push(String(error)), ...options },
        graceMs: 1000,
      });
    return { connection, skew, register, ...register(first), crash: () => connection.client.close() };
  }

  return {
    cluster,
    starts,
    errors,
    reader,
    instance,
    advance: (ms: number) => cluster.advance(ms),
    jump: (ms: number) => void (offsetMs += ms),
    sleep: (ms: number) => new Promise<void>((resolve) => void time.setTimer(time.now() + ms, resolve)),
    times: () => starts.map((text) => Number(text.split('@')[1])),
    record: async () => decodeCronRecord((await cluster.run(reader.get('__cron/job')))!.value)!,
  };
}

export const hang = ({ signal }: CronContext): Promise<void> => aborted(signal);
