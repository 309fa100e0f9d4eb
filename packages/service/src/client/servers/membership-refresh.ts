import type { CallOptions } from '@raft/core';
import type { ServerStatus } from '../../status.js';
import type { ResolvedClientOptions } from '../call/options.js';
import { reachTimeoutMs, type Servers } from './servers.js';

/** Minimum milliseconds between membership refreshes, even after a failover or a failed refresh. */
const minRefreshMs = 100;
/** Milliseconds between attempts to reach the leader directly while a follower is forwarding requests. */
const leaveRelayMs = 1000;

/** Fetches a server's status, once. */
type FetchStatus = (address: string, options: CallOptions) => Promise<{ readonly status: ServerStatus }>;

/** Keeps the server list up to date in the background, without delaying calls. */
export class MembershipRefresh {
  readonly #servers: Servers;
  readonly #options: ResolvedClientOptions;
  readonly #fetchStatus: FetchStatus;
  #refreshedAt = Number.NEGATIVE_INFINITY;
  /** The server that responded to the last refresh; empty if the refresh failed. */
  #refreshedBy = '';
  #isClosed = false;

  constructor(servers: Servers, options: ResolvedClientOptions, fetchStatus: FetchStatus) {
    this.#servers = servers;
    this.#options = options;
    this.#fetchStatus = fetchStatus;
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * Call this after each successful response. Refreshes the membership every `refreshMs`, or sooner after a failover.
   */
  onAnswer(address: string): void {
    const { refreshMs, clock } = this.#options;
    const isRelay = this.#servers.isRelay(address);
    const usualMs = address === this.#refreshedBy ? refreshMs : Math.min(refreshMs, minRefreshMs);
    const intervalMs = isRelay ? leaveRelayMs : usualMs;
    if (intervalMs === 0 || this.#isClosed || clock.now() - this.#refreshedAt < intervalMs) return;
    this.#refreshedAt = clock.now();
    this.#fetchStatus(address, {}).then(
      ({ status }) => {
        this.#refreshedBy = address;
        if (refreshMs > 0) this.#servers.learn(status.membership);
        if (isRelay) this.#leaveRelay(address, status);
      },
      // Ignore the error. No call depends on the refresh, and a later call triggers another.
      () => {
        this.#refreshedBy = '';
      },
    );
  }

  /** Switches from the relay to its leader once the leader is directly reachable. */
  #leaveRelay(relay: string, { id, leaderId, membership }: ServerStatus): void {
    const address = leaderId === id ? relay : membership.addresses[leaderId ?? ''];
    if (address === undefined || this.#isClosed) return;
    this.#fetchStatus(address, { timeoutMs: reachTimeoutMs }).then(
      ({ status }) => {
        if (status.role !== 'leader' || !this.#servers.isRelay(relay)) return;
        this.#servers.setReached(address);
        this.#servers.switchTo(address);
      },
      () => 'tried again after leaveRelayMs',
    );
  }
}
