import type { Storage } from '../../../storage.js';
import type { SnapshotMeta } from '../../../types.js';

/** Stores a whole snapshot without pacing, for a node that is not serving. */
export async function writeSnapshot(
  storage: Storage,
  meta: SnapshotMeta,
  chunks: AsyncIterableIterator<Uint8Array, undefined>,
): Promise<void> {
  try {
    const writer = await storage.createSnapshot(meta);
    try {
      for await (const chunk of chunks) await writer.write(chunk);
      await writer.commit();
    } catch (error) {
      await writer.abort();
      throw error;
    }
  } finally {
    await chunks.return?.();
  }
}
