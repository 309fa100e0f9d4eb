import type { PlannedFault } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import type { Range } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Shape } from '../careless/shape.js';

/** The wall clock at the start of a run, in milliseconds since 1970. */
export const EPOCH_MS = 1.8e12;
/** The largest error of an instance's wall clock. */
export const MAX_SKEW_MS = 100;

/** The parameters of one run. */
export interface DeploymentProfile {
  readonly family: 'incidents' | 'scripts' | 'outages' | 'scratch' | 'downtime';
  /** How the instances find each other: through one of four kinds of DNS, a list of seeds, or fixed peers. */
  readonly platform: 'exact' | 'cached' | 'partial' | 'healthChecked' | 'seeds' | 'peers';
  readonly cacheMs: number;
  /** Which instances set `completeDiscovery`. Unless none does, the platform keeps listing every running instance. */
  readonly completeDiscovery: 'none' | 'some' | 'all';
  /** Whether instances advertise host names, although discovery returns IP addresses. */
  readonly advertisesNames: boolean;
  readonly storage: 'memory' | 'scratch' | 'directory';
  /** The application's own state machine. The last two are never drawn: `versioned` adds deploys, and `careless` is generated. */
  readonly app: 'none' | 'plain' | 'unsnapshottable' | 'versioned' | 'careless';
  /** Replaces parts of the shape of a `careless` state machine. */
  readonly shape?: Partial<Shape>;
  /** Whether that state machine goes through `nameCommands`. */
  readonly hasNamedCommands: boolean;
  readonly instances: number;
  readonly voters: number;
  readonly removeAfterMs: number;
  readonly ttlMs: number;
  readonly roundTripMs: number;
  readonly timing: { readonly electionTimeoutMs: Range; readonly heartbeatIntervalMs?: number };
  /** Milliseconds between calls, which the clients start in turn. */
  readonly gapMs: number;
  readonly opening: string;
  /** They follow each other, so `atMs` is the pause before each. Each draws its own duration. */
  readonly faults: readonly PlannedFault[];
}
