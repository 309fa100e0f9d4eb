import { checkInteger } from '../../packages/testkit/src/simulator/shared/options.js';

/** Parses the value of a flag. Throws a RangeError that names the flag. */
export function integerFlag(name: string, text: string, min: number, max: number): number {
  const value = text === '' ? Number.NaN : Number(text);
  checkInteger(`--${name}`, Number.isNaN(value) ? text : value, min, max);
  return value;
}
