export interface ThresholdOptions {
  /** Number and total bytes of applied entries that trigger a snapshot. Infinity disables a threshold. */
  readonly thresholdEntries: number;
  readonly thresholdBytes: number;
  /** Whether each threshold is a default, and therefore a minimum that adapts. An explicit setting is exact. */
  readonly adaptsEntries: boolean;
  readonly adaptsBytes: boolean;
}

/** The size of the last snapshot, and the time when it finished: -Infinity unless this process took it. */
export interface PreviousSnapshot {
  readonly bytes: number;
  readonly at: number;
}

/** Replaying an entry costs about as much as writing this many bytes of a snapshot, however small the entry is. */
const BYTES_PER_ENTRY = 128;
/** Entries that were applied within this many milliseconds are also quick to replay, however many they are. */
const MIN_INTERVAL_MS = 10_000;

/**
 * Returns the thresholds for the next snapshot.
 *
 * With a fixed threshold, the bytes written per command grow with the state, so an import takes quadratic time. By
 * default, the log may therefore grow as large as the previous snapshot. A small state has the
 * opposite problem: under full load it reaches the entry threshold every second, and each snapshot costs several fsyncs
 * and a compaction. That threshold is therefore suspended for a while after each snapshot.
 */
export function thresholdsOf(
  { thresholdEntries, thresholdBytes, adaptsEntries, adaptsBytes }: ThresholdOptions,
  previous: PreviousSnapshot | undefined,
  now: number,
): { readonly entries: number; readonly bytes: number } {
  if (previous === undefined) return { entries: thresholdEntries, bytes: thresholdBytes };
  const isRecent = now - previous.at < MIN_INTERVAL_MS;
  const adapted = isRecent ? Number.POSITIVE_INFINITY : Math.max(thresholdEntries, previous.bytes / BYTES_PER_ENTRY);
  return {
    entries: adaptsEntries ? adapted : thresholdEntries,
    bytes: adaptsBytes ? Math.max(thresholdBytes, previous.bytes) : thresholdBytes,
  };
}
