import { crc32 } from 'node:zlib';

/*
 * The layout of the superblock file. Each backend defines what a slot and the mark contain.
 *
 *      0  slot 0
 *   4096  slot 1
 *   8192  mark    u32 salted CRC-32 of the next 12 bytes, 12 bytes of content
 *   8208          zeros up to 8704
 *
 * Updates alternate between the slots and are fsynced, so a torn write leaves the other slot intact. The valid slot
 * with the higher generation is the current one.
 *
 * The mark (the "durability mark" in messages) records how much data is durable. It is updated after every write,
 * before that write is acknowledged. It is not fsynced, so it survives a process crash but may not survive a power
 * loss. It lies within one sector and is never torn.
 */

export const SLOT_BYTES = 4096;
export const MARK_OFFSET: number = 2 * SLOT_BYTES;
export const MARK_BYTES = 16;
export const SUPERBLOCK_BYTES: number = MARK_OFFSET + 512;

export interface NewestSlot<Slot> {
  readonly slot: Slot;
  readonly isOtherSlotTorn: boolean;
}

/** Returns undefined if neither slot is valid. `decode` returns undefined for an invalid slot. */
export function readNewestSlot<Slot extends { readonly generation: number }>(
  file: Buffer,
  decode: (bytes: Buffer, position: number) => Slot | undefined,
): NewestSlot<Slot> | undefined {
  const slots = [0, 1].map((at) => decode(file.subarray(at * SLOT_BYTES, (at + 1) * SLOT_BYTES), at));
  const slot = slots.reduce((a, b) => (!a || (b && b.generation > a.generation) ? b : a));
  // Generation 0 leaves the other slot empty.
  return slot && { slot, isOtherSlotTorn: slots.includes(undefined) && slot.generation > 0 };
}

/** Writes the checksum of a mark whose content starts at offset 4. */
export function sealMark(mark: Buffer, salt: number): void {
  mark.writeUInt32LE(crc32(mark.subarray(4, MARK_BYTES), salt), 0);
}

/** Returns the bytes of the mark, checksum included. */
export function readMark(file: Buffer, salt: number): Buffer | 'none' | 'corrupt' {
  const mark = file.subarray(MARK_OFFSET, MARK_OFFSET + MARK_BYTES);
  if (mark.every((byte) => byte === 0)) return 'none';
  return crc32(mark.subarray(4), salt) === mark.readUInt32LE(0) ? mark : 'corrupt';
}

/** Describes superblock corruption that is tolerated at startup, with one message per corrupt part. */
export function superblockRepairs(path: string, isOtherSlotTorn: boolean, isMarkCorrupt: boolean): string[] {
  const repairs: string[] = [];
  if (isOtherSlotTorn) repairs.push(`one of the two superblock slots in ${path} was torn`);
  if (isMarkCorrupt) repairs.push(`the durability mark in ${path} at offset ${MARK_OFFSET} was corrupt`);
  return repairs;
}
