import type { Storage } from '../../storage.js';
import type { LogIndex } from '../../types.js';
import { isCorrupt } from '../snapshots/restore.js';

const SAMPLES = 32;
/** Neighbors differ regularly, as a time entry and its command do, so each sample has several. */
const SAMPLE_ENTRIES = 8;
const READ_BYTES = 1024 * 1024;

/**
 * The average size of the entries `from` to `to`, which a storage backend does not report. Samples are enough to show that they are
 * far below `limitBytes` in total. A few large entries can inflate a sample, so otherwise this reads them, up to that limit.
 */
export async function averageEntryBytes(
  storage: Storage,
  from: LogIndex,
  to: LogIndex,
  limitBytes: number,
): Promise<number | undefined> {
  const count = to - from + 1;
  if (count <= 0) return 0;
  async function read(start: LogIndex, end: LogIndex): Promise<{ entries: number; bytes: number }> {
    const entries = await storage.entries(start, Math.min(to, end), READ_BYTES);
    return { entries: entries.length, bytes: entries.reduce((sum, { data }) => sum + data.length, 0) };
  }
  try {
    const step = Math.max(SAMPLE_ENTRIES, Math.ceil(count / SAMPLES));
    let total = 0;
    for (let at = from; at <= to; at += step) {
      const { bytes, entries } = await read(at, at + SAMPLE_ENTRIES - 1);
      total += (bytes / entries) * Math.min(step, to - at + 1);
    }
    if (total < limitBytes / 2) return total / count;
    total = 0;
    for (let at = from; at <= to && total < limitBytes;) {
      const { bytes, entries } = await read(at, to);
      [at, total] = [at + entries, total + bytes];
    }
    return total / count;
  } catch (error) {
    // The snapshot covers these entries, so the node can start without them. A later read of one reports the error.
    if (isCorrupt(error)) return undefined;
    throw error;
  }
}
