import { allocatePooled } from '@raft/proto/wire';

/**
 * Returns bytes that can be kept for long. A received message is a view on everything that arrived with it: a short
 * view is copied, so that it does not keep the rest in memory; one that fills most of its memory stays as it is.
 */
export function detached(bytes: Uint8Array): Uint8Array {
  if (bytes.length * 4 >= bytes.buffer.byteLength) return bytes;
  const copy = allocatePooled(bytes.length);
  copy.set(bytes);
  return copy;
}
