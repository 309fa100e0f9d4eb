/** @internal Exports that the playground needs. They have no compatibility guarantee. */
export { simulateCore } from './simulator/core/simulation.js';
export type { Turn } from './simulator/core/host.js';
export type { SimulatedMember, Spectator } from './simulator/core/member.js';
export type { Flight } from './simulator/shared/links.js';
export type { Guarantee, Violation } from './simulator/shared/violation.js';
export { viewNode } from './scenario/view.js';
export { kindOf } from './scenario/node.js';
export { scenarioPurpose } from './scenario/run.js';
