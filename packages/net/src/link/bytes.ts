/** The most bytes that a received message may retain in addition to its own: enough for a frame header. */
const slackBytes = 16;

/**
 * Copies a received message unless it has its buffer to itself. Small messages arrive in shared buffers, and a log entry
 * that pointed into one would keep all of it in memory.
 */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength - bytes.length > slackBytes ? new Uint8Array(bytes) : bytes;
}

/**
 * Like {@link ownBytes} for a batch of calls, which is not copied if it covers at least half of its buffer. Any one
 * call retains its whole batch anyway, and the copies of a busy client's batches cause full garbage collections.
 */
export function callBytes(batch: Uint8Array): Uint8Array {
  return 2 * batch.length >= batch.buffer.byteLength ? batch : ownBytes(batch);
}
