/** @internal What the page needs to play a seed of the core level. It is outside the compatibility promise. */
export { simulateCore } from './simulator/core/simulation.js';
export type { Turn } from './simulator/core/host.js';
export type { Member, Spectator } from './simulator/core/member.js';
export type { Flight } from './simulator/shared/links.js';
export { viewNode } from './scenario/view.js';
