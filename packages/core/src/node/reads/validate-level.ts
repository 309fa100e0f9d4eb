import { InvalidArgumentError } from '../../errors.js';
import type { ReadLevel } from '../api.js';

/** Returns an error if the read level is invalid. Untyped callers can pass any value. */
export function validateLevel(level: ReadLevel): InvalidArgumentError | undefined {
  if (level === 'linearizable' || level === 'lease' || level === 'local') return undefined;
  if (typeof level === 'object' && level !== null) {
    if ('atLeast' in level && Number.isSafeInteger(level.atLeast) && level.atLeast >= 0) return undefined;
    if ('boundedStalenessMs' in level && level.boundedStalenessMs >= 0) return undefined;
  }
  return new InvalidArgumentError(
    `invalid read level ${JSON.stringify(level)}: must be 'linearizable', 'lease', 'local', {atLeast: index} or {boundedStalenessMs: non-negative number}`,
  );
}
