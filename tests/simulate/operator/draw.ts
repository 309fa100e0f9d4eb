import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { changes } from './procedures/changes.js';
import { maintenance } from './procedures/maintenance.js';
import type { Procedure } from './procedures/procedure.js';
import type { OperatorProfile } from './profile.js';

const PROCEDURES_PER_RUN = 6;
/** Long enough to show that no timeout ends the wait for a founder. */
export const LONG_WAIT_MS = 360_000;

export const procedures: Readonly<Record<string, Procedure>> = { ...changes, ...maintenance };

/** The parts of a run that a test sets. The seed draws the rest. */
export interface Choices extends Partial<Omit<OperatorProfile, 'faults'>> {
  /** The names of the procedures to follow, in order. */
  readonly plan?: readonly string[];
}

export function drawOperatorProfile(
  rng: Rng,
  nodes: number | undefined,
  { plan, ...fixed }: Choices = {},
): OperatorProfile {
  const names = plan ?? Array.from({ length: PROCEDURES_PER_RUN }, () => rng.pick(Object.keys(procedures)));
  const founders = rng.pick([1, 1, 2, 3, 3, 3, 3, 5]);
  const profile = {
    founders: nodes ?? founders,
    roundTripMs: rng.pick([1, 20, 100, 300]),
    distantShare: rng.pick([0.3, 1]),
    syncMs: rng.pick([1, 20, 100]),
    openMs: rng.pick([0, 0, 2000]),
    wildcardShare: rng.pick([0, 0, 0.5, 1]),
    writeGapMs: rng.pick([undefined, undefined, 500, 50]),
    snapshotThresholdEntries: rng.pick([undefined, undefined, 5, 40]),
    hasSmallMessages: rng.chance(0.5),
    quiesce: rng.chance(0.25),
    ...fixed,
    faults: names.map((name) => ({
      name,
      // A script continues as soon as the manual allows it. After the long pause, an idle group is quiescent.
      atMs: rng.pick([0, 0, 4000]),
      lastsMs: 0,
      seed: rng.seed(),
    })),
  };
  // A separate generator leaves the other draws of a seed unchanged.
  const extra = new Rng(profile.faults[0]?.seed ?? 0).fork();
  const waitMs = (): number => extra.pick([0, 1000, 5000, 5000, 20_000, LONG_WAIT_MS]);
  const lateMs = extra.chance(0.5) ? waitMs() : undefined;
  return { bootstrapFromClock: extra.chance(0.5), lateMs, absenceMs: waitMs(), ...profile };
}
