import type { Logger } from '@raft/core';
import { attempt, forLog, guard, logFailure } from '@raft/core/internal';

/**
 * Returns the function that reports the errors of a background task: the application's `onError`, or else a warning
 * that starts with `summary`. It never throws or causes an unhandled rejection.
 */
export function errorReporter(
  onError: ((error: unknown) => unknown) | undefined,
  logger: Logger,
  summary: string,
  event: string,
): (error: unknown) => void {
  const warn = (error: unknown): void => logger('warn', `${summary}: ${describe(forLog(error))}`, { event, error });
  return onError === undefined ? warn : guard(onError, logFailure(logger, 'onError'));
}

/** An application can throw anything, including an object that cannot be converted to a string. */
function describe(error: unknown): string {
  return attempt(() => String(error)) ?? Object.prototype.toString.call(error);
}
