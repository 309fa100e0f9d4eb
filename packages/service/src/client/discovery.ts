import type { CallOptions } from '@raft/core';
import type { ServerStatus } from '../status.js';
import type { ResolvedClientOptions } from './options.js';
import type { Servers } from './servers.js';

/** The shortest time between two requests for the members, even if another server answers or the last one did not: milliseconds. */
const minRefreshMs = 100;
/** While a follower forwards the requests, the client itself searches for the leader this often: milliseconds. */
const seekLeaderMs = 1000;
/** Milliseconds in which a server that others have named must answer to count as reachable from here. */
export const reachTimeoutMs = 1000;

/** Fetches a server's status, once. */
type FetchStatus = (address: string, options: CallOptions) => Promise<{ readonly status: ServerStatus }>;

/** Keeps the list of servers up to date, beside the calls and without delaying them. */
export class Discovery {
  readonly #servers: Servers;
  readonly #options: ResolvedClientOptions;
  readonly #fetchStatus: FetchStatus;
  #refreshedAt = Number.NEGATIVE_INFINITY;
  /** The server that answered the last refresh; empty if it failed. */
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

  /** To be called when a server has answered a call. Fetches the members every `refreshMs`, and soon when another server has answered. */
  onAnswer(address: string): void {
    const { refreshMs, clock } = this.#options;
    const isRelay = this.#servers.isRelay(address);
    const usualMs = address === this.#refreshedBy ? refreshMs : Math.min(refreshMs, minRefreshMs);
    const intervalMs = isRelay ? seekLeaderMs : usualMs;
    if (intervalMs === 0 || this.#isClosed || clock.now() - this.#refreshedAt < intervalMs) return;
    this.#refreshedAt = clock.now();
    this.#fetchStatus(address, {}).then(
      ({ status }) => {
        this.#refreshedBy = address;
        if (refreshMs > 0) this.#servers.learn(status.membership);
        if (isRelay) this.#seekLeader(address, status);
      },
      // No call depends on it, and a later one tries again.
      () => {
        this.#refreshedBy = '';
      },
    );
  }

  /** Goes from the follower that forwards the requests to its leader, once that answers here. */
  #seekLeader(relay: string, { id, leaderId, membership }: ServerStatus): void {
    const address = leaderId === id ? relay : membership.addresses[leaderId ?? ''];
    if (address === undefined || this.#isClosed) return;
    this.#fetchStatus(address, { timeoutMs: reachTimeoutMs }).then(
      ({ status }) => {
        if (status.role !== 'leader' || !this.#servers.isRelay(relay)) return;
        this.#servers.setReached(address);
        this.#servers.useLeader(address);
      },
      () => 'tried again after seekLeaderMs',
    );
  }
}
