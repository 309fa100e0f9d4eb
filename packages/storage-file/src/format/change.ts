import { raftV1 } from '@raft/proto';
import { FileCorruptionError } from '../errors.js';
import { FrameType, saltOf } from './frame.js';
import { decodeMessageFile, encodeMessageFile } from './message-file.js';
import type { MessageFraming } from './message-file.js';
import { changeMagic, checkVersion } from './preamble.js';
import { decodeRecord } from './records.js';

/*
 * CHANGE, the file `change`
 *
 *    0  preamble; its first byte becomes 0 when the change is complete
 *   16  change frame
 *
 * It lists everything that a repair or a recovery does to the other files, so that an interrupted one can be completed.
 */

export interface DirectoryChange {
  /** A noun for messages: "repair" or "recovery". */
  readonly what: string;
  readonly files: readonly FileChange[];
}

export interface FileChange {
  readonly name: string;
  readonly removed: boolean;
  /** If nonzero, the file is replaced with this many zero bytes before the writes. If 0, the existing file is kept. */
  readonly madeBytes: number;
  readonly writes: readonly FileWrite[];
}

export interface FileWrite {
  readonly offset: number;
  readonly data: Uint8Array;
  /** If nonzero, this many zero bytes are written instead of `data`. */
  readonly zeros: number;
}

const framing: MessageFraming = { magic: changeMagic, type: FrameType.change, segment: 0, salt: saltOf('change') };

export function encodeChangeFile({ what, files }: DirectoryChange): Buffer {
  const message = { what, files: files.map((file) => ({ ...file, writes: [...file.writes] })) };
  return encodeMessageFile(framing, raftV1.DirectoryChange.encode(message).finish());
}

/**
 * Returns undefined if the change is complete. Throws `StorageError` `RAFT_STORAGE_CORRUPT` for a corrupt file.
 */
export function decodeChangeFile(file: Buffer, path: string): DirectoryChange | undefined {
  const isComplete = file[0] === 0;
  if (isComplete) changeMagic.copy(file, 0, 0, 1);
  const found = decodeMessageFile(framing, file);
  if (found?.length !== file.length) {
    throw new FileCorruptionError({ path, offset: 0 }, 'the record of an interrupted repair or recovery is unreadable');
  }
  checkVersion(found.version, path);
  return isComplete ? undefined : decodeChange(found.message);
}

function decodeChange(message: Buffer): DirectoryChange {
  const { what, files } = decodeRecord(raftV1.DirectoryChange, message);
  return {
    what,
    files: files.map(({ name, removed, madeBytes, writes }) => ({
      name: name ?? '',
      removed: removed ?? false,
      madeBytes: madeBytes ?? 0,
      writes: (writes ?? []).map(({ offset, data, zeros }) => ({
        offset: offset ?? 0,
        data: data ?? new Uint8Array(),
        zeros: zeros ?? 0,
      })),
    })),
  };
}
