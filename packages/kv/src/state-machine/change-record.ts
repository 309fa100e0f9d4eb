import type { LogIndex } from '@raft/core';
import type { DetailedChange } from '../types.js';
import { noLease, type Pair, type Stored } from './arena/record.js';
import type { ByteQueue } from './byte-queue.js';

// A detailed change, in the history and in snapshots. Numbers are little-endian.
//
//   change     header | key | value | previous value
//   header     float64 revision | uint32 bytes of the key | uint32 bytes of the value |
//              uint32 bytes of the previous value | uint32 1 for a deletion | float64 lease | previous
//   previous   float64 revision, or 0 if the key was absent | float64 create revision | float64 version | float64 lease
//
// The key's new create revision and version follow from the previous ones. A deletion without a previous record
// had one that was too large to keep.

const Offset = { key: 8, value: 12, previousValue: 16, deletion: 20, lease: 24, previous: 32 } as const;
export const changeHeaderBytes = 64;

/** The header that is being written or read. In the queue, it may span two chunks. */
const header = new Uint8Array(changeHeaderBytes);
const view = new DataView(header.buffer);

export interface ChangeSummary {
  readonly revision: LogIndex;
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** The length of the whole change. */
  readonly bytes: number;
  readonly isDeletion: boolean;
  readonly lease: LogIndex;
}

/** A deletion uses only the key of `pair`. */
export function changeBytesOf(pair: Pair, isDeletion: boolean, previous: Stored | undefined): number {
  const valueBytes = isDeletion ? 0 : pair.valueEnd - pair.valueStart;
  return changeHeaderBytes + pair.keyEnd - pair.keyStart + valueBytes + (previous?.valueBytes ?? 0);
}

export function appendChange(
  out: ByteQueue,
  revision: LogIndex,
  pair: Pair,
  isDeletion: boolean,
  lease: LogIndex,
  previous: Stored | undefined,
): void {
  const { bytes, keyStart, keyEnd } = pair;
  view.setFloat64(0, revision, true);
  view.setUint32(Offset.key, keyEnd - keyStart, true);
  view.setUint32(Offset.value, isDeletion ? 0 : pair.valueEnd - pair.valueStart, true);
  view.setUint32(Offset.previousValue, previous?.valueBytes ?? 0, true);
  view.setUint32(Offset.deletion, isDeletion ? 1 : 0, true);
  view.setFloat64(Offset.lease, lease, true);
  view.setFloat64(Offset.previous, previous?.revision ?? 0, true);
  view.setFloat64(Offset.previous + 8, previous?.createRevision ?? 0, true);
  view.setFloat64(Offset.previous + 16, previous?.version ?? 0, true);
  view.setFloat64(Offset.previous + 24, previous?.lease ?? noLease, true);
  out.append(header, 0, changeHeaderBytes);
  out.append(bytes, keyStart, keyEnd);
  if (!isDeletion) out.append(bytes, pair.valueStart, pair.valueEnd);
  if (previous !== undefined) out.append(previous.bytes, previous.valueStart, previous.valueEnd);
}

/** Reads the header at a position in a queue or an array. */
export function summaryAt(source: ByteQueue | Uint8Array, start: number): ChangeSummary {
  if (source instanceof Uint8Array) header.set(source.subarray(start, start + changeHeaderBytes));
  else source.copy(start, start + changeHeaderBytes, header, 0);
  const keyBytes = uint32(Offset.key);
  return {
    revision: float64(0),
    keyBytes,
    valueBytes: uint32(Offset.value),
    bytes: changeHeaderBytes + keyBytes + uint32(Offset.value) + uint32(Offset.previousValue),
    isDeletion: uint32(Offset.deletion) === 1,
    lease: float64(Offset.lease),
  };
}

/** Returns a copy of the change at `start`, whose key the caller has already read. */
export function readChange(data: ByteQueue, start: number, key: string): DetailedChange {
  const { revision, bytes, valueBytes, isDeletion, lease } = summaryAt(data, start);
  const valueStart = start + changeHeaderBytes + key.length;
  const valueEnd = valueStart + valueBytes;
  const previous =
    float64(Offset.previous) === 0
      ? undefined
      : {
          value: data.read(valueEnd, start + bytes),
          revision: float64(Offset.previous),
          createRevision: float64(Offset.previous + 8),
          version: float64(Offset.previous + 16),
          lease: Math.max(noLease, float64(Offset.previous + 24)),
        };
  if (isDeletion) return { revision, key, value: undefined, createRevision: 0, version: 0, lease: noLease, previous };
  return {
    revision,
    key,
    value: data.read(valueStart, valueEnd),
    createRevision: previous?.createRevision ?? revision,
    version: (previous?.version ?? 0) + 1,
    lease: Math.max(noLease, lease),
    previous,
  };
}

const uint32 = (offset: number): number => view.getUint32(offset, true);
const float64 = (offset: number): number => view.getFloat64(offset, true);
