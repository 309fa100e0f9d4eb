import type { PeerWriter } from '@raft/net/internal';
import { asBuffer } from './bytes.js';

/** The writing side of a grpc-js stream. */
interface Sink {
  write(message: Buffer, taken: (error?: Error | null) => void): unknown;
}

/**
 * Writes one message at a time to a stream. What is added while a message is being sent goes into the next one, so a
 * busy stream sends large messages, and an idle one sends at once. A message of grpc-js costs about as much as copying
 * 100 KiB, whatever its size.
 */
export class StreamWriter implements PeerWriter {
  readonly #sink: Sink;
  readonly #next: () => Uint8Array | undefined;
  #scheduled = false;
  #stopped = false;
  #unsentBytes = 0;
  #accepted = 0;
  #idle: (() => void) | undefined;

  /** `next` encodes the next message, or returns undefined if there is nothing to send. */
  constructor(sink: Sink, next: () => Uint8Array | undefined) {
    this.#sink = sink;
    this.#next = next;
  }

  /** Bytes of the message that neither the operating system nor the other side's flow control has accepted yet. */
  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  /** Number of messages that were accepted. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Sends at the end of this turn what is added until then. */
  wake(): void {
    if (this.#scheduled || this.#unsentBytes > 0 || this.#stopped) return;
    this.#scheduled = true;
    // The next tick comes after the microtasks of this turn.
    process.nextTick(() => {
      this.#scheduled = false;
      this.flush();
    });
  }

  /** Sends what waits now. */
  flush(): void {
    if (this.#unsentBytes > 0 || this.#stopped) return;
    const message = this.#next();
    if (message === undefined) {
      this.#idle?.();
      return;
    }
    // One more than the length, so that an empty message counts as unsent too.
    const bytes = message.length + 1;
    this.#unsentBytes += bytes;
    this.#sink.write(asBuffer(message), () => {
      this.#unsentBytes -= bytes;
      this.#accepted += 1;
      this.flush();
    });
  }

  /** Sends what waits and then runs `done`, unless it is stopped before. */
  drain(done: () => void): void {
    this.#idle = done;
    this.flush();
  }

  /** The stream has ended. */
  stop(): void {
    this.#stopped = true;
  }
}
