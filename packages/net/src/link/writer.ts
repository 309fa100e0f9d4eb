import { realTime } from '@raft/core/internal';
import type { PeerWriter } from '../peer/peer.js';

/** Encodes the next message, or returns undefined if there is nothing to send. */
export type NextMessage = () => Uint8Array | undefined;

/**
 * Writes one message at a time. Whatever is queued during a write goes into the next message, so a busy connection sends
 * large messages, an idle one sends immediately, and a heartbeat waits for at most one snapshot chunk.
 */
export class SerialWriter implements PeerWriter {
  /** Bytes of the message that neither the operating system nor the other side's flow control has accepted yet. */
  unsentBytes = 0;
  sentMessages = 0;
  readonly #send: (message: Uint8Array, sent: () => void) => void;
  readonly #next: NextMessage;
  readonly #defer: (task: () => void) => void;
  #isScheduled = false;
  #isStopped = false;
  #drained: (() => void) | undefined;

  /** The default `defer` runs after the pending microtasks, so that their messages are batched. */
  constructor(
    send: (message: Uint8Array, sent: () => void) => void,
    next: NextMessage,
    defer: (task: () => void) => void = (task) => realTime.nextTick(task),
  ) {
    this.#send = send;
    this.#next = next;
    this.#defer = defer;
  }

  wake(): void {
    if (this.#isScheduled || this.unsentBytes > 0 || this.#isStopped) return;
    this.#isScheduled = true;
    this.#defer(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  flush(): void {
    if (this.unsentBytes > 0 || this.#isStopped) return;
    const message = this.#next();
    if (message === undefined) return this.#drained?.();
    // Add one, so that an empty message also counts as unsent.
    this.unsentBytes = message.length + 1;
    this.#send(message, () => {
      this.unsentBytes = 0;
      this.sentMessages += 1;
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
