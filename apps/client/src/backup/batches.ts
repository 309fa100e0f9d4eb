import type { Entry } from './record.js';

/** Maximum entries and approximate maximum bytes per batch. */
export const maxBatchEntries = 512;
const maxBytes = 4 * 1024 * 1024;

/**
 * Groups entries into batches. A batch never contains a key twice, because concurrent writes may be applied in any
 * order. If reading fails, yields the preceding entries before it throws.
 */
export async function* batchesOf<T extends Entry>(entries: AsyncIterable<T>): AsyncGenerator<readonly T[], void, void> {
  let batch: T[] = [];
  let bytes = 0;
  const keys = new Set<string>();
  try {
    for await (const entry of entries) {
      const key = Buffer.from(entry.key).toString('latin1');
      if (batch.length === maxBatchEntries || bytes >= maxBytes || keys.has(key)) {
        yield batch;
        batch = [];
        bytes = 0;
        keys.clear();
      }
      batch.push(entry);
      keys.add(key);
      bytes += entry.key.length + (entry.value?.length ?? 0);
    }
  } catch (error) {
    if (batch.length > 0) yield batch;
    throw error;
  }
  if (batch.length > 0) yield batch;
}
