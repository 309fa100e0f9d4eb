import type { EtcdContext } from '../context.js';
import { Code, EtcdError, toEtcdError, unknownOutcome } from '../errors.js';

/** Returns the status that ends a call with `error`. Logs an unexpected error, and hides its details from the client. */
export function statusOf(error: unknown, context: EtcdContext, mayHaveWritten: boolean): EtcdError {
  const status = toEtcdError(error);
  if (status !== undefined) return status;
  context.service.logger('error', 'internal error in an etcd request', { event: 'internal_error', error });
  const message = 'internal server error; see the server log';
  return mayHaveWritten ? unknownOutcome(message) : new EtcdError(Code.internal, message);
}
