import { type CallOptions, RaftError } from '@raft/core';
import { callOptionNames, checkInteger, checkOptions } from '@raft/core/internal';
import { type Dispatcher, protoRequest } from '@raft/service/internal';
import { LeaseLostError } from '../../errors.js';
import { defaultLeaseTtlMs } from '../../limits.js';
import type { KeyValueResponse } from '../../wire/response.js';
import type { DelegatedGrant, LeaseObserver, RenewalDelegate } from './delegation.js';
import { HistoryProbe } from './history-probe.js';
import { attemptMsFor } from './lease-requests.js';
import { HeldLease, type LeaseOwner } from './lease.js';
import { leaseScope } from '../protocol.js';
import { Renewer } from './renewer.js';
import { Revoker } from './revoker.js';
import type { Shutdown } from '../shutdown.js';
import { abortedError, unlessAborted } from '../signals.js';

export interface LeaseOptions extends CallOptions {
  /** Milliseconds after the last renewal at which the lease expires. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
}

interface GrantRequest {
  readonly ttlMs: number;
  readonly lock?: Uint8Array;
  readonly ifFree?: boolean;
  readonly permits?: number;
  readonly standby?: boolean;
  readonly isCleanup?: boolean;
}

export interface GrantOptions extends CallOptions {
  /** Receives the error of each attempt that is retried. */
  readonly onRetry?: ((error: RaftError) => void) | undefined;
}

interface Granted {
  readonly lease: HeldLease;
  readonly holdsLock: boolean;
  /** How long the cluster delays the lock, because a holder from an earlier cluster may still be running. */
  readonly delayMs: number;
}

/** How long disposing of the client waits for leases to be revoked, including the locks of jobs that it aborts. */
const disposeWaitMs = 2000;
/** The number of concurrent revocations while the client is disposed of. */
const disposeConcurrency = 256;
/** Renewals of a slow grant before the client gives up. */
const maxConfirmations = 3;

export function leaseTtl(ttlMs: number = defaultLeaseTtlMs): number {
  return checkInteger('ttlMs', ttlMs, 100);
}

