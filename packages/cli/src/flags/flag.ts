import { readSwitch } from '../spellings.js';
import { UsageError } from '../usage-error.js';

/** One setting. Its declaration drives parsing, validation, the environment, the config file, help and completion. */
export interface Flag<T = unknown> extends FlagOptions<T> {
  /** The name without its leading dashes. */
  readonly name: string;
  readonly describe: string;
  readonly type: 'string' | 'number' | 'boolean';
  readonly choices?: readonly string[];
  /** Parses the flag's text. `source` names where it was set, for the {@link UsageError} thrown if it is invalid. */
  parse(text: string, source: string): T;
}

export type FlagTable = Readonly<Record<string, Flag>>;

interface FlagOptions<Default> {
  readonly default?: Default;
  /** The default as `--help` shows it, if it is not simply the value of `default`. */
  readonly defaultDescription?: string;
  /** The text is user data: it may be empty, and surrounding quotes and spaces are part of it. */
  readonly verbatim?: true;
}

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly unit?: string;
}

export function custom<T, Default extends T | undefined = undefined>(
  name: string,
  describe: string,
  parse: (text: string, source: string) => T,
  options: FlagOptions<Default> = {},
): Flag<T | NoInfer<Default>> {
  return { name, describe, type: 'string', parse, ...options };
}

export function text<Default extends string | undefined = undefined>(
  name: string,
  describe: string,
  options: FlagOptions<Default> = {},
): Flag<string | NoInfer<Default>> {
  return custom(name, describe, (given) => given, options);
}

/** A switch, which is off by default. */
export function toggle(name: string, describe: string): Flag<boolean> {
  return { name, describe, type: 'boolean', parse: readSwitch, default: false };
}

/** One of several lowercase names, given in any case. */
export function choice<const Name extends string, Default extends NoInfer<Name> | undefined = undefined>(
  name: string,
  describe: string,
  choices: readonly Name[],
  options: FlagOptions<Default> = {},
): Flag<Name | NoInfer<Default>> {
  const parse = (given: string, source: string): Name => {
    const found = choices.find((one) => one === given.toLowerCase());
    if (found !== undefined) return found;
    return reject(given, source, listOf(choices));
  };
  return { name, describe, type: 'string', choices, parse, ...options };
}

export function integer<Default extends number | undefined = undefined>(
  name: string,
  describe: string,
  options: Bounds & FlagOptions<Default>,
): Flag<number | NoInfer<Default>> {
  const parse = (given: string, source: string): number =>
    isWithin(given, options) && Number.isInteger(Number(given))
      ? Number(given)
      : reject(given, source, `an integer ${describeBounds(options)}`);
  return { name, describe, type: 'number', parse, ...options };
}

export function decimal(name: string, describe: string, options: Bounds & { readonly default: number }): Flag<number> {
  const parse = (given: string, source: string): number =>
    isWithin(given, options) ? Number(given) : reject(given, source, `a number ${describeBounds(options)}`);
  return { name, describe, type: 'number', parse, ...options };
}

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** A length of time, such as `500ms`, `30s`, `5m` or `1.5h`. A bare number, the bounds and the value are milliseconds. */
export function duration<Default extends number | undefined = undefined>(
  name: string,
  describe: string,
  options: Omit<Bounds, 'unit'> & FlagOptions<Default>,
): Flag<number | NoInfer<Default>> {
  const { min, max } = options;
  const parse = (given: string, source: string): number => {
    const [, whole, fraction = '', unit = 'ms'] = /^(\d+)(?:\.(\d+))?(ms|s|m|h)?$/.exec(given) ?? [];
    // Divide last, because 1.1 * 3_600_000 is not an integer in floating point.
    const ms = (Number(`${whole}${fraction}`) * unitsMs[unit]!) / 10 ** fraction.length;
    if (Number.isInteger(ms) && ms >= min && ms <= max) return ms;
    const bounds = `from ${formatDuration(min)} to ${formatDuration(max)}`;
    return reject(given, source, `a duration ${bounds}, in ms (the default), s, m or h, such as 30s`);
  };
  const shown = options.default === undefined ? {} : { defaultDescription: formatDuration(options.default) };
  return { name, describe, type: 'string', parse, ...shown, ...options };
}

/** Formats milliseconds in the largest unit that needs no fraction. */
export function formatDuration(ms: number): string {
  const [unit, size] = Object.entries(unitsMs).findLast(([, size]) => ms >= size && ms % size === 0) ?? ['ms', 1];
  return `${ms / size}${unit}`;
}

/** Two integers, written `min-max`. */
export function range(
  name: string,
  describe: string,
  options: Bounds & { readonly default: Bounds },
): Flag<Omit<Bounds, 'unit'>> {
  const example = `${options.default.min}-${options.default.max}`;
  const parse = (given: string, source: string): Bounds => {
    const [, min = '', max = ''] = /^(\d+)-(\d+)$/.exec(given) ?? [];
    const isValid = isWithin(min, options) && isWithin(max, options) && Number(min) < Number(max);
    const wanted = `min-max, two integers ${describeBounds(options)} with min less than max, such as ${example}`;
    return isValid ? { min: Number(min), max: Number(max) } : reject(given, source, wanted);
  };
  return { name, describe, type: 'string', parse, defaultDescription: example, ...options };
}

export function describeDefault(flag: Flag): string | undefined {
  return flag.defaultDescription ?? (flag.default as string | number | boolean | undefined)?.toString();
}

/** Returns "a, b or c". */
export function listOf(names: readonly string[]): string {
  return names.join(', ').replace(/, ([^,]*)$/, ' or $1');
}

/** Only decimal notation counts: `Number` alone would also accept `0x10`, `1e3` and an empty string. */
function isWithin(given: string, { min, max }: Bounds): boolean {
  return /^\d+(\.\d+)?$/.test(given) && Number(given) >= min && Number(given) <= max;
}

function describeBounds({ min, max, unit }: Bounds): string {
  return `from ${min} to ${max}${unit === undefined ? '' : ` ${unit}`}`;
}

function reject(given: string, source: string, wanted: string): never {
  throw new UsageError(`invalid ${source} ${JSON.stringify(given)}: must be ${wanted}`);
}
