import type { NodeId } from '@raft/core';
import type { RaftOptions } from '@raft/core/consensus';
import type { Dice, Range } from './dice.js';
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

export function drawTiming(dice: Dice): Timing {
  const heartbeatIntervalMs = dice.between(10, 20);
  const min = heartbeatIntervalMs * dice.between(3, 8);
  const max = min * dice.between(1.5, 2.5);
  return { heartbeatIntervalMs, electionTimeoutMs: { min, max }, stormMs: max * dice.between(10, 25) };
}

/** Some limits are tiny, so that the simulation reaches rare code paths. */
export function drawLimits(dice: Dice, minUncommittedBytes: number): Limits {
  return {
    maxMessageBytes: dice.pick([1, 150, 500, 2000, 1_000_000]),
    maxInflightMessages: dice.pick([1, 2, 4, 64]),
    maxInflightBytes: dice.pick([1, 300, 2000, 1_000_000]),
    maxUncommittedBytes: dice.pick([minUncommittedBytes, 1000, 10_000, 1_000_000]),
    cacheBytes: dice.pick([1, 300, 3000, 1_000_000]),
  };
}

export function drawLinks(dice: Dice, { min, max }: Range): LinkProfile {
  const slowest = dice.pick([1, 3, 10, min / 4]);
  return {
    delayMs: { min: slowest / dice.pick([1.1, 10]), max: slowest },
    ordered: dice.chance(0.4),
    lossRate: dice.pick([0, 0, 0.01, 0.1]),
    duplicateRate: dice.pick([0, 0, 0.01, 0.1]),
    lateRate: dice.pick([0, 0.01, 0.05]),
    lateMs: max * dice.between(0.2, 4),
  };
}
