import type { KvClient } from '@raft/kv';
import {
  cronPrefix,
  isAbandoned,
  isFailing,
  isOverdue,
  isRequested,
  listCronJobs,
  listOnceRuns,
  removeCronJob,
  requestCronRun,
  resolveOwner,
} from '@raft/kv/internal';
import type { CronRecord, OnceRecord, PageReader } from '@raft/kv/internal';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { formatAge } from '../output/age.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { shown, table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

interface Named<Value> {
  readonly name: string;
  readonly record: Value | undefined;
}

type Run = Omit<OnceRecord, 'outcome'> & { readonly outcome: string };

/** Lists the cron jobs and their runs, then the runs of `once`. Without a prefix, text has one run per cron job. */
export async function jobs(
  { prefix, limit }: Extract<Request, { command: 'jobs'; limit: number }>,
  client: KvClient,
  options: CommonOptions,
  note: (text: string) => void,
): Promise<Result> {
  const read: PageReader = async (kind, after, pageLimit) =>
    client.listPage(Buffer.concat([kind, prefix]), { limit: pageLimit, ...(after.length > 0 && { after }) });
  const [cron, once] = await Promise.all([listCronJobs(read, limit), listOnceRuns(read, limit)]);
  const more = cron.more || once.more;
  if (more) note(`stopped at ${limit} jobs of one kind; give a prefix, or raise --limit`);
  const now = Date.now();
  const runRows = [
    ...cron.items.flatMap(({ name, record }) => {
      const runs = record === undefined ? [] : runsOf(record, prefix.length > 0);
      return runs.map((run) => runRow(name, 'cron', run));
    }),
    ...once.items.map(({ name, record }) => runRow(name, 'once', record ?? { outcome: 'invalid record' })),
  ];
  const tables = [
    [['JOB', 'PATTERN', 'TIME ZONE', 'NEXT RUN', 'STATE'], ...cron.items.map((job) => jobRow(job, now))],
    [['RUN', 'KIND', 'STARTED', 'TOOK', 'OWNER', 'OUTCOME'], ...runRows],
  ].filter((rows) => rows.length > 1);
  const text = tables.map((rows) => `${table(rows).join('\n')}\n`).join('\n');
  return result(options, text || 'no jobs\n', {
    cron: cron.items.map((job) => jobJson(job, now)),
    once: once.items.map(({ name, record }) => (record === undefined ? { name, invalid: true } : { ...record, name })),
    more,
  });
}

export async function removeJob(name: Uint8Array, client: KvClient, options: CommonOptions): Promise<Result> {
  const existed = await removeCronJob(client, keyOf(name));
  return existed ? result(options, 'ok\n', { done: true }) : notFound(name, options);
}

/** Only requests the run. An instance that has registered the job starts it. */
export async function runJob(name: Uint8Array, client: KvClient, options: CommonOptions): Promise<Result> {
  const scheduledAt = await requestCronRun(client, keyOf(name), resolveOwner(undefined));
  if (scheduledAt === undefined) return notFound(name, options);
  return result(options, `requested a run at ${formatTime(scheduledAt)}\n`, { scheduledAt });
}

function keyOf(name: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(cronPrefix), name]);
}

function notFound(name: Uint8Array, options: CommonOptions): Result {
  const { encoding, output } = options;
  if (output !== 'json') throw new NotDoneError(`cron job ${shown(name, encoding)} not found`, exitCodes.keyNotFound);
  return result(options, '', { found: false, name: shown(name, encoding) }, exitCodes.keyNotFound);
}

/** The attempts that have ended and the latest skip, or only the last of them, then running and requested ones. */
function runsOf({ recent, running, skipped }: CronRecord, isDetailed: boolean): Run[] {
  const active = running.filter(({ state }) => state !== 'waiting').map((run) => ({ ...run, outcome: run.state }));
  const requested = running.filter(isRequested).map(({ owner }) => ({ owner, outcome: 'requested' }));
  const past: Run[] = [...recent];
  if (skipped !== undefined) {
    const [from, until] = skipped;
    const at = recent.findLastIndex(({ scheduledAt }) => scheduledAt < from) + 1;
    past.splice(at, 0, { outcome: `skipped from ${formatTime(from)} until before ${formatTime(until)}` });
  }
  return [...(isDetailed ? past : past.slice(-1)), ...active, ...requested];
}

function jobRow({ name, record }: Named<CronRecord>, now: number): string[] {
  if (record === undefined) return [name, '-', '-', '-', 'invalid record'];
  const { pattern, timezone, nextAt } = record;
  const problems = [
    ...(isOverdue(record, now) ? [`overdue by ${formatAge(now - nextAt!)}`] : []),
    ...(isFailing(record) ? ['failing'] : []),
    ...(isAbandoned(record) ? ['abandoned'] : []),
  ];
  return [name, pattern, timezone, formatTime(nextAt), problems.join(', ') || 'ok'];
}

function runRow(name: string, kind: string, { startedAt, durationMs, owner, outcome, error }: Run): string[] {
  const ending = error === undefined ? outcome : `${outcome}: ${error}`;
  return [name, kind, formatTime(startedAt), formatAge(durationMs), owner || '-', ending];
}

function jobJson({ name, record }: Named<CronRecord>, now: number): object {
  if (record === undefined) return { name, invalid: true };
  const { pattern, timezone, nextAt = null, running, recent, totals, skipped } = record;
  const state = { overdue: isOverdue(record, now), failing: isFailing(record), abandoned: isAbandoned(record) };
  return { name, pattern, timezone, nextAt, ...state, running, recent, totals, skipped };
}

function formatTime(ms: number | undefined): string {
  return ms === undefined ? '-' : new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}
