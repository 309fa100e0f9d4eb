import { faultNames as publishedFaults } from '../../../packages/testkit/src/simulator/node/faults/faults.js';
import { drawProfile as drawPublishedProfile } from '../../../packages/testkit/src/simulator/node/profile.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

/** The faults of `checks.ts`, by the testkit's fault that they precede. The order affects which ones a seed selects. */
const before: Readonly<Record<string, string>> = {
  wipe: 'restoreBackup',
  rotSnapshot: 'foreignNode',
  hangMachine: 'fullAfterSnapshot',
};

export const faultNames = publishedFaults.flatMap((name) => (name in before ? [before[name]!, name] : name));

export const drawProfile = (rng: Rng, nodes: number | undefined, stormScale = 1): Profile =>
  drawPublishedProfile(rng, nodes, stormScale, faultNames);
