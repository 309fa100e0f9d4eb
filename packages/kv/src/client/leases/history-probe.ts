import { NotLeaderError, type RaftError, type Timer } from '@raft/core';
import { type Dispatcher, type PreparedRequest, protoRequest } from '@raft/service/internal';
import type { KeyValueResponse } from '../../wire/response.js';
import type { HeldLease } from './lease.js';

/** Discovery takes two seconds from the start of the founders to the first lock. A holder must reach them before that. */
const intervalMs = 500;
const attemptMs = 1000;
const timeoutMs = 5000;

/** The cheapest request that every server accepts. Only the history id in its header matters. */
const encode = protoRequest({ get: { key: new Uint8Array(1), level: { local: true } } });

/**
 * Checks the cluster's history while the client holds a lock, so that the holder learns of a new or healed cluster long
 * before its next renewal. It polls, because healing closes no connection, and neither does a host that has vanished.
 */
export class HistoryProbe {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #holders = new Set<HeldLease>();
  #timer: Timer | undefined;
  #isProbing = false;
  #isAnnouncing = false;

  constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
  }

  add(lease: HeldLease): void {
    // With a short TTL, the renewals are frequent enough.
    if (lease.ttlMs / 4 <= intervalMs) return;
    this.#holders.add(lease);
    this.#schedule();
  }

  remove(lease: HeldLease): void {
    if (!this.#holders.delete(lease) || this.#holders.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#isProbing || this.#holders.size === 0) return;
    const { clock } = this.#dispatcher.options;
    this.#timer = clock.setTimer(clock.now() + intervalMs, () => void this.#probe());
  }

  async #probe(): Promise<void> {
    this.#timer = undefined;
    this.#isProbing = true;
    const request: PreparedRequest<'get'> = {
      type: 'get',
      encode,
      kind: 'read',
      history: this.#dispatcher.history.current,
      attemptMs,
      onRetry: (error) => void this.#announce(request, error),
    };
    // The dispatcher acts on a new history, and the renewals report every other failure.
    await Promise.allSettled([this.#dispatcher.call(request, { timeoutMs }, 'own')]);
    this.#isProbing = false;
    this.#schedule();
  }

  /**
   * A server that cannot confirm the history may be forming a new cluster. Show the history id to all servers, so that
   * none of them grants a lock before it has heard of the earlier cluster from the others.
   */
  async #announce(request: PreparedRequest<'get'>, error: RaftError): Promise<void> {
    if (!(error instanceof NotLeaderError) || this.#isAnnouncing || this.#holders.size === 0) return;
    this.#isAnnouncing = true;
    const dispatcher = this.#dispatcher;
    const { addresses } = dispatcher.servers;
    await Promise.allSettled(addresses.map((to) => dispatcher.callServer(to, request, { timeoutMs: intervalMs })));
    this.#isAnnouncing = false;
  }
}
