import { wallTimeOf } from '../../clock.js';
import type { Raft } from '../../consensus/raft.js';
import type { NodeId, Term } from '../../types.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import type { MemberCalls } from './member-calls.js';

const MAX_SKEW_MS = 2000;
const INTERVAL_MS = 60_000;

/** The members whose clocks were last found to differ. Thousands of groups can share a clock. */
const skewedByClock = new WeakMap<object, Set<NodeId>>();

/**
 * Warns if a follower's wall clock differs from its leader's, because `this.now` and alarms follow whichever member leads.
 * It asks each new leader, and again every minute while the log grows. The time entries in the log would not do: a
 * follower cannot tell a late entry from a slow clock.
 */
export class ClockCheck {
  readonly #options: ResolvedOptions;
  readonly #raft: Raft;
  readonly #members: MemberCalls;
  #asked: { readonly term: Term; readonly at: number } | undefined;

  constructor(options: ResolvedOptions, raft: Raft, members: MemberCalls) {
    this.#options = options;
    this.#raft = raft;
    this.#members = members;
  }

  applied(): void {
    const { leaderId, role, term } = this.#raft;
    if (this.#options.raft.versionedFrom === undefined || role === 'leader' || leaderId === undefined) return;
    const now = this.#options.clock.now();
    if (this.#asked?.term === term && now < this.#asked.at + INTERVAL_MS) return;
    this.#asked = { term, at: now };
    void this.#compare(leaderId);
  }

  async #compare(leaderId: NodeId): Promise<void> {
    const { clock, logger } = this.#options;
    const before = wallTimeOf(clock);
    // The call ends as soon as the leader responds or stays silent.
    const limits = { deadline: clock.now() + INTERVAL_MS, signal: new AbortController().signal };
    const outcome = await this.#members.call(leaderId, { type: 'clock' }, limits);
    // A leader of an earlier release responds with an error.
    if (outcome.kind !== 'result' || typeof outcome.value !== 'number') return;
    const aheadMs = outcome.value - wallTimeOf(clock);
    const skewMs = Math.max(aheadMs, before - outcome.value);
    const skewed = skewedByClock.get(clock) ?? new Set();
    skewedByClock.set(clock, skewed);
    if (skewMs <= MAX_SKEW_MS) return void skewed.delete(leaderId);
    if (skewed.has(leaderId)) return;
    skewed.add(leaderId);
    logger(
      'warn',
      `the clock of the leader, node ${leaderId}, is ${Math.round(skewMs / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'} this node's clock; this.now and alarms follow the leader's clock, so synchronize the clocks of all members`,
      { event: 'clock_skew', leaderId, skewMs: Math.round(skewMs) },
    );
  }
}
