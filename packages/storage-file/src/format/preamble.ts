import { StorageError } from '@raft/core';

/*
 * PREAMBLE, the first 16 bytes of a file (and of each slot of the superblock)
 *
 *    0  8 bytes  kind of file: RAFTLOG, RAFTSNP, RAFTCHG or RAFTSTO, and a zero
 *    8  u32      version of the format
 *   12  u32      snapshots: a random number that the checksums start from; otherwise 0
 */

export const PREAMBLE_BYTES = 16;
export const FORMAT_VERSION = 1;

export const segmentMagic: Buffer = Buffer.from('RAFTLOG\0', 'latin1');
export const snapshotMagic: Buffer = Buffer.from('RAFTSNP\0', 'latin1');
export const changeMagic: Buffer = Buffer.from('RAFTCHG\0', 'latin1');
export const storeMagic: Buffer = Buffer.from('RAFTSTO\0', 'latin1');

export function writePreamble(buffer: Buffer, magic: Buffer, version: number, extra = 0): void {
  magic.copy(buffer, 0);
  buffer.writeUInt32LE(version, 8);
  buffer.writeUInt32LE(extra, 12);
}

export interface Preamble {
  readonly version: number;
  readonly extra: number;
}

/** Undefined when the buffer does not begin with `magic`. */
export function readPreamble(buffer: Buffer, magic: Buffer): Preamble | undefined {
  if (buffer.length < PREAMBLE_BYTES || !buffer.subarray(0, magic.length).equals(magic)) return undefined;
  return { version: buffer.readUInt32LE(8), extra: buffer.readUInt32LE(12) };
}

/** Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` for a file that another release wrote in another format. */
export function checkVersion(version: number, path: string): void {
  if (version === FORMAT_VERSION) return;
  const message = `${path} has format version ${version}, but this release supports only version ${FORMAT_VERSION}; upgrade to a newer release`;
  throw new StorageError('RAFT_STORAGE_CORRUPT', message);
}
