import { CoreCoverage } from '../core/coverage.js';
import { drawProfile as drawCoreProfile } from '../core/profile.js';
import { simulateCore } from '../core/simulation.js';
import { drawDeployment } from '../../../../../tests/simulate/deployment/draw.js';
import type { Choices } from '../../../../../tests/simulate/deployment/draw.js';
import { deploymentCoverage, simulateDeployment } from '../../../../../tests/simulate/deployment/simulation.js';
import { Coverage, type MachineKind } from '../node/coverage.js';
import { faultNames } from '../node/faults/faults.js';
import type { SimulationOptions } from '../node/options.js';
import { drawProfile } from '../node/profile.js';
import { simulate, simulateEdits, simulateTables, simulateVersions } from '../node/simulation.js';
import type { SituationCounter } from '../shared/coverage.js';
import type { DrawProfile, RunResult } from '../shared/options.js';
import { editsCoverage } from '../tables/edits.js';
import { drawTablesProfile, tablesCoverage } from '../tables/node.js';
import { drawVersionsProfile, versionsCoverage } from '../versions/node.js';

/** One run of a batch. */
export interface Run extends SimulationOptions {
  readonly level:
    | 'node'
    | 'core'
    | 'membership'
    | 'recovery'
    | 'directory'
    | 'scratch'
    | 'memory'
    | 'node-versions'
    | 'node-tables'
    | 'node-edits'
    | 'membership-versions';
}

interface Level {
  readonly simulate: (options: SimulationOptions) => RunResult | Promise<RunResult>;
  readonly drawProfile: DrawProfile;
  readonly coverage: (machine: MachineKind) => SituationCounter;
}

const deployment = (fixed: Choices): Level => ({
  simulate: (options) => simulateDeployment(options, fixed),
  drawProfile: (rng, nodes) => drawDeployment(rng, nodes, fixed),
  coverage: () => deploymentCoverage(fixed),
});

export const levels: Readonly<Record<Run['level'], Level>> = {
  node: { simulate, drawProfile, coverage: (machine) => new Coverage(faultNames, machine) },
  core: { simulate: simulateCore, drawProfile: drawCoreProfile, coverage: () => new CoreCoverage() },
  membership: deployment({}),
  recovery: deployment({ family: 'outages' }),
  directory: deployment({ storage: 'directory' }),
  scratch: deployment({ storage: 'scratch' }),
  memory: deployment({ storage: 'memory' }),
  'node-versions': { simulate: simulateVersions, drawProfile: drawVersionsProfile, coverage: versionsCoverage },
  'node-tables': { simulate: simulateTables, drawProfile: drawTablesProfile, coverage: tablesCoverage },
  'node-edits': { simulate: simulateEdits, drawProfile: drawTablesProfile, coverage: editsCoverage },
  'membership-versions': deployment({ app: 'versioned' }),
};

export const execute = async (run: Run): Promise<RunResult> => levels[run.level].simulate(run);
