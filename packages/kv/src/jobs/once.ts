import { type CallOptions, InvalidArgumentError, type JobContext } from '@raft/core';
import { checkInteger, checkOptions, checkType } from '@raft/core/internal';
import { type Dispatcher, type History, type PreparedRequest, protoRequest } from '@raft/service/internal';
import { type Bytes, concat, toBinary, toBytes } from '../bytes.js';
import { LeaseLostError } from '../errors.js';
import { JobWatch } from './job-watch.js';
import {
  decodeOnceRecord,
  encodeRecord,
  errorText,
  failedSuffix,
  oncePrefix,
  type OnceRecord,
} from './records.js';
import type { TransactionResult } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { checkName } from '../client/arguments.js';
import { attemptMsFor, callWhileHeld, idempotentWrite, isFull, maxOutageMs } from '../client/lease-requests.js';
import type { HeldLease } from '../client/lease.js';
import { type Job, type LockOptions, lockOptionNames, type Locks } from '../client/locks.js';
import { abortedError } from '../client/signals.js';

export interface OnceOptions extends Omit<LockOptions, 'permits'> {
  /**
   * The policy for an interrupted run: its process dies, it throws, or its signal aborts before it returns.
   * A lost lock does not interrupt a job that returns without noticing the loss.
   * - `retry` (default; at least once): the run is recorded after the job returns, so a waiting or later caller runs
   *   the job again. That also happens if the process dies between the end of the job and the record.
   * - `skip` (at most once): the run is recorded before the job starts, so nobody runs it again, even if the process
   *   dies before the job has done anything.
   */
  readonly ifInterrupted?: 'retry' | 'skip' | undefined;
  /**
   * Milliseconds for which a run is remembered. After that, the job can run again. Pass `Infinity` for a job that must
   * never run again, such as a migration. Default: 7 days.
   */
  readonly rememberMs?: number | undefined;
}

export type OnceResult<Result> = { readonly ran: true; readonly result: Result } | { readonly ran: false };

/** A run whose job has returned. */
interface Finished {
  readonly history: History;
  /** Writes the record under a later lock, unless another run has one. Resolves with whether this run is recorded. */
  recordUnder(lease: HeldLease): Promise<boolean>;
}

/** Each client's finished runs that may still need a record, by key. */
const unrecordedRuns = new WeakMap<Locks, Map<string, Finished>>();

const weekMs = 7 * 24 * 60 * 60 * 1000;

export function checkIfInterrupted(value: unknown): void {
  checkType('ifInterrupted', value, 'string');
  if (value === 'retry' || value === 'skip') return;
  throw new InvalidArgumentError(`invalid ifInterrupted "${String(value)}": must be "retry" or "skip"`);
}

/**
 * Implements `KvClient.once` with a lock, and a marker key that only the lock's holder can write. Every version of the
 * client skips a job whose marker exists, whatever its value.
 */
