import { systemClock } from '@raft/core';
import type { Clock, SubscribeOptions } from '@raft/core';
import { codeOf, isRefusal, newClaim, reportAlone, TaskError } from './attempt.js';
import type { Handler, OnError, Proposer } from './attempt.js';
import { check, checkNames, checkPositive } from './checks.js';
import type { Kinds } from './kinds.js';
import { BATCH } from './queue/rows.js';
import type { Claimed, nextTasks } from './queue/sync.js';
import { Runs } from './runs.js';
import type { Run } from './runs.js';

export interface WorkOptions {
  /** The most tasks that this worker runs concurrently. Default 10. */
  readonly concurrency?: number | undefined;
  /** How long a crashed worker keeps its tasks. It does not limit their duration. Default 15,000. */
  readonly leaseMs?: number | undefined;
  /** Gets the whole error of a failed attempt, follow-up or call. Default: `console.error`. */
  readonly onError?: OnError | undefined;
  /** For simulations. Default: the system's clock. */
  readonly clock?: Clock | undefined;
}

export interface Worker extends AsyncDisposable {
  /**
   * Stops claiming, lets the running tasks finish for `graceMs` (default 10,000), and then aborts them and returns them without
   * using an attempt. That takes at most one more lease and one call. Await it before you stop the node or close the client.
   */
  stop(options?: { readonly graceMs?: number | undefined }): Promise<void>;
}

type Options = WorkOptions & { readonly onError: OnError };
type Heads = ReturnType<typeof nextTasks>;

export interface App extends Proposer {
  subscribe(query: ['nextTasks', string[]], listener: (heads: Heads) => void, options: SubscribeOptions): () => void;
}

/** A worker whose last claim came too late waits about this long before the next, so that usually only one idle worker makes a call. */
const YIELD_MS = 50;

