import type { Timer } from '../../../clock.js';
import { membersOf } from '../../../consensus/configuration.js';
import { InvalidArgumentError } from '../../../errors.js';
import type { LogIndex, NodeId } from '../../../types.js';
import { describeThrown } from '../../../util/thrown.js';
import type { CheckBudget } from './budget.js';
import type { Checks, ChecksHost } from './check.js';
import { scaled } from '../../snapshots/digests/simulated-checks.js';

const MIN_INTERVAL_MS = 10_000;
const MAX_INTERVAL_MS = 3_600_000;
/** A follower waits this much longer than the leader, whose own check usually makes a request unnecessary. */
const FOLLOWER_DELAY_MS = 5000;
/** The approximate CPU time of a request to the leader. */
const REQUEST_COST_MS = 0.5;

export interface AutoCheckHost extends Pick<ChecksHost, 'options' | 'raft' | 'members'> {
  readonly checks: Checks;
  readonly budget: CheckBudget;
}

/**
 * Schedules automatic checks. Every member follows one rule: if its state has changed since it was last compared, it
 * wants a check. The leader runs that check, and a follower requests it. Loading a state at startup counts as a change.
 *
 * The interval equals the time since this node's first change, so it doubles with each check and a restart resets it.
 *
 * Because a restarted member requests its own check, the leader does not need to detect restarts.
 */
export class AutoCheck {
  readonly #host: AutoCheckHost;
  /** The index of the latest change that has not been compared, or 0. */
  #changedIndex: LogIndex = 0;
  #firstChangeAt: number | undefined;
  #notBefore = Number.NEGATIVE_INFINITY;
  /** Stays set after it has fired, until the attempt has ended. */
  #timer: Timer | undefined;
  #attempt: AbortController | undefined;
  #isRequested = false;
  #isEnabled: boolean;

  constructor(host: AutoCheckHost) {
    this.#host = host;
    this.#isEnabled = host.options.autoCheck;
  }

  changed(index: LogIndex): void {
    this.#changedIndex = index;
    if (this.#timer === undefined) this.#schedule();
  }

  /** Records a check that has covered this member up to `index`. */
  covered(index: LogIndex): void {
    if (index >= this.#changedIndex) this.#changedIndex = 0;
    if (!this.#isRequested) this.#host.budget.remove(this.#run);
    this.#backOff();
  }

  /** Handles a follower's request. */
  request(): void {
    if (!this.#isEnabled) throw new InvalidArgumentError('autoCheck is off on the leader');
    this.#isRequested = true;
    this.#host.budget.add(this.#run);
  }

  /** Ends the check in progress, if any. It is retried after the next interval. */
  cancel(): void {
    this.#attempt?.abort();
  }

  stop(): void {
    this.#isEnabled = false;
    this.#timer?.cancel();
    this.#host.budget.remove(this.#run);
    this.cancel();
  }

  #schedule(): void {
    const { options, raft, budget } = this.#host;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!this.#isEnabled || this.#changedIndex === 0) return;
    const now = options.clock.now();
    this.#firstChangeAt ??= now;
    const delayMs = raft.role === 'leader' ? 0 : scaled(options.clock, FOLLOWER_DELAY_MS);
    const at = Math.max(now + scaled(options.clock, MIN_INTERVAL_MS), this.#notBefore) + delayMs;
    this.#timer = options.clock.setTimer(at, () => budget.add(this.#run));
  }

  #backOff(): void {
    const now = this.#host.options.clock.now();
    this.#notBefore = now + Math.min(now - (this.#firstChangeAt ?? now), MAX_INTERVAL_MS);
    this.#schedule();
  }

  readonly #run = async (): Promise<number> => {
    const { options, raft, budget } = this.#host;
    const members = membersOf(raft.configuration);
    const hasPeers = members.delete(options.raft.id) && members.size > 0;
    this.#isRequested = false;
    // A member that joins later requests its own check.
    if (!hasPeers) this.#changedIndex = 0;
    if (!hasPeers || raft.leaderId === undefined) {
      this.#schedule();
      return 0;
    }
    this.cancel();
    const { signal } = (this.#attempt = new AbortController());
    if (raft.role === 'leader') {
      // The jitter keeps the leaders of different groups from pausing a member at the same time again and again.
      return Math.max(await this.#check(signal), budget.restMs) * (1 + options.random() / 4);
    }
    budget.spend(REQUEST_COST_MS);
    void this.#requestFrom(raft.leaderId, signal);
    return budget.restMs;
  };

  /** Resolves with the longest rest that a member needs. */
  async #check(signal: AbortSignal): Promise<number> {
    const { checks, options } = this.#host;
    try {
      return await checks.runAutomatic(signal);
    } catch (error) {
      options.logger('debug', `the automatic check will be retried: ${describeThrown(error)}`);
      return 0;
    } finally {
      this.#backOff();
    }
  }

  async #requestFrom(leaderId: NodeId, signal: AbortSignal): Promise<void> {
    const { members, options } = this.#host;
    const deadline = options.clock.now() + MIN_INTERVAL_MS;
    const { kind } = await members.call(leaderId, { type: 'checkSoon' }, { deadline, signal });
    if (kind === 'noResponse') this.#schedule();
    else this.#backOff();
  }
}
