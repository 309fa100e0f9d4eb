import { allocateResult } from '@raft/core/internal';

/**
 * Returns bytes that are safe to retain. A received message is a view of a larger receive buffer, so a small view is
 * copied to avoid keeping that buffer alive. A view that covers most of its buffer is returned unchanged.
 */
export function detached(bytes: Uint8Array): Uint8Array {
  if (bytes.length * 4 >= bytes.buffer.byteLength) return bytes;
  const copy = allocateResult(bytes.length);
  copy.set(bytes);
  return copy;
}
