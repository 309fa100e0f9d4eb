import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { DeploymentProfile } from './profile.js';
import { changes } from './scenarios/changes.js';
import { downtime } from './scenarios/downtime.js';
import { healings } from './scenarios/healing.js';
import { incidents } from './scenarios/incidents.js';
import { openings } from './scenarios/openings.js';
import { outages } from './scenarios/outages.js';
import { scratch } from './scenarios/scratch.js';
import type { Scenario } from './world.js';

/** The scenarios that can follow an opening. A run takes all of its faults from one family. */
export const families: Record<DeploymentProfile['family'], Readonly<Record<string, Scenario>>> = {
  incidents,
  scripts: { ...changes, ...healings },
  outages,
  scratch,
  downtime,
};

/** The parameters that are fixed instead of drawn. `scenarios` names the faults. */
export type Choices = Partial<DeploymentProfile> & { readonly scenarios?: readonly string[] };

function drawFamily(rng: Rng, nodes: number | undefined, { app, storage }: Choices): DeploymentProfile['family'] {
  // Only outages have a remote client.
  if (app === 'careless' && (nodes ?? 3) >= 3 && rng.chance(0.4)) return 'outages';
  if (storage === 'scratch' && rng.chance(0.6)) return 'scratch';
  if (storage === 'directory' && rng.chance(0.25)) return 'scratch';
  if (rng.chance(0.7) || (nodes ?? 3) < 3) return 'incidents';
  // The time bounds of an outage assume that a killed member returns with its directory.
  return (storage ?? 'directory') !== 'directory' || rng.chance(0.8) ? 'scripts' : 'outages';
}

/** Most of these runs have one voter, with or without learners. */
function drawDowntime(rng: Rng, nodes: number | undefined): Choices {
  const instances = nodes ?? rng.pick([1, 1, 1, 2, 3, 3]);
  const voters = instances < 3 || rng.chance(0.3) ? 1 : 3;
  const platform = voters === instances && rng.chance(0.5) ? 'peers' : 'exact';
  return { instances, voters, platform, storage: 'directory', advertisesNames: false, removeAfterMs: 60_000 };
}

export function drawDeployment(rng: Rng, nodes: number | undefined, fixed: Choices = {}): DeploymentProfile {
  const { family = drawFamily(rng, nodes, fixed) } = fixed;
  if (family === 'downtime') fixed = { ...drawDowntime(rng, nodes), ...fixed };
  const kind = family === 'scratch' || family === 'downtime' ? 'incidents' : family;
  const pick = <const T>(options: Record<typeof kind, readonly T[]>): T => rng.pick(options[kind]);
  const all = ['exact', 'cached', 'partial', 'healthChecked', 'seeds'] as const;
  // Scripts inject their own discovery faults, and their time limits assume that there are no others.
  const { platform = pick({ incidents: all, scripts: ['exact'], outages: ['peers', 'peers', 'exact'] }) } = fixed;
  const count = nodes ?? pick({ incidents: [1, 2, 2, 3, 3, 3, 5, 7], scripts: [3, 3, 3, 5], outages: [3, 3, 3, 3, 5] });
  const isOutage = family === 'outages';
  const instances = isOutage ? Math.max(3, count) : count;
  const roundTripMs = isOutage ? rng.pick([0, 2, 10, 40, 80, 150, 300]) : rng.spread(1, 20);
  const min = Math.max(500, 5 * roundTripMs);
  const {
    scenarios = Array.from({ length: isOutage || rng.chance(0.25) ? 2 : 1 }, () =>
      rng.pick(Object.keys(families[family])),
    ),
  } = fixed;
  const drawn: Omit<DeploymentProfile, 'completeDiscovery' | 'hasNamedCommands'> = {
    family,
    platform,
    cacheMs: platform === 'cached' ? rng.pick([5000, 30_000]) : 0,
    advertisesNames: kind === 'incidents' && rng.chance(0.25),
    storage: isOutage || rng.chance(family === 'scripts' ? 0.4 : 0.15) ? 'directory' : 'memory',
    app: rng.pick(['none', 'none', 'none', 'plain', 'plain', 'unsnapshottable']),
    instances,
    voters: isOutage ? instances : rng.pick([3, 3, 3, 5]),
    removeAfterMs: pick({ incidents: [10_000, 20_000, 60_000], scripts: [8000, 12_000], outages: [60_000] }),
    ttlMs: isOutage ? 10_000 : rng.pick([5000, 10_000]),
    roundTripMs,
    timing: { electionTimeoutMs: { min, max: 2 * min }, ...(!isOutage && { heartbeatIntervalMs: 200 }) },
    // A backlog needs several calls per round trip. Where that would cost too much CPU time, the rate is low.
    gapMs: isOutage ? (roundTripMs < 40 ? 150 : Math.max(30, roundTripMs * rng.between(0.2, 0.7))) / 4 : 500,
    opening: family === 'scripts' ? rng.pick(Object.keys(openings)) : 'simultaneousStarts',
    faults: scenarios.map((name) => ({ name, atMs: rng.between(0, 500), lastsMs: 0, seed: rng.seed() })),
  };
  const mayBeComplete = kind === 'incidents' && ['exact', 'cached'].includes(platform);
  const completeDiscovery = mayBeComplete
    ? new Rng(drawn.faults[0]?.seed ?? 0).pick(['none', 'some', 'all'] as const)
    : 'none';
  const hasNamedCommands = new Rng(drawn.faults[0]?.seed ?? 0).fork().chance(0.6);
  return { ...drawn, completeDiscovery, hasNamedCommands, ...fixed };
}
