import { InvalidArgumentError } from '../../errors.js';

/** Checks the result of an alarm's `at`. Returns Infinity if there is no deadline. */
export function checkDeadline(result: unknown, name: string = 'alarm.at'): number {
  const deadline = result === false ? Infinity : (result ?? Infinity);
  if (typeof deadline === 'number' && !Number.isNaN(deadline)) return deadline;
  const found = typeof deadline === 'number' || deadline === true ? String(deadline) : typeof deadline;
  throw new InvalidArgumentError(`${name} must return milliseconds since 1970, false or undefined, not ${found}`);
}
