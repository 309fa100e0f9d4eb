/** The most bytes that a received message may retain in addition to its own: enough for a frame header. */
const slackBytes = 16;

/**
 * Copies a received message unless it has its buffer to itself. Small messages arrive in shared buffers, and a log entry
 * that pointed into one would keep all of it in memory.
 */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength - bytes.length > slackBytes ? new Uint8Array(bytes) : bytes;
}
