import type { Address, Clock, Timer } from '@raft/core';
import type { EncodedReply, Hello, HelloReply } from '@raft/proto/internal';
import type { Limits } from '../limits.js';
import type { EnvelopeSource } from '../peer/envelope-queue.js';
import type { LinkEnd, PeerLink, PeerWriter } from '../peer/peer.js';
import { replyFailure, validateReply } from '../security/handshake.js';
import type { TlsIdentity } from '../security/tls-identity.js';
import { dialEither } from './dial-either.js';
import { Liveness } from './liveness.js';
import type { NextMessage } from './writer.js';

/** Settings shared by all outbound connections of a transport or connector. */
export interface Dialer {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly tls: TlsIdentity | undefined;
  /** Starts one connection attempt. Throws `InvalidArgumentError` for a malformed address. */
  readonly connect: (options: DialOptions) => Outbound;
}

export interface DialEvents {
  /** The other side accepted the handshake. Nothing may be written before this. */
  readonly opened: (link: Outbound, reply: HelloReply) => void;
  /** Set for a client's connection. */
  readonly replied?: (replies: readonly EncodedReply[]) => void;
  /** Called once, even if the connection never opened. Never called synchronously by {@link dial}. */
  readonly closed: (end: LinkEnd) => void;
}

export interface DialOptions extends Dialer, DialEvents {
  readonly address: Address;
  readonly hello: Hello;
}

/** Connects and performs the handshake. Where TLS is optional, falls back to a plain connection. */
export function dial(dialer: Dialer, address: Address, hello: Hello, events: DialEvents): PeerLink {
  const { tls, connect } = dialer;
  const options = { ...dialer, ...events, address, hello };
  if (tls?.isOptional !== true) return connect(options);
  return dialEither(
    (isSecure, closed) => connect({ ...options, tls: isSecure ? tls : undefined, closed }),
    events.closed,
  );
}

/**
 * One attempt to connect to a node, and the resulting connection. This class checks the handshake and detects a dead
 * connection. A subclass sends the hello, moves the bytes, and reports to {@link onReply} and {@link onClosed}.
 */
export abstract class Outbound {
  protected readonly options: DialOptions;
  protected state: 'handshake' | 'open' | 'refused' | 'closed' = 'handshake';
  /** How long the other side may be silent, in milliseconds. */
  protected readonly timeoutMs: number;
  protected liveness: Liveness | undefined;
  #deadline: Timer;
  readonly #pingsWhenIdle: boolean;
  #failure: LinkEnd['failure'];

  constructor(options: DialOptions, pingsWhenIdle: boolean) {
    const { limits, hello } = options;
    this.options = options;
    this.timeoutMs = hello.kind === 'peer' ? limits.peerTimeoutMs : limits.silenceTimeoutMs;
    this.#pingsWhenIdle = pingsWhenIdle;
    this.#deadline = this.#startDeadline();
  }

  /** Whether a large message is arriving. */
  abstract readonly isReceiving: boolean;
  abstract readonly receivedBytes: number;
  /** See `MonitoredLink`. */
  abstract readonly blockedAt: number | undefined;

  /** Increases when the server reports that a large request is arriving. */
  get receivedReports(): number {
    return this.receivedBytes;
  }

  /** Returns a writer for a client's call batches. */
  abstract writer(next: NextMessage): PeerWriter;

  /** Returns a writer for a peer's envelopes. */
  envelopeWriter(source: EnvelopeSource): PeerWriter {
    return this.writer(() => source.next());
  }

  abstract ping(): void;
  /** Sends what was written, then closes. */
  abstract finish(reason: string): void;
  /** Closes immediately. */
  abstract destroy(reason: string): void;

  /**
   * Restarts the handshake timeout after the other side has completed a step, such as accepting the connection. gRPC with
   * TLS takes five round trips in all, so a single timeout would either fail on a slow link or be slow to detect a dead
   * server. Received bytes do not count as a step, or a server could prolong the attempt forever.
   */
  protected onHandshakeStep(): void {
    if (this.state !== 'handshake') return;
    this.#deadline.cancel();
    this.#deadline = this.#startDeadline();
  }

  #startDeadline(): Timer {
    const { clock, limits } = this.options;
    return clock.setTimer(clock.now() + limits.handshakeTimeoutMs, () =>
      this.destroy(`no handshake within ${limits.handshakeTimeoutMs} ms`),
    );
  }

  protected onReply(reply: HelloReply): void {
    const { hello, clock, opened } = this.options;
    const rejection = validateReply(hello, reply);
    if (rejection !== undefined) return this.refuse(rejection, reply);
    this.#deadline.cancel();
    this.state = 'open';
    this.liveness = new Liveness(this, clock, this.timeoutMs, this.#pingsWhenIdle);
    opened(this, reply);
  }

  /** Closes the connection because the other side rejected it, or is not the expected node. */
  protected refuse(reason: string, reply?: HelloReply): void {
    this.state = 'refused';
    this.#failure = reply && replyFailure(this.options.hello, reply);
    this.destroy(reason);
  }

  protected onClosed(end: Omit<LinkEnd, 'opened' | 'refused'>): void {
    const opened = this.state === 'open';
    const refused = this.state === 'refused';
    this.state = 'closed';
    this.#deadline.cancel();
    this.liveness?.stop();
    this.options.closed({ ...end, opened, refused, failure: this.#failure ?? end.failure });
  }
}
