import type { NodeId } from '@raft/core';
import type { RaftOptions } from '@raft/core/consensus';
import { Rng } from './rng.js';
import type { Range } from './rng.js';
import type { LinkProfile } from './links.js';

export interface Timing {
  readonly heartbeatIntervalMs: number;
  /** The longest election timeout of any member. The lengths of faults and the bounds of checks derive from it. */
  readonly electionTimeoutMs: Range;
  /** The shortest one. The same object if all members have the same timeout. */
  readonly shortestTimeoutMs: Range;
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
  const stormMs = max * rng.between(10, 25);
  const shortestTimeoutMs = { min, max };
  // A separate generator leaves the rest of a seed's profile unchanged.
  const isMixed = new Rng(Math.floor(stormMs * 1000)).chance(0.25);
  const electionTimeoutMs = isMixed ? { min: 3 * min, max: 3 * max } : shortestTimeoutMs;
  return { heartbeatIntervalMs, electionTimeoutMs, shortestTimeoutMs, stormMs: isMixed ? 2 * stormMs : stormMs };
}

/** Whether a process is a member's first one, a later one, or one that a fault gives the shortest timeout. */
export type StartKind = 'first' | 'restart' | 'shortest';

/**
 * Draws the election timeout of one process. Most members start with the longest timeout and restart with a shorter
 * one, because the member with the longest timeout would otherwise rarely lead.
 */
export function drawTimeout(rng: Rng, shortest: Range, longest: Range, kind: StartKind): Range {
  if (shortest.min === longest.min || kind === 'shortest') return shortest;
  if (rng.chance(kind === 'first' ? 0.9 : 0.4)) return longest;
  const factor = rng.pick([1, rng.between(1, longest.min / shortest.min)]);
  return { min: shortest.min * factor, max: shortest.max * factor };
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
