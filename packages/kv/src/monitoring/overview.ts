import { type CronRecord, cronPrefix, maxErrorLength, type OnceRecord, oncePrefix } from '../jobs/records.js';
import { isAbandoned, isFailing, isOverdue, isRequested } from '../jobs/state.js';
import type { KvMemory } from '../state-machine/memory.js';
import type { KvStore } from '../state-machine/store.js';
import type { JobRecords } from './jobs.js';
import { displayName, shorten } from './names.js';
import type { JobOverview, LockOverview, StoreOverview } from './types.js';

/** These bound the size of an overview. */
const maxRows = 20;
const maxHolders = 3;
const maxRuns = 20;
/** The most locks and holders that one scan visits. */
const maxScanned = 10_000;

const stuckAfterMs = 3000;
/** A failed run of `once` may never be repeated, so it stops being news. */
const onceFailureShownMs = 3_600_000;

type LockRow = LockOverview & { readonly lock: string };

export interface OverviewSource {
  readonly store: KvStore;
  readonly jobs: JobRecords;
  readonly memory: KvMemory | undefined;
}

/** `now` is in milliseconds since the epoch. Fields are copied one by one, so that private text needs `showsNames`. */
export function overviewOf({ store, jobs, memory }: OverviewSource, showsNames: boolean, now: number): StoreOverview {
  const nameOf = (binary: string): string | undefined => (showsNames ? displayName(binary) : undefined);
  const cronJobs = jobs
    .cronJobs()
    .flatMap(({ key, record }, at) => (record === undefined ? [] : { key, record, number: at + 1 }));
  const urgency = (record: CronRecord): number => 2 * Number(hasFailed(record)) + Number(isOverdue(record, now));
  const cronRows = cronJobs
    .toSorted((a, b) => urgency(b.record) - urgency(a.record))
    .slice(0, maxRows)
    .map(({ key, record, number }) => ({
      name: nameOf(key.slice(cronPrefix.length)),
      number,
      ...cronRow(record, now),
      ...(showsNames && {
        pattern: shorten(record.pattern),
        timezone: shorten(record.timezone),
        lastError: errorOf(record.recent.findLast(({ outcome }) => outcome === 'failed') ?? {}, now),
      }),
    }));
  const onceRows = jobs.failedOnceRuns().flatMap(({ key, record }): JobOverview[] => {
    const { owner = '', startedAt = 0, durationMs } = record;
    if (now - startedAt - (durationMs ?? 0) > onceFailureShownMs) return [];
    const run = { outcome: 'failed', owner: shorten(owner), startedAgoMs: now - startedAt, durationMs } as const;
    const lastError = showsNames ? errorOf(record, now) : undefined;
    return [{ name: nameOf(key.slice(oncePrefix.length)), lastError, isOverdue: false, isFailing: true, runs: [run] }];
  });
  return {
    keys: store.map.size,
    memory: memory && { usedBytes: memory.usedBytes, limitBytes: memory.limitBytes },
    showsNames,
    lockCount: store.leases.locks - countCronLocks(store),
    locks: lockRows(store).map(({ lock, ...row }) => ({ name: nameOf(lock), ...row })),
    jobCount: cronJobs.length + onceRows.length,
    jobs: [...onceRows, ...cronRows],
  };
}

function errorOf(
  { error, startedAt = 0 }: Pick<OnceRecord, 'error' | 'startedAt'>,
  now: number,
): JobOverview['lastError'] {
  return error === undefined ? undefined : { text: shorten(error, maxErrorLength), startedAgoMs: now - startedAt };
}

function hasFailed(record: CronRecord): boolean {
  return isFailing(record) || isAbandoned(record);
}

function cronRow(record: CronRecord, now: number): JobOverview {
  const active = record.running
    .filter(({ state }) => state !== 'waiting')
    .map((run) => ({ ...run, outcome: 'running' as const, durationMs: undefined }));
  const runs = [...record.recent, ...active].slice(-maxRuns).map(({ outcome, owner, startedAt, durationMs }) => ({
    outcome,
    owner: shorten(owner),
    startedAgoMs: now - startedAt,
    durationMs,
  }));
  const nextAt = record.running.some(isRequested) ? Math.min(record.nextAt ?? now, now) : record.nextAt;
  return {
    nextInMs: nextAt === undefined ? undefined : nextAt - now,
    isOverdue: isOverdue(record, now),
    isFailing: hasFailed(record),
    runs,
  };
}

/** Lists stuck locks first. Cron locks are left out, because idle instances wait for them by design. */
function lockRows(store: KvStore): LockRow[] {
  const rows = new Map<string, LockRow>();
  let scanned = 0;
  for (const onlyContended of [true, false]) {
    for (const { key: lock, length } of store.leases.locksFrom('', onlyContended)) {
      if (++scanned > maxScanned || (!onlyContended && rows.size >= maxRows)) break;
      if (lock.startsWith(cronPrefix)) continue;
      const { holders: all, firstWaiter } = store.leases.queueOf(lock);
      scanned += all.length;
      const holders = all.slice(0, maxHolders).map((lease) => {
        const { owner, heldMs } = store.describe(lease);
        return { owner: shorten(owner), token: lease.id, heldMs };
      });
      const isStuck =
        firstWaiter !== undefined &&
        !store.labels.isStandby(firstWaiter.id) &&
        store.describe(firstWaiter).ageMs >= stuckAfterMs;
      rows.set(lock, { lock, holders, holderCount: all.length, waiters: length - all.length, isStuck });
    }
  }
  return [...rows.values()]
    .toSorted((a, b) => Number(b.isStuck) - Number(a.isStuck) || b.waiters - a.waiters)
    .slice(0, maxRows);
}

function countCronLocks({ leases }: KvStore): number {
  let count = 0;
  for (const { key: lock } of leases.locksFrom(cronPrefix, false)) {
    if (!lock.startsWith(cronPrefix) || count >= maxScanned) break;
    count++;
  }
  return count;
}
