import { InvalidArgumentError } from '@raft/core';

/** Faults to inject into messages between nodes. Rates are per-message probabilities in [0, 1]. */
export interface Faults {
  /** The probability that a message is lost. */
  readonly dropRate?: number;
  /** The probability that a message is delivered twice. The duplicate is delayed independently. */
  readonly duplicateRate?: number;
  /** The probability that a message may overtake earlier ones. Requires `delayMs.min < delayMs.max`. */
  readonly reorderRate?: number;
  /** The delivery delay in milliseconds, uniformly distributed. Order is preserved unless `reorderRate` is set. */
  readonly delayMs?: { readonly min: number; readonly max: number };
}

/** Throws {@link InvalidArgumentError} if a rate or delay is out of range. */
export function checkFaults(faults: Faults): Faults {
  for (const name of ['dropRate', 'duplicateRate', 'reorderRate'] as const) {
    const rate = faults[name] ?? 0;
    if (!(rate >= 0 && rate <= 1)) throw new InvalidArgumentError(`${name} must be a number from 0 to 1, got ${rate}`);
  }
  const { min, max } = faults.delayMs ?? { min: 0, max: 0 };
  if (!(min >= 0 && max >= min && max < Infinity)) {
    throw new InvalidArgumentError(`delayMs must be finite with 0 <= min <= max, got min ${min} and max ${max}`);
  }
  return faults;
}
