import { seededRandom } from '@raft/core';
import type { Random } from '@raft/core';

export interface Range {
  readonly min: number;
  readonly max: number;
}

/**
 * The only source of randomness in a simulation, so that a seed reproduces the whole run. It uses only additions,
 * multiplications and divisions: their results are the same on every machine, which powers and logarithms do not
 * guarantee.
 */
export class Rng {
  readonly random: Random;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  /**
   * Generates a seed for an independent stream, so that one component does not affect the random numbers of another.
   */
  seed(): number {
    return Math.floor(this.random() * 4_294_967_296);
  }

  fork(): Rng {
    return new Rng(this.seed());
  }

  chance(probability: number): boolean {
    return this.random() < probability;
  }

  /** A number from [min, max). */
  between(min: number, max: number): number {
    return min + this.random() * (max - min);
  }

  within({ min, max }: Range): number {
    return this.between(min, max);
  }

  /** An integer from [min, max]. */
  whole(min: number, max: number): number {
    return min + Math.floor(this.random() * (max - min + 1));
  }

  /** A number from [min, max) with a roughly logarithmic distribution: each doubling is equally likely. */
  spread(min: number, max: number): number {
    const starts = [min];
    for (let start = min * 2; start < max; start *= 2) starts.push(start);
    const start = this.pick(starts);
    return this.between(start, Math.min(start * 2, max));
  }

  pick<T>(items: readonly T[]): T {
    return items[this.whole(0, items.length - 1)] as T;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let last = result.length - 1; last > 0; last--) {
      const other = this.whole(0, last);
      [result[last], result[other]] = [result[other] as T, result[last] as T];
    }
    return result;
  }

  /** Picks each item independently, with the given probability. */
  some<T>(items: readonly T[], probability: number): T[] {
    return items.filter(() => this.chance(probability));
  }
}