/** Has one call in flight, which reports the finished tasks, renews leases and fills the free slots. */
export function work(app: App, known: Kinds, handlers: Record<string, Handler>, options: Options): Worker {
  const { clock = systemClock(), concurrency = 10, leaseMs = 15_000, onError } = options;
  checkPositive({ concurrency, leaseMs });
  const kinds = Object.keys(handlers);
  let wake = (): void => {};
  const runs = new Runs({ clock, leaseMs, onError, wake: () => wake() });
  const { finished, held, renewable } = runs;
  /** The subscription's last result, and since when it has waited for a claim. */
  let [heads, noticedAt] = [[] as Heads, Infinity];
  let lastClaimed: readonly Claimed[] = [];
  let [hasMore, wasLate, hasFailed] = [false, false, false];
  /** The task of the last claim, if it has to run alone. */
  let suspect: Run | undefined;
  let release: number | undefined;
  let reportingAlone = 0;
  let giveUpAt: number | undefined;

  const sleep = (ms: number): Promise<void> => new Promise((resolve) => void clock.setTimer(clock.now() + ms, resolve));
  const start = (run: Run): void => void runs.start(run, handlers[run.kind]!, known[run.kind]!.settings.timeoutMs);
  const busy = (): number => held.size + reportingAlone + Math.max(0, finished.length - BATCH);
  const freeSlots = (): number => (giveUpAt !== undefined || held.has(suspect!) ? 0 : concurrency - busy());
  const isSuspectsTurn = (): boolean => held.has(suspect!) && suspect!.timeoutAt === undefined && busy() === 1;
  /** Whether the subscription lags behind this worker's own claim. */
  const areHeadsOwn = (): boolean =>
    heads.every(([head, starts]) => lastClaimed.some(([id, , attempt]) => id === head && attempt > starts));

  function nextCallAt(): number {
    if (finished.length > 0 || release !== undefined || isSuspectsTurn()) return -Infinity;
    const renewAt = (renewable.values().next().value?.leasedAt ?? Infinity) + leaseMs / 4;
    if (freeSlots() <= 0) return renewAt;
    return Math.min(renewAt, hasMore ? -Infinity : noticedAt + (wasLate || areHeadsOwn() ? YIELD_MS : 0));
  }

  async function sync(): Promise<void> {
    const leasedAt = clock.now();
    const isAlone = isSuspectsTurn();
    // After a failure, one call must succeed before the next claim, so that claims can neither pile up unseen nor block renewals.
    const limit = hasFailed ? 0 : Math.min(BATCH, freeSlots());
    const take = limit > 0 ? { claim: newClaim(), limit, isIdle: busy() === 0, hadSuspect: !!suspect } : undefined;
    const sent = finished.splice(0, BATCH);
    const renewing: Run[] = [];
    for (const run of renewable)
      if ((!isAlone && run.leasedAt + leaseMs / 8 > leasedAt) || renewing.push(run) === BATCH) break;
    const isRacing = sent.length === 0 && !hasMore && noticedAt < Infinity && !areHeadsOwn();
    if (take !== undefined) noticedAt = Infinity;
    const renew = renewing.map(({ claim, id }) => ({ id, claim, isAlone }));
    const call = { kinds, leaseMs, reports: sent.map(({ report }) => report), renew, release, take };
    const response = await app.propose(['syncTasks', call]).catch((error: unknown) => {
      hasMore = true;
      if (isRefusal(error) && sent.length > 0) return void sent.forEach((each) => void sendAlone(each));
      finished.unshift(...sent);
      if (Object(error).maybeDone !== false) release ??= take?.claim;
      throw error;
    });
    if (response === undefined) return;
    release = undefined;
    response.renewed.forEach((status, at) => {
      const run = renewing[at]!;
      if (status === 'lost') return runs.lose(run);
      runs.renew(run, leasedAt);
      if (status === 'canceled') runs.cancel(run, new TaskError('the task was canceled, or has succeeded'));
      else if (isAlone) start(run);
    });
    if (take === undefined) return;
    const { claimed } = response;
    [hasMore, suspect] = [response.hasMore, undefined];
    wasLate = claimed.length === 0 && (wasLate || isRacing);
    if (claimed[0] === undefined) return;
    lastClaimed = claimed;
    // Kinds take turns, so that the backlog of one does not starve the others.
    kinds.push(...kinds.splice(kinds.indexOf(claimed[0][1]), 1));
    for (const task of claimed) {
      const [run, isSuspect] = [runs.add(task, take.claim, leasedAt), task[3]];
      if (giveUpAt !== undefined) runs.abort(run, stopping());
      else if (isSuspect) suspect = run;
      else start(run);
    }
  }

  async function sendAlone({ kind, report }: (typeof finished)[number]): Promise<void> {
    const fail = (error: unknown): void => void onError(error, { id: report.id, kind });
    reportingAlone++;
    await reportAlone(app, report, fail).catch(async (error: unknown) => {
      fail(error);
      await sleep(leaseMs / 10);
      finished.push({ kind, report });
    });
    reportingAlone--;
    hasMore = true;
    wake();
  }

  async function loop(): Promise<void> {
    const isDrained = (): boolean => busy() + finished.length === 0 && release === undefined;
    for (let failures = 0; giveUpAt === undefined || (clock.now() < giveUpAt && !isDrained());) {
      const wakeAt = Math.min(nextCallAt(), giveUpAt ?? Infinity);
      if (clock.now() < wakeAt) {
        const { promise, resolve } = Promise.withResolvers<void>();
        const timer = wakeAt < Infinity ? clock.setTimer(wakeAt, resolve) : undefined;
        wake = resolve;
        await promise;
        timer?.cancel();
        continue;
      }
      // The handlers that finish in this event-loop iteration share the call.
      await new Promise<void>((resolve) => clock.defer(resolve));
      try {
        await sync();
        if (!hasFailed) failures = 0;
        hasFailed = false;
      } catch (error) {
        const isClosed = codeOf(error) === 'RAFT_NODE_STOPPED' || codeOf(error) === 'RAFT_ABORTED';
        if (failures === 0 || isClosed) onError(error);
        if (isClosed) break;
        hasFailed = true;
        await sleep(Math.min(1000, leaseMs / 10, 10 * 2 ** failures++));
      }
    }
    unsubscribe();
    for (const run of held) runs.lose(run);
  }

  function notice(): void {
    noticedAt = heads.length > 0 ? Math.min(noticedAt, clock.now()) : Infinity;
    wake();
  }

  // After a restore, the same tasks can be ready again, so the result does not change.
  const listeners = { onStatus: notice, onError: (error: unknown) => onError(error) };
  const unsubscribe = app.subscribe(['nextTasks', [...kinds]], (next) => ((heads = next), notice()), listeners);
  const ended = loop();

  async function stop(given: Parameters<Worker['stop']>[0] = {}): Promise<void> {
    checkNames('the options of stop', given, ['graceMs']);
    const { graceMs = 10_000 } = given;
    check(typeof graceMs === 'number' && graceMs >= 0, 'invalid graceMs: must be a number that is not negative');
    giveUpAt = Math.min(giveUpAt ?? Infinity, clock.now() + graceMs + leaseMs);
    if (suspect !== undefined && suspect.timeoutAt === undefined) runs.abort(suspect, stopping());
    const timer = clock.setTimer(clock.now() + graceMs, () => held.forEach((run) => runs.abort(run, stopping())));
    wake();
    await ended;
    timer.cancel();
  }
  return { stop, [Symbol.asyncDispose]: () => stop() };
}

const stopping = (): TaskError => new TaskError('the worker is stopping');
