import { lagOf, leaderOf } from './report.js';
import type { LiveReport } from './report.js';

/** Throughput, latency, lag and heap size at one point in time. Unknown values are undefined. */
export interface Sample {
  readonly at: number;
  readonly commitIndex: number;
  readonly lastIndexByNode: ReadonlyMap<string, number | undefined>;
  readonly writes: number | undefined;
  readonly p99: number | undefined;
  readonly lag: number | undefined;
  readonly heap: LiveReport['heap'];
}

const historyMs = 600_000;
/** Milliseconds between two samples. */
const everyMs = 1000;

/** Adds at most one sample per second, and drops samples older than ten minutes. */
export function addSample(history: readonly Sample[], report: LiveReport, at: number): readonly Sample[] {
  const last = history.at(-1);
  if (last !== undefined && at < last.at + everyMs) return history;
  const known = report.nodes.flatMap(({ status }) => (status === undefined ? [] : [status]));
  const commitIndex = Math.max(last?.commitIndex ?? 0, ...known.map((status) => status.commitIndex));
  // Throughput is unknown after a connection gap, because the writes could have happened at any time during it.
  const isNext = last !== undefined && last.commitIndex > 0 && at < last.at + 5 * everyMs;
  const writes = isNext ? ((commitIndex - last.commitIndex) * 1000) / (at - last.at) : Infinity;
  const leader = leaderOf(report);
  const sample: Sample = {
    at,
    commitIndex,
    lastIndexByNode: new Map(report.nodes.map(({ id, status }) => [id, status?.lastIndex])),
    // A cluster that starts over or heals skips a million indexes for each second of its predecessor.
    writes: writes < 1e6 ? writes : undefined,
    p99: Math.max(0, ...known.map(({ writeP99Ms = 0 }) => writeP99Ms)) || undefined,
    lag: leader && Math.max(...report.nodes.map((node) => lagOf(node, leader))),
    heap: report.heap,
  };
  return [...history.filter((one) => one.at > at - historyMs), sample];
}
