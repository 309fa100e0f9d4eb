import { seed } from './seed.js';

const size = process.env['RAFT_LONG'];

/** Set by `pnpm test:long --exhaustive`. Tests then run in every combination of modes, and a sweep tries every position. */
export const isExhaustive: boolean = size === 'exhaustive';

/** Set by `pnpm test:long`. Tests then run in more modes and at a larger size. */
export const isLong: boolean = size === '1' || isExhaustive;

/** The distance between the positions that an expensive sweep tries, such as the disk operations that it fails. */
export const sweepStep: number = isExhaustive ? 1 : 10;

/** How many positions a sweep skips at its start. Ten consecutive seeds therefore cover every position. */
export const sweepOffset: number = seed % sweepStep;

/** Returns the items that this run's sweep tries. From a list that is shorter than the step, it tries one item. */
export function swept<Item>(items: readonly Item[]): Item[] {
  return items.filter((_, index) => index % sweepStep === sweepOffset % items.length);
}

/**
 * Divides the variants of a test among the modes that it runs in, and returns the share of one mode. Each mode and each
 * variant occurs at least once. The seed rotates the shares, and with `--exhaustive`, each mode gets all variants.
 */
export function shareOf<Mode, const Variant>(mode: Mode, modes: readonly Mode[], all: readonly Variant[]): Variant[] {
  const shares = Math.min(modes.length, all.length);
  return all.filter((_, at) => isExhaustive || (at + 1) % shares === (modes.indexOf(mode) + seed) % shares);
}

/** Returns all variants of an expensive test in the long tier, and otherwise only the first. */
export function variants<const Variant>(all: readonly Variant[]): readonly Variant[] {
  return isLong ? all : all.slice(0, 1);
}

/** Whether to register the cases that the gate runs. `pnpm test:long` would only repeat them, unless it is exhaustive. */
export const runsGateCases: boolean = !isLong || isExhaustive;

/** Returns the first variant of a test in the gate, the others in the long tier, and all with `--exhaustive`. */
export function dividedVariants<const Variant>(all: readonly Variant[]): readonly Variant[] {
  return runsGateCases ? variants(all) : all.slice(1);
}