export async function once<Result>(
  dispatcher: Dispatcher<KeyValueResponse>,
  locks: Locks,
  name: Bytes,
  job: Job<Result>,
  options: OnceOptions,
): Promise<OnceResult<Result>> {
  checkOptions('once', options, [...lockOptionNames, 'ifInterrupted', 'rememberMs']);
  const { ifInterrupted = 'retry', rememberMs = weekMs } = options;
  checkIfInterrupted(ifInterrupted);
  if (rememberMs !== Infinity) checkInteger('rememberMs', rememberMs, 1);
  const request = locks.prepare(concat([toBytes(oncePrefix), toBytes(checkName('name', name))]), job, options);
  const key = request.lock;
  const { clock, logger } = dispatcher.options;
  // Nothing deletes the separate record of a failure that will be retried, so that one always expires.
  const ttlOf = (at: Uint8Array) => (rememberMs !== Infinity ? rememberMs : at === key ? null : weekMs);
  const mark = (value: OnceRecord, at = key) => ({ set: { key: at, value: encodeRecord(value), ttlMs: ttlOf(at) } });
  const encode = protoRequest({ get: { key } });
  const read = { type: 'get', encode, kind: 'read', scope: key, attemptMs: attemptMsFor(request.ttlMs) } as const;
  let outcome: OnceResult<Result> | undefined;
  let finished: (Finished & { readonly result: Result }) | undefined;
  const unrecorded = unrecordedRuns.get(locks) ?? new Map<string, Finished>();
  unrecordedRuns.set(locks, unrecorded);
  const id = toBinary(key);
  // A full cluster can stay full, so the caller may stop waiting for the record. The attempts continue without it.
  let stopWaiting!: (error: unknown) => void;
  const abandoned = new Promise<never>((_, reject) => (stopWaiting = reject));
  const onFull = (error: unknown): void => void (request.signal?.aborted === true && stopWaiting(error));

  /** A run that has only started may still be in progress, and the caller must wait for it in the lock's queue. */
  async function isDone(limits: CallOptions): Promise<boolean> {
    const { found } = await dispatcher.call(read, limits);
    return found !== undefined && decodeOnceRecord(found.value)?.outcome !== 'started';
  }

  /** This record only informs operators, so it must neither replace the job's error nor delay it for long. */
  async function recordFailure(write: PreparedRequest<'transaction'>): Promise<void> {
    try {
      await dispatcher.call(write, { timeoutMs: Math.ceil(attemptMsFor(request.ttlMs)) }, 'own');
    } catch (error) {
      logger('warn', `could not record a failed job: ${String(error)}`, { event: 'job_failed', error });
    }
  }

  async function runUnlessMarked(context: JobContext, lease: HeldLease): Promise<OnceResult<Result>> {
    const compare = [{ key, token: lease.id }];
    const write = (value: OnceRecord) => idempotentWrite('transaction', { compare, success: [mark(value)] }, lease);
    // Reading and writing the marker are separate steps, so that each is idempotent. The lock makes them atomic: earlier
    // holders can no longer write the marker, and the read is linearizable, so it sees what they wrote.
    const { found } = await callWhileHeld(dispatcher, lease, { ...read, history: lease.history }, context.signal);
    if (found !== undefined) return { ran: false };
    // The lock may have passed from one call of this client to another.
    const earlier = unrecorded.get(id);
    if (earlier?.history === lease.history && (await earlier.recordUnder(lease))) return { ran: false };
    const run = { owner: locks.owner, startedAt: Math.floor(clock.wallNow?.() ?? clock.now()) };
    const started: OnceRecord = { outcome: 'started', ...run };
    if (ifInterrupted === 'skip') {
      const start = await callWhileHeld(dispatcher, lease, write(started), context.signal);
      if (!start.succeeded) throw new LeaseLostError('the lock was lost before the job started');
    }
    if (!context.isHeld()) throw abortedError(context.signal);
    const watch = new JobWatch(context);
    const startedAt = clock.now();
    const ended = () => ({ ...run, durationMs: Math.round(clock.now() - startedAt) });
    let result: Result;
    try {
      result = await job(watch.context);
    } catch (error) {
      // A run that may be repeated must not leave a marker.
      const at = ifInterrupted === 'retry' ? concat([key, toBytes(failedSuffix)]) : key;
      const success = [mark({ outcome: 'failed', ...ended(), error: errorText(error) }, at)];
      if (lease.isHeld()) await recordFailure(idempotentWrite('transaction', { compare, success }, lease));
      throw error;
    }
    if (watch.isInterrupted) throw abortedError(context.signal);
    const completed: OnceRecord = { outcome: 'completed', ...ended() };
    const before = ifInterrupted === 'skip' ? started : undefined;
    finished = { result, history: lease.history, recordUnder: (next) => replace(before, completed, next) };
    unrecorded.set(id, finished);
    // Aborts the signal if the job blocked the event loop until the lease ended. The cluster may still have the lease.
    lease.isHeld();
    const end = await record(dispatcher, lease, write(completed), onFull);
    if (!end.succeeded) throw new LeaseLostError('the lock was lost before the run was recorded');
    forget();
    return { ran: true, result };
  }

  function forget(): void {
    if (unrecorded.get(id) === finished) unrecorded.delete(id);
  }

  /** Writes `after` if the marker is still `before`, and resolves with whether the marker is now `after`. */
  async function replace(before: OnceRecord | undefined, after: OnceRecord, lease: HeldLease): Promise<boolean> {
    const unchanged = before === undefined ? { key, absent: true } : { key, value: encodeRecord(before) };
    const body = { compare: [{ key, token: lease.id }, unchanged], success: [mark(after)], failure: [{ get: key }] };
    const { succeeded, results } = await record(dispatcher, lease, idempotentWrite('transaction', body, lease), onFull);
    const found = results[0]?.type === 'get' ? results[0].found : undefined;
    if (succeeded) return true;
    if (found === undefined && before === undefined)
      throw new LeaseLostError('the lock was lost before the run was recorded');
    return found !== undefined && toBinary(found.value) === toBinary(encodeRecord(after));
  }

  /**
   * Takes the lock again to record a run that finished without it. A successor writes nothing before it starts its job,
   * so a write without the lock could let a run start after the job was recorded as done.
   */
  async function recordLate(run: Finished, lost: LeaseLostError): Promise<void> {
    const timeoutMs = Math.min(Math.max(request.ttlMs, dispatcher.options.timeoutMs), maxOutageMs);
    let isRecorded = false;
    try {
      await locks.runIf(
        { ...request, timeoutMs, signal: undefined },
        { unless: async () => !run.history.isCurrent },
        async (_, lease) => (isRecorded = lease.history === run.history && (await run.recordUnder(lease))),
      );
    } catch (error) {
      if (!isRecorded) throw new LeaseLostError(lost.message, { cause: error });
    }
    if (!isRecorded) throw lost;
  }

  try {
    const running = locks.runIf(
      request,
      { unless: isDone },
      async (context, lease) => (outcome = await runUnlessMarked(context, lease)),
    );
    const run = await Promise.race([running, abandoned]);
    return run.acquired ? run.result : { ran: false };
  } catch (error) {
    // Losing the lock no longer matters once the marker has decided the outcome.
    if (outcome !== undefined && error instanceof LeaseLostError) return outcome;
    if (finished === undefined || !(error instanceof LeaseLostError)) throw error;
    await recordLate(finished, error);
    return { ran: true, result: finished.result };
  } finally {
    forget();
  }
}

/** Giving up would run a finished job again, so neither the caller's signal nor a full cluster ends the attempts. */
async function record(
  dispatcher: Dispatcher<KeyValueResponse>,
  lease: HeldLease,
  request: PreparedRequest<'transaction'>,
  onFull: (error: unknown) => void,
): Promise<TransactionResult> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await callWhileHeld(dispatcher, lease, request);
    } catch (error) {
      if (!isFull(error) || !lease.isHeld()) throw error;
      const message = `could not record a finished job; retrying while its lock is held: ${error.message}`;
      if (attempt === 1) dispatcher.options.logger('warn', message, { event: 'lock_retry', error });
      onFull(error);
    }
    await dispatcher.pause(attemptMsFor(lease.ttlMs), lease.signal);
  }
}
