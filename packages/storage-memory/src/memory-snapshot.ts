import { StorageError } from '@raft/core';
import type { SnapshotMeta, SnapshotReader, SnapshotWriter } from '@raft/core';

/** A committed snapshot. It is immutable. */
export interface MemorySnapshot {
  readonly meta: SnapshotMeta;
  readonly size: number;
  readonly chunks: readonly Uint8Array[];
}

/** Collects chunks. Calls `end` once: with the snapshot after a commit, with undefined after an abort. */
export function memorySnapshotWriter(
  meta: SnapshotMeta,
  end: (snapshot: MemorySnapshot | undefined) => void,
): SnapshotWriter {
  const chunks: Uint8Array[] = [];
  let size = 0;
  let open = true;
  const use = (): void => {
    if (!open)
      throw new StorageError('RAFT_STORAGE_CLOSED', 'the snapshot was already committed or aborted; create a new one');
  };
  return {
    async write(chunk) {
      use();
      // Copy the chunk, because the caller may reuse its buffer. `slice` would not copy a Buffer.
      chunks.push(new Uint8Array(chunk));
      size += chunk.length;
    },
    async commit() {
      use();
      open = false;
      end({ meta, size, chunks });
    },
    async abort() {
      if (!open) return;
      open = false;
      end(undefined);
    },
  };
}

export function memorySnapshotReader(snapshot: MemorySnapshot, isClosed: () => boolean): SnapshotReader {
  let open = true;
  return {
    meta: snapshot.meta,
    size: snapshot.size,
    async *chunks(offset = 0) {
      let skip = offset;
      for (const chunk of snapshot.chunks) {
        if (!open || isClosed()) throw new StorageError('RAFT_STORAGE_CLOSED', 'the snapshot was closed during a read');
        if (skip < chunk.length) yield chunk.slice(skip);
        skip = Math.max(0, skip - chunk.length);
      }
    },
    async close() {
      open = false;
    },
  };
}
