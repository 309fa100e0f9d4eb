import type { LogIndex } from '@raft/core';
import { History, type HistoryLimits } from './history.js';

// The store's snapshot lacks the changes up to `KvStore.savedAfter`. The node stores the most recent of those, without
// details, as the snapshot's `Attachment`. Numbers are little-endian.
//
//   recent history   uint8 format | float64 the revision after which the changes are complete |
//                    uint32 number of changes | changes | the key and value of each change
//   change           float64 revision | uint32 bytes of the key | uint32 bytes of the key and the value | uint8 flags

const format = 1;
const headerBytes = 13;
const changeBytes = 17;
const Offset = { keyBytes: 8, dataBytes: 12, flags: 16 } as const;
const Flag = { deletion: 1, ephemeral: 2 } as const;

/** Bounds what the history adds to a snapshot, and the pause for copying it. */
const maxBytes = 8 * 1024 * 1024;

/** Returns undefined if there is no change up to the revision `last` to store. */
export function encodeRecentHistory(history: History, last: LogIndex = history.latest): Uint8Array | undefined {
  const tail = history.plainTail(last, maxBytes - headerBytes, changeBytes);
  if (tail.count === 0) return undefined;
  const out = new Uint8Array(headerBytes + tail.count * changeBytes + tail.dataBytes);
  const view = new DataView(out.buffer);
  out[0] = format;
  view.setFloat64(1, tail.after, true);
  view.setUint32(9, tail.count, true);
  let at = headerBytes;
  tail.each((revision, keyBytes, bytes, isDeletion, isEphemeral) => {
    view.setFloat64(at, revision, true);
    view.setUint32(at + Offset.keyBytes, keyBytes, true);
    view.setUint32(at + Offset.dataBytes, bytes, true);
    out[at + Offset.flags] = (isDeletion ? Flag.deletion : 0) | (isEphemeral ? Flag.ephemeral : 0);
    at += changeBytes;
  });
  tail.copyData(out, at);
  return out;
}

/** Returns undefined for an unknown format or malformed data, because the store works without its history. */
export function decodeRecentHistory(bytes: Uint8Array, limits: HistoryLimits): History | undefined {
  if (bytes.length < headerBytes || bytes[0] !== format) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const history = new History(view.getFloat64(1, true), limits);
  const dataStart = headerBytes + view.getUint32(9, true) * changeBytes;
  if (dataStart > bytes.length) return undefined;
  for (let at = headerBytes, start = dataStart; at < dataStart; at += changeBytes) {
    const revision = view.getFloat64(at, true);
    const keyEnd = start + view.getUint32(at + Offset.keyBytes, true);
    const end = start + view.getUint32(at + Offset.dataBytes, true);
    if (keyEnd > end || end > bytes.length || !(revision >= history.latest)) return undefined;
    const flags = bytes[at + Offset.flags]!;
    const value = flags & Flag.deletion ? undefined : bytes;
    history.add(revision, bytes, start, keyEnd, value, keyEnd, end, (flags & Flag.ephemeral) !== 0);
    start = end;
  }
  return history;
}