/** Grants the leases of one client, and ends those that remain when it closes. */
export class Leases {
  readonly revoker: Revoker;
  /** The owner label of all these leases. */
  readonly label: string;
  /** Renews the leases that are granted from now on. */
  delegate: RenewalDelegate | undefined;
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #shutdown: Shutdown;
  readonly #renewer: Renewer;
  readonly #probe: HistoryProbe;
  readonly #owner: LeaseOwner;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, shutdown: Shutdown, label: string) {
    this.label = label;
    this.#dispatcher = dispatcher;
    this.#shutdown = shutdown;
    this.#renewer = new Renewer(dispatcher, label);
    this.#probe = new HistoryProbe(dispatcher);
    dispatcher.history.onChange = () => this.#renewer.endOutdated();
    this.revoker = new Revoker(dispatcher, shutdown);
    this.#owner = {
      clock: dispatcher.options.clock,
      history: dispatcher.history,
      stopRenewing: (lease) => {
        this.#renewer.remove(lease);
        this.#probe.remove(lease);
      },
      explainLoss: (lease) => this.#renewer.explainLoss(lease),
      revoke: (lease) => this.revoker.revoke(lease),
      release: (lease) => this.revoker.release(lease),
    };
  }

  async create(options: LeaseOptions): Promise<HeldLease> {
    checkOptions('lease', options, [...callOptionNames, 'ttlMs']);
    const { ttlMs, timeoutMs, signal } = options;
    return (await this.grant({ ttlMs: leaseTtl(ttlMs) }, { timeoutMs, signal }))!.lease;
  }

  /**
   * Resolves with undefined if `ifFree` prevented the grant. The signal does not cancel the request, because only its
   * response tells which lease to revoke.
   */
  async grant(request: GrantRequest, { signal, ...options }: GrantOptions): Promise<Granted | undefined> {
    this.#shutdown.signalFor(request).throwIfAborted();
    if (signal?.aborted === true) throw abortedError(signal);
    const granting = this.#shutdown.track(this.#grant(request, options));
    try {
      return await unlessAborted(granting, signal);
    } catch (error) {
      const cleanup = granting.then(
        (granted) => granted && this.revoker.release(granted.lease),
        (failure: unknown) => {
          if (failure !== error && failure instanceof RaftError && failure.maybeDone) this.revoker.warn(failure);
        },
      );
      await this.revoker.waitBriefly(this.#shutdown.track(cleanup));
      throw error;
    }
  }

  async #grant(
    { permits = 1, isCleanup = false, ...grant }: GrantRequest,
    { timeoutMs, onRetry }: GrantOptions,
  ): Promise<Granted | undefined> {
    const { history: known, options } = this.#dispatcher;
    const { ttlMs, lock } = grant;
    const body = { ...grant, owner: this.label };
    // Permits have a separate request, because they belong to a later command version.
    const encode = protoRequest(permits === 1 ? { grantLease: body } : { grantPermit: { ...body, permits } });
    const request = {
      type: 'grantLease',
      encode,
      kind: 'command',
      attemptMs: attemptMsFor(ttlMs),
      needsUpgrade: true,
      ...(onRetry && { onRetry }),
    } as const;
    const sentAt = options.clock.now();
    const { id, holdsLock, delayMs = 0 } = await this.#dispatcher.call(request, { timeoutMs });
    if (id === 0 && grant.ifFree === true) return undefined;
    const history = known.of(id, leaseScope) ?? known.current;
    const lease = new HeldLease(this.#owner, { id, ttlMs, history, isLock: lock !== undefined, sentAt });
    lease.isStandby = grant.standby === true;
    try {
      if (options.clock.now() - sentAt > ttlMs / 2) await this.#confirm(lease);
      this.#shutdown.signalFor({ isCleanup }).throwIfAborted();
    } catch (error) {
      void this.revoker.release(lease);
      throw error;
    }
    if (this.delegate !== undefined && history.isCurrent) {
      const ageMs = options.clock.now() - lease.sentAt;
      const delegated = { id, ttlMs, ageMs, isLock: lease.isLock, isStandby: lease.isStandby, historyId: known.id };
      lease.renewal = this.delegate(delegated, (reason) => lease.end(reason));
    }
    this.#renewer.add(lease);
    return { lease, holdsLock, delayMs };
  }

  /** Renews another client's lease. Returns undefined if this client knows another history than that of the grant. */
  adopt(
    { id, ttlMs, ageMs, isLock, isStandby, historyId }: DelegatedGrant,
    observer: LeaseObserver,
  ): HeldLease | undefined {
    const { history: known, options } = this.#dispatcher;
    known.learn(0, historyId);
    if (known.id !== historyId && historyId !== 0) return undefined;
    const sentAt = options.clock.now() - ageMs;
    const lease = new HeldLease(this.#owner, { id, ttlMs, history: known.current, isLock, sentAt });
    lease.isStandby = isStandby;
    lease.observer = observer;
    this.#renewer.add(lease);
    return lease;
  }

  /** Call this when a lease that is still held has acquired its lock. */
  locked(lease: HeldLease): void {
    lease.lockedAt = this.#dispatcher.options.clock.now();
    this.#renewer.locked(lease);
    if (lease.renewal === undefined) this.#probe.add(lease);
    else lease.renewal.locked();
  }

  /** Renews a lease whose grant took most of its TTL, such as during an election, so that it does not start out lost. */
  async #confirm(lease: HeldLease): Promise<void> {
    const { clock } = this.#dispatcher.options;
    const { id, ttlMs } = lease;
    for (let round = 0; round < maxConfirmations; round++) {
      lease.sentAt = clock.now();
      const missing = await this.#renewer.send([lease], ttlMs);
      if (missing.length > 0) throw new LeaseLostError(`lease ${id} was lost: it expired or was revoked`);
      if (clock.now() - lease.sentAt <= ttlMs / 2) return;
    }
    throw new LeaseLostError(`lease ${id} was lost: granting it took too long for a TTL of ${ttlMs} ms`);
  }

  /** Revokes all leases, and waits a limited time for that and for the release of the locks. */
  async releaseAll(): Promise<void> {
    // A lock is released by the call that holds it, after its job has ended.
    const leases = this.endAll().filter(({ isLock }) => !isLock);
    if (leases.length === 0 && !this.#shutdown.hasPendingWork) return;
    const releaseRest = async (): Promise<void> => {
      while (leases.length > 0 && !this.#shutdown.isClosed) await this.revoker.release(leases.pop()!);
    };
    const released = Promise.all(Array.from({ length: disposeConcurrency }, releaseRest));
    const settled = released.then(() => this.#shutdown.settle());
    await this.#dispatcher.pause(disposeWaitMs, undefined, settled);
  }

  /** Stops renewing all leases and aborts their signals. */
  endAll(): HeldLease[] {
    const ended: HeldLease[] = [];
    let reason: LeaseLostError | undefined;
    for (let lease = this.#renewer.first; lease !== undefined; lease = this.#renewer.first) {
      lease.end((reason ??= new LeaseLostError('the lease was lost: the client was closed')));
      ended.push(lease);
    }
    return ended;
  }
}
