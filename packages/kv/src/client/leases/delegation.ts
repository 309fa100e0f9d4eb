import type { LogIndex } from '@raft/core';
import type { LeaseLostError } from '../../errors.js';

// A client can leave its renewals to a client in another thread, which keeps running while this one is blocked.

export interface DelegatedGrant {
  readonly id: LogIndex;
  readonly ttlMs: number;
  readonly isLock: boolean;
  readonly isStandby: boolean;
  /** Milliseconds since the grant, or its last acknowledged renewal, was sent. */
  readonly ageMs: number;
  /** The history in which the lease was granted. */
  readonly historyId: number;
}

/** What the holder of a lease can ask of whoever renews it. */
export interface Renewal {
  /** Like `DelegatedGrant.ageMs`, and current even if no message has been handled since. */
  ageMs(): number;
  /** Why the lease was lost, even if `onLost` has not been called yet. */
  loss(): string | undefined;
  locked(): void;
  stop(): void;
}

export type RenewalDelegate = (grant: DelegatedGrant, onLost: (reason: LeaseLostError) => void) => Renewal;

/** Follows a lease in the client that renews it. */
export interface LeaseObserver {
  renewed(ageMs: number): void;
  ended(reason: LeaseLostError): void;
}
