import { type CallOptions, type LogIndex, SessionExpiredError } from '@raft/core';
import { membershipControlOf } from '@raft/core/internal';
import { HistoryChangedError } from '../errors.js';
import type { ClusterNode } from './node.js';
import { noLeaderError } from './node-role.js';

/**
 * Upper bound (exclusive) for history ids and log indexes. Session ids that include a history id are at or above this
 * value.
 */
const idRange = 2 ** 52;

/**
 * How many log indexes of issued sessions are remembered, so that they can be rejected as bare session ids. Ten times
 * the default `maxSessions`.
 */
const maxIssued = 100_000;

/** Of two different history ids, one cannot be the cluster's own. */
const maxClaims = 2;

/**
 * Prevents log indexes and session ids from another history from being matched against this cluster's log. A history is
 * the lifetime of one cluster UUID. Recovery and healing start a new history, the latter while the node is running. So
 * does a restart with empty storage, which also reuses log indexes. None of this state is replicated, so servers of
 * different versions still apply the log identically.
 */
export class HistoryGuard {
  /** Called once per history, when a request has shown that its client has used another one. */
  onPredecessor: (() => void) | undefined;
  readonly #node: ClusterNode;
  #id: number | undefined;
  #isListening = false;
  /** The history ids of rejected requests, until this node has a leader and can compare them with its own. */
  readonly #claims = new Set<number>();
  /** The history for which {@link onPredecessor} was called. */
  #reportedId = 0;
  /** An index that is known to be committed, so that most requests need no `status()`. */
  #reached: LogIndex = 0;
  readonly #issued = new Set<LogIndex>();

  constructor(node: ClusterNode) {
    this.#node = node;
  }

  /**
   * Validates the history id of a request; a client sends 0 to ask for the id. Throws {@link HistoryChangedError} on a
   * mismatch, and {@link NotLeaderError} if this node cannot tell.
   */
  check(claimed: number): void {
    const id = this.#currentId();
    if (id === claimed) return;
    if (claimed === 0) throw new HistoryChangedError(id);
    // A storage backend without an id never gets a cluster UUID, so waiting would not help.
    if (id === 0 && this.#node.status().storeId === '') return;
    if (this.#claims.size < maxClaims) this.#claims.add(claimed);
    this.#compareClaims();
    // Do not lead a client back to an earlier history.
    throw id === 0 || this.#mayBeOutdated ? noLeaderError(this.#node) : new HistoryChangedError(id);
  }

  /** Whether the node is about to replace its state with that of a healed or other cluster. */
  get isChanging(): boolean {
    return membershipControlOf(this.#node)?.raft.isSwitchingCluster === true;
  }

  /** The milliseconds for which a cluster that has just formed still waits for clients of a predecessor to reach it. */
  get lockWaitMs(): number {
    return membershipControlOf(this.#node)?.manager?.lockWaitMs() ?? 0;
  }

  get #mayBeOutdated(): boolean {
    return this.isChanging || this.#node.status().leaderId === undefined;
  }

  /**
   * Opens a session and returns its id: the session's log index offset by the history id. In any other history, that id
   * maps to a random index with no session, which protects clients that do not track histories.
   */
  async openSession(options: CallOptions): Promise<number> {
    let index = await this.#node.registerSession(options);
    // The first leader commits the UUID right after its first entry, so a session may be registered between the two.
    if (this.#node.status().clusterUuid === '') index = await this.#node.registerSession(options);
    const id = this.#currentId();
    if (id === 0 || index >= idRange) return index;
    if (this.#issued.size === maxIssued) this.#issued.delete(this.#issued.values().next().value!);
    this.#issued.add(index);
    return idRange + ((index + id) % idRange);
  }

  /**
   * Returns the log index of a session. A server without a history id issues the bare index as the id, so such
   * an id is accepted unless it is known to belong to another client. Throws {@link SessionExpiredError} and
   * {@link NotLeaderError}.
   */
  sessionIndex(sessionId: number): LogIndex {
    if (sessionId < idRange) {
      if (this.#issued.has(sessionId)) throw new SessionExpiredError(sessionId);
      return sessionId;
    }
    const id = this.#currentId();
    if (id === 0 && this.#node.status().storeId !== '') throw noLeaderError(this.#node);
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
   * Throws {@link HistoryChangedError} if the log does not reach `index`. Call this after a linearizable barrier,
   * because only then does a missing index prove that it came from another history.
   */
  checkReached(index: LogIndex): void {
    if (!this.has(index)) throw new HistoryChangedError(this.#currentId());
  }

  #compareClaims(): void {
    if (this.#claims.size === 0 || this.#mayBeOutdated) return;
    const id = this.#currentId();
    if (id === 0) return;
    this.#claims.delete(id);
    const isNews = this.#claims.size > 0 && this.#reportedId !== id;
    this.#claims.clear();
    if (!isNews) return;
    this.#reportedId = id;
    this.onPredecessor?.();
  }

  /** Waits for the first request, because a server creates the service before its node. */
  #listen(): void {
    this.#isListening = true;
    const refresh = (): void => {
      this.#id = undefined;
      this.#compareClaims();
    };
    for (const event of ['role', 'membership', 'snapshot'] as const) this.#node.on(event, refresh);
    // The first UUID has no event of its own.
    this.#node.on('applied', () => this.#compareClaims());
  }

  /** Returns 0 until this node knows the cluster's UUID. */
  #currentId(): number {
    if (this.#id !== undefined) return this.#id;
    if (!this.#isListening) this.#listen();
    const { clusterUuid, commitIndex, membership } = this.#node.status();
    if (!clusterUuid) return 0;
    const id = hashOf(clusterUuid);
    // Cache the id only once the configuration is committed. Until then, the UUID may still change.
    if (membership.index <= commitIndex) this.#id = id;
    return id;
  }
}

/** Hashes text to a nonzero history id with FNV-1a. Never change this: all servers must compute the same id. */
function hashOf(text: string): number {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of new TextEncoder().encode(text))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return 1 + Number(hash % BigInt(idRange - 1));
}
