import { contextOf } from '@raft/core';
import type { KeyedRow } from '@raft/core';
import { backoffOf, isSuspect, setLosses, settle } from './lifecycle.js';
import type { Ending, Known } from './lifecycle.js';
import { Budget, inState, maxPayloadBytes } from './rows.js';
import type { Db, Reader, TaskRow, TaskState } from './rows.js';

/** Without `success` and `error`, a report returns the task, and uses no attempt. */
export interface Outcome extends Ending {
  readonly error?: string;
  /** The worker has lost the lease while the handler ran. */
  readonly hasLapsed?: boolean;
}

export interface Report extends Outcome {
  readonly id: string;
  readonly claim: number;
}

export interface Take {
  readonly claim: number;
  readonly limit: number;
  readonly isIdle: boolean;
  /** After a suspect, the other tasks go first. */
  readonly hadSuspect: boolean;
}

/** The argument of `syncTasks`. Applying one twice does no harm. */
export interface Sync {
  readonly kinds: readonly string[];
  readonly leaseMs: number;
  readonly reports: readonly Report[];
  /** With `isAlone`, the worker is about to start a suspect, and has no other task. */
  readonly renew?: readonly { readonly id: string; readonly claim: number; readonly isAlone: boolean }[];
  /** A claim whose response the worker has missed. */
  readonly release?: number | undefined;
  readonly take?: Take | undefined;
}

export type Claimed = readonly [id: string, kind: string, attempt: number, isSuspect: boolean, payload?: unknown];

export interface Synced {
  /** For the tasks of `renew`, or as many of them as fit in one entry. The success of an earlier attempt also cancels one. */
  readonly renewed: readonly ('held' | 'canceled' | 'lost')[];
  readonly claimed: readonly Claimed[];
  readonly hasMore: boolean;
}

/** Further lost leases count although their worker survives, because the handler probably blocks it. */
const MAX_LAPSES = 10;
const STARTED = new Set<TaskState>(['ready', 'suspect', 'running', 'retrying']);

export function sync(db: Db, known: Known, { kinds, leaseMs, release, renew = [], reports, take }: Sync): Synced {
  for (const report of reports) applyReport(db, known, report);
  for (const kind of release === undefined ? [] : kinds)
    for (const { key, row } of db.tasks.all({ index: 'byState', match: [kind, 'running', release!] }))
      settle(db, known, key, row, { isParked: true });

  const leaseEndsAt = contextOf(db).now + leaseMs;
  const budget = new Budget(db);
  const renewed: Synced['renewed'][number][] = [];
  for (const { claim, id, isAlone } of renew) {
    if (budget.isSpent) break;
    const row = db.tasks.get(id);
    renewed.push(row?.claim !== claim ? 'lost' : row.isCanceled || row.success ? 'canceled' : 'held');
    if (row?.claim === claim) budget.spend(Object.assign(row, { leaseEndsAt }, isAlone && { isAlone }));
  }
  if (take === undefined) return { renewed, claimed: [], hasMore: false };

  const found = select(db, budget, kinds, take, leaseMs);
  const claimed: Claimed[] = [];
  for (const { key: id, row } of found) {
    // This run may read its data before a later change, so that change needs its own task.
    if (row.dedupe !== undefined && db.taskKeys.delete(row.dedupe)) delete row.dedupe;
    if (row.bytes > maxPayloadBytes(db)) {
      row.error = 'the payload is too large, because maxEntryBytes has been lowered';
      settle(db, known, id, row, { isParked: true, retry: false });
      continue;
    }
    row.state = 'running';
    row.starts = (row.starts ?? 0) + 1;
    row.claim = take.claim;
    row.leaseEndsAt = leaseEndsAt;
    const head = [id, row.kind, row.starts, isSuspect(row)] as const;
    claimed.push(row.payload === undefined ? head : [...head, row.payload]);
  }
  return { renewed, claimed, hasMore: found.length === take.limit || budget.isSpent };
}

/** Returns ready tasks, or one suspect. A busy worker must finish its other tasks first, so it leaves a suspect to idle ones for a lease. */
function select(db: Db, budget: Budget, kinds: readonly string[], take: Take, leaseMs: number): KeyedRow<TaskRow>[] {
  const { now } = contextOf(db);
  const suspect = kinds
    .flatMap((kind) => inState(db, kind, 'suspect', 1))
    .find(({ row }) => take.isIdle || (row.leaseEndsAt ?? 0) + leaseMs <= now);
  const found: KeyedRow<TaskRow>[] = [];
  if (suspect === undefined || take.hadSuspect)
    for (const kind of kinds) found.push(...budget.select(db, kind, 'ready', take.limit - found.length));
  return found.length > 0 || suspect === undefined || budget.isSpent ? found : [suspect];
}

function applyReport(db: Db, known: Known, report: Report): void {
  const { claim, error, id, isParked, success } = report;
  const row = db.tasks.get(id);
  // A success counts whenever it arrives, because ignoring it would repeat the outside work.
  if (row?.starts === undefined || !(STARTED.has(row.state) || (success && !row.success))) return;
  const lossAt = row.losses?.findIndex((loss) => loss.claim === claim) ?? -1;
  if (success === undefined && row.claim !== claim && lossAt < 0) return;
  if (report.hasLapsed && (row.lapses = (row.lapses ?? 0) + 1) > MAX_LAPSES) return;
  // The worker is alive, so the task has not killed it.
  if (lossAt >= 0) setLosses(row, row.losses!.toSpliced(lossAt, 1));
  let { retry } = report;
  if (error !== undefined) {
    row.error = error;
    if (typeof retry !== 'number') row.failures = (row.failures ?? 0) + 1;
    retry ??= backoffOf(known, row);
  }
  // Another worker's attempt keeps the task's turn until it ends.
  if (row.claim === undefined || row.claim === claim) settle(db, known, id, row, { isParked, retry, success });
  else if (success !== undefined) row.success ??= success;
}

/**
 * The query that workers subscribe to. A subscription can skip states, so a boolean could go from true to true, and miss a task.
 * But a task is never ready twice with the same number of starts.
 */
export const nextTasks = (db: Reader, kinds: readonly string[]): [id: string, starts: number][] =>
  kinds
    .flatMap((kind) => [...inState(db, kind, 'ready', 1), ...inState(db, kind, 'suspect', 1)])
    .map(({ key, row }) => [key, row.starts ?? 0]);
