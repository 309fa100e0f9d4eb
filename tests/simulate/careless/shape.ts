import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

/** The longest wait of a method at each of its `await`s. Any wait is sometimes skipped, so the method is not always asynchronous. */
export type Delay = 'none' | 'microtask' | 'iteration' | 'short' | 'long';

/** How a generated state machine is written. */
export interface Shape {
  readonly delays: Readonly<Record<'apply' | 'query' | 'snapshot' | 'digest' | 'restore' | 'upgraded', Delay>>;
  /** The flag that it sets. It then takes the views that the flag promises. */
  readonly isolation: 'none' | 'snapshots' | 'reads';
  readonly isOnDisk: boolean;
  /** Whether `snapshot` yields its records one by one, instead of in one chunk. */
  readonly streams: boolean;
  /** Whether the codecs write into one buffer. Without a flag, so do the snapshots. */
  readonly sharesBuffer: boolean;
  readonly hasCommandCodec: boolean;
  readonly hasDigest: boolean;
  readonly hasVersions: boolean;
  /** Whether a query returns a part of the state, which is correct only for a caller that gets the encoded result. */
  readonly returnsLiveObjects: boolean;
  /** Whether `apply` keeps the bytes of a command, and overwrites them during the next one. */
  readonly changesCommands: boolean;
  /** Whether the callers overwrite a command after `propose`. */
  readonly reusesCommands: boolean;
  /** Whether some queries outlast the election timeout, or never end. */
  readonly hasStuckQueries: boolean;
  readonly catchesRestoreErrors: boolean;
  /** Whether `restore` sometimes returns before the last chunk. */
  readonly stopsRestoreEarly: boolean;
}

export function drawShape(rng: Rng): Shape {
  const delay = (): Delay => rng.pick(['none', 'microtask', 'iteration', 'short', 'long', 'long']);
  const isolation = rng.pick(['none', 'none', 'none', 'snapshots', 'reads'] as const);
  return {
    delays: { apply: delay(), query: delay(), snapshot: delay(), digest: delay(), restore: delay(), upgraded: delay() },
    isolation,
    isOnDisk: rng.chance(0.3),
    streams: rng.chance(0.8),
    sharesBuffer: rng.chance(0.4),
    hasCommandCodec: rng.chance(0.5),
    hasDigest: rng.chance(0.5),
    hasVersions: rng.chance(0.5),
    returnsLiveObjects: isolation !== 'reads' && rng.chance(0.4),
    changesCommands: rng.chance(0.4),
    reusesCommands: rng.chance(0.4),
    hasStuckQueries: rng.chance(0.25),
    catchesRestoreErrors: rng.chance(0.5),
    stopsRestoreEarly: rng.chance(0.3),
  };
}
