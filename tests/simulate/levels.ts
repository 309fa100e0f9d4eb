import { packageLevels } from '../../packages/testkit/src/simulator/batch/levels.js';
import type { Level, Levels } from '../../packages/testkit/src/simulator/batch/levels.js';
import { drawDeployment } from './deployment/draw.js';
import type { Choices } from './deployment/draw.js';
import { deploymentCoverage, simulateDeployment } from './deployment/simulation.js';
import { drawOperatorProfile } from './operator/draw.js';
import { operatorCoverage, simulateOperator } from './operator/simulation.js';

const deployment = (fixed: Choices): Level => ({
  simulate: (options) => simulateDeployment(options, fixed),
  drawProfile: (rng, nodes) => drawDeployment(rng, nodes, fixed),
  coverage: () => deploymentCoverage(fixed),
});

export const levels: Levels = {
  ...packageLevels,
  membership: deployment({}),
  recovery: deployment({ family: 'outages' }),
  directory: deployment({ storage: 'directory' }),
  scratch: deployment({ storage: 'scratch' }),
  memory: deployment({ storage: 'memory' }),
  'membership-versions': deployment({ app: 'versioned' }),
  operator: { simulate: simulateOperator, drawProfile: drawOperatorProfile, coverage: operatorCoverage },
};
