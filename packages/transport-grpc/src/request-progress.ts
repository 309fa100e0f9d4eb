/** A gRPC message starts with a one-byte compression flag and a four-byte length. */
export const prefixBytes = 5;

/**
 * Tracks message boundaries to detect a stream that stalls mid-message. grpc-js does not expose this, and keeps the
 * partial message in memory for the lifetime of the connection.
 */
export class RequestProgress {
  #arrivedBytes = 0;
  #length = 0;

  /** Bytes received of the incomplete message, or 0 between messages. */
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
