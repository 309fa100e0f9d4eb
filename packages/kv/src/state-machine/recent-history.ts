import type { LogIndex } from '@raft/core';
import { History, type HistoryLimits, type PlainTail } from './history.js';

// The store's snapshot lacks the changes up to `KvStore.savedAfter`. The node stores the most recent of those, without
// details, as the snapshot's `Attachment`. Numbers are little-endian.
//
//   recent history   uint8 format | float64 the revision after which the changes are complete |
//                    uint32 number of changes | changes | the key and value of each change
//   change           float64 revision | uint32 bytes of the key | uint32 bytes of the key and the value | uint8 flags
//
// The first case that applies decides which changes a snapshot includes:
//
// - The cluster has used a semaphore, etcd's API or `commandVersion: 2`: the whole watch history.
// - An early snapshot: the changes of all entries in the log. It is skipped if they exceed 32 MiB.
// - The cluster runs a definition beside the store: the latest 8 MiB of changes.
// - Any other snapshot: at most the changes of the latest write.

const format = 1;
const headerBytes = 13;
const changeBytes = 17;
const Offset = { keyBytes: 8, dataBytes: 12, flags: 16 } as const;
const Flag = { deletion: 1, ephemeral: 2 } as const;

/** Bounds what the history adds to a snapshot. */
const recentBytes = 8 * 1024 * 1024;
/** The largest attachment that every release can read. It applies to the changes that the caller asks for. */
const maxBytes = 32 * 1024 * 1024;
const partBytes = 64 * 1024;
const changesPerPart = Math.floor(partBytes / changeBytes);

function tailOf(history: History, last: LogIndex, from: LogIndex): PlainTail {
  return history.plainTail(last, (revision) => (revision >= from ? maxBytes : recentBytes) - headerBytes, changeBytes);
}

/** Whether all changes that the history has between these revisions fit. */
export function canEncodeHistory(history: History, last: LogIndex, from: LogIndex): boolean {
  return history.bytes <= maxBytes || tailOf(history, last, from).after < Math.max(from, history.oldest);
}

/** Returns undefined if there is no change up to the revision `last` to store. Later changes do not affect the result. */
export function encodeRecentHistory(
  history: History,
  last: LogIndex = history.latest,
  from: LogIndex = Infinity,
): { length: number; parts: Iterable<Uint8Array> } | undefined {
  const frozen = history.frozen();
  const tail = tailOf(frozen, last, from);
  if (tail.count === 0) return void frozen.close();
  return { length: headerBytes + tail.count * changeBytes + tail.dataBytes, parts: partsOf(tail, frozen) };
}

function* partsOf(tail: PlainTail, frozen: History): Generator<Uint8Array> {
  const header = new DataView(new ArrayBuffer(headerBytes));
  header.setUint8(0, format);
  header.setFloat64(1, tail.after, true);
  header.setUint32(9, tail.count, true);
  yield new Uint8Array(header.buffer);

  const sizes = new Uint32Array(tail.count);
  for (let nth = 0; nth < tail.count;) {
    const view = new DataView(new ArrayBuffer(Math.min(changesPerPart, tail.count - nth) * changeBytes));
    for (let at = 0; at < view.byteLength; at += changeBytes) {
      const { revision, keyBytes, bytes, isDeletion, isEphemeral } = tail.describe(nth);
      sizes[nth++] = bytes;
      view.setFloat64(at, revision, true);
      view.setUint32(at + Offset.keyBytes, keyBytes, true);
      view.setUint32(at + Offset.dataBytes, bytes, true);
      view.setUint8(at + Offset.flags, (isDeletion ? Flag.deletion : 0) | (isEphemeral ? Flag.ephemeral : 0));
    }
    yield new Uint8Array(view.buffer);
  }

  for (let nth = 0; nth < tail.count;) {
    const out = new Uint8Array(Math.max(partBytes, sizes[nth]!));
    let at = 0;
    for (; nth < tail.count && at + sizes[nth]! <= out.length; at += sizes[nth++]!)
      tail.copyData(nth, sizes[nth]!, out, at);
    yield out.subarray(0, at);
  }
  frozen.close();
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
