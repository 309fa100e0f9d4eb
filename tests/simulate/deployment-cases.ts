import { families } from './deployment/draw.js';
import type { Choices } from './deployment/draw.js';
import { openings } from './deployment/scenarios/openings.js';
import { outages } from './deployment/scenarios/outages.js';
import { simulateDeployment } from './deployment/simulation.js';

export const scenarioNames: string[] = [openings, ...Object.values(families)].flatMap(Object.keys);

/** The scenarios that the merge gate plays, at least one of each family. */
export const gateScenarios: readonly string[] = [
  'crashesWhileForming',
  'separateClusters',
  'restarts',
  'rollingDeploys',
  'partitions',
  'fullRestarts',
  'survivorsStop',
  'leadersKilled',
  'majoritiesRestart',
];

const withDirectories = new Set(['switchesToDiscovery', 'leavesAfterSwitch', 'rollingRestarts', 'fullRestarts']);

/** Plays one named scenario, and resolves with the end of the log if it fails. The seed draws what `fixed` leaves open. */
export async function failureOf(name: string, seed: number, fixed: Choices = {}): Promise<string | undefined> {
  const family =
    (['incidents', 'outages', 'scratch', 'downtime'] as const).find((each) => name in families[each]) ?? 'scripts';
  const plan =
    name in openings ? { opening: name, scenarios: [] } : { opening: 'simultaneousStarts', scenarios: [name] };
  const { failure, log } = await simulateDeployment(
    { seed, log: true },
    {
      family,
      ...plan,
      ...fixed,
      ...(family === 'scratch' && { storage: family }),
      ...(family === 'downtime' && { storage: 'directory' }),
    },
  );
  return failure && [log[0], ...log.slice(-40)].join('\n');
}

/** Plays one named scenario on three voters, with the storage that suits it. */
export function failureWithThreeVoters(name: string, seed: number): Promise<string | undefined> {
  const storage = withDirectories.has(name) ? 'directory' : 'memory';
  return failureOf(name, seed, { instances: 3, voters: 3, ...(name in outages ? { gapMs: 50 } : { storage }) });
}
