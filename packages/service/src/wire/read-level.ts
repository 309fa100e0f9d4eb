import { InvalidArgumentError, type ReadLevel } from '@raft/core';
import type { kvV1 } from '@raft/proto';

/** Returns undefined for linearizable, the default, which takes no bytes. Throws {@link InvalidArgumentError}. */
export function readLevelToProto(level: ReadLevel | undefined): kvV1.ReadLevel.$Properties | undefined {
  if (level === undefined || level === 'linearizable') return undefined;
  if (level === 'lease') return { lease: true };
  if (level === 'local') return { local: true };
  if (typeof level !== 'object' || level === null) {
    const levels = "'linearizable', 'lease', 'local', { atLeast } or { boundedStalenessMs }";
    throw new InvalidArgumentError(`invalid read level ${JSON.stringify(level)}: must be ${levels}`);
  }
  if ('atLeast' in level) {
    if (isWhole(level.atLeast)) return { atLeast: level.atLeast };
    throw new InvalidArgumentError(`invalid atLeast ${level.atLeast}: must be a log index`);
  }
  const { boundedStalenessMs } = level;
  if (boundedStalenessMs > 0 && boundedStalenessMs < 2 ** 32)
    return { boundedStalenessMs: Math.ceil(boundedStalenessMs) };
  throw new InvalidArgumentError(`invalid boundedStalenessMs ${boundedStalenessMs}: must be 1-4294967295 milliseconds`);
}

function isWhole(index: number): boolean {
  return Number.isSafeInteger(index) && index >= 0;
}

export function readLevelFrom(level: kvV1.ReadLevel.$Properties | null | undefined): ReadLevel {
  if (level?.lease === true) return 'lease';
  if (level?.local === true) return 'local';
  if (typeof level?.atLeast === 'number') return { atLeast: level.atLeast };
  if (typeof level?.boundedStalenessMs === 'number') return { boundedStalenessMs: level.boundedStalenessMs };
  return 'linearizable';
}
