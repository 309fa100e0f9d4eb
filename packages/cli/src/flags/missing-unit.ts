/** The most seconds that are plausible for the Raft timers, which are usually set in milliseconds. */
export const plausibleSeconds: { readonly heartbeat: number; readonly election: number } = {
  heartbeat: 9,
  election: 60,
};

/**
 * Returns a warning if `text`, a duration or a range in milliseconds, has no unit and may have been meant as seconds.
 * `maxSeconds` is the most seconds that make sense for the setting.
 */
export function describeMissingUnit(text: string, source: string, maxSeconds: number): string | undefined {
  if (!/^\d+(\.0+)?(\s*[-\u2013]\s*\d+)?$/.test(text)) return undefined;
  const numbers = text.split(/[-\u2013]/).map(Number);
  if (!numbers.every((number) => number <= maxSeconds && looksLikeSeconds(number))) return undefined;
  const given = numbers.join('-');
  return `${source} ${given} means ${given} milliseconds; write "${given}s" for seconds, or "${given}ms" to silence this warning`;
}

/** A large number is taken for seconds if it is rounder that way: 3600 and 2592000 are, but 1500 and 60000 are not. */
function looksLikeSeconds(number: number): boolean {
  if (number < 1000) return number > 0;
  return (number % 60 === 0 && number % 500 !== 0) || (number % 3600 === 0 && number % 60_000 !== 0);
}
