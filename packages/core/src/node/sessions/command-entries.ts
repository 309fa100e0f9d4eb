import { allocateShared } from '../../util/shared-memory.js';
import type { LogIndex } from '../../types.js';

const VERSION = 1;

/** The version and three varints. */
export const MAX_HEADER_BYTES = 25;

/**
 * Encodes consecutive commands of a session as `EntryType.sessionCommand` entries, whose format `entries.ts` describes.
 * The entries are views of one buffer.
 */
export function encodeSessionCommands(
  id: LogIndex,
  sequence: number,
  firstUnacknowledged: number,
  commands: readonly Uint8Array[],
): Uint8Array[] {
  // The last command has the longest header.
  const headerBytes = 1 + sizeOf(id) + sizeOf(sequence + commands.length - 1) + sizeOf(firstUnacknowledged);
  const bytes = allocateShared(commands.reduce((sum, { length }) => sum + headerBytes + length, 0));
  const { buffer, byteOffset } = bytes;
  let end = 0;
  return commands.map((command, position) => {
    const start = end;
    bytes[end++] = VERSION;
    end = write(bytes, end, id);
    end = write(bytes, end, sequence + position);
    end = write(bytes, end, firstUnacknowledged);
    bytes.set(command, end);
    end += command.length;
    return new Uint8Array(buffer, byteOffset + start, end - start);
  });
}

function sizeOf(varint: number): number {
  let size = 1;
  for (let limit = 0x80; varint >= limit; limit *= 0x80) size++;
  return size;
}

/** Returns the offset after the varint. */
function write(bytes: Uint8Array, offset: number, varint: number): number {
  let at = offset;
  let left = varint;
  for (; left >= 0x80; left = Math.floor(left / 0x80)) bytes[at++] = (left & 0x7f) | 0x80;
  bytes[at] = left;
  return at + 1;
}
