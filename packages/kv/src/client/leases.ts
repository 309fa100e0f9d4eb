import { AbortedError, type CallOptions, type LogIndex, RaftError } from '@raft/core';
import { callOptionNames, detached, type Dispatcher, protoRequest, rejectUnknownOptions } from '@raft/service/internal';
import { LeaseLostError } from '../errors.js';
import type { LeaseInfo } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { checkInteger } from './arguments.js';
import { HeldLease, type LeaseOwner } from './lease.js';
import { leaseScope } from './protocol.js';
import { attemptMsFor, Renewer } from './renewer.js';
import { abortedError, unlessAborted } from './signals.js';

export interface LeaseOptions extends CallOptions {
  /** Milliseconds after the last renewal at which the lease expires. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
}

export interface RevokeLeaseResult {
  readonly existed: boolean;
  /** The revision at which the lease's keys were deleted. */
  readonly revision: LogIndex;
}

interface GrantRequest {
  readonly ttlMs: number;
  readonly lock?: Uint8Array;
  readonly ifFree?: boolean;
}

interface Granted {
  readonly lease: HeldLease;
  readonly holdsLock: boolean;
}

/** How long a canceled call waits for its cleanup, which then continues in the background. */
const cleanupWaitMs = 250;
/** How long disposing of the client waits for leases to be revoked, including the locks of jobs that it aborts. */
const disposeWaitMs = 2000;
/** The number of concurrent revocations while the client is disposed of. */
const disposeConcurrency = 256;
/** Renewals of a slow grant before the client gives up. */
const maxConfirmations = 3;

export function leaseTtl(ttlMs: number = 10_000): number {
  return checkInteger('ttlMs', ttlMs, 100);
}

/** Grants and revokes the leases of one client, and makes sure that none is left behind. */
export class Leases {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #renewer: Renewer;
  readonly #owner: LeaseOwner;
  readonly #closing = new AbortController();
  /** Work that may still revoke a lease. None of these promises rejects. */
  readonly #pending = new Set<Promise<unknown>>();
  readonly #revocations = new WeakMap<HeldLease, Promise<boolean>>();
  /** One promise per job that is running under a lock. */
  readonly #jobs = new Set<Promise<void>>();
  #drained: Promise<void> | undefined;
  #isClosed = false;

  constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
    this.#renewer = new Renewer(dispatcher);
    this.#owner = {
      clock: dispatcher.options.clock,
      history: dispatcher.history,
      stopRenewing: (lease) => this.#renewer.remove(lease),
      revoke: (lease) => this.#revokeOwn(lease),
      release: (lease) => this.release(lease),
    };
  }

  /** Aborts when the client starts to close. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  async create(options: LeaseOptions): Promise<HeldLease> {
    rejectUnknownOptions('lease', options, [...callOptionNames, 'ttlMs']);
    return (await this.grant({ ttlMs: leaseTtl(options.ttlMs) }, options))!.lease;
  }

  /**
   * Resolves with undefined if `ifFree` prevented the grant. The signal does not cancel the request, because only its
   * response tells which lease to revoke.
   */
  async grant(request: GrantRequest, { timeoutMs, signal }: CallOptions): Promise<Granted | undefined> {
    this.closing.throwIfAborted();
    if (signal?.aborted === true) throw abortedError(signal);
    const granting = this.track(this.#grant(request, timeoutMs));
    try {
      return await unlessAborted(granting, signal);
    } catch (error) {
      const cleanup = granting.then(
        (granted) => granted && this.release(granted.lease),
        (failure: unknown) => {
          if (failure !== error && failure instanceof RaftError && failure.maybeDone) this.#warnNotRevoked(failure);
        },
      );
      await this.waitBriefly(this.track(cleanup));
      throw error;
    }
  }

  async #grant(grantLease: GrantRequest, timeoutMs: number | undefined): Promise<Granted | undefined> {
    const { history, options } = this.#dispatcher;
    const { ttlMs, lock } = grantLease;
    const encode = protoRequest({ grantLease });
    const request = {
      type: 'grantLease',
      encode,
      kind: 'command',
      attemptMs: attemptMsFor(ttlMs),
      needsUpgrade: true,
    } as const;
    const sentAt = options.clock.now();
    const { id, holdsLock } = await this.#dispatcher.call(request, { timeoutMs });
    if (id === 0 && grantLease.ifFree === true) return undefined;
    const epoch = history.epochOf(id, leaseScope) ?? history.epoch;
    const lease = new HeldLease(this.#owner, { id, ttlMs, epoch, isLock: lock !== undefined, sentAt });
    try {
      if (options.clock.now() - sentAt > ttlMs / 2) await this.#confirm(lease);
      this.closing.throwIfAborted();
    } catch (error) {
      void this.release(lease);
      throw error;
    }
    this.#renewer.add(lease);
    return { lease, holdsLock };
  }

  /** Renews a lease whose grant took most of its TTL, such as during an election, so that it does not start out lost. */
  async #confirm(lease: HeldLease): Promise<void> {
    const { clock, timeoutMs } = this.#dispatcher.options;
    const { id, epoch, ttlMs } = lease;
    for (let round = 0; round < maxConfirmations; round++) {
      lease.sentAt = clock.now();
      if ((await this.#renewer.send([id], epoch, ttlMs, timeoutMs)).length > 0) break;
      if (clock.now() - lease.sentAt <= ttlMs / 2) return;
    }
    throw new LeaseLostError(`lease ${id} was lost: the cluster responds too slowly for a TTL of ${ttlMs} ms`);
  }

  /**
   * Revokes a lease of this client. Resolves with whether it still existed, or with undefined after logging a failure.
   * Failure is not an error for the caller, because the lease expires anyway.
   */
  async release(lease: HeldLease): Promise<boolean | undefined> {
    try {
      return await this.#revokeOwn(lease);
    } catch (error) {
      this.#warnNotRevoked(error);
      return undefined;
    }
  }

  #revokeOwn(lease: HeldLease): Promise<boolean> {
    if (lease.endReason === undefined) lease.end(new LeaseLostError(`lease ${lease.id} was revoked`));
    let revocation = this.#revocations.get(lease);
    if (revocation === undefined) {
      const attemptMs = attemptMsFor(lease.ttlMs);
      revocation = this.#dispatcher.call({ ...revokeRequest(lease.id, lease.epoch), attemptMs }, {}, 'own').then(
        ({ existed }) => existed,
        (error: unknown) => {
          // The id means nothing in the new history, and a restored copy of the lease expires by its TTL.
          if (lease.epoch !== this.#dispatcher.history.epoch) return false;
          this.#revocations.delete(lease);
          throw error;
        },
      );
      this.#revocations.set(lease, this.track(revocation));
    }
    return revocation;
  }

  #warnNotRevoked(error: unknown): void {
    if (this.#isClosed) return;
    const message = `could not revoke a lease, so it will expire after its TTL: ${String(error)}`;
    this.#dispatcher.options.logger('warn', message, { event: 'lease_not_revoked', error });
  }

  async revoke(id: LogIndex, options: CallOptions): Promise<RevokeLeaseResult> {
    rejectUnknownOptions('revokeLease', options, callOptionNames);
    const epoch = this.#dispatcher.history.epochOf(checkInteger('lease id', id, 1), leaseScope);
    const { existed, revision } = await this.#dispatcher.call(revokeRequest(id, epoch), options);
    return { existed, revision };
  }

  async *list(options: CallOptions): AsyncGenerator<LeaseInfo, void, void> {
    rejectUnknownOptions('leases', options, callOptionNames);
    let epoch: number | undefined;
    for (let after = 0; ;) {
      const encode = protoRequest({ listLeases: { after } });
      const request = { type: 'listLeases', encode, kind: 'read', epoch, needsUpgrade: true } as const;
      const { leases, more } = await this.#dispatcher.call(request, options);
      epoch ??= this.#dispatcher.history.epoch;
      for (const lease of leases) yield { ...lease, lock: lease.lock && detached(lease.lock) };
      const last = leases.at(-1);
      if (!more || last === undefined) return;
      after = last.id;
    }
  }

  /** Makes {@link releaseAll} wait for `work`. */
  track<Value>(work: Promise<Value>): Promise<Value> {
    const forget = (): boolean => this.#pending.delete(settled);
    const settled: Promise<unknown> = work.then(forget, forget);
    this.#pending.add(settled);
    return work;
  }

  /** Lets a cleanup finish if the cluster is responsive, without holding up the caller if it is not. */
  waitBriefly(cleanup: Promise<unknown>): Promise<void> {
    return this.#dispatcher.pause(cleanupWaitMs, undefined, cleanup);
  }

  /** Makes {@link drain} wait until the returned function is called. */
  startJob(): () => void {
    let resolve!: () => void;
    const job = new Promise<void>((ended) => (resolve = ended));
    this.#jobs.add(job);
    return () => {
      this.#jobs.delete(job);
      resolve();
    };
  }

  /** Leases are still renewed meanwhile, so that a job which completes has held its lock throughout. */
  drain(graceMs: number = 5000): Promise<void> {
    checkInteger('graceMs', graceMs, 0);
    return (this.#drained ??= this.#drain(graceMs));
  }

  async #drain(graceMs: number): Promise<void> {
    this.#closing.abort(new AbortedError('the client was closed'));
    if (this.#jobs.size > 0) await this.#dispatcher.pause(graceMs, undefined, Promise.all(this.#jobs));
    if (this.#jobs.size === 0 || this.#isClosed) return;
    const message = `a job is still running after the grace period of ${graceMs} ms; unless it stops when its signal aborts, its lock is held until the TTL ends`;
    this.#dispatcher.options.logger('warn', message, { event: 'job_still_running' });
  }

  async releaseAll(): Promise<void> {
    await this.drain();
    // A lock is released by the call that holds it, after its job has ended.
    const leases = this.#endAll().filter(({ isLock }) => !isLock);
    if (leases.length === 0 && this.#pending.size === 0) return;
    const releaseRest = async (): Promise<void> => {
      while (leases.length > 0 && !this.#isClosed) await this.release(leases.pop()!);
    };
    const finish = async (): Promise<void> => {
      await Promise.all(Array.from({ length: disposeConcurrency }, releaseRest));
      while (this.#pending.size > 0) await Promise.all(this.#pending);
    };
    await this.#dispatcher.pause(disposeWaitMs, undefined, finish());
  }

  close(): void {
    this.#isClosed = true;
    this.#endAll();
  }

  #endAll(): HeldLease[] {
    const ended: HeldLease[] = [];
    let reason: LeaseLostError | undefined;
    for (let lease = this.#renewer.first; lease !== undefined; lease = this.#renewer.first) {
      lease.end((reason ??= new LeaseLostError('the lease was lost: the client was closed')));
      ended.push(lease);
    }
    this.#closing.abort(new AbortedError('the client was closed'));
    return ended;
  }
}

function revokeRequest(id: LogIndex, epoch: number | undefined) {
  const encode = protoRequest({ revokeLease: { id } });
  return { type: 'revokeLease', encode, kind: 'command', epoch, needsUpgrade: true } as const;
}
