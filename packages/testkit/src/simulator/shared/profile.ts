import type { NodeId } from '@raft/core';
import type { RaftOptions } from '@raft/core/consensus';
import type { Rng, Range } from './rng.js';
import type { LinkProfile } from './links.js';

export interface Timing {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: Range;
  /** Length of the first phase of a run, in which faults are injected. */
  readonly stormMs: number;
}

export type Limits = Pick<
  RaftOptions,
  'maxMessageBytes' | 'maxInflightMessages' | 'maxInflightBytes' | 'maxUncommittedBytes' | 'cacheBytes'
>;

/** The node ids "1", "2", and so on. */
export const nodeIds = (count: number): NodeId[] => Array.from({ length: count }, (_, index) => String(index + 1));

export function drawTiming(rng: Rng): Timing {
  const heartbeatIntervalMs = rng.between(10, 20);
  const min = heartbeatIntervalMs * rng.between(3, 8);
  const max = min * rng.between(1.5, 2.5);
  return { heartbeatIntervalMs, electionTimeoutMs: { min, max }, stormMs: max * rng.between(10, 25) };
}

/** Some limits are tiny, so that the simulation reaches rare code paths. */
export function drawLimits(rng: Rng, minUncommittedBytes: number): Limits {
  return {
    maxMessageBytes: rng.pick([1, 150, 500, 2000, 1_000_000]),
    maxInflightMessages: rng.pick([1, 2, 4, 64]),
    maxInflightBytes: rng.pick([1, 300, 2000, 1_000_000]),
    maxUncommittedBytes: rng.pick([minUncommittedBytes, 1000, 10_000, 1_000_000]),
    cacheBytes: rng.pick([1, 300, 3000, 1_000_000]),
  };
}

export function drawLinks(rng: Rng, { min, max }: Range): LinkProfile {
  const slowest = rng.pick([1, 3, 10, min / 4]);
  return {
    delayMs: { min: slowest / rng.pick([1.1, 10]), max: slowest },
    ordered: rng.chance(0.4),
    lossRate: rng.pick([0, 0, 0.01, 0.1]),
    duplicateRate: rng.pick([0, 0, 0.01, 0.1]),
    lateRate: rng.pick([0, 0.01, 0.05]),
    lateMs: max * rng.between(0.2, 4),
  };
}
