/** The autopilot's intervals in milliseconds. They scale with the election timeout, whose maximum is 1 s by default. */
export interface Timing {
  /** Between steps and reports while something is in progress. */
  readonly busyMs: number;
  /** Between a member's reports to the leader in the steady state. */
  readonly idleMs: number;
  readonly requestTimeoutMs: number;
  /** Between lookups and polls of an instance that has no leader. */
  readonly searchMs: number;
  /** Between the leader's lookups, which detect other clusters and new instances. */
  readonly scanMs: number;
  /** How long a set of instances must be unchanged before it forms a cluster, and a learner caught up before it votes. */
  readonly stableMs: number;
  /** How long a learner must have kept responding before it replaces a healthy voter, to spread the voters across zones. */
  readonly provenMs: number;
  /**
   * How long a new cluster waits before it grants locks, so that the holders of an earlier cluster can reach it first.
   * It is capped because it depends on their retry intervals, and must stay well below the timeout of a call.
   */
  readonly firstLockMs: number;
  /** A member that has responded within this time is counted on for a quorum. */
  readonly responsiveMs: number;
  /** The silence after which a voter is replaced if a learner is ready to take over. */
  readonly replaceMs: number;
  /** The silence after which a member counts as dead otherwise, and the age at which a report or a lookup is outdated. */
  readonly deadMs: number;
  /** How long an ephemeral instance may lead without evidence that no one is healing its cluster. See `suspension.ts`. */
  readonly suspendMs: number;
  /** When survivors may assume that it has stopped leading: `suspendMs` plus a margin. Must not exceed `goneMs`. */
  readonly stoppedMs: number;
  /** How long a problem must last before it is logged. Also the default timeout of a handover. */
  readonly warnAfterMs: number;
  /** How long lookups must omit an unreachable ephemeral instance before it counts as gone. */
  readonly goneMs: number;
  /** How long an instance waits before it joins a cluster that may belong to another deployment. */
  readonly doubtMs: number;
  /** How long lookups must omit the address of a removed member before it is forgotten. They may be partial. */
  readonly forgetMs: number;
}

export function timingOf({ min, max }: { readonly min: number; readonly max: number }): Timing {
  return {
    busyMs: max / 20,
    idleMs: max,
    requestTimeoutMs: max,
    searchMs: max / 2,
    scanMs: 5 * max,
    stableMs: max,
    provenMs: 10 * max,
    firstLockMs: Math.min(max, 1000),
    responsiveMs: min,
    replaceMs: 2 * max,
    deadMs: 3 * max,
    suspendMs: 6 * max,
    stoppedMs: 9 * max,
    warnAfterMs: 10 * max,
    goneMs: 15 * max,
    doubtMs: 30 * max,
    forgetMs: 120 * max,
  };
}
