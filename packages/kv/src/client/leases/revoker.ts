import { TimeoutError, UnknownOutcomeError } from '@raft/core';
import { MAX_TIMER_MS } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import { LeaseLostError } from '../../errors.js';
import { minUniqueId } from '../../limits.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { attemptMsFor, idempotentWrite, isFull, maxOutageMs, revokeRequest } from './lease-requests.js';
import type { HeldLease } from './lease.js';
import type { Shutdown } from '../shutdown.js';

/** How long a canceled call waits for its cleanup, which then continues in the background. */
const cleanupWaitMs = 250;

/** Revokes the client's own leases. */
export class Revoker {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #shutdown: Shutdown;
  readonly #revocations = new WeakMap<HeldLease, Promise<boolean>>();
  readonly #retried = new WeakSet<HeldLease>();

  constructor(dispatcher: Dispatcher<KeyValueResponse>, shutdown: Shutdown) {
    this.#dispatcher = dispatcher;
    this.#shutdown = shutdown;
  }

  /** Resolves with whether the lease still existed. After a transient failure it rejects, and keeps trying in the background. */
  revoke(lease: HeldLease): Promise<boolean> {
    if (lease.endReason === undefined) lease.end(new LeaseLostError(`lease ${lease.id} was revoked`));
    let revocation = this.#revocations.get(lease);
    if (revocation === undefined) {
      // A refused release would keep the lock from its waiters for a whole TTL.
      const request = {
        ...revokeRequest(lease.id, lease.history),
        attemptMs: attemptMsFor(lease.ttlMs),
        isNeverShed: true,
      };
      revocation = this.#dispatcher.call(request, {}, 'own').then(
        ({ existed }) => existed,
        (error: unknown) => {
          if (!lease.history.isCurrent) {
            if (lease.isLock && lease.id >= minUniqueId) void this.#shutdown.track(this.#revokeRestored(lease));
            return false;
          }
          this.#revocations.delete(lease);
          if (error instanceof TimeoutError || error instanceof UnknownOutcomeError || isFull(error)) {
            void this.#shutdown.track(this.#keepRevoking(lease));
          }
          throw error;
        },
      );
      this.#revocations.set(lease, this.#shutdown.track(revocation));
    }
    return revocation;
  }

  /** Like {@link revoke}, but logs a failure and resolves with undefined, because the lease expires anyway. */
  async release(lease: HeldLease): Promise<boolean | undefined> {
    try {
      return await this.revoke(lease);
    } catch (error) {
      this.warn(error);
      return undefined;
    }
  }

  /** Lets a cleanup finish if the cluster is responsive, without holding up the caller if it is not. */
  waitBriefly(cleanup: Promise<unknown>): Promise<void> {
    return this.#dispatcher.pause(cleanupWaitMs, undefined, cleanup);
  }

  warn(error: unknown): void {
    if (this.#shutdown.isClosed) return;
    const message = `could not revoke a lease, so it may remain until its TTL ends: ${String(error)}`;
    /**
     * @event lease_not_revoked A request to release a lease or lock failed, so the lock may stay held until its lease
     * ends.
     */
    this.#dispatcher.options.logger('warn', message, { event: 'lease_not_revoked', error });
  }

  /** A healed cluster keeps the lock for the lease's whole TTL, unless it hears that the holder has stopped. */
  async #revokeRestored({ id, ttlMs }: HeldLease): Promise<void> {
    const request = idempotentWrite('revokeLease', { id }, { history: this.#dispatcher.history.current, ttlMs });
    await this.#dispatcher.call(request, { timeoutMs: maxOutageMs }, 'own').catch((error: unknown) => this.warn(error));
  }

  /** Without this, an outage would keep a released lock from its waiters for a whole TTL. */
  async #keepRevoking(lease: HeldLease): Promise<void> {
    if (this.#retried.has(lease)) return;
    this.#retried.add(lease);
    const request = idempotentWrite('revokeLease', { id: lease.id }, lease);
    const { clock } = this.#dispatcher.options;
    const giveUpAt = Math.max(lease.sentAt + lease.ttlMs, clock.now() + maxOutageMs);
    for (;;) {
      const timeoutMs = Math.min(giveUpAt - clock.now(), MAX_TIMER_MS);
      if (timeoutMs <= 0) return;
      try {
        await this.#dispatcher.call(request, { timeoutMs }, 'own');
        return;
      } catch (error) {
        // The caller has already been told that the lease may remain, so another failure is not reported.
        if (!isFull(error)) return;
      }
      await this.#dispatcher.pause(attemptMsFor(lease.ttlMs));
    }
  }
}
