import { OverloadedError } from '../../errors.js';
import type { LogIndex, Term } from '../../types.js';
import type { SessionPosition } from '../api.js';

/** The position of a command whose client needs its commands applied in the order of their sequence numbers. */
export interface OrderedPosition extends SessionPosition {
  readonly ordered?: boolean | undefined;
}

/** The command was not appended. Its client retries it after the earlier commands of the session. */
export class OutOfOrderError extends OverloadedError {
  constructor() {
    super('an earlier command of the session has not been accepted yet');
  }
}

/** Forgetting a session is safe: its client only has to retry some commands. */
const MAX_SESSIONS = 10_000;

/**
 * Decides whether an ordered command may enter the log. It may in two cases:
 *
 * - This node has seen the leader of the current term append the previous command. That leader can only append the new
 *   one behind it, and no log contains an entry without the entries before it.
 * - The command acknowledges all earlier ones. The session table then rejects any of them that reaches the log later.
 *
 * Either way, no command is applied after one with a higher sequence number. Replicas apply the log as usual, so the
 * rule needs no replicated state and works with a leader of any version. After an election, the second case restarts
 * the sequence.
 */
export class SessionOrder {
  #term: Term = 0;
  /** By session id, the sequence number after the highest one that was appended in `#term`. */
  readonly #next = new Map<LogIndex, number>();

  /** Whether the command at `offset` from `position` may be appended in `term`. */
  allows({ id, sequence, firstUnacknowledged = 1 }: SessionPosition, offset: number, term: Term): boolean {
    if (sequence + offset <= firstUnacknowledged) return true;
    return term === this.#term && sequence + offset <= (this.#next.get(id) ?? 0);
  }

  /** Whether this node has seen the command appended. Its retry only fetches the result. */
  hasAppended({ id, sequence }: SessionPosition): boolean {
    return sequence < (this.#next.get(id) ?? 0);
  }

  /** Records that the commands before `offset` from `position` were appended in `term`. */
  appended({ id, sequence }: SessionPosition, offset: number, term: Term): void {
    if (term < this.#term) return;
    if (term > this.#term) this.#next.clear();
    this.#term = term;
    const next = this.#next.get(id);
    if (next === undefined && this.#next.size === MAX_SESSIONS) this.#next.clear();
    this.#next.set(id, Math.max(next ?? 0, sequence + offset));
  }
}
