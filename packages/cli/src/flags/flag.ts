import { readSwitch } from '../spellings.js';
import { UsageError } from '../usage-error.js';
import { describeMissingUnit } from './missing-unit.js';
import {
  formatDuration,
  formatSize,
  isDecimal,
  parseDuration,
  parseDurationRange,
  parseSize,
  unitsBytes,
  unitsMs,
} from './units.js';
import type { TimeUnit } from './units.js';

/** One setting. Its declaration drives parsing, validation, the environment, the config file, help and completion. */
export interface Flag<T = unknown> extends FlagOptions<T> {
  /** The name without its leading dashes. */
  readonly name: string;
  readonly describe: string;
  readonly type: 'string' | 'number' | 'boolean' | 'duration' | 'size';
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
  /** Returns a warning if the text is valid, but may not mean what the user expects. */
  readonly warn?: (text: string, source: string) => string | undefined;
}

interface DurationOptions {
  /** The most seconds that a number without a unit could plausibly mean. Default: the upper bound. */
  readonly maxSeconds?: number;
}

interface Bounds<Unit = string> {
  readonly min: number;
  readonly max: number;
  readonly unit?: Unit;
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

/** A length of time, such as `500ms` or `1.5h`. A bare number, the bounds and the value are in `unit` (default: ms). */
export function duration<Default extends number | undefined = undefined>(
  name: string,
  describe: string,
  options: Bounds<TimeUnit> & FlagOptions<Default> & DurationOptions,
): Flag<number | NoInfer<Default>> {
  const { min, max, unit = 'ms' } = options;
  const format = (value: number): string => (unit === 'd' ? `${value}d` : formatDuration(value * unitsMs[unit]));
  const parse = (given: string, source: string): number => {
    const value = parseDuration(given, unit);
    if (value >= min && value <= max) return value;
    const bounds = `from ${format(min)} to ${format(max)}`;
    return reject(given, source, `a duration ${bounds}, in ${listUnits(Object.keys(unitsMs), unit)}`);
  };
  const shown = options.default === undefined ? {} : { defaultDescription: format(options.default) };
  return { name, describe, type: 'duration', parse, ...(unit === 'ms' && unitWarning(options)), ...shown, ...options };
}

/** Two durations, written `min-max`. Bare numbers, the bounds and the values are milliseconds. */
export function range(
  name: string,
  describe: string,
  options: Bounds<never> & DurationOptions & { readonly default: Bounds<never> },
): Flag<Bounds<never>> {
  const example = `${formatDuration(options.default.min)}-${formatDuration(options.default.max)}`;
  const parse = (given: string, source: string): Bounds<never> => {
    const { min, max } = parseDurationRange(given);
    if (min >= options.min && min < max && max <= options.max) return { min, max };
    const bounds = `from ${formatDuration(options.min)} to ${formatDuration(options.max)}`;
    return reject(given, source, `min-max, two durations ${bounds} with min less than max, such as ${example}`);
  };
  return { name, describe, type: 'duration', parse, defaultDescription: example, ...unitWarning(options), ...options };
}

function unitWarning({ max, maxSeconds = max / 1000 }: Bounds & DurationOptions): Pick<Flag, 'warn'> {
  return { warn: (given, source) => describeMissingUnit(given, source, maxSeconds) };
}

/** An amount of data, such as `64MiB` or `1GB`. A bare number, the bounds and the value are in `unit` (default: bytes). */
export function size<Default extends number | undefined = undefined>(
  name: string,
  describe: string,
  options: Bounds<keyof typeof unitsBytes> & FlagOptions<Default>,
): Flag<number | NoInfer<Default>> {
  const { min, max, unit = 'bytes' } = options;
  const format = (value: number): string => formatSize(value * unitsBytes[unit]);
  const parse = (given: string, source: string): number => {
    const value = parseSize(given, unit);
    if (value >= min && value <= max) return value;
    const units = listUnits(['bytes', 'KiB', 'MiB', 'GiB', 'kB', 'MB', 'GB'], unit);
    return reject(given, source, `a size from ${format(min)} to ${format(max)}, in ${units}`);
  };
  const shown = options.default === undefined ? {} : { defaultDescription: format(options.default) };
  return { name, describe, type: 'size', parse, ...shown, ...options };
}

function listUnits(units: readonly string[], bare: string): string {
  return listOf(units.map((unit) => (unit === bare ? `${unit} (the default)` : unit)));
}

export function describeDefault(flag: Flag): string | undefined {
  return flag.defaultDescription ?? (flag.default as string | number | boolean | undefined)?.toString();
}

/** Returns "a, b or c". */
export function listOf(names: readonly string[]): string {
  return names.join(', ').replace(/, ([^,]*)$/, ' or $1');
}

function isWithin(given: string, { min, max }: Bounds): boolean {
  return isDecimal(given) && Number(given) >= min && Number(given) <= max;
}

function describeBounds({ min, max, unit }: Bounds): string {
  return `from ${min} to ${max}${unit === undefined ? '' : ` ${unit}`}`;
}

function reject(given: string, source: string, wanted: string): never {
  throw new UsageError(`invalid ${source} ${JSON.stringify(given)}: must be ${wanted}`);
}
