import { crc32 } from 'node:zlib';
import { InvalidArgumentError, StorageError } from '@raft/core';
import { readMark, readNewestSlot, sealMark, SLOT_BYTES, superblockRepairs } from '@raft/storage-common/internal';
import { corrupt } from '../errors.js';
import { FORMAT_VERSION, parseJson, saltOf } from './records.js';
import type { StoreRecord } from './records.js';

/*
 * SUPERBLOCK, the file `raft-level`, in the layout of superblock.ts in @raft/storage-common
 *
 *   slot  u32 CRC-32 of the rest of the slot, u32 bytes of JSON, JSON (`Superblock`), zeros
 *   mark  u32 CRC-32, u48 number of durable writes, zeros
 *
 * LevelDB silently drops unreadable records at the end of its WAL, and creates a new database if it finds none. The
 * superblock is stored outside the database and counts its durable writes, so that lost writes are detected.
 */

const SLOT_HEADER_BYTES = 8;

export interface Superblock extends StoreRecord {
  /** Incremented on each update. The slot with the higher generation is newer. */
  readonly generation: number;
  /** A lower bound on the number of durable writes to the database. */
  readonly writes: number;
}

export interface SuperblockContent {
  /** The newer slot. */
  readonly slot: Superblock;
  /** The slot, with the number of writes from the mark if that is higher. */
  readonly superblock: Superblock;
  /**
   * Whether the mark is corrupt. If so, more writes may have been acknowledged, and a torn write is indistinguishable
   * from corruption.
   */
  readonly isMarkCorrupt: boolean;
  /** One message for each part that was corrupt but not essential. */
  readonly repairs: readonly string[];
}

/**
 * Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if neither slot is valid, or `RAFT_STORAGE_IO` if the format is
 * newer than this version supports.
 */
export function decodeSuperblock(file: Buffer, path: string): SuperblockContent {
  const newest = readNewestSlot(file, decodeSlot);
  if (newest === undefined) throw corrupt(`${path} is corrupt at offset 0: neither superblock slot is valid`);
  const { slot, isOtherSlotTorn } = newest;
  if (slot.format > FORMAT_VERSION) {
    const message = `${path} was written by a newer release (format ${slot.format}); upgrade to that release`;
    throw new StorageError('RAFT_STORAGE_IO', message);
  }
  const mark = readMark(file, saltOf(slot.databaseId));
  const isMarkCorrupt = mark === 'corrupt';
  const repairs = superblockRepairs(path, isOtherSlotTorn, isMarkCorrupt);
  const writes = typeof mark === 'string' ? slot.writes : Math.max(slot.writes, mark.readUIntLE(4, 6));
  return { slot, superblock: { ...slot, writes }, isMarkCorrupt, repairs };
}

/** The slot for this generation, and its offset in the file. */
export function encodeSlot(superblock: Superblock): { readonly bytes: Buffer; readonly offset: number } {
  const json = Buffer.from(JSON.stringify(superblock));
  if (SLOT_HEADER_BYTES + json.length > SLOT_BYTES) {
    throw new InvalidArgumentError('the cluster id and node id are too long: they must total less than 3000 bytes');
  }
  const bytes = Buffer.alloc(SLOT_BYTES);
  bytes.writeUInt32LE(json.length, 4);
  json.copy(bytes, SLOT_HEADER_BYTES);
  bytes.writeUInt32LE(crc32(bytes.subarray(4)), 0);
  return { bytes, offset: (superblock.generation % 2) * SLOT_BYTES };
}

function decodeSlot(slot: Buffer): Superblock | undefined {
  if (slot.readUInt32LE(0) !== crc32(slot.subarray(4))) return undefined;
  const json = slot.toString('utf8', SLOT_HEADER_BYTES, SLOT_HEADER_BYTES + slot.readUInt32LE(4));
  const superblock = parseJson(json) as Superblock | undefined;
  return typeof superblock?.databaseId === 'string' && isCount(superblock.generation) && isCount(superblock.writes)
    ? superblock
    : undefined;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

export function encodeMark(mark: Buffer, salt: number, writes: number): void {
  mark.writeUIntLE(writes, 4, 6);
  sealMark(mark, salt);
}
