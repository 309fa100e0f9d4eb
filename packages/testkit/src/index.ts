// Conformance suites.
export type { Suite, SuiteCase } from './suite.js';
export { stateMachineSuite } from './state-machine-suite/index.js';
export type { StateMachineSuiteOptions } from './state-machine-suite/index.js';

// Runs a definition on virtual time, with its migrations and alarms.
export { testStateMachine } from './test-state-machine.js';
export type { TestStateMachine, TestStateMachineOptions } from './test-state-machine.js';

// Runs the simulator on many seeds in worker threads.
export { simulateMany } from './simulator/batch/simulate-many.js';
export type { BatchOptions } from './simulator/batch/options.js';

export * from './browser.js';

// For storage backends and transports.
export { storageSuite } from './storage-suite/index.js';
export type { StorageSuiteOptions } from './storage-suite/index.js';
export type {
  DamagedPart,
  DiskFault,
  FaultyDisk,
  StorageAbilities,
  StorageWorld,
  StorageWorldFactory,
} from './storage-suite/world.js';
export { channelSuite, transportSuite } from './transport-suite/index.js';
export type { ChannelSuiteOptions, TransportSuiteOptions } from './transport-suite/index.js';
export type {
  NodeOptions,
  StartedNode,
  TransportAbilities,
  TransportWorld,
  TransportWorldFactory,
} from './transport-suite/world.js';
