import { packageLevels } from '../../packages/testkit/src/simulator/batch/levels.js';
import type { Level, Levels } from '../../packages/testkit/src/simulator/batch/levels.js';
import { carelessCoverage, drawCarelessProfile, simulateCareless } from './careless/node.js';
import { simulateConstraints, simulateRows, simulateTables, simulateVersions } from './deploys.js';
import { drawDeployment } from './deployment/draw.js';
import type { Choices } from './deployment/draw.js';
import { deploymentCoverage, simulateDeployment } from './deployment/simulation.js';
import { kvCoverage, simulateKv } from './kv/simulation.js';
import { drawProfile } from './node/profile.js';
import { drawOperatorProfile } from './operator/draw.js';
import { operatorCoverage, simulateOperator } from './operator/simulation.js';
import { drawRetriesProfile } from './retries/draw.js';
import { retriesCoverage, simulateRetries } from './retries/simulation.js';
import { constraintsCoverage, drawRowsProfile, rowsCoverage } from './rows/node.js';
import { drawTablesProfile, tablesCoverage } from './tables/node.js';
import { drawTasksProfile } from './tasks/draw.js';
import { simulateTasks, tasksCoverage } from './tasks/simulation.js';
import { drawVersionsProfile, versionsCoverage } from './versions/node.js';

const deployment = (fixed: Choices): Level => ({
  simulate: (options) => simulateDeployment(options, fixed),
  drawProfile: (rng, nodes) => drawDeployment(rng, nodes, fixed),
  coverage: () => deploymentCoverage(fixed),
});

export const levels: Levels = {
  ...packageLevels,
  kv: { simulate: simulateKv, drawProfile, coverage: kvCoverage, hasCheckpoints: true },
  'node-versions': { simulate: simulateVersions, drawProfile: drawVersionsProfile, coverage: versionsCoverage },
  'node-tables': { simulate: simulateTables, drawProfile: drawTablesProfile, coverage: tablesCoverage },
  rows: { simulate: simulateRows, drawProfile: drawRowsProfile, coverage: rowsCoverage },
  constraints: { simulate: simulateConstraints, drawProfile: drawRowsProfile, coverage: constraintsCoverage },
  'node-careless': {
    simulate: (options) => simulateCareless(options),
    drawProfile: drawCarelessProfile,
    coverage: carelessCoverage,
  },
  retries: { simulate: simulateRetries, drawProfile: drawRetriesProfile, coverage: retriesCoverage },
  tasks: { simulate: simulateTasks, drawProfile: drawTasksProfile, coverage: tasksCoverage },
  membership: deployment({}),
  recovery: deployment({ family: 'outages' }),
  downtime: deployment({ family: 'downtime' }),
  directory: deployment({ storage: 'directory' }),
  scratch: deployment({ storage: 'scratch' }),
  memory: deployment({ storage: 'memory' }),
  'membership-versions': deployment({ app: 'versioned' }),
  'membership-careless': deployment({ app: 'careless' }),
  operator: { simulate: simulateOperator, drawProfile: drawOperatorProfile, coverage: operatorCoverage },
};
