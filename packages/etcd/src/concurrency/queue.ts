import { setTimeout as sleep } from 'node:timers/promises';
import { type LogIndex, RaftError } from '@raft/core';
import type { EtcdContext } from '../context.js';
import { Code, EtcdError, etcdError, toEtcdError } from '../errors.js';
import type { RunTxn } from '../kv/methods.js';
import { grantLease } from '../lease.js';
import type { EtcdCall } from '../method.js';
import type { CampaignRequest, LeaderKey, TxnRequest } from '../wire/schema.js';
import type { ChangeWaits } from './changes.js';
import { found, get, getContender, keyOf, keysOnly, modifiedAt, put, remove, transaction } from './operations.js';

/** The TTL in seconds of the lease that etcd grants to a request without one. */
const defaultTtl = 60;
const retryPauseMs = 100;
/** How long a waiter's reads and its cleanup are retried. It outlasts an election, but not a partition. */
const maxOutageMs = 10_000;

const transientCodes: ReadonlySet<unknown> = new Set([Code.unavailable, Code.resourceExhausted, Code.dataLoss]);

export interface Turn extends LeaderKey {
  /** The store's revision when the call joined the queue, and when it was found to be first. */
  readonly joinedAt: LogIndex;
  readonly confirmedAt: LogIndex;
}

/** The queues of locks and elections. They consist of ordinary keys, so a member keeps nothing but the waiting calls. */
export class Queues {
  readonly #context: EtcdContext;
  readonly #txn: RunTxn;
  readonly #changes: ChangeWaits;

  constructor(context: EtcdContext, txn: RunTxn, changes: ChangeWaits) {
    this.#context = context;
    // These results are not sent, and the call may then wait for an Unlock that needs the connection's capacity.
    this.#txn = (request, call) => txn(request, call).finally(() => call.releaseRoom?.());
    this.#changes = changes;
  }

  /** Joins the queue, or keeps the lease's position in it, and resolves when it is first. */
  async waitForTurn(request: CampaignRequest, call: EtcdCall): Promise<Turn> {
    const name = Uint8Array.from(request.name);
    const lease = request.lease === 0 ? await grantLease(this.#context, defaultTtl, call) : request.lease;
    const key = keyOf(name, lease);
    const join = transaction([put(key, request.value, lease), ...keysOnly(get({ key }), getContender(name))]);
    const { revision: joinedAt, responses } = await this.#txn(join, call).catch((error: unknown) => {
      // Joining twice does no harm, so clients should retry after an unknown outcome.
      throw error instanceof RaftError && error.maybeDone ? etcdError('timeout') : error;
    });
    const own = { name, key, lease, rev: found(responses[1])!.createRevision };
    const isFirst = found(responses[2])!.createRevision === own.rev;
    // A call that was canceled must not release a lock that its lease held before.
    if (isFirst && own.rev < joinedAt) return { ...own, joinedAt, confirmedAt: joinedAt };
    try {
      const confirmedAt = isFirst ? joinedAt : await this.#waitForPredecessors(own, call);
      call.signal.throwIfAborted();
      return { ...own, joinedAt, confirmedAt };
    } catch (error) {
      void this.#leave(key, joinedAt, call);
      throw error;
    }
  }

  /** Each waiter watches only the contender before it, so a release wakes one call. */
  async #waitForPredecessors({ name, key, rev }: LeaderKey, call: EtcdCall): Promise<LogIndex> {
    for (;;) {
      // One linearizable read sees both keys, so a lease that has ended never gets the lock.
      const { revision, responses } = await this.retry(
        transaction(keysOnly(get({ key }), getContender(name, rev))),
        call,
      );
      if (found(responses[0])?.createRevision !== rev) throw new EtcdError(Code.unknown, 'mutex: session is expired');
      const predecessor = found(responses[1]);
      if (predecessor === undefined) return revision;
      await this.#changes.after(revision, [{ key }, { key: predecessor.key }], call.signal);
    }
  }

  /**
   * Deletes the key of a call that failed, or it would get the lock without its client knowing. The client may already
   * be retrying on another member. That call rewrites the key, so this deletion cannot take the lock away from it.
   */
  async #leave(key: Uint8Array, joinedAt: LogIndex, call: EtcdCall): Promise<void> {
    const { service } = this.#context;
    const signal = new AbortController().signal;
    const cleanup = { timeoutMs: service.timeout(0), signal, authorize() {}, whenRoom: call.whenRoom.bind(call) };
    try {
      await this.retry(transaction([remove(key)], modifiedAt(key, joinedAt)), cleanup);
    } catch (error) {
      const message = `cannot remove a canceled etcd call from its lock's queue, so it stays until its lease ends`;
      service.logger('warn', `${message}: ${String(error)}`, { event: 'lease_not_revoked', error });
    }
  }

  /** Runs an idempotent transaction, through a change of leader. */
  async retry(request: TxnRequest, call: EtcdCall): ReturnType<RunTxn> {
    const { clock } = this.#context.service;
    for (const giveUpAt = clock.now() + maxOutageMs; ; await sleep(retryPauseMs, undefined, { ref: false })) {
      try {
        return await this.#txn(request, call);
      } catch (error) {
        const isTransient = transientCodes.has(toEtcdError(error)?.code);
        if (!isTransient || call.signal.aborted || clock.now() >= giveUpAt) throw error;
      }
    }
  }
}
