import type { NodeId } from '@raft/core';
import type { PlannedFault } from '../shared/fault-schedule.js';
import { nodeIds } from '../shared/profile.js';
import type { Range, Rng } from '../shared/rng.js';

export const faultNames = [
  'stalls',
  'resetsOfOne',
  'resetsOfAll',
  'leadersPartitioned',
  'followersPartitioned',
  'leadersKilled',
  'followersKilled',
] as const;

export type RecoveryFaultName = (typeof faultNames)[number];

/** The parameters of one run, all drawn from its seed. All other options of nodes and clients keep their defaults. */
export interface RecoveryProfile {
  readonly ids: readonly NodeId[];
  /** The longest round trip between any two hosts. */
  readonly roundTripMs: number;
  readonly electionTimeoutMs: Range;
  /** Milliseconds between the calls of each client. */
  readonly gapMs: number;
  /** They follow each other, so `atMs` is the pause before each. */
  readonly faults: readonly (PlannedFault & { readonly name: RecoveryFaultName })[];
}

/** The cluster has at least three members, so that it tolerates the loss of one. */
export function drawRecoveryProfile(rng: Rng, nodes: number | undefined): RecoveryProfile {
  const count = Math.max(3, nodes ?? rng.pick([3, 3, 3, 3, 5]));
  const roundTripMs = rng.pick([0, 2, 10, 40, 80, 150, 300]);
  const min = Math.max(500, 5 * roundTripMs);
  return {
    ids: nodeIds(count),
    roundTripMs,
    electionTimeoutMs: { min, max: 2 * min },
    // A backlog needs several calls per round trip. Where that would cost too much CPU time, the rate is low.
    gapMs: ((roundTripMs < 40 ? 150 : Math.max(30, roundTripMs * rng.between(0.2, 0.7))) * count) / 3,
    faults: Array.from({ length: 2 }, () => ({
      name: rng.pick(faultNames),
      atMs: rng.between(0, 500),
      lastsMs: rng.between(200, 7000),
      seed: rng.seed(),
    })),
  };
}
