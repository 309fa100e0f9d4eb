import type { Address } from '@raft/core';
import type { ClusterResponse } from '../wire/response.js';
import { reachTimeoutMs } from './discovery.js';
import type { Lifetime } from './lifetime.js';
import { type Answer, isError } from './request.js';
import type { Servers } from './servers.js';

/** Milliseconds without any response after which the client checks whether its server is still there. */
const silenceMs = 150;
/** Minimum milliseconds that the server has to respond to that check. */
const minCheckMs = 250;
/** Maximum number of other servers that are contacted in parallel. */
const maxCandidates = 5;

/** Sends one status request. Resolves with the response, which may be an error, and rejects if there is none. */
type AskStatus = (address: Address, timeoutMs: number) => Promise<Answer>;

/**
 * Moves a client with a `SeedingConnector` away from a server that has been replaced. The address of a deleted container
 * often drops packets, so a client that slept through a deploy would otherwise spend a timeout on each old address.
 *
 * Silence alone is not enough to leave a server. It may only be slow, and closing its channel makes the outcome of a
 * write without a session unknown. The server must also have disappeared from the lookup or from the membership.
 */
export class Relocation {
  readonly #servers: Servers;
  readonly #lifetime: Lifetime;
  readonly #askStatus: AskStatus;
  /** When the first attempt since the last response or check was sent. */
  #waitingSince: number | undefined;
  #hasResponse = false;
  #isWatching = false;

  constructor(servers: Servers, lifetime: Lifetime, askStatus: AskStatus) {
    this.#servers = servers;
    this.#lifetime = lifetime;
    this.#askStatus = askStatus;
  }

  onAttempt(sentAt: number): void {
    this.#waitingSince ??= sentAt;
    if (!this.#isWatching) void this.#watch();
  }

  onResponse(): void {
    this.#waitingSince = undefined;
    this.#hasResponse = true;
  }

  /** All calls share one timer, so a busy client sets it once per `silenceMs`, and an idle client has none. */
  async #watch(): Promise<void> {
    const lifetime = this.#lifetime;
    this.#isWatching = true;
    while (this.#waitingSince !== undefined && !lifetime.isClosed) {
      const leftMs = this.#waitingSince + silenceMs - lifetime.clock.now();
      await (leftMs > 0 ? lifetime.pause(leftMs) : this.#check(this.#servers.target));
    }
    this.#isWatching = false;
  }

  async #check(address: Address): Promise<void> {
    const servers = this.#servers;
    this.#waitingSince = undefined;
    this.#hasResponse = false;
    const isStuck = (): boolean => !this.#hasResponse && servers.target === address && !this.#lifetime.isClosed;
    const [wasSeed, wasMember] = [servers.isSeed(address), servers.isMember(address)];
    if (!wasSeed && !wasMember) return;

    // A server that responds to this is merely working on a slow call, such as a watch.
    const checkMs = Math.min(Math.max(minCheckMs, 2 * servers.roundTripMs), reachTimeoutMs);
    if ((await this.#askStatus(address, checkMs).catch(noResponse)) !== undefined || !isStuck()) return;
    const seeds = await servers.lookUp();
    if (!isStuck()) return;

    const isUnlisted = wasSeed && !servers.isSeed(address);
    const candidates = seeds.filter((seed) => seed !== address).slice(0, maxCandidates);
    const tryCandidate = async (candidate: Address): Promise<void> => {
      const response = await this.#askStatus(candidate, reachTimeoutMs).catch(noResponse);
      if (response === undefined || isError(response) || !isStuck()) return;
      const { membership } = (response as ClusterResponse & { readonly type: 'status' }).status;
      // An instance that has not joined yet knows no members.
      const isRemoved = wasMember && membership.index > 0 && !Object.values(membership.addresses).includes(address);
      if (isUnlisted || isRemoved) servers.replace(address, candidate);
    };
    // Not awaited: a silent candidate must not delay the check of the next server.
    for (const candidate of candidates) void tryCandidate(candidate);
  }
}

/** The waiting calls report their own errors. */
function noResponse(): undefined {
  return undefined;
}
