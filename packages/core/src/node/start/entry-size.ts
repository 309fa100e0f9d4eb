import type { Storage } from '../../storage.js';
import type { LogIndex } from '../../types.js';
import { isCorrupt } from '../snapshots/restore.js';

const SAMPLES = 32;
/** Neighbors differ regularly, as a time entry and its command do, so each sample has several. */
const SAMPLE_ENTRIES = 8;
const SAMPLE_BYTES = 64 * 1024;

/** Estimates the average size of the entries `from` to `to` from evenly spaced samples. A storage backend does not report sizes. */
export async function averageEntryBytes(storage: Storage, from: LogIndex, to: LogIndex): Promise<number | undefined> {
  const step = Math.max(SAMPLE_ENTRIES, Math.ceil((to - from + 1) / SAMPLES));
  let [sum, samples] = [0, 0];
  for (let at = from; at <= to; at += step, samples++) {
    const entries = await storage
      .entries(at, Math.min(to, at + SAMPLE_ENTRIES - 1), SAMPLE_BYTES)
      .catch((error: unknown) => {
        // The snapshot covers these entries, so the node can start without them. Whoever needs one gets the error.
        if (!isCorrupt(error)) throw error;
      });
    if (entries === undefined) return undefined;
    sum += entries.reduce((bytes, { data }) => bytes + data.length, 0) / entries.length;
  }
  return sum / Math.max(1, samples);
}
