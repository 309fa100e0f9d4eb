import type { Clock } from '../../clock.js';
import type { Message } from '../../messages.js';
import type { NodeId } from '../../types.js';

/** Messages are counted for this long after the last call of `counts`. */
const ACTIVE_MS = 2000;
/** A node also responds to nodes that are not members, so the number of receivers needs a bound. */
const MAX_RECEIVERS = 64;

/** Calls `sent` until the returned function is called. */
type WatchSent = (sent: (messages: readonly Message[]) => void) => () => void;

export interface SentCount {
  readonly to: NodeId;
  readonly kind: string;
  readonly count: number;
}

/** Counts a node's outgoing messages by receiver and kind, while someone is asking for the counts. */
export class SentMessages {
  readonly #counts = new Map<NodeId, Map<string, number>>();
  readonly #clock: Pick<Clock, 'now'>;
  readonly #watch: WatchSent;
  #activeUntil = 0;
  #unwatch: (() => void) | undefined;

  constructor(clock: Pick<Clock, 'now'>, watch: WatchSent) {
    this.#clock = clock;
    this.#watch = watch;
  }

  counts(): SentCount[] {
    this.#activeUntil = this.#clock.now() + ACTIVE_MS;
    this.#unwatch ??= this.#watch((messages) => this.#sent(messages));
    return [...this.#counts].flatMap(([to, kinds]) => [...kinds].map(([kind, count]) => ({ to, kind, count })));
  }

  #sent(messages: readonly Message[]): void {
    if (this.#clock.now() < this.#activeUntil) {
      for (const message of messages) this.#count(message.to, kindOf(message));
      return;
    }
    // Expiring here instead of in a timer leaves nothing to cancel when the node stops.
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#counts.clear();
  }

  #count(to: NodeId, kind: string): void {
    let kinds = this.#counts.get(to);
    if (kinds === undefined && this.#counts.size < MAX_RECEIVERS) this.#counts.set(to, (kinds = new Map()));
    kinds?.set(kind, (kinds.get(kind) ?? 0) + 1);
  }
}

function kindOf(message: Message): string {
  if (message.type === 'appendEntries' && message.entries.length === 0) return 'heartbeat';
  if (message.type === 'requestVote' && message.preVote) return 'preVote';
  if (message.type === 'requestVoteResponse' && !message.granted) return 'rejection';
  if (message.type === 'appendEntriesResponse' && message.rejection !== undefined) return 'rejection';
  return message.type;
}
