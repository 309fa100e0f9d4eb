import type { EnvelopeSource, PeerWriter } from '@raft/net/internal';
import type { Connection } from './connection.js';
import { FrameKind } from './frame.js';

/**
 * Writes the messages that wait for a peer to its connection, all at the end of a turn. Snapshot chunks go one at a
 * time, the next when the operating system has accepted the one before, so that no message waits behind more than one
 * chunk.
 */
export class EnvelopeWriter implements PeerWriter {
  readonly #connection: Connection;
  readonly #source: EnvelopeSource;
  #flushing = false;
  #chunkInFlight = false;
  #stopped = false;

  constructor(connection: Connection, source: EnvelopeSource) {
    this.#connection = connection;
    this.#source = source;
  }

  get unsentBytes(): number {
    return this.#connection.unsentBytes;
  }

  wake(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    // The next tick comes after the microtasks of this turn, so their messages go along.
    process.nextTick(() => this.flush());
  }

  flush(): void {
    this.#flushing = false;
    if (this.#stopped || this.#source.bytes === 0) return;
    const first = this.#source.take();
    // With few callers there is seldom more than one, and gathering it would cost more than encoding it.
    if (first !== undefined && this.#source.bytes === 0) return this.#connection.write(FrameKind.envelope, first);
    this.#connection.batch(() => {
      for (let envelope = first; envelope !== undefined; envelope = this.#source.take()) {
        this.#connection.write(FrameKind.envelope, envelope);
      }
      this.#writeChunk();
    });
  }

  drain(done: () => void): void {
    this.flush();
    done();
  }

  stop(): void {
    this.#stopped = true;
  }

  #writeChunk(): void {
    if (this.#chunkInFlight) return;
    const envelope = this.#source.takeChunk();
    if (envelope === undefined) return;
    this.#chunkInFlight = true;
    this.#connection.write(FrameKind.envelope, envelope, () => {
      this.#chunkInFlight = false;
      this.flush();
    });
  }
}
