import type { NodeId } from '@raft/core';
import type { DiskProfile } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import type { NetworkProfile } from '../../../packages/testkit/src/simulator/node/cluster/network.js';
import type { NodeProfile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { drawFaults } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import type { PlannedFault } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import { drawLinks, nodeIds } from '../../../packages/testkit/src/simulator/shared/profile.js';
import type { Range, Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Behavior } from './application.js';
import { clusterFaults, taskFaults } from './faults.js';

/** The settings of one run. */
export interface TasksProfile {
  readonly ids: readonly NodeId[];
  /** The number of members that run a worker, and of remote clients, which all do. */
  readonly localWorkers: number;
  readonly remoteWorkers: number;
  readonly node: Partial<NodeProfile> & { readonly electionTimeoutMs: Range; readonly maxEntryBytes: number };
  readonly network: NetworkProfile;
  readonly disk: DiskProfile;
  readonly leaseMs: number;
  /** The timeout of every call. A short one leaves many outcomes unknown. */
  readonly callTimeoutMs: number;
  /** The share of a worker's calls that fail with an unknown outcome, although they commit sooner or later. */
  readonly lostCallShare: number;
  /** In the order in which they are deployed. */
  readonly releases: readonly number[];
  /** Each task draws its behavior from this list. */
  readonly behaviors: readonly Behavior[];
  /** The behaviors of a few more tasks, which harm their workers. */
  readonly harmful: readonly Behavior[];
  /** The number of serial keys, and of dedupe keys. */
  readonly keys: number;
  /** The average time between two commands of the application. */
  readonly gapMs: number;
  readonly faults: readonly PlannedFault[];
  readonly stormMs: number;
}

const troubles: Behavior[] = ['slow', 'hangs', 'flaky', 'throttled', 'fails', 'fatal', 'unstorable', 'huge', 'chains'];

export function drawTasksProfile(rng: Rng, nodes: number | undefined): TasksProfile {
  const ids = nodeIds(nodes ?? rng.pick([1, 3, 3, 3, 3]));
  const heartbeatIntervalMs = 120;
  const electionTimeoutMs = { min: 300, max: 500 };
  const stormMs = rng.between(5000, 8000);
  const pace = { min: 200, max: 300 };
  const timing = { heartbeatIntervalMs, electionTimeoutMs: pace, shortestTimeoutMs: pace, stormMs };
  const localWorkers = rng.whole(0, ids.length);
  // The cluster has many more kinds of faults, which would otherwise keep it down for most of a run.
  const names = [...rng.some(Object.keys(clusterFaults), 0.3), ...Object.keys(taskFaults)];
  return {
    ids,
    localWorkers,
    remoteWorkers: rng.whole(localWorkers === 0 ? 1 : 0, 2),
    node: {
      heartbeatIntervalMs,
      electionTimeoutMs,
      quiesce: rng.chance(0.5),
      // With the lower limit, a call can claim or renew only a few tasks.
      maxEntryBytes: rng.pick([6000, 30_000]),
      snapshotThresholdEntries: rng.pick([0, 100]),
      retainedEntries: rng.pick([3, 20]),
    },
    // With a limited bandwidth, the sizes of rows would affect the timing. They depend on earlier runs, through a counter in the package.
    network: { ...drawLinks(rng, { min: 80, max: 500 }), alone: false, bytesPerMs: Infinity, silenceMs: 500 },
    disk: { syncMs: { min: 0.1, max: rng.pick([0.2, 2, 20]) }, readMs: { min: 0.1, max: 1 } },
    leaseMs: rng.pick([600, 1200]),
    callTimeoutMs: rng.pick([200, 1000, 5000]),
    lostCallShare: rng.pick([0, 0.03, 0.15]),
    releases: rng.pick([[3], [3, 4], [1, 2, 3], [2, 1, 3], [2, 1, 3], [1, 2, 3, 4]]),
    behaviors: [...rng.some(troubles, 0.6), ...Array<Behavior>(rng.pick([3, 12])).fill('succeeds')],
    harmful: rng.some<Behavior>(['poison', 'poison', 'freezes', 'freezes'], 0.2),
    keys: rng.pick([2, 6]),
    gapMs: rng.pick([200, 400]),
    faults: drawFaults(rng, names, timing, () => ({ extraMs: 0, quietMs: 100 })),
    stormMs,
  };
}
