import type { Message, NodeId } from '@raft/core';
import type { KvStatus } from '@raft/kv';

/** Milliseconds that messages are counted after a request for the counts. */
const wantedForMs = 2000;
/** A node also answers nodes that are no members. */
const maxReceivers = 64;

/** Calls `sent` until the returned function is called. */
type Watch = (sent: (messages: readonly Message[]) => void) => () => void;

/** Counts the messages of a node by receiver and kind, while the counts are in demand. */
export class SentMessages {
  readonly #counts = new Map<NodeId, Map<string, number>>();
  readonly #watch: Watch;
  #timer: NodeJS.Timeout | undefined;

  constructor(watch: Watch) {
    this.#watch = watch;
  }

  counts(): NonNullable<KvStatus['sent']> {
    this.#timer = this.#timer?.refresh() ?? this.#start();
    return [...this.#counts].flatMap(([to, kinds]) => [...kinds].map(([kind, count]) => ({ to, kind, count })));
  }

  #start(): NodeJS.Timeout {
    const stop = this.#watch((messages) => {
      for (const message of messages) this.#count(message.to, kindOf(message));
    });
    return setTimeout(() => {
      stop();
      this.#counts.clear();
      this.#timer = undefined;
    }, wantedForMs).unref();
  }

  #count(to: NodeId, kind: string): void {
    let kinds = this.#counts.get(to);
    if (kinds === undefined && this.#counts.size < maxReceivers) this.#counts.set(to, (kinds = new Map()));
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
