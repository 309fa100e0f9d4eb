import type { SimulationResult } from '../../packages/testkit/src/simulator/node/options.js';
import type { RunOptions } from '../../packages/testkit/src/simulator/shared/options.js';
import { simulateDeploys } from './node/simulation.js';
import { drawRowsProfile, RowsRun } from './rows/node.js';
import { drawTablesProfile, TablesRun } from './tables/node.js';
import { drawVersionsProfile, Versions } from './versions/node.js';

/** Simulates whole nodes while an operator deploys the releases of a definition with versions and alarms. */
export const simulateVersions = (options: RunOptions): Promise<SimulationResult> =>
  simulateDeploys(options, { drawProfile: drawVersionsProfile, create: (...args) => new Versions(...args) });

/** Like {@link simulateVersions}, with releases of `defineTables`. */
export const simulateTables = (options: RunOptions): Promise<SimulationResult> =>
  simulateDeploys(options, { drawProfile: drawTablesProfile, create: (...args) => new TablesRun(...args) });

/** Like {@link simulateTables}, with logged rows and members whose code differs. */
export const simulateRows = (options: RunOptions): Promise<SimulationResult> =>
  simulateDeploys(options, { drawProfile: drawRowsProfile, create: (...args) => new RowsRun(...args, false) });

/** Like {@link simulateRows}, with a table whose schema and unique index only some members have. */
export const simulateConstraints = (options: RunOptions): Promise<SimulationResult> =>
  simulateDeploys(options, { drawProfile: drawRowsProfile, create: (...args) => new RowsRun(...args, true) });
