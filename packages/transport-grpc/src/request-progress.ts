/** A gRPC message begins with one byte for its compression and four for its length. */
const prefixBytes = 5;

/**
 * Follows the bytes of a stream to know whether it has stopped within a message. grpc-js does not say so, and keeps the
 * part that has arrived for as long as the connection lives.
 */
export class RequestProgress {
  #arrivedBytes = 0;
  #length = 0;

  /** Bytes of the incomplete message; 0 between two messages. */
  get partialBytes(): number {
    return this.#arrivedBytes;
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      const isPrefix = this.#arrivedBytes < prefixBytes;
      if (isPrefix && this.#arrivedBytes > 0) this.#length = this.#length * 256 + (chunk[at] as number);
      const bytes = isPrefix ? 1 : Math.min(chunk.length - at, prefixBytes + this.#length - this.#arrivedBytes);
      at += bytes;
      this.#arrivedBytes += bytes;
      if (this.#arrivedBytes < prefixBytes + this.#length) continue;
      this.#arrivedBytes = 0;
      this.#length = 0;
    }
  }
}
