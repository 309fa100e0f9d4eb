import { StorageError } from '@raft/core';
import type { Entry, HardState, SnapshotMeta, TermRun } from '@raft/core';
import { SUPERBLOCK_BYTES } from '../../../packages/storage-common/src/superblock.js';
import { batchBytesBound, WriteEncoder } from '../../../packages/storage-file/src/append/write-encoder.js';
import type { File, FileSystem } from '../../../packages/storage-file/src/disk/file-system.js';
import { decodeChangeFile, encodeChangeFile } from '../../../packages/storage-file/src/format/change.js';
import type { DirectoryChange } from '../../../packages/storage-file/src/format/change.js';
import {
  FRAME_HEADER_BYTES,
  FrameType,
  frameBytes,
  saltOf,
  sealFrame,
  writeUint64,
} from '../../../packages/storage-file/src/format/frame.js';
import {
  FORMAT_VERSION,
  PREAMBLE_BYTES,
  snapshotMagic,
  writePreamble,
} from '../../../packages/storage-file/src/format/preamble.js';
import { encodeControl, encodeSnapshot } from '../../../packages/storage-file/src/format/records.js';
import type { Superblock } from '../../../packages/storage-file/src/format/records.js';
import { decodeSuperblockFile, encodeSlot } from '../../../packages/storage-file/src/format/superblock.js';
import { LogReader } from '../../../packages/storage-file/src/log/log-reader.js';
import { openSnapshotFile } from '../../../packages/storage-file/src/snapshot/snapshot-reader.js';
import { examineLog } from '../../../packages/storage-file/src/start/log-examination.js';
import { fileOf, concatBytes } from '../bytes.js';
import type { Parser } from '../parser.js';
import { bytes, entries, hardState, list, name, maybe, snapshotMeta, termRun } from './values.js';

const identity = { clusterId: 'c', nodeId: '1', groupId: 'default', storeId: 's' };
const frameKey = 's';
const salt = saltOf(frameKey);
const isDocumented = (error: unknown): boolean =>
  error instanceof StorageError && ['RAFT_STORAGE_CORRUPT', 'RAFT_STORAGE_IO'].includes(error.code);

const segmentBytes = 2048;

interface Log {
  readonly hardState: HardState;
  /** The entry before the first one. */
  readonly base: TermRun;
  readonly entries: readonly Entry[];
}

/** Scans a log segment as recovery does, and then reads its entries as a leader does. */
const segment: Parser<Log> = {
  name: 'simplefile log',
  make: (rng) => {
    const base = { index: rng.whole(0, 100), term: 0 };
    return { hardState: hardState(rng), base, entries: entries(rng, base.index + 1) };
  },
  write({ hardState, base, entries }) {
    const encoder = new WriteEncoder(salt);
    encoder.begin(1, 0, 0);
    encoder.segment({ identity, segmentBytes, previousEnd: 0, hardState, base, last: base, frameKey });
    // Write one batch per entry, as a lightly loaded group does.
    for (const entry of entries) encoder.batch(encodeControl({}), [entry], entry.index, batchBytesBound(0, [entry]));
    if (encoder.length > segmentBytes) return undefined;
    const file = new Uint8Array(segmentBytes);
    file.set(encoder.bytes);
    return file;
  },
  async read(input) {
    const fileSystem = diskWith(input);
    const options = {
      fileSystem,
      directory: '',
      ids: [1],
      salt,
      durable: { segment: 0, offset: 0 },
      isMarkCorrupt: false,
    };
    const { builder, scanned } = await examineLog(options);
    if (scanned.length === 0) throw new StorageError('RAFT_STORAGE_CORRUPT', 'no log segments found');
    const { state, index } = builder;
    const found = await new LogReader({ fileSystem, directory: '', salt, state, index }).read(
      ...([state.firstIndex, state.lastIndex, Number.POSITIVE_INFINITY] as const),
    );
    return { hardState: state.hardState, base: state.base, entries: found };
  },
  isDocumented,
  seal: (input) => sealFrames(input, PREAMBLE_BYTES, 1, salt),
  numbers: (input) => frameNumbers(input),
};

const superblock: Parser<Superblock> = {
  name: 'simplefile superblock',
  make: (rng) => ({
    identity: { ...identity, nodeId: name(rng) },
    generation: 2 * rng.whole(0, 100),
    frameKey,
    durable: { segment: rng.whole(0, 9), offset: rng.whole(0, 1000) },
    snapshot: maybe(rng, () => ({ id: rng.whole(0, 9), last: termRun(rng) })),
    hardState: maybe(rng, () => hardState(rng)),
  }),
  write(value) {
    const { bytes, offset } = encodeSlot(value);
    return fileOf(SUPERBLOCK_BYTES, bytes, offset);
  },
  read: (input) => decodeSuperblockFile(fileOf(SUPERBLOCK_BYTES, input), 'store').superblock,
  isDocumented,
  seal: (input) => sealFrames(input.subarray(0, 4096), PREAMBLE_BYTES, 0, saltOf('store')),
  numbers: (input) => frameNumbers(input),
};

