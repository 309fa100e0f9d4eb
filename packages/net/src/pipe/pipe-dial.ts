import type { Address, Clock, Timer } from '@raft/core';
import { decodeHelloReply, encodeHello } from '@raft/proto';
import type { Hello, HelloReply } from '@raft/proto';
import type { EnvelopeSource } from '../peer/envelope-queue.js';
import { replyFailure, validateReply } from '../security/handshake.js';
import { connectionDefaults } from '../limits.js';
import type { LinkEnd, PeerLink, PeerWriter } from '../peer/peer.js';
import type { Pipe, PipeNetwork } from './pipe.js';

/** Within the timeout of a peer, so many pings may stay without an answer. */
const pingsPerTimeout = 4;

interface DialEvents {
  /** The other side has accepted the handshake. */
  answered(pipe: Pipe, reply: HelloReply): void;
  /** Called once, and never within `dialPipe`. */
  closed(end: LinkEnd): void;
}

/**
 * Opens a pipe and performs the handshake: a Hello, then its answer. Each further message to the other side is an envelope, and an empty one
 * a ping, which comes back.
 */
export function dialPipe(
  network: PipeNetwork,
  clock: Clock,
  address: Address,
  hello: Hello,
  events: DialEvents,
): PeerLink {
  let pipe: Pipe | undefined;
  let opened = false;
  let refused = false;
  let failure: LinkEnd['failure'];
  /** Why this side has closed the pipe. */
  let ended: string | undefined;
  let unanswered = 0;
  let timer: Timer;

  function check(): void {
    unanswered += 1;
    if (unanswered > pingsPerTimeout) return close(`no sign of life for ${connectionDefaults.peerTimeoutMs} ms`);
    if (opened) pipe?.send(new Uint8Array(0), () => {});
    arm();
  }

  function arm(): void {
    timer = clock.setTimer(clock.now() + connectionDefaults.peerTimeoutMs / pingsPerTimeout, check);
  }

  function close(reason: string): void {
    ended ??= reason;
    pipe?.close();
  }

  function closed(reason: string): void {
    timer.cancel();
    events.closed({ reason: ended ?? reason, opened, refused, failure });
  }

  function received(message: Uint8Array): void {
    unanswered = 0;
    if (opened || ended !== undefined) return;
    let reply: HelloReply;
    try {
      reply = decodeHelloReply(message);
    } catch (error) {
      return close(reasonOf(error));
    }
    const rejection = validateReply(hello, reply);
    refused = rejection !== undefined;
    if (rejection !== undefined) {
      failure = replyFailure(hello, reply);
      return close(rejection);
    }
    opened = true;
    events.answered(pipe!, reply);
  }

  arm();
  try {
    pipe = network.connect(address, {
      opened: () => pipe?.send(encodeHello(hello), () => {}),
      received,
      closed,
    });
  } catch (error) {
    clock.defer(() => closed(reasonOf(error)));
  }
  return { finish: close, destroy: close };
}

const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Sends one envelope after the other, so that heartbeats wait for one chunk of a snapshot at most. */
export class PipeWriter implements PeerWriter {
  readonly #pipe: Pipe;
  readonly #source: EnvelopeSource;
  readonly #clock: Clock;
  #unsentBytes = 0;
  #isPlanned = false;
  #isStopped = false;
  #drained: (() => void) | undefined;

  constructor(pipe: Pipe, source: EnvelopeSource, clock: Clock) {
    this.#pipe = pipe;
    this.#source = source;
    this.#clock = clock;
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  wake(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#clock.defer(() => this.flush());
  }

  flush(): void {
    this.#isPlanned = false;
    if (this.#isStopped || this.#unsentBytes > 0) return;
    const envelope = this.#source.next();
    if (envelope === undefined) return this.#drained?.();
    this.#unsentBytes = envelope.length;
    this.#pipe.send(envelope, () => {
      this.#unsentBytes = 0;
      this.flush();
    });
  }

  drain(done: () => void): void {
    this.#drained = done;
    this.flush();
  }

  stop(): void {
    this.#isStopped = true;
  }
}
