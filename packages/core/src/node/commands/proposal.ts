import type { EntryType, LogIndex, Term } from '../../types.js';
import type { TimedCall } from '../calls/pending-calls.js';

/**
 * A command on its way into the log and out of it. It is a class because V8 may decide in a burst that the objects of a
 * literal live long, and then keeps all later ones, with what they refer to, until a full collection.
 */
export class Proposal {
  readonly type: EntryType;
  readonly data: Uint8Array;
  readonly onAppended: ((index: LogIndex) => void) | undefined;
  /** Set as soon as the proposal is made. */
  call!: TimedCall<unknown>;
  /**
   * - `queued`: it waits on this node;
   * - `forwarded`: it was sent to the leader, which has not answered;
   * - `logged`: it is in a log, at `index` in `term`;
   * - `ended`: its caller waits no more, and the leader may still answer.
   */
  state: 'queued' | 'forwarded' | 'logged' | 'ended' = 'queued';
  index: LogIndex = 0;
  term: Term = 0;
  /** Whether this node appended it, as the leader of `term`. */
  isOwn = false;
  /** The message that last carried it to a leader. */
  batch: ProposalBatch | undefined;

  constructor(type: EntryType, data: Uint8Array, onAppended: Proposal['onAppended']) {
    this.type = type;
    this.data = data;
    this.onAppended = onAppended;
  }
}

/** Commands that were forwarded in one message. */
export interface ProposalBatch {
  /** Number of the message, which its answer repeats. */
  readonly id: number;
  readonly term: Term;
  readonly proposals: readonly Proposal[];
  /** How many of the proposals have a caller that still waits. */
  pending: number;
}
