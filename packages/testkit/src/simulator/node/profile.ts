import type { NodeId } from '@raft/core';
import { Rng, type Range } from '../shared/rng.js';
import { drawFaults } from '../shared/fault-schedule.js';
import type { PlannedFault } from '../shared/fault-schedule.js';
import { drawLimits, drawLinks, drawTiming, nodeIds } from '../shared/profile.js';
import type { Limits, Timing } from '../shared/profile.js';
import type { DiskProfile } from './cluster/disk.js';
import { faultNames } from './faults/faults.js';
import { drawFeatures, featuresIn, areCompatible } from './features.js';
import type { Features } from './features.js';
import type { NetworkProfile } from './cluster/network.js';

/** The options of each node. */
export interface NodeProfile extends Limits {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: Range;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly quiesce: boolean;
  readonly snapshotThresholdEntries: number;
  readonly snapshotThresholdBytes: number;
  readonly retainedEntries: number;
  readonly snapshotChunkBytes: number;
  readonly maxSnapshotStreams: number;
  readonly maxClockDrift: number;
  readonly forward: boolean;
  readonly maxSessions: number;
  readonly sessionTimeoutMs: number;
  readonly maxEntryBytes?: number;
}

export interface LoadProfile {
  readonly clients: number;
  /** Milliseconds between a client's calls, on average. */
  readonly gapMs: number;
  readonly keys: number;
  readonly maxValueBytes: number;
  readonly timeoutMs: Range;
  /** All clients alternate between working for `workMs` and pausing for `restMs`. */
  readonly workMs: number;
  readonly restMs: number;
}

/** The parameters of one simulation, all drawn from its seed. */
export interface Profile {
  /** All nodes, including those that are not members yet. */
  readonly ids: readonly NodeId[];
  /** The initial voters. A membership change may add the other nodes. */
  readonly voters: readonly NodeId[];
  readonly features: Features;
  /** Election priority of each node. Default: 1. */
  readonly priorities: Readonly<Record<NodeId, number>>;
  readonly node: NodeProfile;
  /** Each process draws its election timeout from between this and the one in `node`. */
  readonly shortestTimeoutMs: Range;
  readonly network: NetworkProfile;
  readonly disk: DiskProfile;
  /** Delay between an event and the event-loop iteration that handles it, in milliseconds. */
  readonly turnDelayMs: Range;
  readonly clockDrift: number;
  readonly load: LoadProfile;
  readonly faults: readonly PlannedFault[];
  readonly stormMs: number;
  /** For an extension: shortens the 10 s before the first automatic check to a few election timeouts. */
  readonly checkTimeScale: number;
  /** For an extension: whether it makes members differ, and repairs them. */
  readonly plantsDifferences: boolean;
  /** For an extension: whether the node treats the state machine like a definition that logs commands. */
  readonly hasNamedCommands: boolean;
  /** The `retry` option of the clients that have no session. */
  readonly retry: boolean;
}

/** Draws the parameters of a simulation. Without `nodes`, it has from 1 to 9 initial voters. */
export function drawProfile(
  rng: Rng,
  nodes: number | undefined,
  stormScale = 1,
  names: readonly string[] = faultNames,
): Profile {
  const count = nodes ?? rng.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7, 8, 9]);
  const drawn = drawTiming(rng);
  const timing = { ...drawn, stormMs: drawn.stormMs * stormScale };
  const { heartbeatIntervalMs, electionTimeoutMs, shortestTimeoutMs, stormMs } = timing;
  const features = drawFeatures(rng);
  const clockDrift = rng.pick([0, 0.01, 0.1]);
  const spares = features.membership ? rng.whole(0, Math.min(3, 9 - count)) : 0;
  const all = nodeIds(count + spares);
  // A separate generator leaves the rest of a seed's profile unchanged.
  const extra = new Rng(Math.floor(stormMs * 1001));
  return {
    ids: all,
    voters: nodeIds(count),
    features,
    priorities: rng.chance(0.2) ? Object.fromEntries(all.map((id) => [id, rng.whole(0, 3)])) : {},
    node: {
      heartbeatIntervalMs,
      electionTimeoutMs,
      // Leases require both options.
      preVote: features.lease || rng.chance(0.9),
      checkQuorum: features.lease || rng.chance(0.9),
      quiesce: features.quiescence,
      ...drawLimits(rng, 200),
      snapshotThresholdEntries: features.snapshots ? rng.pick([0, 5, 20, 100]) : 0,
      snapshotThresholdBytes: features.snapshots ? rng.pick([0, 500, 5000]) : 0,
      retainedEntries: rng.pick([0, 3, 20, 1000]),
      snapshotChunkBytes: rng.pick([20, 200, 100_000]),
      maxSnapshotStreams: rng.pick([1, 2]),
      // This option bounds the drift between two clocks, each of which may deviate by `clockDrift`.
      maxClockDrift: clockDrift === 0 ? 0 : 1 - (1 - clockDrift) / (1 + clockDrift),
      forward: rng.chance(0.6),
      maxSessions: rng.pick([1, 3, 100]),
      sessionTimeoutMs: electionTimeoutMs.max * rng.pick([8, 20, 1000]),
    },
    shortestTimeoutMs,
    network: {
      ...drawLinks(rng, shortestTimeoutMs),
      alone: rng.chance(0.3),
      bytesPerMs: rng.pick([1e9, 1e6, 10_000]),
      silenceMs: electionTimeoutMs.max * rng.between(0.3, 2),
    },
    disk: {
      syncMs: { min: 0.1, max: rng.pick([0.2, 2, 10, heartbeatIntervalMs * 2]) },
      readMs: { min: 0.1, max: rng.pick([0.2, 1, 10]) },
    },
    turnDelayMs: { min: 0, max: rng.pick([0.01, 0.5, 5]) },
    clockDrift,
    load: {
      // The clients that use leases and locks come on top of these.
      clients: rng.whole(2, features.coordination ? 3 : 6),
      gapMs: rng.spread(5, 60),
      keys: rng.whole(1, 6),
      maxValueBytes: rng.pick([0, 10, 200]),
      timeoutMs: { min: electionTimeoutMs.min / 4, max: electionTimeoutMs.max * 5 },
      workMs: heartbeatIntervalMs * 10,
      restMs: features.quiescence ? heartbeatIntervalMs * 30 : 0,
    },
    faults: drawNodeFaults(rng, names, timing, features),
    stormMs,
    checkTimeScale: (extra.between(0.5, 4) * electionTimeoutMs.max) / 10_000,
    plantsDifferences: extra.chance(0.3),
    hasNamedCommands: extra.chance(0.4),
    retry: extra.chance(0.5),
  };
}

/**
 * Number of election timeouts by which an extension's fault is extended, with no other fault starting, in runs with snapshots. A
 * follower only delays log compaction if the leader stays the same for that long.
 */
const quietTimeouts: Readonly<Record<string, number>> = { fullAfterSnapshot: 12 };

function drawNodeFaults(rng: Rng, names: readonly string[], timing: Timing, features: Features): PlannedFault[] {
  const possible = names.filter((name) => featuresIn(features).every((feature) => areCompatible(name, feature)));
  const { max } = timing.electionTimeoutMs;
  return drawFaults(rng, possible, timing, (name) => {
    const quietMs = features.snapshots ? max * (quietTimeouts[name] ?? 0) : 0;
    // A series of leaders needs time for several elections.
    return { extraMs: name === 'shortTerms' ? 4 * max : quietMs, quietMs };
  });
}
