import type { Clock, LogIndex } from '@raft/core';
import type { History, KnownHistory } from '@raft/service/internal';
import { LeaseLostError } from '../../errors.js';
import type { Due } from '../../due-queue.js';
import type { LeaseObserver, Renewal } from './delegation.js';

/** A lease that its client renews automatically. */
export interface Lease {
  readonly id: LogIndex;
  readonly ttlMs: number;
  /** Aborts with a {@link LeaseLostError} when the lease is revoked or could not be renewed, or the client is closed. */
  readonly signal: AbortSignal;
  /**
   * Checks the monotonic clock, so it reports a loss even if a blocked event loop has delayed `signal`. That clock can
   * stop while the machine is suspended, so only a fencing token protects against a suspend.
   */
  isHeld(): boolean;
  /** Ends the lease and deletes its keys. If the call times out, the client keeps trying in the background. */
  revoke(): Promise<void>;
  /** Like {@link revoke}, but logs a failure instead of rejecting. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The parts of the client that a lease uses. One object serves all leases. */
export interface LeaseOwner {
  readonly clock: Clock;
  readonly history: KnownHistory;
  stopRenewing(lease: HeldLease): void;
  explainLoss(lease: HeldLease): void;
  revoke(lease: HeldLease): Promise<unknown>;
  release(lease: HeldLease): Promise<unknown>;
}

/**
 * The holder relies on a lease for only this part of its TTL. The rest covers a server clock that runs faster than the
 * holder's, and a timer that fires late.
 */
const trustedShare = 0.9;

export class HeldLease implements Lease, Due {
  readonly id: LogIndex;
  readonly ttlMs: number;
  /** The history in which the lease was granted. */
  readonly history: History;
  /** Whether the lease holds or waits for a lock. */
  readonly isLock: boolean;
  /** When the last acknowledged grant or renewal was sent. No server can have started counting the TTL earlier. */
  sentAt: number;
  readonly grantedAt: number;
  /** When the lease acquired its lock. */
  lockedAt: number | undefined;
  /** Whether it belongs to a candidate in an election. */
  isStandby = false;
  dueAt = 0;
  position = -1;
  /** Why the last renewal failed. */
  renewalError: unknown;
  /** Set once the lease has ended for this client. The cluster may still have it. */
  endReason: LeaseLostError | undefined;
  /** Set if another thread renews the lease. */
  renewal: Renewal | undefined;
  /** Set if this client renews the lease for another thread. */
  observer: LeaseObserver | undefined;
  readonly #owner: LeaseOwner;
  /** Created on demand, because a signal needs more memory than the rest of the lease. */
  #controller: AbortController | undefined;

  constructor(owner: LeaseOwner, grant: Pick<HeldLease, 'id' | 'ttlMs' | 'history' | 'isLock' | 'sentAt'>) {
    this.#owner = owner;
    this.id = grant.id;
    this.ttlMs = grant.ttlMs;
    this.history = grant.history;
    this.isLock = grant.isLock;
    this.sentAt = grant.sentAt;
    this.grantedAt = owner.clock.now();
  }

  get deadline(): number {
    this.#readRenewal();
    return this.sentAt + this.ttlMs * trustedShare;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.endReason !== undefined) this.#controller.abort(this.endReason);
    return this.#controller.signal;
  }

  isHeld(): boolean {
    if (this.endReason !== undefined) return false;
    const loss = this.renewal?.loss();
    if (loss !== undefined) {
      this.end(new LeaseLostError(loss, { cause: this.renewalError }));
    } else if (!this.history.isCurrent) {
      this.end(
        new LeaseLostError(`lease ${this.id} was lost: the cluster was restored or restarted empty, or has healed`),
      );
    } else if (this.#owner.clock.now() >= this.deadline) {
      // Do this first: ending the last lease cancels the timer whose delay explains the loss.
      this.#owner.explainLoss(this);
      const message = `lease ${this.id} was lost: it could not be renewed within its TTL of ${this.ttlMs} ms`;
      this.end(new LeaseLostError(message, { cause: this.renewalError }));
    }
    return this.endReason === undefined;
  }

  /** Whether the lease belongs to the client that tracks these histories. */
  isFrom(history: KnownHistory): boolean {
    return history === this.#owner.history;
  }

  /** Stops renewing the lease and aborts its signal. Only the first reason counts. */
  end(reason: LeaseLostError): void {
    if (this.endReason !== undefined) return;
    this.endReason = reason;
    this.#owner.stopRenewing(this);
    this.#readRenewal();
    this.renewal?.stop();
    this.observer?.ended(reason);
    this.#controller?.abort(reason);
  }

  async revoke(): Promise<void> {
    await this.#owner.revoke(this);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#owner.release(this);
  }

  #readRenewal(): void {
    if (this.renewal !== undefined) this.sentAt = this.#owner.clock.now() - this.renewal.ageMs();
  }
}
