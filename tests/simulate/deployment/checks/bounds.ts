import { tcpTimeouts } from '../platform/network.js';
import type { DeploymentProfile } from '../profile.js';
import { MAX_BACKOFF_MS } from '../platform/transport.js';

export const DEFAULT_TIMEOUT_MS = 5000;

/** The times that a run demands, in milliseconds. Only `overloadMs` depends on the timeout of a call. */
export interface Bounds {
  /** For one read or write in a healthy cluster. */
  readonly callMs: number;
  /** The extra delay after a reset that leaves the leader in place. */
  readonly resetMs: number;
  /** From the end of any other fault, or from the election that it causes, until calls take `callMs` again. */
  readonly recoveryMs: number;
  /**
   * Adds to `recoveryMs` if a member or the client has taken the fault for an overload. Writes can then be refused until the
   * calls that were queued in the fault have ended, which takes at most the default timeout.
   */
  readonly overloadMs: number;
  /** Replaces `recoveryMs` for a remote client whose server goes silent, which only a timeout reveals. */
  readonly silentServerMs: number;
  /** From the start or the end of a fault until the cluster has a lasting leader. It allows for split votes. */
  readonly electionMs: number;
  /** For a read or write during a planned change. */
  readonly plannedMs: number;
  /** From the start of an instance until it is ready. */
  readonly joinMs: number;
  /** From the end of an incident until all instances serve as one cluster. */
  readonly healMs: number;
  /** For the TTL of a lock's dead holder, or the lock delay of a new cluster, to end. */
  readonly lockMs: number;
}

export function boundsOf({ roundTripMs, cacheMs, timing: { electionTimeoutMs } }: DeploymentProfile): Bounds {
  const reconnectMs = 200 + 4 * roundTripMs;
  const recoveryMs = MAX_BACKOFF_MS + reconnectMs;
  return {
    // A follower confirms its leader, waits for its previous message, forwards the write, and learns of the commit.
    callMs: 250 + 6 * roundTripMs,
    // Writes that were sent behind a lost one are rejected, and are sent again only after that one has committed.
    resetMs: reconnectMs + 3 * roundTripMs,
    recoveryMs,
    overloadMs: DEFAULT_TIMEOUT_MS,
    silentServerMs: tcpTimeouts.clientSilenceMs + tcpTimeouts.handshakeMs + recoveryMs,
    electionMs: recoveryMs + 6 * electionTimeoutMs.max,
    plannedMs: 1000,
    joinMs: 20_000 + cacheMs,
    healMs: 30_000 + cacheMs,
    lockMs: 12_000,
  };
}
