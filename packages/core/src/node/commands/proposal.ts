import type { EntryType, LogIndex, Term } from '../../types.js';
import type { TimedCall } from '../calls/pending-calls.js';

/** The contents of a log entry, and the command version that the cluster must use before it can be appended. */
export interface Payload {
  readonly type: EntryType;
  readonly data: Uint8Array;
  readonly version: number;
}

/**
 * A command that is waiting to be appended or applied.
 *
 * This is a class rather than an object literal to avoid V8's allocation-site pretenuring. After a burst, V8 may
 * allocate all later objects of a literal in the old generation, which retains them and everything they reference until
 * a full garbage collection.
 */
export class Proposal {
  readonly type: EntryType;
  readonly data: Uint8Array;
  readonly version: number;
  readonly onAppended: ((index: LogIndex) => void) | undefined;
  /** Assigned right after construction. */
  call!: TimedCall<unknown>;
  /**
   * - `queued`: waiting on this node;
   * - `forwarded`: sent to the leader, which has not responded;
   * - `logged`: appended at `index` in `term`;
   * - `ended`: the caller has stopped waiting, but the leader may still respond.
   */
  state: 'queued' | 'forwarded' | 'logged' | 'ended' = 'queued';
  index: LogIndex = 0;
  term: Term = 0;
  /** Whether this node appended it, as the leader of `term`. */
  isOwn = false;
  /** The batch in which it was most recently forwarded. */
  batch: ProposalBatch | undefined;

  constructor({ type, data, version }: Payload, onAppended: Proposal['onAppended']) {
    this.type = type;
    this.data = data;
    this.version = version;
    this.onAppended = onAppended;
  }
}

/** Commands that were forwarded in one message. */
export interface ProposalBatch {
  /** The message ID, which the response echoes. */
  readonly id: number;
  readonly term: Term;
  readonly proposals: readonly Proposal[];
  /** Number of proposals whose callers are still waiting. */
  pending: number;
}
