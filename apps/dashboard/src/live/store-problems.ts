import type { JobOverview, LockOverview, StoreOverview } from '@raft/kv/internal';
import type { Say } from './news.js';
import { formatIndex } from './units.js';

/** The tables list the rest. */
const maxPerKind = 3;
/** The store logs a warning at this fraction of its memory limit. */
const maxHealthyMemory = 0.75;

/** A lock without a name goes by the lease of its oldest holder, which `raft-client locks` also shows. */
export const lockName = ({ name, holders }: LockOverview): string =>
  name ?? `#${holders[0] ? formatIndex(holders[0].token) : '?'}`;

export const jobName = ({ name, number }: JobOverview): string =>
  name ?? (number === undefined ? 'once()' : `#${number}`);

/** Lists what needs attention in the store, even if every node is healthy. */
export function findStoreProblems({ locks, jobs, memory }: StoreOverview): Say[] {
  const stuck = locks
    .filter(({ isStuck }) => isStuck)
    .map((lock): Say => {
      const [holder] = lock.holders;
      return (say) => say.isStuck(lockName(lock), lock.waiters, holder && (holder.owner || say.unknownOwner));
    });
  const overdue = jobs.flatMap((job): Say[] => (job.isOverdue ? [(say) => say.isOverdue(jobName(job))] : []));
  const failing = jobs.flatMap((job): Say[] => (job.isFailing ? [(say) => say.hasFailed(jobName(job))] : []));
  const all = [stuck, overdue, failing].flatMap((kind) => kind.slice(0, maxPerKind));
  const used = memory === undefined ? 0 : memory.usedBytes / memory.limitBytes;
  if (used >= maxHealthyMemory) all.push((say) => say.lowMemory(Math.round(100 * used)));
  return all;
}
