import type { SimulatedClient, LoadScene } from './caller.js';
import type { Rng } from '../../shared/rng.js';
import type { AppliedCommand } from '../checks/invariants.js';
import type { Machine } from '../cluster/machine.js';

/** The state machine that the simulated cluster replicates, with its clients and the check of their results. */
export interface Application {
  /** `now` is the wall clock that the machine sees, in milliseconds. Default: a constant. */
  createMachine(now?: () => number): Machine;
  /** Whether the machine's results can be stored, as sessions require. */
  readonly keepsResults: boolean;
  createClient(name: string, rng: Rng, scene: LoadScene): SimulatedClient;
  /** Returns equal strings for equal results. */
  describe(result: unknown): string;
  /** Returns equal strings for equal states. */
  contents(machine: Machine): Promise<string>;
  /** Throws {@link Violation} if the results that clients received contradict the applied commands. */
  check(scene: LoadScene, applied: readonly AppliedCommand[]): Promise<void>;
}
