import { nameOf } from './names.js';
import type { Say } from './news.js';
import type { LiveReport } from './report.js';

/** Lists the failing alarms, and what delays a deploy. Both can occur while every node is healthy. */
export function findAppProblems(report: LiveReport): Say[] {
  if (report.app === undefined) return [];
  const { latest, waitingFor, isHeld, hasFailed, failingAlarms = 0 } = report.app;
  const names = waitingFor.map((id) => nameOf(id, report));
  const all: Say[] = [];
  if (failingAlarms > 0) all.push((say) => say.alarmsFail(failingAlarms));
  if (hasFailed) all.push((say) => say.deployFailed(latest));
  if (names.length > 0) all.push((say) => say.deployWaits(latest, names));
  if (isHeld) all.push((say) => say.deployHeld(latest));
  return all;
}

/** Warns while the serving node's heap is almost full. */
export function findHeapProblems(report: LiveReport): Say[] {
  const { heap, self } = report;
  if (heap?.isHigh !== true || self === undefined) return [];
  return [(say) => say.heapHigh(nameOf(self, report), Math.round((100 * heap.liveBytes) / heap.limitBytes))];
}
