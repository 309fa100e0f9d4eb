/** Doubles `minMs` for each earlier failure, up to `maxMs`. */
export function backoffDelayMs(minMs: number, maxMs: number, earlierFailures: number): number {
  return Math.min(minMs * 2 ** Math.min(earlierFailures, 30), maxMs);
}

/** Returns a random 50-100% of the delay, so that callers do not retry in lockstep. */
export function withJitter(delayMs: number, random: () => number): number {
  return delayMs * (0.5 + random() / 2);
}
