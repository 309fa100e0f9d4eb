import { type Address, ChannelError, RaftError } from '@raft/core';
import type { ClusterGuard } from './cluster-guard.js';
import { reachTimeoutMs } from './discovery.js';
import type { Lifetime } from './lifetime.js';
import type { SendLimits } from './send-limits.js';
import type { ServerChannel, Servers } from './servers.js';
import { SharedTasks } from './shared-tasks.js';

/** Milliseconds for which a server is tried alone. */
const headStartMs = 250;

/**
 * Probes a server that has never responded. Private addresses behind a load balancer, and stale discovered ones, drop
 * packets, so trying them one by one would take a timeout each. After a head start, the alternatives are therefore probed
 * in parallel, and the client continues with the first that responds. The probe of a server that is only slow still
 * completes, so that the server is used the next time.
 */
export class Probes {
  readonly #servers: Servers;
  readonly #lifetime: Lifetime;
  readonly #guard: ClusterGuard;
  readonly #races: SharedTasks;
  readonly #handshakes: SharedTasks;
  readonly #probes: SharedTasks;

  constructor(servers: Servers, lifetime: Lifetime, guard: ClusterGuard) {
    this.#servers = servers;
    this.#lifetime = lifetime;
    this.#guard = guard;
    this.#races = new SharedTasks(lifetime);
    this.#handshakes = new SharedTasks(lifetime);
    this.#probes = new SharedTasks(lifetime);
  }

  /** Resolves if the client can use the server. */
  reach(address: Address, limits: SendLimits): Promise<void> {
    return this.#races.join(address, 'the first request', limits, () => this.#race(address));
  }

  /**
   * Like {@link reach}, for a server that needs no probe because its handshake shows whether it is up. Fails over if an
   * alternative responds first. The handshake continues, so a server that is only slow can be used later.
   */
  raceHandshake(address: Address, channel: ServerChannel): Promise<void> {
    return this.#handshakes.run(address, async () => {
      const isStuck = (): boolean => channel.isConnected === false && this.#servers.target === address;
      await this.#lifetime.pause(headStartMs);
      if (!isStuck()) return;
      // If no alternative responds either, the waiting requests report the server's own error.
      const winner = await this.#firstAlternative(address).catch(() => undefined);
      if (winner !== undefined && isStuck()) this.#servers.divert(address, winner);
    });
  }

  #firstAlternative(address: Address): Promise<Address> {
    return Promise.any(this.#servers.alternativesTo(address).map((other) => this.#probe(other).then(() => other)));
  }

  async #race(address: Address): Promise<void> {
    const servers = this.#servers;
    const probe = this.#probe(address);
    await this.#lifetime.pause(headStartMs, undefined, probe);
    if (!servers.isUntried(address)) return;
    // If no alternative responds either, the server's own error is reported.
    const winner = await Promise.race([probe, this.#firstAlternative(address).catch(() => probe)]);
    if (winner === undefined) return;
    servers.divert(address, winner);
    throw new ChannelError('RAFT_TIMEOUT', `no response within ${headStartMs} ms`, 'no');
  }

  #probe(address: Address): Promise<void> {
    return this.#probes.run(address, async () => {
      try {
        await this.#guard.probe(address, { timeoutMs: reachTimeoutMs });
      } catch (error) {
        if (!(error instanceof RaftError) || error instanceof ChannelError) throw error;
        // Another cluster would reject the token before it compares the history id, and that would fail the call.
        if (error.code === 'RAFT_UNAUTHENTICATED' && this.#servers.isLearned(address)) throw error;
        // The server has responded, for example that it is overloaded. The call's history id still protects the call.
        this.#servers.setReached(address);
      }
    });
  }
}
