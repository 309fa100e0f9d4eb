import { UsageError } from '../usage-error.js';

/** The machine does not have the address, cannot resolve the name, or is short of resources. All are common at boot. */
const transientCodes = new Set<string | undefined>([
  'EADDRNOTAVAIL',
  'ENODEV',
  'ENETDOWN',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EAI_FAIL',
  'EMFILE',
  'ENFILE',
  'ENOBUFS',
  'ENOMEM',
]);

/**
 * Returns the error for a failure to listen. It is a {@link UsageError} unless the same flags may work later, because
 * that exit code tells a supervisor that a restart is pointless.
 */
export function listenError(message: string, cause: unknown): Error {
  const { code } = (cause ?? {}) as NodeJS.ErrnoException;
  return transientCodes.has(code) ? new Error(message) : new UsageError(message);
}
