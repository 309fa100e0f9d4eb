export { inspectLevelStorage } from './offline/inspector.js';
export type { InspectOptions } from './offline/inspector.js';
export { levelDatabase, levelStorage } from './level-storage.js';
export type { LevelDatabase, LevelStorageOptions, ManagedLevelDatabase } from './level-storage.js';
