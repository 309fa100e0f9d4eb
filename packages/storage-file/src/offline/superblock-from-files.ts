import { readFile } from '../disk/file-system.js';
import type { FileSystem } from '../disk/file-system.js';
import { FRAME_HEADER_BYTES, FrameType, payloadIsIntact, readHeader, saltOf } from '../format/frame.js';
import { segmentPath, snapshotPath } from '../format/layout.js';
import { PREAMBLE_BYTES, readPreamble, segmentMagic, snapshotMagic } from '../format/preamble.js';
import { decodeSegment, decodeSnapshot } from '../format/records.js';
import type { Superblock } from '../format/records.js';
import { placeInSnapshot } from '../format/snapshot.js';
import { newSuperblock } from '../format/superblock.js';
import type { SuperblockContent } from '../format/superblock.js';

type Owner = Pick<Superblock, 'identity' | 'frameKey'>;

/** Upper bound on the size of a header. */
const headBytes = 64 * 1024;

/**
 * Rebuilds a corrupt superblock from the other files. Every segment and snapshot starts with the store's identity and
 * checksum key, and the newest file takes precedence. The durable position of the log cannot be recovered.
 */
export async function superblockFromFiles(
  fileSystem: FileSystem,
  directory: string,
  segments: readonly number[],
  snapshotId: number,
): Promise<SuperblockContent | undefined> {
  for (const id of segments.toReversed()) {
    const owner = ownerInSegment(await headOf(fileSystem, segmentPath(directory, id)), id);
    if (owner) return contentOf(owner);
  }
  if (snapshotId === 0) return undefined;
  const owner = ownerInSnapshot(await headOf(fileSystem, snapshotPath(directory, snapshotId)));
  return owner && contentOf(owner);
}

function contentOf({ identity, frameKey }: Owner): SuperblockContent {
  const superblock = newSuperblock(identity, frameKey);
  return { superblock, durable: superblock.durable, isMarkCorrupt: true, repairs: [] };
}

async function headOf(fileSystem: FileSystem, path: string): Promise<Buffer> {
  return readFile(fileSystem, path, async (file) => {
    const head = Buffer.alloc(Math.min(headBytes, await file.size()));
    await file.read(head, 0);
    return head;
  });
}

function ownerInSegment(head: Buffer, id: number): Owner | undefined {
  if (readPreamble(head, segmentMagic) === undefined) return undefined;
  return ownerIn(head, decodeSegment, ({ frameKey }) => {
    const header = readHeader(head, PREAMBLE_BYTES, id, PREAMBLE_BYTES, saltOf(frameKey));
    return header?.type === FrameType.segment && payloadIsIntact(head, PREAMBLE_BYTES, header, saltOf(frameKey));
  });
}

function ownerInSnapshot(head: Buffer): Owner | undefined {
  const preamble = readPreamble(head, snapshotMagic);
  if (preamble === undefined) return undefined;
  return ownerIn(head, decodeSnapshot, ({ frameKey }) => {
    const salt = saltOf(frameKey, preamble.extra);
    const { segment, offset } = placeInSnapshot(PREAMBLE_BYTES);
    const header = readHeader(head, PREAMBLE_BYTES, segment, offset, salt);
    return header?.type === FrameType.snapshot && payloadIsIntact(head, PREAMBLE_BYTES, header, salt);
  });
}

/**
 * Decodes the message before verifying it, because it contains the checksum key. Returns it only if the checksum
 * matches.
 */
function ownerIn<T extends Owner>(
  head: Buffer,
  decode: (bytes: Buffer) => T,
  isIntact: (owner: T) => boolean,
): Owner | undefined {
  const payload = PREAMBLE_BYTES + FRAME_HEADER_BYTES;
  if (head.length < payload) return undefined;
  const controlBytes = head.readUInt32LE(PREAMBLE_BYTES + 28);
  try {
    const owner = decode(head.subarray(payload, payload + controlBytes));
    return isIntact(owner) ? owner : undefined;
  } catch {
    // Corrupt bytes usually fail to decode.
    return undefined;
  }
}
