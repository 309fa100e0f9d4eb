/** Size of a shared block in bytes. Arrays larger than 1/16 of a block are allocated separately. */
const BLOCK_BYTES = 64 * 1024;

// Browsers do not have `Buffer`.
const { Buffer } = globalThis as { Buffer?: { allocUnsafeSlow(bytes: number): Uint8Array } };

const allocate = (bytes: number): ArrayBufferLike => Buffer?.allocUnsafeSlow(bytes).buffer ?? new ArrayBuffer(bytes);

let block: ArrayBufferLike | undefined;
let taken = 0;

/**
 * Returns an uninitialized array. Small arrays are sliced from a shared block, because a separate allocation costs ten
 * times as much. Use it for data with similar lifetimes, such as log entries, since one live array retains its whole
 * block.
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
