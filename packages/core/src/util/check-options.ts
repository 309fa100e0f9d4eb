import { guardLogger } from './callbacks.js';
import { checkObject, isSignal, wrongNumber, wrongType } from './check-arguments.js';
import { InvalidArgumentError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { CallOptions } from '../call-options.js';
import { countTypos } from './typos.js';

/** The default for an options parameter, for which {@link checkOptions} has nothing to do. */
export const noOptions: CallOptions = Object.freeze({});

export const callOptionNames: readonly string[] = ['timeoutMs', 'signal'];

/** Whether ignoring an unknown option would change what the call does. */
export type IsUnsafe = (name: string, value: unknown, options: object) => boolean;

/**
 * Checks the types of `timeoutMs` and `signal`, and returns the options with undefined in place of a null for either.
 * Throws {@link InvalidArgumentError}.
 */
export function checkCallOptions<Options extends CallOptions>(options: Options): Options {
  if (options === noOptions) return options;
  checkShape('options', options);
  const { timeoutMs, signal } = options;
  if (!Number.isFinite(timeoutMs ?? 0)) throw wrongNumber('timeoutMs', 'a finite number of milliseconds', timeoutMs);
  checkSignal(signal ?? undefined);
  if (timeoutMs !== null && signal !== null) return options;
  return { ...options, timeoutMs: timeoutMs ?? undefined, signal: signal ?? undefined };
}

/** Whether a method with these `args` was passed to `map` or `forEach`, which put an index where its options go. */
export function isArrayCallback(args: ArrayLike<unknown>): boolean {
  return typeof args[1] === 'number' && Array.isArray(args[2]);
}

function checkShape(name: string, options: unknown): void {
  checkObject(name, options);
  if (isSignal(options)) throw wrongType(name, 'an object such as { signal }', options);
}

function checkSignal(signal: unknown): void {
  if (signal !== undefined && !isSignal(signal)) throw wrongType('signal', 'an AbortSignal', signal);
}

/**
 * Throws {@link InvalidArgumentError} unless `options` is an object with a valid `signal`, if any, and only `known`
 * properties. With a `logger`, an unknown property only causes a warning, unless it `isUnsafe`.
 */
export function checkOptions(
  method: string,
  options: object,
  known: readonly string[],
  logger?: Logger,
  isUnsafe?: IsUnsafe,
): void {
  if (options === noOptions) return;
  checkShape('options', options);
  if (known.includes('signal')) checkSignal((options as CallOptions).signal);
  for (const name in options) {
    if (known.includes(name)) continue;
    const value = (options as Record<string, unknown>)[name];
    if (value === undefined) continue;
    if (logger === undefined || isUnsafe?.(name, value, options))
      throw new InvalidArgumentError(describe(method, name, known));
    if (isFirstWarning(logger, `${method} ${name}`)) {
      /** @event unknown_option An option was ignored, usually because its name is misspelled. */
      logger('warn', `ignoring ${describe(method, name, known)}`, { event: 'unknown_option', method, name });
    }
  }
}

/**
 *
 * Warns about properties that look like misspelled options, for callers that are not type-checked. This is not an
 * error, because callers may add their own properties. `options` lists all valid names.
 */
export function warnOfMisspeltOptions<Options extends object>(
  given: Options & { readonly logger?: Logger | undefined },
  options: Readonly<Record<keyof Options, true>>,
): void {
  checkObject('options', given);
  const missing = Object.keys(options).filter((name) => !Object.hasOwn(given, name));
  for (const typed of Object.keys(given).filter((name) => !Object.hasOwn(options, name))) {
    const meant = intendedName(typed, missing);
    if (meant === undefined) continue;
    const message = `ignoring unknown option ${typed}; did you mean ${meant}?`;
    const logger = guardLogger(typeof given.logger === 'function' ? given.logger : undefined);
    logger('warn', message, { event: 'unknown_option', name: typed });
  }
}

/** Limits the warnings, in case an application passes objects with arbitrary keys. */
const MAX_WARNINGS = 100;

/** Kept per logger, so that an application that creates many clients is still warned only once. */
const warned = new WeakMap<Logger, Set<string>>();

export function isFirstWarning(logger: Logger, id: string): boolean {
  const seen = warned.getOrInsertComputed(logger, () => new Set());
  if (seen.has(id) || seen.size === MAX_WARNINGS) return false;
  seen.add(id);
  return true;
}

function describe(method: string, name: string, known: readonly string[]): string {
  const meant = intendedName(name, known);
  const fix = meant === undefined ? `expected ${known.join(', ')}` : `use ${meant}`;
  return `unknown option "${name}" for ${method}; ${fix}`;
}

/** Returns the closest match, because a user who follows a wrong suggestion may turn on another feature. */
function intendedName(typed: string, names: readonly string[]): string | undefined {
  if (typed.length < 3) return undefined;
  const from = typed.toLowerCase();
  const find = (matches: (to: string) => boolean): string | undefined =>
    names.find((name) => matches(name.toLowerCase()));
  const withTypos = (limit: number): string | undefined =>
    find((to) => Math.min(from.length, to.length) > 4 && countTypos(from, to, limit) <= limit);
  // A prefix is usually the name without its unit.
  return (
    find((to) => to === from || to === `if${from}`) ?? withTypos(1) ?? find((to) => to.startsWith(from)) ?? withTypos(2)
  );
}
