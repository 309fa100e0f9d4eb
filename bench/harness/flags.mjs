// Each benchmark declares its flags in one table, which is used for parsing, validation and `--help`.
import { parseArgs } from 'node:util';

/**
 * @template T
 * @typedef {object} Flag
 * @property {string} description
 * @property {T} fallback The value when the flag is not given.
 * @property {string} [placeholder] Stands for the argument in `--help`. Absent if the flag takes no argument.
 * @property {string} [expected] Describes valid arguments in error messages.
 * @property {(argument: string) => T | undefined} parse Returns undefined for an invalid argument.
 */

/** @typedef {Record<string, Flag<unknown>>} Flags */

/**
 * @template {Flags} F
 * @typedef {{ [Name in keyof F]: F[Name]['fallback'] }} Values
 */

/** Invalid command-line arguments. Reported in one line, with exit code 2. */
export class UsageError extends Error {}

/** @param {number} value */
const isCount = (value) => Number.isSafeInteger(value) && value > 0;

/** @type {(description: string) => Flag<boolean>} */
export const toggle = (description) => ({ description, fallback: false, parse: () => true });

/** @type {(placeholder: string, description: string) => Flag<string | undefined>} */
export const text = (placeholder, description) => ({ description, fallback: undefined, placeholder, parse: String });

/**
 * The default matches everything.
 * @type {(description: string) => Flag<string>}
 */
export const pattern = (description) => ({
  description,
  fallback: '',
  placeholder: 'REGEX',
  expected: 'a regular expression',
  parse(argument) {
    try {
      return new RegExp(argument).source;
    } catch {
      return undefined;
    }
  },
});

/** @type {(fallback: number, description: string) => Flag<number>} */
export const count = (fallback, description) => ({
  description,
  fallback,
  placeholder: 'N',
  expected: 'a positive integer',
  parse: (argument) => [Number(argument)].find(isCount),
});

/** @type {(fallback: number[], description: string) => Flag<number[]>} */
export const counts = (fallback, description) => ({
  description,
  fallback,
  placeholder: 'N,N',
  expected: 'positive integers separated by commas',
  parse(argument) {
    const values = argument.split(',').map(Number);
    return values.every(isCount) ? values : undefined;
  },
});

/** @type {(fallback: number, description: string) => Flag<number>} */
export const positive = (fallback, description) => ({
  description,
  fallback,
  placeholder: 'N',
  expected: 'a positive number',
  parse: (argument) => [Number(argument)].find((value) => Number.isFinite(value) && value > 0),
});

/**
 * The first choice is the default.
 * @type {(choices: string[], description: string) => Flag<string>}
 */
export const oneOf = (choices, description) => ({
  description,
  fallback: choices[0],
  placeholder: choices.join('|'),
  expected: `one of ${choices.join(', ')}`,
  parse: (argument) => choices.find((choice) => choice === argument),
});

/**
 * The default is all choices.
 * @type {(choices: string[], description: string) => Flag<string[]>}
 */
export const someOf = (choices, description) => ({
  description,
  fallback: choices,
  placeholder: 'NAME,NAME',
  expected: `some of ${choices.join(', ')}, separated by commas`,
  parse: (argument) => [argument.split(',')].find((names) => names.every((name) => choices.includes(name))),
});

export const transportFlag = oneOf(['tcp', 'grpc'], 'transport');
export const storageFlag = oneOf(['simplefile', 'level', 'inmemory'], 'storage backend');
export const buildFlag = text('DIRECTORY', 'measure another checkout, which must be built');

/**
 * @template {Flags} F
 * @param {F} flags
 * @param {string[]} args
 * @returns {Values<F>}
 */
export function parseFlags(flags, args) {
  /** @type {Record<string, { type: 'string' | 'boolean' }>} */
  const options = {};
  for (const [name, flag] of Object.entries(flags)) options[name] = { type: flag.placeholder ? 'string' : 'boolean' };
  let given;
  try {
    given = parseArgs({ args, options }).values;
  } catch (error) {
    throw new UsageError(`${/** @type {Error} */ (error).message.split('\n')[0]}; see --help`, { cause: error });
  }
  const entries = Object.entries(flags).map(([name, { fallback, parse, expected }]) => {
    if (given[name] === undefined) return [name, fallback];
    const value = parse(String(given[name]));
    if (value === undefined) throw new UsageError(`invalid --${name} "${given[name]}": must be ${expected}`);
    return [name, value];
  });
  return Object.fromEntries(entries);
}

/** @param {Flags} flags */
export function describeFlags(flags) {
  const rows = Object.entries(flags).map(([name, { placeholder = '', description, fallback }]) => [
    `--${name} ${placeholder}`,
    fallback ? `${description} (default: ${JSON.stringify(fallback).replaceAll(/["[\]]/g, '')})` : description,
  ]);
  const width = Math.max(...rows.map(([usage]) => usage.length));
  return rows.map(([usage, description]) => `  ${usage.padEnd(width)}  ${description}`).join('\n');
}
