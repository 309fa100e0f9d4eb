import { fromDecimal, wrongType } from '../../util/check-arguments.js';
import { InvalidArgumentError } from '../../errors.js';

/** Rejects a read level object that could be taken for a weaker level than the caller meant. */
export function checkLevelFields(level: unknown): void {
  if (typeof level !== 'object' || level === null || !('boundedStalenessMs' in level)) return;
  const { atLeast, boundedStalenessMs } = level as Record<string, unknown>;
  if (atLeast !== undefined && boundedStalenessMs !== undefined) {
    throw new InvalidArgumentError('invalid read level: cannot set both atLeast and boundedStalenessMs');
  }
  if (atLeast === undefined && typeof fromDecimal(boundedStalenessMs) !== 'number') {
    throw wrongType('boundedStalenessMs', 'a number of milliseconds', boundedStalenessMs);
  }
}
