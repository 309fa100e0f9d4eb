import type { KvPage } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import type { Application } from '../../../packages/testkit/src/simulator/node/clients/application.js';
import { kvApplication } from '../../../packages/testkit/src/simulator/node/clients/kv.js';
import { Coverage } from '../../../packages/testkit/src/simulator/node/coverage.js';
import type { MachineKind } from '../../../packages/testkit/src/simulator/node/coverage.js';
import { featureNames } from '../../../packages/testkit/src/simulator/node/features.js';
import type { SimulationOptions } from '../../../packages/testkit/src/simulator/node/options.js';
import { Simulation } from '../../../packages/testkit/src/simulator/node/simulation.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunResult } from '../../../packages/testkit/src/simulator/shared/options.js';
import { drawProfile, faultNames } from '../node/profile.js';
import { inMemorySituations, ProjectChecks, projectSituations } from '../node/checks.js';
import { differenceSituations } from '../node/differences.js';
import { canonical } from './coordination/model.js';
import { coordinationSituations } from './coordination/scene.js';
import { isCoordination } from './coordination/timeline.js';
import { MarkedStore } from './marked-store.js';

export function kvCoverage(machine: MachineKind): SituationCounter {
  const coverage = new Coverage(faultNames, machine, featureNames);
  const added = new SituationCounter(
    [
      'rests',
      'leadersLostAtRest',
      'leaderJobsStarted',
      ...projectSituations,
      ...(machine.isOnDisk === true ? [] : inMemorySituations),
      ...differenceSituations,
      ...coordinationSituations,
    ],
    [],
  );
  Object.assign(coverage.counts, added.counts);
  return coverage;
}

/** Like the testkit's `simulate`, with the coordination workload, planted differences and the other {@link ProjectChecks}. */
export async function simulateKv(options: Omit<SimulationOptions, 'stateMachine'>): Promise<RunResult> {
  checkOptions(options, drawProfile);
  return new Simulation(options, {
    drawProfile,
    application: markedApplication(),
    extend: (scene) => new ProjectChecks(scene, options.seed),
  }).run();
}

function markedApplication(): Application {
  const plain = kvApplication();
  return {
    ...plain,
    // The history is short, so that a watch that falls behind loses its position.
    createMachine: () => new MarkedStore({ maxHistoryChanges: 12 }),
    contents: async (machine) => {
      const { items } = machine.query({ type: 'list', prefix: new Uint8Array() }) as KvPage;
      return canonical([items, machine.query({ type: 'listLeases', after: 0 })]);
    },
    check: (scene, applied) =>
      plain.check(
        scene,
        applied.filter(({ command }) => !isCoordination(decodeMessage(kvV1.Command, command, 'command'))),
      ),
  };
}
