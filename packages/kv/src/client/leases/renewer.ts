import type { LogIndex, Timer } from '@raft/core';
import { type LoopBlock, MAX_TIMER_MS, warnOfBlock } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import { LeaseLostError } from '../../errors.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { DueQueue } from '../../due-queue.js';
import { attemptMsFor, idempotentWrite } from './lease-requests.js';
import type { HeldLease } from './lease.js';

/** Keeps a `RenewLeasesRequest`, with the ages of its leases, within the 16,000 bytes that all servers accept. */
const maxBatchSize = 500;

/** While a lock is held, the timer fires this often, so that its delay measures a blocked event loop to within this. */
const lockTickMs = 500;

/** A shorter delay of the timer is not remembered, so that it does not hide a long one. */
const minBlockMs = 100;

/**
 * Renews all leases of a client with one timer. A lease is queued for its next renewal, or while that is in flight, for
 * its deadline.
 */
export class Renewer {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #queue = new DueQueue<HeldLease>();
  readonly #owner: string;
  #timer: Timer | undefined;
  #timerAt = Number.POSITIVE_INFINITY;
  /** The last time that the timer was late. */
  #block: LoopBlock | undefined;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, owner: string) {
    this.#owner = owner;
    this.#dispatcher = dispatcher;
  }

  /** Any lease that is being renewed. */
  get first(): HeldLease | undefined {
    return this.#queue.first;
  }

  add(lease: HeldLease): void {
    this.#scheduleRenewal(lease);
    this.#updateTimer();
  }

  remove(lease: HeldLease): void {
    this.#queue.remove(lease);
    if (this.#queue.first === undefined) this.#updateTimer();
  }

  /** Call this when a lease has acquired its lock. */
  locked(lease: HeldLease): void {
    this.#updateTimer(lease);
  }

  /** Call this when a lease has run out. Warns if a blocked event loop is the likely cause. */
  explainLoss({ ttlMs, isLock, lockedAt, renewal }: HeldLease): void {
    // A waiter only queues again, and a thread that renews leases reports a blocked application itself.
    if ((isLock && lockedAt === undefined) || renewal !== undefined) return;
    const { clock, logger } = this.#dispatcher.options;
    const now = clock.now();
    const block = now - this.#timerAt >= ttlMs / 4 ? { from: this.#timerAt, to: now } : this.#block;
    if (block === undefined || block.to - block.from < ttlMs / 4 || now - block.to > ttlMs) return;
    warnOfBlock(clock, logger, block, `${isLock ? 'a lock' : 'a lease'} with a TTL of ${ttlMs} ms`, 'raise ttlMs');
  }

  /** Call this when the history has changed. Checking a lease of an earlier history ends it and removes it from the queue. */
  endOutdated(): void {
    while (this.#queue.first?.isHeld() === false);
  }

  /** Sends one renewal, and resolves with the ids that the cluster no longer has. `ttlMs` is the shortest TTL. */
  async send(leases: readonly HeldLease[], ttlMs: number): Promise<readonly LogIndex[]> {
    // The client's timeout may be shorter than a commit that is still fast enough to keep the lease.
    const timeoutMs = Math.min(Math.max(this.#dispatcher.options.timeoutMs, ttlMs / 2), ttlMs, MAX_TIMER_MS);
    const now = this.#dispatcher.options.clock.now();
    // A server that has restarted relearns the label and the ages from a renewal.
    const body = {
      ids: leases.map(({ id }) => id),
      owner: this.#owner,
      agesMs: leases.map(({ grantedAt }) => Math.floor(now - grantedAt)),
      heldMs: leases.map(({ lockedAt = now }) => Math.floor(now - lockedAt)),
      standby: leases.some(({ isStandby }) => isStandby) ? leases.map(({ isStandby }) => isStandby) : [],
    };
    const request = idempotentWrite('renewLeases', body, { history: leases[0]!.history, ttlMs });
    return (await this.#dispatcher.call(request, { timeoutMs }, 'own')).missing;
  }

  /** Rounds the time down to a grid, so that leases that were granted at different times share a request. */
  #scheduleRenewal(lease: HeldLease): void {
    const gridMs = 2 ** Math.floor(Math.log2(lease.ttlMs / 16));
    this.#queue.schedule(lease, Math.floor((lease.sentAt + lease.ttlMs / 4) / gridMs) * gridMs);
  }

  #updateTimer(lease: HeldLease | undefined = this.#queue.first): void {
    const at = lease && Math.min(lease.dueAt, this.#dispatcher.options.clock.now() + tickMsOf(lease));
    if (at !== undefined && at >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = at ?? Number.POSITIVE_INFINITY;
    this.#timer = at === undefined ? undefined : this.#dispatcher.options.clock.setTimer(at, () => this.#renewDue());
  }

  #renewDue(): void {
    const now = Math.max(this.#dispatcher.options.clock.now(), this.#timerAt);
    if (now - this.#timerAt >= minBlockMs) this.#block = { from: this.#timerAt, to: now };
    this.#timerAt = Number.POSITIVE_INFINITY;
    const due: HeldLease[] = [];
    for (let lease = this.#queue.first; lease !== undefined && lease.dueAt <= now; lease = this.#queue.first) {
      if (!lease.isHeld()) continue;
      // A clock with a drift can round its reading to just before the deadline. Check again shortly in that case.
      this.#queue.schedule(lease, Math.max(lease.deadline, now + 0.001));
      if (lease.deadline > now && lease.renewal === undefined) due.push(lease);
    }
    for (let at = 0; at < due.length; at += maxBatchSize) void this.#renew(due.slice(at, at + maxBatchSize));
    this.#updateTimer();
  }

  async #renew(leases: readonly HeldLease[]): Promise<void> {
    const { clock } = this.#dispatcher.options;
    const sentAt = clock.now();
    const shortestTtlMs = Math.min(...leases.map(({ ttlMs }) => ttlMs));
    try {
      const missing = new Set(await this.send(leases, shortestTtlMs));
      for (const lease of leases) {
        if (lease.endReason !== undefined) continue;
        if (missing.has(lease.id)) {
          lease.end(new LeaseLostError(`lease ${lease.id} was lost: it expired or was revoked`));
        } else {
          lease.sentAt = Math.max(lease.sentAt, sentAt);
          lease.renewalError = undefined;
          lease.observer?.renewed(clock.now() - lease.sentAt);
          this.#scheduleRenewal(lease);
        }
      }
    } catch (error) {
      // Keep trying until each lease's deadline. The error becomes the cause of the loss.
      const retryAt = clock.now() + attemptMsFor(shortestTtlMs) / 2;
      for (const lease of leases) {
        lease.renewalError = error;
        if (lease.isHeld()) this.#queue.schedule(lease, Math.min(retryAt, lease.deadline));
      }
    }
    this.#updateTimer();
  }
}

function tickMsOf({ ttlMs, lockedAt }: HeldLease): number {
  return lockedAt === undefined ? Number.POSITIVE_INFINITY : Math.min(ttlMs / 4, lockTickMs);
}
