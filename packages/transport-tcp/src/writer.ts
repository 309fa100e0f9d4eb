import type { EnvelopeSource, PeerWriter } from '@raft/net/internal';
import type { Connection } from './connection.js';
import { FrameKind } from './frame.js';

/** Runs `write` once after the pending microtasks, so that everything they queue is sent together. */
export class FrameWriter implements PeerWriter {
  readonly #connection: Connection;
  readonly #write: () => void;
  #isScheduled = false;
  #isStopped = false;

  constructor(connection: Connection, write: () => void) {
    this.#connection = connection;
    this.#write = write;
  }

  get unsentBytes(): number {
    return this.#connection.unsentBytes;
  }

  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  flush(): void {
    if (!this.#isStopped) this.#write();
  }

  drain(done: () => void): void {
    this.flush();
    done();
  }

  stop(): void {
    this.#isStopped = true;
  }
}

/**
 * Writes all queued messages for a peer in one system call. A snapshot chunk is written only after the operating system
 * has accepted the previous one, so that no message waits behind more than one chunk.
 */
export function envelopeWriter(connection: Connection, source: EnvelopeSource): PeerWriter {
  let isChunkInFlight = false;
  const writer: PeerWriter = new FrameWriter(connection, () => {
    if (source.bytes === 0) return;
    const first = source.take();
    // Skip corking for a single envelope, the usual case at low concurrency. It would cost more than the encoding.
    if (first !== undefined && source.bytes === 0) return connection.write(FrameKind.envelope, first);
    connection.batch(() => {
      for (let envelope = first; envelope !== undefined; envelope = source.take()) {
        connection.write(FrameKind.envelope, envelope);
      }
      const chunk = isChunkInFlight ? undefined : source.takeChunk();
      if (chunk === undefined) return;
      isChunkInFlight = true;
      connection.write(FrameKind.envelope, chunk, () => {
        isChunkInFlight = false;
        writer.flush();
      });
    });
  });
  return writer;
}
