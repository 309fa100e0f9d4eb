export { memoryStorage } from './memory-storage.js';
export type { MemoryStorageOptions } from './memory-storage.js';

// For storage backends and transports.
export { journaledStorage } from './journaled-storage.js';
export type { Journal } from './journaled-storage.js';
