import { FIRST_WRITE, type Format, ROWS } from '@raft/core/internal';
import { needsCodec } from './selection.js';

/** The parts of a row entry (`row-entries.ts` in @raft/core) that a reader needs. */
export interface RowEntry {
  readonly call: readonly unknown[];
  readonly writes: readonly RowWrite[];
}

export interface RowWrite {
  readonly id: string;
  /** For `applyChange`. */
  readonly change: unknown;
  /** If set, the change applies only to a row whose encoding has this CRC-32. */
  readonly checksum: number | undefined;
}

/** One version's codec. */
export interface Encoding {
  readonly version: number;
  readonly format: Format;
}

export function decode({ format, version }: Encoding, bytes: Uint8Array): unknown {
  try {
    return format.decode(bytes);
  } catch {
    // The checksums have been verified, so the codec is wrong. Its error may quote a row.
    throw needsCodec(version);
  }
}

/** Returns undefined for a command that was logged instead of its rows. */
export function toRowEntry(entry: unknown): RowEntry | undefined {
  if (!Array.isArray(entry) || entry[0] !== ROWS) return undefined;
  const writes: RowWrite[] = [];
  for (let at = FIRST_WRITE; at < entry.length; at += 2) {
    const [id, change] = [entry[at] as string, entry[at + 1] as unknown];
    if (Array.isArray(change) && change.length === 2)
      writes.push({ id, change: change[1], checksum: change[0] as number });
    else writes.push({ id, change, checksum: undefined });
  }
  return { call: Array.isArray(entry[1]) ? entry[1] : [entry[1]], writes };
}
