/** Frames of at least this size, such as snapshot chunks, have their temporary buffers freed. */
export const bulkFrameBytes: number = 256 * 1024;

/**
 * Frees a buffer that nothing else refers to, unless `bytes` covers only part of it. With a small heap, V8 runs a
 * full garbage collection for about every 15 MB of buffers that are left to the collector.
 */
export function freeBuffer(bytes: Uint8Array): void {
  if (bytes.length === 0 || bytes.length !== bytes.buffer.byteLength) return;
  try {
    (bytes.buffer as ArrayBuffer).transfer(0);
  } catch {
    // The runtime does not allow this buffer to be detached, so it is left to the collector.
  }
}
