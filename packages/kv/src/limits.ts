import { InvalidArgumentError } from '@raft/core';
import { wrongNumber } from '@raft/core/internal';

/** Size limits for keys and values. The service rejects oversized writes before appending them to the log. */
export interface KvLimits {
  /** Maximum key size in bytes. Keys cannot be empty. Default 4 KiB. */
  readonly maxKeyBytes: number;
  /** Maximum value size in bytes. Values can be empty. Default 1 MiB. */
  readonly maxValueBytes: number;
}

export const defaultLimits: KvLimits = { maxKeyBytes: 4096, maxValueBytes: 1024 * 1024 };

export const defaultMaxWatches = 10_000;

export const defaultLeaseTtlMs = 10_000;

/** The maximum length of each list in a transaction, and of the keys of a `getMany`. */
export const maxListItems = 128;

/** The most leases that can hold one lock. It bounds the work of a command, and replicas would diverge if it differed. */
export const maxPermits = 1000;

/** The maximum size of a lease's owner label in UTF-8. */
export const maxOwnerBytes = 128;

/** Missing limits take their defaults. */
export type KvLimitOptions = { readonly [Name in keyof KvLimits]?: KvLimits[Name] | undefined };

/** Throws {@link InvalidArgumentError} unless the limits are positive integers. */
export function resolveLimits(options: KvLimitOptions): KvLimits {
  const limits = {
    maxKeyBytes: options.maxKeyBytes ?? defaultLimits.maxKeyBytes,
    maxValueBytes: options.maxValueBytes ?? defaultLimits.maxValueBytes,
  };
  for (const [name, value] of Object.entries(limits)) {
    if (!Number.isSafeInteger(value) || value < 1) {
      throw wrongNumber(name, 'a positive integer', value);
    }
  }
  return limits;
}

/** Throws {@link InvalidArgumentError}. */
export function checkKeyBytes(bytes: number, limits: KvLimits): void {
  if (bytes === 0) throw new InvalidArgumentError('the key is empty: it must be at least 1 byte');
  if (bytes > limits.maxKeyBytes) {
    throw new InvalidArgumentError(`the key is too large: ${bytes} bytes (the limit is ${limits.maxKeyBytes})`);
  }
}

/** Validates the start key of a listing, where empty means the beginning. Throws {@link InvalidArgumentError}. */
export function checkStartKey(bytes: number, limits: KvLimits): void {
  if (bytes > 0) checkKeyBytes(bytes, limits);
}

/** Throws {@link InvalidArgumentError}. */
export function checkValueBytes(bytes: number, limits: KvLimits): void {
  if (bytes > limits.maxValueBytes) {
    throw new InvalidArgumentError(`the value is too large: ${bytes} bytes (the limit is ${limits.maxValueBytes})`);
  }
}

/** The lock whose lease tells the age of a cluster that has a predecessor. See `state-machine/lock-delay.ts`. */
export const markerLock = '__recovery';

/** After a restore, the marker's id is this far above `recoveredIndex`. After healing, it is 1 above. */
export const restoredMarkerOffset = 2;

/** Limits the delay for a holder that may not exist. A holder that the cluster knows of gets its whole TTL. */
export const maxDelayMs = 60_000;

/** Higher log indexes come from the clock in microseconds, so no later history reuses them as lease ids or revisions. */
export const minUniqueId = 1e15;

/** The length of a `poll_group`. It is random, and long enough that two clients never choose the same one. */
export const pollGroupBytes = 16;
