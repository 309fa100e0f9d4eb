import type { Clock } from '../../clock.js';
import { InvalidArgumentError } from '../../errors.js';
import type { Meter } from '../../serializer/marks.js';
import type { StateMachine } from '../../state-machine.js';

/** An estimate of the time to stringify and encode one character, which cannot be interrupted. */
const MS_PER_CHARACTER = 1e-5;
/** Reading the clock costs more than visiting a value. */
const VALUES_PER_READING = 256;

/** What a check hashes: the result of `digest`, or else the bytes of `snapshot`. */
export type DigestSource = Pick<StateMachine, 'snapshot' | 'digest'>;

/** Starts measuring one synchronous encoding. */
export type PauseLimit = () => Meter;

/** Returns a source with the state machine's own digest, which throws instead of exceeding the limit. */
export type LimitedSource = (limit: PauseLimit) => DigestSource;

/** A hash of the state's values that ignores which objects are shared. */
export interface ValueDigest {
  readonly hash: string;
}

/** Describes the state at the time of the call. Resolves with undefined if only a custom codec can read the state. */
export type ValueSource = (limit?: PauseLimit) => Promise<ValueDigest | undefined>;

export function pauseLimit(clock: Clock, maxMs: number): PauseLimit {
  return () => {
    const startedAt = clock.now();
    let values = 0;
    let elapsedMs = 0;
    let expectedMs = 0;
    return (characters) => {
      expectedMs += characters * MS_PER_CHARACTER;
      if (++values % VALUES_PER_READING === 0) elapsedMs = clock.now() - startedAt;
      if (elapsedMs + expectedMs <= maxMs) return;
      throw new InvalidArgumentError(
        `the state is too large to encode within ${Math.round(maxMs)} ms, and a longer pause could cause an election; split it into smaller objects, or into rows with defineTables`,
      );
    };
  };
}
