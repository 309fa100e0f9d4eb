import { type CallOptions, type LogIndex, NotLeaderError, SessionExpiredError } from '@raft/core';
import { HistoryChangedError } from '../errors.js';
import type { ClusterNode } from './node.js';

/** History ids are below this number. Session ids that include a history id are at or above it, and log indexes below. */
const idRange = 2 ** 52;

/** Sessions whose log index is remembered as not being a valid id; ten times the default of `maxSessions`. */
const maxIssued = 100_000;

/**
 * Keeps numbers of another history from matching this cluster's log. A history is the life of one cluster UUID: a
 * recovery begins a new one, and so does a restart with empty storage, which also hands out the same log indexes again.
 * Nothing here is replicated state, so servers of different versions still apply the log identically.
 */
export class HistoryGuard {
  readonly #node: ClusterNode;
  #id: number | undefined;
  /** An index that is known to be committed, so that most requests need no `status()`. */
  #reached: LogIndex = 0;
  readonly #issued = new Set<LogIndex>();

  constructor(node: ClusterNode) {
    this.#node = node;
  }

  /**
   * Checks the history id of a request, which is 0 if the client asks for it. Throws {@link HistoryChangedError}, and
   * {@link NotLeaderError} while this node cannot tell.
   */
  check(claimed: number): void {
    const id = this.#currentId();
    if (id !== 0 && id !== claimed) throw new HistoryChangedError(id);
    // A storage backend without an id never gets a cluster UUID, so waiting would not help.
    if (id === 0 && claimed !== 0 && this.#node.status().storeId !== '') throw new NotLeaderError(undefined, undefined);
  }

  /**
   * Opens a session, and returns its log index shifted by the history id. In any other history, that id stands for a
   * random index without a session, which protects clients that know nothing about histories.
   */
  async openSession(options: CallOptions): Promise<number> {
    let index = await this.#node.registerSession(options);
    // The first leader commits the UUID right after its first entry, and a session can get in between.
    if (this.#node.status().clusterUuid === '') index = await this.#node.registerSession(options);
    const id = this.#currentId();
    if (id === 0 || index >= idRange) return index;
    if (this.#issued.size === maxIssued) this.#issued.delete(this.#issued.values().next().value!);
    this.#issued.add(index);
    return idRange + ((index + id) % idRange);
  }

  /**
   * Returns the log index of a session. Older servers hand out the bare index, which has to keep working during a rolling
   * upgrade, unless it is known to belong to someone else. Throws {@link SessionExpiredError} and {@link NotLeaderError}.
   */
  sessionIndex(sessionId: number): LogIndex {
    if (sessionId < idRange) {
      if (this.#issued.has(sessionId)) throw new SessionExpiredError(sessionId);
      return sessionId;
    }
    const id = this.#currentId();
    if (id === 0 && this.#node.status().storeId !== '') throw new NotLeaderError(undefined, undefined);
    return (sessionId - id) % idRange;
  }

  /** Whether this node's log is known to reach `index`. */
  has(index: LogIndex): boolean {
    if (index <= this.#reached) return true;
    const { commitIndex, lastIndex } = this.#node.status();
    this.#reached = commitIndex;
    return index <= lastIndex;
  }

  /**
   * Throws {@link HistoryChangedError} if the log does not reach `index`. Call it after a linearizable barrier: only then
   * is it certain that this history cannot have handed out that index.
   */
  checkReached(index: LogIndex): void {
    if (!this.has(index)) throw new HistoryChangedError(this.#currentId());
  }

  /** Returns 0 until this node knows the cluster's UUID. */
  #currentId(): number {
    if (this.#id !== undefined) return this.#id;
    const { clusterUuid, commitIndex, membership } = this.#node.status();
    if (!clusterUuid) return 0;
    const id = hashOf(clusterUuid);
    // A configuration that is not committed yet may bring another UUID.
    if (membership.index <= commitIndex) this.#id = id;
    return id;
  }
}

/** FNV-1a, reduced to a history id other than 0. All servers must compute the same, so it can never change. */
function hashOf(text: string): number {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of new TextEncoder().encode(text))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return 1 + Number(hash % BigInt(idRange - 1));
}
