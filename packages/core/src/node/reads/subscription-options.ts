import type { Logger } from '../../logger.js';
import { bindContext } from '../../util/async-context.js';
import { checkType } from '../../util/check-arguments.js';
import { checkOptions, isFirstWarning } from '../../util/check-options.js';
import type { SubscribeOptions } from '../api.js';

/**
 * Returns the `onError` of `subscribe`, bound to the caller's async context. Throws if it is not a function. Any other
 * mistake only causes a warning, because applications may pass a third argument that earlier releases ignored.
 */
export function onErrorOf<Failure>(
  options: SubscribeOptions<Failure> | null | undefined,
  logger: Logger,
): SubscribeOptions<Failure>['onError'] {
  if (options === undefined || options === null) return undefined;
  try {
    checkOptions('subscribe', options, ['onError'], logger);
  } catch (error) {
    const message = 'ignoring the third argument of subscribe; expected an object such as { onError }';
    if (isFirstWarning(logger, 'subscribe'))
      logger('warn', message, { event: 'unknown_option', method: 'subscribe', error });
    return undefined;
  }
  const { onError } = options;
  if (onError === undefined || onError === null) return undefined;
  checkType('onError', onError, 'function');
  return bindContext(onError);
}
