import type { KvClient } from '@raft/kv';
import { exitCodes } from '../output/exit-codes.js';
import type { CommandContext } from './context.js';
import { runLoad } from './load.js';
import type { LoadReport } from './load.js';
import type { CommonOptions } from '../flags/options.js';
import type { BenchRequest } from '../flags/request.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** An interrupt ends the benchmark early, and it reports what it has measured. */
export async function bench(
  request: BenchRequest,
  client: Pick<KvClient, 'get' | 'set'>,
  options: CommonOptions,
  context: Pick<CommandContext, 'interrupted' | 'progress'>,
): Promise<Result> {
  const report = await runLoad(
    request,
    { write: (key, value) => client.set(key, value), read: (key) => client.get(key) },
    {
      signal: context.interrupted?.(),
      everySecond: (soFar) => context.progress?.(describeProgress(soFar, request)),
    },
  );
  return result(options, describeLoad(report), report, exitCodeOf(report));
}

function exitCodeOf({ writes, reads, errorCodes }: LoadReport): number {
  if (errorCodes['RAFT_UNKNOWN_OUTCOME'] !== undefined) return exitCodes.unknown;
  return writes === 0 && (reads?.count ?? 0) === 0 ? exitCodes.failed : exitCodes.done;
}

function describeProgress(
  { seconds, writesPerSecond, p99Ms, errors, reads }: LoadReport,
  { durationMs }: BenchRequest,
): string {
  const readRate = reads === undefined ? '' : `, ${Math.round(reads.perSecond)} reads/s`;
  const rates = `${Math.round(writesPerSecond)} writes/s${readRate}, p99 ${p99Ms} ms, ${errors} errors`;
  return `${Math.floor(seconds)} of ${durationMs / 1000} s: ${rates}`;
}

function describeLoad(report: LoadReport): string {
  const { clients, valueSize, seconds, reads } = report;
  const lines = [
    `${clients} clients, values of ${valueSize} bytes, ${seconds} s`,
    `writes  ${report.writesPerSecond}/s  p50 ${report.p50Ms} ms  p99 ${report.p99Ms} ms  p99.9 ${report.p999Ms} ms  max ${report.maxMs} ms`,
    ...(reads ? [`reads   ${reads.perSecond}/s  p50 ${reads.p50Ms} ms  p99 ${reads.p99Ms} ms`] : []),
    `errors  ${report.errors}${report.errors > 0 ? ` ${JSON.stringify(report.errorCodes)}` : ''}`,
  ];
  return `${lines.join('\n')}\n`;
}
