import { InvalidArgumentError, type JobContext } from '@raft/core';
import { rejectUnknownOptions } from '@raft/service/internal';
import { type Bytes, concat, toBytes } from '../bytes.js';
import { LeaseLostError } from '../errors.js';
import type { TransactionResult } from '../types.js';
import { checkInteger, checkName } from './arguments.js';
import { type Job, type LockOptions, lockOptionNames, type Locks } from './locks.js';
import { abortedError } from './signals.js';
import type { Transaction } from './transactions.js';
import { onlyResult } from './writes.js';

export interface OnceOptions extends LockOptions {
  /**
   * The policy for an interrupted run: its process dies, it throws, or its signal aborts before it returns.
   * - `retry` (default; at least once): the run is recorded after the job returns, so a waiting or later caller runs
   *   the job again. That also happens if the process dies between the end of the job and the record.
   * - `skip` (at most once): the run is recorded before the job starts, so nobody runs it again, even if the process
   *   dies before the job has done anything.
   */
  readonly ifInterrupted?: 'retry' | 'skip' | undefined;
  /** Milliseconds for which a run is remembered. After that, the job can run again. Default: 7 days. */
  readonly rememberMs?: number | undefined;
}

export type OnceResult<Result> = { readonly ran: true; readonly result: Result } | { readonly ran: false };

interface MarkerStore {
  transaction(transaction: Transaction): Promise<TransactionResult>;
}

/** Precedes the job's name in its lock and in its marker key. Changing it would run every remembered job again. */
const markerPrefix = '__once/';

const weekMs = 7 * 24 * 60 * 60 * 1000;

/** Implements `KvClient.once` with a lock, and a marker key that only the lock's holder can write. */
export async function once<Result>(
  store: MarkerStore,
  locks: Locks,
  name: Bytes,
  job: Job<Result>,
  options: OnceOptions,
): Promise<OnceResult<Result>> {
  rejectUnknownOptions('once', options, [...lockOptionNames, 'ifInterrupted', 'rememberMs']);
  const { ifInterrupted = 'retry', rememberMs = weekMs } = options;
  if (ifInterrupted !== 'retry' && ifInterrupted !== 'skip') {
    throw new InvalidArgumentError(`invalid ifInterrupted "${String(ifInterrupted)}": must be "retry" or "skip"`);
  }
  checkInteger('rememberMs', rememberMs, 1);
  const request = locks.prepare(concat([toBytes(markerPrefix), toBytes(checkName('name', name))]), job, options);
  const key = request.lock;
  const mark = (value: string) => ({ set: key, value, ttlMs: rememberMs });
  let outcome: OnceResult<Result> | undefined;

  async function runUnlessMarked(context: JobContext): Promise<OnceResult<Result>> {
    const holdsLock = { lock: key, token: context.token };
    const checkHeld = (): void => {
      if (!context.isHeld()) throw abortedError(context.signal);
    };
    const start = await store.transaction({
      compare: [holdsLock, { key, absent: true }],
      success: ifInterrupted === 'skip' ? [mark('started')] : [],
      failure: [{ get: key }],
    });
    if (!start.succeeded) {
      if (onlyResult(start.results, 'get').found !== undefined) return { ran: false };
      throw new LeaseLostError('the lock was lost before the job started');
    }
    checkHeld();
    const result = await job(context);
    // A job that returns after its signal has aborted may have stopped halfway.
    checkHeld();
    const end = await store.transaction({ compare: [holdsLock], success: [mark('done')] });
    if (!end.succeeded) throw new LeaseLostError('the lock was lost before the run was recorded');
    return { ran: true, result };
  }

  try {
    return await locks.run(request, async (context) => (outcome = await runUnlessMarked(context)));
  } catch (error) {
    // Losing the lock no longer matters once the marker has decided the outcome.
    if (outcome !== undefined && error instanceof LeaseLostError) return outcome;
    throw error;
  }
}
