import type { LogIndex, NodeId } from '../../types.js';
import type { CallOptions } from '../api.js';

export interface CheckOptions extends CallOptions {
  /**
   * Has each member that differs from the leader discard its state and load the leader's, one at a time, and returns the
   * result of another check. Members keep their logs and votes. The default timeout is then 5 minutes.
   *
   * Throws {@link InvalidArgumentError} and changes nothing if another state is more common than the leader's, or could
   * have a majority with the members that were not checked. Throws {@link AbortedError} if the leader changes.
   */
  readonly repair?: boolean | undefined;
}

export interface LastCheck {
  /** The log index at which the states were compared. */
  readonly index: LogIndex;
  /** The members that differ. A member stays listed until it agrees in a later check, or is removed. */
  readonly differing: readonly NodeId[];
}

/** The outcome of {@link RaftNode.check}. */
export interface CheckResult {
  /** Whether every member took part and agrees. */
  readonly ok: boolean;
  /** The log index at which the states were compared; 0 if no member computed a digest. */
  readonly index: LogIndex;
  /** Voters and learners. */
  readonly members: readonly MemberCheck[];
  /** The members that loaded the leader's state. Present only with `repair`. */
  readonly repaired?: readonly NodeId[] | undefined;
}

export interface MemberCheck {
  readonly id: NodeId;
  /**
   * - `agrees`: it has the most common digest;
   * - `differs`: it has another digest, or no digest is more common than all others;
   * - `unreachable`: it did not respond;
   * - `unsupported`: it runs a version without checks;
   * - `failed`: it responded, but computed no digest.
   */
  readonly status: 'agrees' | 'differs' | 'unreachable' | 'unsupported' | 'failed';
  /** SHA-256 in hexadecimal, if it agrees or differs. */
  readonly digest?: string | undefined;
  /** Why there is no digest. */
  readonly reason?: string | undefined;
}
