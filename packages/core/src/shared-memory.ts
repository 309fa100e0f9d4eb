/** Bytes of a block that several pieces share. A piece of more than a sixteenth has memory of its own. */
const BLOCK_BYTES = 64 * 1024;

// A browser has none.
const { Buffer } = globalThis as { Buffer?: { allocUnsafeSlow(bytes: number): Uint8Array } };

const allocate = (bytes: number): ArrayBufferLike => Buffer?.allocUnsafeSlow(bytes).buffer ?? new ArrayBuffer(bytes);

let block: ArrayBufferLike | undefined;
let taken = 0;

/**
 * Returns an array with any content. Small arrays share a block of memory with those made before and after them, since
 * memory of their own costs ten times as much. Use it for data that are dropped at about the same time, such as entries
 * of the log: a single array keeps its whole block.
 */
export function allocateShared(bytes: number): Uint8Array {
  if (bytes > BLOCK_BYTES / 16) return new Uint8Array(allocate(bytes));
  if (block === undefined || taken + bytes > BLOCK_BYTES) {
    block = allocate(BLOCK_BYTES);
    taken = 0;
  }
  taken += bytes;
  return new Uint8Array(block, taken - bytes, bytes);
}
