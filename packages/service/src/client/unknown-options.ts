import { type CallOptions, InvalidArgumentError, type Logger } from '@raft/core';

/** The default for an options parameter. Methods on the hot path compare with it to skip all option handling. */
export const noOptions: CallOptions = Object.freeze({});

export const callOptionNames: readonly string[] = ['timeoutMs', 'signal'];

/** Names that callers are likely to guess, and the options that they mean. */
const intendedNames: ReadonlyMap<string, string> = new Map([
  ['revision', 'ifRevision'],
  ['absent', 'ifAbsent'],
  ['ttl', 'ttlMs'],
  ['timeout', 'timeoutMs'],
]);

/** Limits the warnings, in case an application passes objects with arbitrary keys. */
const maxWarnings = 100;

/** Kept per logger, so that an application that creates many clients is still warned only once. */
const warned = new WeakMap<Logger, Set<string>>();

/** Throws {@link InvalidArgumentError} unless `options` is an object whose defined properties are all `known`. */
export function rejectUnknownOptions(where: string, options: object, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null) {
    throw new InvalidArgumentError(`invalid options for ${where}: must be an object`);
  }
  for (const name in options) {
    if (isUnknown(options, name, known)) throw new InvalidArgumentError(describe(where, name, known));
  }
}

/** Warns once per method and name. For methods that must keep accepting any object for compatibility. */
export function warnUnknownOptions(logger: Logger, where: string, options: object, known: readonly string[]): void {
  for (const name in options) {
    if (!isUnknown(options, name, known)) continue;
    const seen = warned.get(logger) ?? new Set();
    const id = `${where} ${name}`;
    if (seen.has(id) || seen.size === maxWarnings) continue;
    warned.set(logger, seen.add(id));
    logger('warn', `ignoring ${describe(where, name, known)}`, { event: 'unknown_option', method: where, name });
  }
}

function isUnknown(options: object, name: string, known: readonly string[]): boolean {
  return !known.includes(name) && (options as Record<string, unknown>)[name] !== undefined;
}

function describe(where: string, name: string, known: readonly string[]): string {
  const intended = intendedNames.get(name);
  const fix = intended !== undefined && known.includes(intended) ? `use ${intended}` : `expected ${known.join(', ')}`;
  return `unknown option "${name}" for ${where}; ${fix}`;
}
