import { InvalidArgumentError, OverloadedError } from '../../../errors.js';
import type { LogIndex } from '../../../types.js';
import { describeThrown } from '../../../util/thrown.js';
import type { RemoteCaller } from '../incoming-calls.js';
import type { ResolvedOptions } from '../../options/resolve-options.js';
import type { CheckBudget } from './budget.js';
import { pauseLimit } from '../../machine/digest-source.js';
import type { LimitedSource } from '../../machine/digest-source.js';
import type { Compute, Digest, DigestRequest, Digests } from '../../snapshots/digests/digests.js';

/** The approximate CPU time of a check without its digest: the messages, one log entry, and waking an idle group. */
const FIXED_COST_MS = 3;
/** If a check ends while a digest has been running for this long, the digest is the cause. */
const MAX_DIGEST_MS = 45_000;
/** A busy CPU can make a state look too large, so the member gives up on a state only after this many attempts. */
const MAX_ATTEMPTS = 3;

export interface AutoDigestsHost {
  readonly options: ResolvedOptions;
  readonly budget: CheckBudget;
  readonly digests: Digests;
  readonly digestSource: LimitedSource;
  /** Reports that the state at `index` cannot be checked, so that there is no retry until it changes. */
  skipped(index: LogIndex): void;
}

/** Computes this member's digests for automatic checks, and keeps them from disturbing the application. */
export class AutoDigests {
  /** See `NodeStatus.autoCheckError`. */
  error: string | undefined;
  readonly #host: AutoDigestsHost;
  #hasWarned = false;
  #failures = 0;
  /** The total of the latest consecutive long pauses. A single one may be due to garbage collection. */
  #longPausesMs = 0;

  constructor(host: AutoDigestsHost) {
    this.#host = host;
  }

  arm({ marker, withValues }: DigestRequest, caller: RemoteCaller): void {
    const { options, budget, digests } = this.#host;
    if (!options.autoCheck) throw new InvalidArgumentError('autoCheck is off');
    budget.spend(FIXED_COST_MS);
    let started: { readonly index: LogIndex; readonly at: number } | undefined;
    const resolve = (digest: Digest): void => {
      this.error = undefined;
      this.#failures = 0;
      caller.resolve({ ...digest, restMs: budget.restMs });
    };
    const reject = (error: unknown): void => {
      if (started !== undefined && error instanceof InvalidArgumentError) this.#skip(started.index, error.message);
      else if (started !== undefined && options.clock.now() - started.at > MAX_DIGEST_MS)
        this.#skip(started.index, `the state is too large: its digest takes more than ${MAX_DIGEST_MS / 1000} s`);
      caller.reject(error);
    };
    digests.arm({ marker, withValues }, caller.options, { ...caller, resolve, reject }, (index, compute) => {
      started = { index, at: options.clock.now() };
      return this.#measure(compute, withValues);
    });
  }

  async #measure(compute: Compute, isSecondRound: boolean): Promise<Digest> {
    const { options, budget, digestSource } = this.#host;
    const { clock } = options;
    const { min } = options.raft.electionTimeoutMs;
    const startedAt = clock.now();
    if (startedAt < budget.pausedUntil && !isSecondRound)
      throw new OverloadedError('the member has just checked another group');
    // An application's own digest cannot be interrupted, so its pause is known only afterward.
    if (this.#longPausesMs > min)
      throw new InvalidArgumentError('its digest blocks the event loop for long enough to cause an election');
    try {
      // A step that would block the event loop for a third of the election timeout fails the digest, so this member is skipped.
      const digest = compute(digestSource(pauseLimit(clock, min / 3)), pauseLimit(clock, 2 * min));
      const pauseMs = clock.now() - startedAt;
      this.#longPausesMs = pauseMs > min / 2 ? this.#longPausesMs + pauseMs : 0;
      if (pauseMs > min / 10) budget.pausedUntil = clock.now() + pauseMs;
      return await digest;
    } catch (error) {
      throw new InvalidArgumentError(describeThrown(error));
    } finally {
      budget.spend(Math.min(clock.now() - startedAt, 2 * MAX_DIGEST_MS));
    }
  }

  #skip(index: LogIndex, reason: string): void {
    const { options, skipped } = this.#host;
    this.error = reason;
    if (++this.#failures >= MAX_ATTEMPTS) skipped(index);
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    /**
     * @event check_skipped [Automatic checks](docs/operations/backups.md#check-and-repair-replicas) skip this
     * member, so it could differ unnoticed. The message says why.
     */
    options.logger('warn', `automatic checks skip this node, so it could differ unnoticed: ${reason}`, {
      event: 'check_skipped',
    });
  }
}
