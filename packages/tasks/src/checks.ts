import { InvalidArgumentError } from '@raft/core';

export function check(isValid: boolean, message: string): asserts isValid {
  if (!isValid) throw new InvalidArgumentError(message);
}

/** Throws unless `given` is an object that has no other properties than `names`. */
export function checkNames(what: string, given: object, names: readonly string[]): void {
  check(typeof given === 'object' && given !== null, `${what} must be an object`);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) check(false, `unknown name ${unknown} in ${what}: expected ${names.join(', ')}`);
}

export function checkPositive(values: Record<string, number>, allowsInfinity = false): void {
  for (const [name, value] of Object.entries(values)) {
    const isValid = value >= 1 && (Number.isSafeInteger(value) || (allowsInfinity && value === Infinity));
    check(isValid, `invalid ${name}: must be a positive integer`);
  }
}
