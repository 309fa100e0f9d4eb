import { PREAMBLE_BYTES } from './preamble.js';

/*
 * SNAPSHOT, the files `*.snapshot`
 *
 *    preamble        with a random number, from which the checksums of this file start
 *    snapshot frame  a SnapshotHeader message
 *    chunk frames    the data in chunks of equal size, the last one excepted;
 *                    `first index` is the chunk's offset in the data, `number of entries` its bytes
 *    end frame       the SnapshotHeader message again; `first index` is the data size,
 *                    `number of entries` is the chunk count
 *    footer          u64 offset of the end frame, and the preamble again
 *
 * The metadata is stored at both ends of the file, so a corrupt header is recoverable.
 */

export const FOOTER_BYTES: number = 8 + PREAMBLE_BYTES;

/** The fields `segment` and `offset` of a frame. A snapshot may exceed 4 GiB, so together they form a 64-bit offset. */
export function placeInSnapshot(offset: number): { segment: number; offset: number } {
  return { segment: Math.floor(offset / 2 ** 32), offset: offset % 2 ** 32 };
}
