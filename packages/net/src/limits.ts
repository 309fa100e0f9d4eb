import { InvalidArgumentError } from '@raft/core';

/** Limits that apply to every network transport. Sizes are in bytes and times in milliseconds. */
export interface ConnectionLimits {
  /**
   * Maximum bytes queued for one peer or on one channel. Beyond this, new messages are dropped and new requests are
   * rejected. Snapshot chunks can use at most a quarter of it. By default, a node keeps about half of it in flight.
   * It rejects a command that is larger than all of it. Default 64 MiB.
   */
  readonly maxQueuedBytes?: number;
  /**
   * Maximum concurrent client connections or streams; further ones are rejected. Default 4096. The open file limit of
   * the process can lower the effective maximum.
   *
   * Set it if the application opens many files after clients have connected, or runs transports in several worker
   * threads.
   */
  readonly maxClients?: number;
  /**
   * Once `maxClients` are connected, a new client evicts the one that has been idle the longest, if it has had no
   * requests or responses for at least this long. Default 10,000.
   */
  readonly idleTimeoutMs?: number;
  /** Maximum connections with an incomplete handshake. Beyond this, the oldest one is closed. Default 1024. */
  readonly maxHandshakes?: number;
  /** Maximum connections from one address, counting peers and clients; further ones are closed. Default: unlimited. */
  readonly maxConnectionsPerAddress?: number;
  /** Maximum in-flight requests per client. Beyond this, the server stops reading from the client. Default 16,384. */
  readonly maxClientRequests?: number;
  /** Like `maxClientRequests`, but limits the total payload bytes. Default 16 MiB. */
  readonly maxClientRequestBytes?: number;
  /** Time allowed for each step of a new connection: connecting, the TLS handshake and the hello. Default 3000. */
  readonly handshakeTimeoutMs?: number;
  /**
   * A peer connection is closed, and every group is notified, if nothing is received on it for this long. Idle
   * connections are pinged, with one ping for all groups. This also limits how long members wait for a leader that
   * is running a slow command. Default 3000.
   *
   * The peer is reported as down after it has been silent for between three quarters of this time and all of it.
   */
  readonly peerTimeoutMs?: number;
  /**
   * A client connection is closed if nothing is received for this long while a response or the rest of a request is
   * expected. Applies to both sides. Default 5000.
   */
  readonly silenceTimeoutMs?: number;
  /**
   * An inbound connection is closed if one frame or message takes longer than this to arrive, even if it is making
   * progress, or if the client keeps sending without reading a response for this long. Ignored by connectors. Default
   * 300,000.
   */
  readonly frameTimeoutMs?: number;
  /** Initial backoff after a failed connection attempt. Doubles after each failure, with jitter. Default 20. */
  readonly minBackoffMs?: number;
  /** Maximum backoff between connection attempts. Default 1000. */
  readonly maxBackoffMs?: number;
}

const MiB = 1024 * 1024;

export const connectionDefaults: Required<ConnectionLimits> = {
  maxQueuedBytes: 64 * MiB,
  maxClients: 4096,
  idleTimeoutMs: 10_000,
  maxHandshakes: 1024,
  maxConnectionsPerAddress: Number.MAX_SAFE_INTEGER,
  maxClientRequests: 16_384,
  maxClientRequestBytes: 16 * MiB,
  handshakeTimeoutMs: 3000,
  peerTimeoutMs: 3000,
  silenceTimeoutMs: 5000,
  frameTimeoutMs: 300_000,
  minBackoffMs: 20,
  maxBackoffMs: 1000,
};

/** The limits for messages to peers. */
export interface PeerLimits extends Pick<
  Required<ConnectionLimits>,
  'maxQueuedBytes' | 'minBackoffMs' | 'maxBackoffMs'
> {
  /** Maximum size of an envelope, and therefore of one message, in bytes. */
  readonly maxEnvelopeBytes: number;
  /** The name of that limit in the transport's own options. */
  readonly maxEnvelopeName: string;
}

/**
 * A new envelope starts after this many bytes, so that the receiver can process the first while the next is being sent.
 */
export const targetEnvelopeBytes: number = MiB;

/** Maximum bytes that batch encoding adds to the payload of a request or response. */
export const callOverheadBytes = 32;

export type Limits = Required<ConnectionLimits> & PeerLimits;

/** Applies the defaults and validates the result. `maxEnvelopeName` names the transport's message size option. */
export function resolveLimits<Name extends string, Own extends Record<Name, number>>(
  limits: Own,
  maxEnvelopeName: Name,
): Limits & Own {
  const all = { ...connectionDefaults, ...limits };
  checkLimits(all);
  return { ...all, maxEnvelopeBytes: limits[maxEnvelopeName], maxEnvelopeName };
}

/** Throws {@link InvalidArgumentError} for a limit that is not a positive number. */
export function checkLimits(limits: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(limits)) {
    if (!(value > 0 && value < Infinity))
      throw new InvalidArgumentError(`${name} must be a positive number, got ${value}`);
  }
}
