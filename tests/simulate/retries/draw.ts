import type { NodeId } from '@raft/core';
import type { DiskProfile } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import type { NetworkProfile } from '../../../packages/testkit/src/simulator/node/cluster/network.js';
import type { NodeProfile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { drawFaults } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import type { PlannedFault } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import { drawLinks, nodeIds } from '../../../packages/testkit/src/simulator/shared/profile.js';
import type { Range, Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { faults, sessionFaults } from './faults.js';
import { NEWEST } from './journal.js';
import type { Replicate } from './journal.js';

/** The settings of one run. */
export interface RetriesProfile {
  readonly ids: readonly NodeId[];
  /** The `replicate` of each version of the definition. Empty for a handwritten state machine. */
  readonly versions: readonly Replicate[];
  readonly node: Partial<NodeProfile> & { readonly electionTimeoutMs: Range; readonly maxPending: number };
  readonly network: NetworkProfile;
  readonly disk: DiskProfile;
  /** The average time between two calls on one member. */
  readonly gapMs: number;
  /** The share of commands that block the process that runs them. */
  readonly slowShare: number;
  /** Whether some member proposes more commands than one session holds. */
  readonly hasBurst: boolean;
  readonly hasJobs: boolean;
  /** Whether the session of a running node can expire, or be closed or evicted. */
  readonly endsSessions: boolean;
  readonly faults: readonly PlannedFault[];
  readonly stormMs: number;
}

export function drawRetriesProfile(rng: Rng, nodes: number | undefined): RetriesProfile {
  const ids = nodeIds(nodes ?? rng.pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 5]));
  const heartbeatIntervalMs = 40;
  const electionTimeoutMs = { min: 150, max: 300 };
  const stormMs = rng.between(2500, 4000);
  const timing = { heartbeatIntervalMs, electionTimeoutMs, shortestTimeoutMs: electionTimeoutMs, stormMs };
  const endsSessions = rng.chance(0.5);
  const hasBurst = rng.chance(0.15);
  const replicate = (): Replicate => rng.pick(['rows', 'commands']);
  const names = Object.keys(faults).filter((name) => endsSessions || !(name in sessionFaults));
  return {
    ids,
    versions: Array.from({ length: rng.pick([0, 1, 1, NEWEST]) }, replicate),
    node: {
      heartbeatIntervalMs,
      electionTimeoutMs,
      quiesce: rng.chance(0.3),
      // With the smallest limits, a burst would need thousands of round trips.
      maxMessageBytes: rng.pick(hasBurst ? [5000, 1_000_000] : [1, 150, 1_000_000]),
      maxInflightBytes: rng.pick(hasBurst ? [20_000, 1_000_000] : [300, 1_000_000, 1_000_000]),
      maxUncommittedBytes: rng.pick(hasBurst ? [30_000, 1_000_000] : [200, 1000, 1_000_000, 1_000_000]),
      maxPending: hasBurst ? 100_000 : rng.pick([10, 100_000, 100_000]),
      snapshotThresholdEntries: rng.pick([0, 10, 40]),
      retainedEntries: rng.pick([0, 3, 20]),
      maxSessions: 1,
      sessionTimeoutMs: endsSessions ? rng.pick([100, 400, 3_600_000]) : 3_600_000,
    },
    network: {
      ...drawLinks(rng, electionTimeoutMs),
      alone: rng.chance(0.3),
      bytesPerMs: 1e6,
      silenceMs: electionTimeoutMs.max * rng.between(0.3, 2),
    },
    disk: { syncMs: { min: 0.1, max: rng.pick([0.2, 2, 20]) }, readMs: { min: 0.1, max: 1 } },
    gapMs: rng.pick([15, 40, 100]) * ids.length,
    slowShare: hasBurst ? 0 : rng.pick([0, 0, 0.1]),
    hasBurst,
    hasJobs: rng.chance(0.25),
    endsSessions,
    faults: drawFaults(rng, names, timing),
    stormMs,
  };
}
