import { guard, logFailure } from '../../util/callbacks.js';
import { checkObject, checkOptional, checkType, wrongNumber } from '../../util/check-arguments.js';
import { checkCallOptions, noOptions } from '../../util/check-options.js';
import { InvalidArgumentError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { InternalProposeOptions, NodeEvents } from '../api.js';

/** Returns normalized options, whose `onAppended` never throws. Throws {@link InvalidArgumentError}. */
export function checkProposeOptions(given: InternalProposeOptions, logger: Logger): InternalProposeOptions {
  if (given === noOptions) return given;
  const options = checkCallOptions(given);
  const { session, retry, waitedMs, onAppended } = options;
  checkOptional('retry', retry, 'boolean');
  if (session !== undefined) checkObject('session', session);
  // Ignoring these would turn off deduplication.
  else if ('sequence' in options || 'sessionId' in options) {
    throw new InvalidArgumentError('invalid options: pass a session as { session: { id, sequence } }');
  }
  if (!Number.isFinite(waitedMs ?? 0)) throw wrongNumber('waitedMs', 'a finite number of milliseconds', waitedMs);
  if (onAppended === undefined || onAppended === null) return options;
  checkType('onAppended', onAppended, 'function');
  return { ...options, onAppended: guard(onAppended, logFailure(logger, 'onAppended')) };
}

const eventNames: Readonly<Record<keyof NodeEvents, true>> = {
  role: true,
  commit: true,
  applied: true,
  membership: true,
  snapshot: true,
  snapshotFailed: true,
  removed: true,
  diskFull: true,
  wiped: true,
  fatal: true,
};

/** Throws {@link InvalidArgumentError} for an event that is never emitted. */
export function checkEventName(name: string, logger: Logger): void {
  checkType('event', name, 'string');
  if (Object.hasOwn(eventNames, name)) return;
  const message = `unknown event "${name}"; expected ${Object.keys(eventNames).join(', ')}`;
  // Applications add an 'error' listener to any emitter out of habit, which does no harm.
  if (name !== 'error') throw new InvalidArgumentError(message);
  /** @event unknown_event A listener was ignored, because the node has no event with that name. */
  logger('warn', `ignoring ${message}`, { event: 'unknown_event' });
}
