import type { SimulationResult } from '../../../packages/testkit/src/simulator/node/options.js';
import { Simulation } from '../../../packages/testkit/src/simulator/node/simulation.js';
import type { Parts } from '../../../packages/testkit/src/simulator/node/simulation.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import { ProjectChecks } from './checks.js';

/** Simulates whole nodes while an operator deploys the releases of a definition. */
export async function simulateDeploys(
  { seed, nodes, log, onlyFaults }: RunOptions,
  deploys: Required<Pick<Parts, 'drawProfile' | 'create'>>,
): Promise<SimulationResult> {
  const options = { seed, nodes, log, onlyFaults };
  checkOptions(options, deploys.drawProfile);
  return new Simulation(options, { ...deploys, extend: (scene) => new ProjectChecks(scene, seed) }).run();
}
