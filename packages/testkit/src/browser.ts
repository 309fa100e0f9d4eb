// The exports that also run in browsers. Bundlers use this file as the browser entry point.

// The simulator: whole clusters of real nodes on virtual time, from a seed.
export { simulate } from './simulator/node/simulation.js';
export type { SimulationOptions, SimulationResult } from './simulator/node/options.js';
export type { OwnMachine } from './simulator/node/clients/own-machine.js';
export type { OwnStorage } from './simulator/node/cluster/mirror.js';
export type { Counts, Situation, Strikes } from './simulator/node/coverage.js';

// For test tools.
// History checkers, which compare what clients observed with the consistency guarantees.
export { checkLinearizable } from './checker/linearizable.js';
export type { Anomaly } from './checker/linearizable.js';
export { checkLogOrder } from './checker/log-order.js';
export { checkSequential } from './checker/sequential.js';
export type { PlacedOperation, Write } from './checker/sequential.js';
export { checkExactlyOnce } from './checker/exactly-once.js';
export type { NamedCommand } from './checker/exactly-once.js';
export { readHistory, writeHistory } from './checker/history.js';
export type { Operation } from './checker/history.js';

// Scenario scripts, which drive the Raft core one line at a time.
export { runScenario, ScenarioError } from './scenario/run.js';
export type { ScenarioStep } from './scenario/run.js';
export { ScenarioPlayer } from './scenario/player.js';
export type { PlayedStep } from './scenario/player.js';
export type { ClusterView, EntryView, NodeView, ReadView } from './scenario/view.js';
export type { ClusterEvent } from './scenario/cluster.js';
export type { ScenarioEvent } from './scenario/commands.js';
export type { Envelope } from './scenario/network.js';
