import type { Outcome, Report, Sync, Synced } from './queue/sync.js';

/** The second argument of a handler. */
export interface TaskContext {
  /** A UUID that is the same in every attempt. Pass it to the outside service as an idempotency key. */
  readonly id: string;
  /** Counts from 1 how often workers have claimed this task. */
  readonly attempt: number;
  /** Aborts at the timeout, on cancel, at shutdown, and before the lease can expire. Then throw: returning means success. */
  readonly signal: AbortSignal;
}

export type Handler = (payload: unknown, context: TaskContext) => unknown;
export type OnError = (error: unknown, task?: { readonly id: string; readonly kind: string }) => unknown;
export interface Proposer {
  propose(command: readonly ['syncTasks', Sync]): Promise<Synced>;
}

/** The only error whose message is stored in the task, and so in the log. Of other errors, only the name and the code are stored. */
export class TaskError extends Error {
  override readonly name = 'TaskError';
  readonly retry: false | number | undefined;

  /** With `retry: false`, the task is dead immediately. A positive `retryInMs` replaces the backoff and uses no attempt, as for HTTP 429. */
  constructor(message: string, options: ErrorOptions & { readonly retry?: boolean; readonly retryInMs?: number } = {}) {
    super(message, options);
    // A missing header gives 0 or NaN.
    const waitMs = Number.isFinite(options.retryInMs) && options.retryInMs! > 0 ? options.retryInMs : undefined;
    this.retry = options.retry === false ? false : waitMs;
  }
}

export const codeOf = (error: unknown): unknown => (error as { code?: unknown } | undefined)?.code;
const isVersionError = (error: unknown): boolean =>
  codeOf(error) === 'RAFT_COMMAND_VERSION' || codeOf((error as Error | undefined)?.cause) === 'RAFT_COMMAND_VERSION';
/** Whether the contents of a call may have caused its failure. A getter or a codec throws its own error. */
export const isRefusal = (error: unknown): boolean =>
  !/^RAFT_(?!COMMAND_REJECTED|COMMAND_VERSION|INVALID_ARGUMENT)/.test(String(codeOf(error)));

/** 48 random bits. */
export const newClaim = (): number => Number.parseInt(crypto.randomUUID().slice(-12), 16);

export function failureOf(error: unknown): Outcome {
  if (error instanceof TaskError) return { error: error.message.slice(0, 500), retry: error.retry };
  const parts = Error.isError(error) ? [error.name, codeOf(error) ?? codeOf(error.cause)] : [];
  return { error: parts.filter((part) => typeof part === 'string' && /^\w{1,64}$/.test(part)).join(' ') || 'Error' };
}

/**
 * A command has no savepoints, so one follow-up that throws rejects its whole batch. Each report is then sent alone. If that is
 * refused too, the outcome is stored, and the alarm retries only the follow-up. If the result cannot be stored, the success still is.
 */
export async function reportAlone(app: Proposer, report: Report, onError: (error: unknown) => void): Promise<void> {
  const lost = { ...report, success: { lost: typeof report.success?.result } };
  const errors: unknown[] = [];
  for (const each of [report, { ...report, isParked: true }, lost, { ...lost, isParked: true }]) {
    try {
      await app.propose(['syncTasks', { kinds: [], leaseMs: 0, reports: [each] }]);
      return each.isParked ? onError(errors[0]) : undefined;
    } catch (error) {
      // The result is given up only if no upgrade can make it storable.
      const isFinal = each.isParked && (errors.length > 1 || report.success === undefined || isVersionError(error));
      if (isFinal || !isRefusal(error)) throw error;
      errors.push(error);
    }
  }
}

const MAX_TEST_ATTEMPTS = 100_000;

export async function runReady(app: Proposer, handlers: Record<string, Handler>, onError: OnError): Promise<number> {
  const kinds = Object.keys(handlers);
  for (let count = 0; count < MAX_TEST_ATTEMPTS; count++) {
    const take = { claim: newClaim(), limit: 1, isIdle: true, hadSuspect: false };
    const { claimed } = await app.propose(['syncTasks', { kinds, leaseMs: 600_000, reports: [], take }]);
    if (claimed[0] === undefined) return count;
    const [id, kind, attempt, , payload] = claimed[0];
    const fail = (error: unknown): void => void onError(error, { id, kind });
    const outcome = await Promise.try(handlers[kind]!, payload, { id, attempt, signal: AbortSignal.any([]) }).then(
      (result) => ({ success: { result } }),
      (error) => (fail(error), failureOf(error)),
    );
    await reportAlone(app, { id, claim: take.claim, ...outcome }, fail);
  }
  throw new Error(`tasks are still ready after ${MAX_TEST_ATTEMPTS} attempts; look for a follow-up that never ends`);
}
