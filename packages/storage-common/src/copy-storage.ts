import { StorageError } from '@raft/core';
import type { LogIndex, Storage, StorageIdentity } from '@raft/core';

const batchBytes = 1024 * 1024;

/**
 * Copies the snapshot of an open storage, and the entries that follow it up to `lastIndex`, to a new storage. Resolves
 * with the size of that data in bytes, once the copy is durable and closed. Copying the files instead would race with
 * the backend's background work, such as LevelDB's compactions. The vote is omitted, so the copy must be recovered
 * before a node can use it.
 */
export async function copyStorage(
  source: Storage,
  target: Storage,
  identity: StorageIdentity,
  lastIndex: LogIndex,
): Promise<number> {
  const snapshot = await source.openSnapshot();
  try {
    await target.open(identity);
    const { index, term } = snapshot?.meta ?? { index: 0, term: 0 };
    const hardState = { term, votedFor: undefined, commitIndex: index };
    if (snapshot !== undefined) {
      const writer = await target.createSnapshot(snapshot.meta);
      for await (const chunk of snapshot.chunks()) await writer.write(chunk);
      await writer.commit();
      await target.append({ hardState, resetTo: { index, term }, entries: [] });
    }
    let bytes = snapshot?.size ?? 0;
    for (let from = index + 1; from <= lastIndex;) {
      const entries = await source.entries(from, lastIndex, batchBytes);
      const last = entries.at(-1);
      // The remaining entries are not durable, so this node has not acknowledged them.
      if (last === undefined) break;
      await target.append({ hardState: { ...hardState, term: last.term }, entries });
      for (const { data } of entries) bytes += data.length;
      from = last.index + 1;
    }
    return bytes;
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== 'RAFT_STORAGE_COMPACTED') throw error;
    const latest = await source.openSnapshot();
    await latest?.close();
    if (latest?.meta.index !== snapshot?.meta.index) throw error;
    // No new snapshot explains the gap, so a repair has removed a corrupt one.
    throw new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is missing', { cause: error });
  } finally {
    await Promise.all([snapshot?.close(), target.close()]);
  }
}
