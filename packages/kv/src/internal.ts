// Shared with @raft/testkit. Not covered by the compatibility promise.

/** @internal */
export type { StoreAnswer, StoreQuery, StoreResult } from './types.js';
export { totalMemoryBytes } from './state-machine/memory.js';
export { extendedKvService } from './server/service.js';
