import type { Rng } from '../shared/rng.js';

export const featureNames = [
  /** The operator requests snapshots, and nodes take them at small thresholds. */
  'snapshots',
  /** Clients open sessions and retry commands whose outcome is unknown. */
  'sessions',
  /** Clients read from single replicas, with weaker guarantees than linearizability. */
  'levels',
  /** Clients use lease reads. The clocks then stay within their drift bound. */
  'lease',
  'transfers',
  'membership',
  /** Idle groups become quiescent. All clients pause at the same time, so that this happens. */
  'quiescence',
  /** Only at the `kv` level of tests/simulate: clients use leases, locks, transactions and watches. */
  'coordination',
] as const;

export type Feature = (typeof featureNames)[number];

/** The features that a simulation uses besides commands and linearizable reads. */
export type Features = Readonly<Record<Feature, boolean>>;

const likelihood: Readonly<Record<Feature, number>> = {
  snapshots: 0.6,
  sessions: 0.6,
  levels: 0.6,
  lease: 0.4,
  transfers: 0.4,
  membership: 0.4,
  quiescence: 0.4,
  coordination: 0.4,
};

export function drawFeatures(rng: Rng): Features {
  return Object.fromEntries(featureNames.map((name) => [name, rng.chance(likelihood[name])])) as Features;
}

export const featuresIn = (features: Features): Feature[] => featureNames.filter((name) => features[name]);

/** Lease reads are safe only while clocks stay within their drift bound, which a clock jump exceeds. */
export const areCompatible = (fault: string, feature: string): boolean => fault !== 'clockJump' || feature !== 'lease';