const change: Parser<DirectoryChange> = {
  name: 'simplefile change',
  make: (rng) => ({
    what: name(rng),
    files: list(rng, 3, () => ({
      name: name(rng),
      removed: rng.chance(0.5),
      madeBytes: rng.whole(0, 2 ** 32 - 1),
      writes: list(rng, 3, () => ({ offset: rng.whole(0, 2 ** 32 - 1), data: bytes(rng), zeros: rng.whole(0, 9) })),
    })),
  }),
  write: encodeChangeFile,
  // A completed change decodes to undefined, which is equivalent to an empty change.
  read: (input) => decodeChangeFile(Buffer.from(input), 'change') ?? { what: '', files: [] },
  isDocumented,
  seal: (input) => sealFrames(input, PREAMBLE_BYTES, 0, saltOf('change')),
  numbers: (input) => frameNumbers(input),
};

interface Snapshot {
  readonly meta: SnapshotMeta;
  readonly data: Uint8Array;
}

const nonce = 7;
const snapshotSalt = saltOf(frameKey, nonce);
const chunkBytes = 64;

const snapshot: Parser<Snapshot> = {
  name: 'simplefile snapshot',
  make: (rng) => ({ meta: snapshotMeta(rng), data: bytes(rng, 200) }),
  write({ meta, data }) {
    const preamble = Buffer.alloc(PREAMBLE_BYTES);
    writePreamble(preamble, snapshotMagic, FORMAT_VERSION, nonce);
    const record = encodeSnapshot({ identity, meta, chunkBytes, frameKey });
    const parts: Uint8Array[] = [preamble];
    let offset = PREAMBLE_BYTES;
    let previous = 0;
    const put = (
      payload: Uint8Array,
      controlBytes: number,
      firstIndex: number,
      count: number,
      type: FrameType,
    ): void => {
      const frame = Buffer.alloc(frameBytes(payload.length));
      frame.set(payload, FRAME_HEADER_BYTES);
      const fields = {
        segment: 0,
        offset,
        writeOffset: offset,
        previous,
        controlBytes,
        firstIndex,
        count,
        flags: 0,
        type,
      };
      previous = sealFrame(frame, 0, payload.length, fields, snapshotSalt);
      parts.push(frame);
      offset += frame.length;
    };
    put(record, record.length, 0, 0, FrameType.snapshot);
    for (let at = 0; at < data.length; at += chunkBytes) {
      const chunk = data.subarray(at, at + chunkBytes);
      put(chunk, 0, at, chunk.length, FrameType.snapshotChunk);
    }
    const end = Buffer.alloc(8);
    writeUint64(end, 0, offset);
    put(record, record.length, data.length, Math.ceil(data.length / chunkBytes), FrameType.snapshotEnd);
    return concatBytes([...parts, end, preamble]);
  },
  async read(input) {
    const reader = await openSnapshotFile(diskWith(input), 'snapshot', frameKey);
    const chunks: Uint8Array[] = [];
    for await (const chunk of reader.chunks()) chunks.push(chunk);
    return { meta: reader.meta, data: concatBytes(chunks) };
  },
  isDocumented,
  seal: (input) => sealFrames(input, PREAMBLE_BYTES, 0, snapshotSalt),
  numbers: (input) => [...frameNumbers(input), input.length - 24],
};

export const fileStorageParsers: readonly Parser[] = [segment, superblock, change, snapshot];

/** Returns a stub file system in which every file has the given content. */
function diskWith(content: Uint8Array): FileSystem {
  const file: Partial<File> = {
    async read(target, position) {
      const part = content.subarray(position, position + target.length);
      target.set(part);
      return part.length;
    },
    size: async () => content.length,
    close: async () => {},
  };
  return { open: async () => file } as unknown as FileSystem;
}

/** Recomputes the checksums and position fields of consecutive frames. */
function sealFrames(input: Uint8Array, start: number, segment: number, salt: number): void {
  const buffer = Buffer.from(input.buffer, input.byteOffset, input.length);
  let previous = 0;
  for (let at = start; at + FRAME_HEADER_BYTES <= buffer.length;) {
    const length = buffer.readUInt32LE(at + 8);
    if (length <= FRAME_HEADER_BYTES || length % 8 !== 0 || at + length > buffer.length) return;
    const fields = {
      segment,
      offset: at,
      writeOffset: buffer.readUInt32LE(at + 20),
      previous,
      controlBytes: buffer.readUInt32LE(at + 28),
      firstIndex: Number(buffer.readBigUInt64LE(at + 32)),
      count: buffer.readUInt32LE(at + 40),
      flags: buffer[at + 46]!,
      type: buffer[at + 47]! as FrameType,
    };
    // Treat everything but the end marker as payload, so that sealing preserves the mutated bytes.
    previous = sealFrame(buffer, at, length - FRAME_HEADER_BYTES - 1, fields, salt);
    at += length;
  }
}

/** Returns the offsets of the numeric fields in each frame header, such as lengths, first index and entry count. */
function frameNumbers(input: Uint8Array): number[] {
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  const found: number[] = [];
  for (let at = PREAMBLE_BYTES; at + FRAME_HEADER_BYTES <= input.length;) {
    const length = view.getUint32(at + 8, true);
    found.push(at + 8, at + 20, at + 28, at + 32, at + 40, at + FRAME_HEADER_BYTES);
    if (length === 0) break;
    at += length;
  }
  return found;
}
