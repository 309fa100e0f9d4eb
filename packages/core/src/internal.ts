/** @internal Shared with the other packages of this project, and outside the compatibility promise. */
export { guard, guardLogger, isThenable, logFailure, onRejection, requireSync } from './callbacks.js';
export { instrumentsOf } from './observe/instruments.js';
export type { Instruments, MachineMetric } from './observe/instruments.js';
export { realTime } from './real-time.js';
export { shellWord } from './shell-word.js';
export {
  checkInteger,
  checkList,
  checkObject,
  checkOptional,
  checkTimeout,
  checkType,
  MAX_TIMER_MS,
  wrongNumber,
  wrongType,
} from './check-arguments.js';
export { callOptionNames, checkOptions, isSimilar, noOptions } from './check-options.js';
