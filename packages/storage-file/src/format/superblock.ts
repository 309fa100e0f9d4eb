import { InvalidArgumentError } from '@raft/core';
import type { StoreIdentity } from '@raft/core';
import { readMark, readNewestSlot, sealMark, SLOT_BYTES, superblockRepairs } from '@raft/storage-common/internal';
import { FileCorruptionError } from '../errors.js';
import { FrameType, saltOf } from './frame.js';
import { decodeMessageFile, encodeMessageFile } from './message-file.js';
import type { MessageFraming } from './message-file.js';
import { checkVersion, storeMagic } from './preamble.js';
import { decodeSuperblock, encodeSuperblock } from './records.js';
import type { LogPlace, Superblock } from './records.js';

/*
 * SUPERBLOCK, the file `store`, in the layout of superblock.ts in @raft/storage-common
 *
 *   slot  preamble, store frame, zeros
 *   mark  u32 CRC-32, u32 segment, u32 offset, u32 0: the position up to which the log is durable
 */

/** A constant, because the store's own key is only known once the superblock has been read. */
const salt: number = saltOf('store');

/** Returns the superblock of an empty store. */
export function newSuperblock(identity: StoreIdentity, frameKey: string): Superblock {
  const durable = { segment: 0, offset: 0 };
  return { identity, generation: 0, durable, snapshot: undefined, hardState: undefined, frameKey };
}

/** The slot for this generation, and its offset in the file. */
export function encodeSlot(superblock: Superblock): { readonly bytes: Buffer; readonly offset: number } {
  const slot = superblock.generation % 2;
  const encoded = encodeMessageFile(framingOf(slot), encodeSuperblock(superblock));
  if (encoded.length > SLOT_BYTES) {
    throw new InvalidArgumentError(
      'the cluster id, node id and group id are too long: they must total less than 3000 bytes',
    );
  }
  const bytes = Buffer.alloc(SLOT_BYTES);
  encoded.copy(bytes);
  return { bytes, offset: slot * SLOT_BYTES };
}

export interface SuperblockContent {
  readonly superblock: Superblock;
  /** The position up to which the log is known to be durable, according to the superblock or the mark. */
  readonly durable: LogPlace;
  /**
   * Whether the mark is corrupt. If so, writes beyond `durable` may have been acknowledged, and a torn write cannot be
   * distinguished from corruption.
   */
  readonly isMarkCorrupt: boolean;
  /** One message for each corrupt part that could be safely ignored. */
  readonly repairs: readonly string[];
}

/** Throws `StorageError` `RAFT_STORAGE_CORRUPT` when neither slot is valid. */
export function decodeSuperblockFile(file: Buffer, path: string): SuperblockContent {
  const newest = readNewestSlot(file, (bytes, position) => decodeSlot(bytes, position, path));
  if (!newest) throw new FileCorruptionError({ path, offset: 0 }, 'neither superblock slot is valid');
  const superblock = newest.slot;
  const mark = readMark(file, salt);
  const isMarkCorrupt = mark === 'corrupt';
  const repairs = superblockRepairs(path, newest.isOtherSlotTorn, isMarkCorrupt);
  const durable = typeof mark === 'string' ? superblock.durable : laterPlace(superblock.durable, decodeMark(mark));
  return { superblock, durable, isMarkCorrupt, repairs };
}

export function encodeMark(buffer: Buffer, { segment, offset }: LogPlace): void {
  buffer.writeUInt32LE(segment, 4);
  buffer.writeUInt32LE(offset, 8);
  buffer.writeUInt32LE(0, 12);
  sealMark(buffer, salt);
}

function framingOf(slot: number): MessageFraming {
  return { magic: storeMagic, type: FrameType.store, segment: slot, salt };
}

function decodeSlot(bytes: Buffer, slot: number, path: string): Superblock | undefined {
  const found = decodeMessageFile(framingOf(slot), bytes);
  if (!found) return undefined;
  checkVersion(found.version, path);
  return decodeSuperblock(found.message);
}

function decodeMark(mark: Buffer): LogPlace {
  return { segment: mark.readUInt32LE(4), offset: mark.readUInt32LE(8) };
}

function laterPlace(a: LogPlace, b: LogPlace): LogPlace {
  return a.segment > b.segment || (a.segment === b.segment && a.offset >= b.offset) ? a : b;
}
