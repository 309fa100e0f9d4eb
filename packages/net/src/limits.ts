import { InvalidArgumentError } from '@raft/core';

/** Limits of every network transport. Sizes in bytes, times in milliseconds. */
export interface ConnectionLimits {
  /**
   * Messages that wait for one peer, and requests that wait on one channel; newer ones are dropped or rejected.
   * Snapshot chunks take at most a quarter of it. Default 64 MiB.
   */
  readonly maxQueuedBytes?: number;
  /**
   * Connections or streams of clients at a time; more are rejected. Default 4096. Fewer are admitted if the open file
   * limit of the process does not allow this many.
   */
  readonly maxClients?: number;
  /**
   * Once `maxClients` are connected, a new client evicts the one that has been idle the longest, if it has had no
   * requests or responses for at least this long. Default 10,000.
   */
  readonly idleTimeoutMs?: number;
  /**
   * Connections that have not shaken hands; beyond this, the one that has been silent for longest is closed. Default
   * 1024.
   */
  readonly maxHandshakes?: number;
  /** Connections from one address, of peers and clients alike; more are closed. Default: no limit of their own. */
  readonly maxConnectionsPerAddress?: number;
  /** Requests in flight of one client; beyond this the server stops reading from it. Default 16,384. */
  readonly maxClientRequests?: number;
  /** The same limit in bytes of the requests' payloads. Default 16 MiB. */
  readonly maxClientRequestBytes?: number;
  /** From the start of a connection to its accepted handshake. Default 3000. */
  readonly handshakeTimeoutMs?: number;
  /**
   * A connection to a peer is closed after this time without any bytes from it, even if there was nothing to send, and
   * every group is notified. One ping serves all groups. Default 3000.
   */
  readonly peerTimeoutMs?: number;
  /**
   * A connection to or from a client is closed after this time without the bytes that it should bring: answers, or the
   * rest of a request. Default 5000.
   */
  readonly silenceTimeoutMs?: number;
  /**
   * An accepted connection is closed when one frame or message takes longer to arrive, however steadily its bytes come.
   * So is a client that goes on sending and reads no answer for so long. Connectors ignore it. Default 300,000.
   */
  readonly frameTimeoutMs?: number;
  /** First pause after a failed connection; doubled each time, with jitter. Default 20. */
  readonly minBackoffMs?: number;
  /** Longest pause between two attempts. Default 1000. */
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
  /** Most bytes of an envelope, and therefore of one message. */
  readonly maxEnvelopeBytes: number;
  /** The name of that limit in the transport's own options. */
  readonly maxEnvelopeName: string;
}

/**
 * A new envelope starts after this many bytes, so that the receiver can process the first while the next is being sent.
 */
export const targetEnvelopeBytes: number = MiB;

/** The most bytes that the encoding of a batch adds to the payload of a request or response. */
export const callOverheadBytes = 32;

export type Limits = Required<ConnectionLimits> & PeerLimits;

/** Adds the defaults and validates the result. `maxEnvelopeName` is the transport's limit on the size of a message. */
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
    if (!(value > 0 && value < Infinity)) throw new InvalidArgumentError(`${name} is ${value}: give a positive number`);
  }
}
