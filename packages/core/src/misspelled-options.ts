import type { Logger } from './logger.js';

/**
 * Warns about properties that look like misspelled options, for callers that are not type-checked. This is not an
 * error, because callers may add their own properties. Without a logger, the warning goes to the console so that the
 * option is not silently ignored. `options` lists all valid names.
 */
export function warnOfMisspeltOptions<Options extends object>(
  given: Options & { readonly logger?: Logger | undefined },
  options: Readonly<Record<keyof Options, true>>,
): void {
  const missing = Object.keys(options).filter((name) => !Object.hasOwn(given, name));
  for (const typed of Object.keys(given).filter((name) => !Object.hasOwn(options, name))) {
    const meant = missing.find((name) => isSimilar(typed, name));
    if (meant === undefined) continue;
    const message = `ignoring unknown option ${typed}; did you mean ${meant}?`;
    if (given.logger !== undefined) given.logger('warn', message);
    else (globalThis as unknown as { console: { warn(message: string): void } }).console.warn(message);
  }
}

/**
 * Whether `typed` is a prefix of `name` (such as the name without its unit), or differs in at most two adjacent
 * letters.
 */
function isSimilar(typed: string, name: string): boolean {
  if (typed.length < 3) return false;
  const [from, to] = [typed.toLowerCase(), name.toLowerCase()];
  const shorter = Math.min(from.length, to.length);
  let start = 0;
  while (start < shorter && from[start] === to[start]) start++;
  let end = 0;
  while (end < shorter - start && from.at(-1 - end) === to.at(-1 - end)) end++;
  return start === from.length || (shorter > 4 && Math.max(from.length, to.length) - start - end <= 2);
}
